// The page shares errors with the terminal. Their advice on flags is of no use to somebody who has buttons.

/** A stored error without our advice on flags. What the user's code wrote stays as it is. */
export function withoutStepFlags<Text extends string | undefined>(error: Text): Text {
  return error?.replace(/(, then answer)? with --step-done( or --step-again)?/g, '') as Text;
}

/** A text of the commands without the clauses that name a flag. */
export function withoutFlags(text: string): string {
  const [first, ...rest] = text.split(/(?<=[;.]) /);
  return [first, ...rest.filter((clause) => !/(^| )--[a-z]/.test(clause))].join(' ').replace(/;$/, '');
}
