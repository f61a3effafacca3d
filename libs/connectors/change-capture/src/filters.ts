import { JavaPattern } from "@moldau/base";
import { ConfigError, type Properties } from "@moldau/connect";

export type NameFilter = (name: string) => boolean;

type Lists = Readonly<Record<string, unknown>>;

/** Splits a configured list into regular expressions. A comma after a backslash belongs to its expression. */
export function patternsOf(list: readonly string[] = []): string[] {
  return list
    .join(",")
    .split(/(?<!\\),/)
    .map((source) => source.trim())
    .filter((source) => source !== "");
}

/** Debezium's lists of regular expressions match whole names and ignore case. @throws ConfigError, reported for `key` */
export function anyOf(key: string, patterns: readonly string[] = []): NameFilter {
  const expressions = patternsOf(patterns)
    .map((source) => source.replaceAll("\\,", ","))
    .map((source) => {
      try {
        return new JavaPattern(`(?iu)${source}`);
      } catch (cause) {
        const message = `${source} in ${key} is not a regular expression: ${(cause as Error).message}.`;
        throw new ConfigError(message, { key, cause });
      }
    });
  return (name) => expressions.some((expression) => expression.matches(name));
}

/** Combines `SUBJECT.include.list` and `SUBJECT.exclude.list`. @throws ConfigError */
export function includedNames(config: Lists, subject: string): NameFilter {
  const [includeKey, excludeKey] = [`${subject}.include.list`, `${subject}.exclude.list`];
  const include = config[includeKey] as string[] | undefined;
  const exclude = config[excludeKey] as string[] | undefined;
  if (include?.length && exclude?.length) {
    throw new ConfigError(`Set either ${includeKey} or ${excludeKey}, not both.`, { key: excludeKey });
  }
  if (include?.length) return anyOf(includeKey, include);
  const isExcluded = anyOf(excludeKey, exclude);
  return (name) => !isExcluded(name);
}

/** Parses `message.key.columns`. For a qualified table name, the result lists the filters of the key's columns. */
export function keyColumnFilters(text = ""): (table: string) => NameFilter[] {
  const key = "message.key.columns";
  const entries = text.split(";").filter((entry) => entry.trim() !== "");
  const rules = entries.map((entry) => {
    const [, table, columns] = /^\s*([^:]+):([^:]+)$/.exec(entry) ?? [];
    if (table === undefined || columns === undefined) {
      throw new ConfigError(`The entry ${entry} of ${key} must have the form TABLE:COLUMN,COLUMN.`, { key });
    }
    return { matches: anyOf(key, [table]), columns: columns.split(",").map((each) => anyOf(key, [each])) };
  });
  return (table) => rules.flatMap(({ matches, columns }) => (matches(table) ? columns : []));
}

/** The statements of `snapshot.select.statement.overrides`, by qualified table name. @throws ConfigError */
export function snapshotOverrides(tables: readonly string[] = [], properties: Properties): Map<string, string> {
  const key = "snapshot.select.statement.overrides";
  return new Map(
    tables.map((table) => {
      const name = table.replaceAll('"', "");
      const statement = (properties[`${key}.${table}`] ?? properties[`${key}.${name}`])?.trim();
      if (!statement)
        throw new ConfigError(`${key} lists ${table}. Set ${key}.${table} to a SELECT statement.`, { key });
      return [name, statement.replace(/;$/, "")];
    }),
  );
}
