// What the recorded `types.ts` is checked with. Each type is `true` while code written for `Old` compiles with `Now`.

type Names<Type> = Type extends unknown ? keyof Type : never;

type HasMembers<Now, Old> = [keyof Old] extends [Names<Now>]
  ? true
  : { lost: Exclude<keyof Old, Names<Now>> };

/** For a type that users write: it has all members, takes the same values, and requires nothing new. */
export type Takes<Now, Old> = [Old] extends [Now] ? HasMembers<Now, Old> : false;

/** For a type that users read: it has all members, and none is wider or has become optional. */
export type Gives<Now, Old> = [Now] extends [Old] ? HasMembers<Now, Old> : false;

/** For a type that users read, and write by hand in their tests: it also requires no new member. */
export type GivesAndTakes<Now, Old> =
  object extends Omit<Now, keyof Old> ? Gives<Now, Old> : { added: Exclude<keyof Now, keyof Old> };

export type All<Checks extends Record<string, true>> = Checks;
