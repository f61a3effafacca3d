// A service declares its configuration keys. It can read no others, and the table in its manual is generated from them.

export interface KeyDeclaration {
  /** Keys that are described together. `*` stands for the rest of a name. */
  readonly keys: readonly string[];
  /** Markdown, like `meaning`. */
  readonly preset: string;
  readonly meaning: string;
}

export type KeyOf<Declarations extends readonly KeyDeclaration[]> = Declarations[number]["keys"][number];

/** A view of `Properties` in which an undeclared key does not compile. */
export interface DeclaredKeys<Key extends string> {
  readonly text: (key: Key) => string | undefined;
  readonly list: (key: Key) => string[];
  readonly number: (key: Key, minimum?: number) => number | undefined;
  readonly flag: (key: Key) => boolean | undefined;
  readonly word: <const T extends string>(key: Key, words: readonly T[]) => T | undefined;
}

export const declareKeys = <const Keys extends readonly string[]>(
  keys: Keys,
  preset: string | number,
  meaning: string,
) => ({ keys, preset: `${preset}`, meaning }) satisfies KeyDeclaration;

/** The declared keys that have no `*`. */
export function exactKeys(declarations: readonly KeyDeclaration[]): string[] {
  return declarations.flatMap(({ keys }) => keys).filter((key) => !key.endsWith("*"));
}
