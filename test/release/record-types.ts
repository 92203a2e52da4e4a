import { createRequire } from 'node:module';
import { basename } from 'node:path';
import type TypeScript from '../../reference/node_modules/typescript/lib/typescript.js';

// The TypeScript of the API reference has the compiler API.
const ts: typeof TypeScript = createRequire(new URL('../../reference/', import.meta.url))('typescript');

const writtenByUsers =
  /Options$|Props$|Input$|Transition$|^(Backoff|ClaimStore|EventMessage|EventRequest|FollowUp|HttpResponse|IClaimTable|LoggerLike|ReceiverRoute)$/;

/**
 * A module that compiles while today's entries have every export of the given ones, with every member. Members of
 * primitive types are compared by type, the others by name.
 *
 * @param entries the old file of each entry, by today's folder
 */
export function recordTypes(entries: Readonly<Record<string, string>>): string {
  const program = ts.createProgram(Object.values(entries), {
    strict: true,
    exactOptionalPropertyTypes: true,
    module: ts.ModuleKind.NodeNext,
    types: ['node'],
  });
  const checker = program.getTypeChecker();

  function primitiveText(type: TypeScript.Type, widen: boolean): string | undefined {
    const { StringLike, NumberLike, BooleanLike, Undefined, Null } = ts.TypeFlags;
    const parts = type.isUnion() ? type.types : [type];
    const isPrimitive = ({ flags }: TypeScript.Type) =>
      flags & (StringLike | NumberLike | BooleanLike | Undefined | Null) && !(flags & ts.TypeFlags.EnumLike);
    if (!parts.every(isPrimitive)) return undefined;
    const texts = parts.map((part) =>
      checker.typeToString(widen ? checker.getBaseTypeOfLiteralType(part) : part),
    );
    return [...new Set(texts)].join(' | ');
  }

  function memberText(member: TypeScript.Symbol, isWritten: boolean): string {
    const isOptional = member.flags & ts.SymbolFlags.Optional;
    const type = checker.getTypeOfSymbol(member);
    const text = isWritten
      ? (primitiveText(checker.getNonNullableType(type), false) ?? 'never')
      : (primitiveText(type, true) ?? 'unknown');
    return `${JSON.stringify(member.name)}${isOptional ? '?' : ''}: ${text}`;
  }

  function checkOf(entry: string, exported: TypeScript.Symbol): string {
    const symbol = checker.getAliasedSymbol(exported);
    const name = `${entry}.${exported.name}`;
    if (!(symbol.flags & ts.SymbolFlags.Type)) return `Gives<typeof ${name}, object>`;
    const { typeParameters } = (symbol.declarations?.[0] ?? {}) as Partial<TypeScript.InterfaceDeclaration>;
    const needed = typeParameters?.filter((parameter) => !parameter.default).map(() => 'never') ?? [];
    const now = needed.length === 0 ? name : `${name}<${needed.join()}>`;
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    const literals = primitiveText(type, false);
    if (literals !== undefined) return `Takes<${now}, ${literals}>`;
    const isWritten = writtenByUsers.test(exported.name);
    const members = type
      .getProperties()
      .filter((member) => isWritten || isOursAndPublic(member))
      .map((member) => memberText(member, isWritten));
    const mayBeFaked = symbol.flags & ts.SymbolFlags.Interface && (entry === 'lib' || entry === 'sql');
    const readCheck = mayBeFaked ? 'GivesAndTakes' : 'Gives';
    return `${isWritten ? 'Takes' : readCheck}<${now}, ${members.length ? `{ ${members.join('; ')} }` : 'unknown'}>`;
  }

  const checks = Object.entries(entries).flatMap(([folder, file]) => {
    const entry = basename(folder);
    const module = checker.getSymbolAtLocation(
      program.getSourceFile(file) as TypeScript.SourceFile,
    ) as TypeScript.Symbol;
    return checker
      .getExportsOfModule(module)
      .map((exported) => `'${entry}.${exported.name}': ${checkOf(entry, exported)};`);
  });
  return [
    '// Written by test/release/record.ts. The type check fails here if a released name or member is lost.',
    ...Object.keys(entries).map(
      (folder) => `import type * as ${basename(folder)} from '../../../../${folder}/index.ts';`,
    ),
    "import type { All, Gives, GivesAndTakes, Takes } from '../../keeps.ts';\n",
    `export type Released = All<{\n${checks.join('\n')}\n}>;`,
  ].join('\n');
}

function isOursAndPublic({ declarations = [] }: TypeScript.Symbol): boolean {
  return declarations.every(
    (declaration) =>
      !declaration.getSourceFile().fileName.includes('node_modules') &&
      !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier),
  );
}
