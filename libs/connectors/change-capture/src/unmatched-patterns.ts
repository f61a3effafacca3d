// A pattern that is meant to keep data out of Kafka fails silently if it is misspelled.
import { anyOf, patternsOf } from "./filters";

export interface KnownNames {
  readonly namespaces: readonly string[];
  readonly tables: readonly string[];
  /** The columns of the captured tables. Those of a partition also appear under the names of its ancestors. */
  readonly columns: readonly string[];
}

type Settings = Readonly<Record<string, unknown>>;

/** The keys that exclude tables, with their patterns. `HiddenColumns` checks those that hide a column. */
export function protectingKeys(config: Settings): [key: string, patterns: string[]][] {
  const lists = ["schema", "database", "table"].map((subject) => `${subject}.exclude.list`);
  return lists
    .map((key): [string, string[]] => [key, patternsOf(config[key] as string[] | undefined)])
    .filter(([, patterns]) => patterns.length > 0);
}

export function withoutSalt(key: string): string {
  return key.replace(/(?<=\.with\.salt\.).*/, "SALT");
}

/** Returns a message for each pattern that matches no known name. */
export function unmatchedPatterns(keys: readonly [string, string[]][], known: KnownNames): string[] {
  return keys.flatMap(([key, patterns]) => {
    const subject = key.slice(0, key.indexOf("."));
    let names = known.namespaces;
    if (subject === "column") names = known.columns;
    else if (subject === "table") names = known.tables;
    const what = subject === "column" ? "column of a captured table" : subject;
    const advice = names.length > 0 ? ` A pattern must match a whole name, such as ${names[0]}.` : "";
    return patterns
      .filter((pattern) => !names.some(anyOf(key, [pattern])))
      .map((pattern) => `${pattern} in ${key} matches no ${what}, so it has no effect.${advice}`);
  });
}
