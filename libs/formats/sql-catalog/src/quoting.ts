// How names and strings are written in a statement.

/** Words that are names only when quoted. */
export const RESERVED_WORDS: ReadonlySet<string> = new Set(
  `AND AS AT BETWEEN BY CASE CAST CREATE DESCRIBE DISTINCT DROP ELSE EMIT END EXISTS FALSE FROM FULL GROUP HAVING IN
  INNER INSERT INTO IS JOIN LEFT LIKE LIMIT NOT NULL ON OR OUTER RIGHT SELECT STREAM TABLE THEN TRUE VALUES WHEN WHERE
  WINDOW WITH WITHIN`.split(/\s+/),
);

export function quoteString(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

/** Words that are not reserved, but that the parser reads as keywords in some places where a name can stand. */
const AMBIGUOUS_WORDS = new Set(["ALL", "ARRAY", "DECIMAL", "EXTENDED", "MAP", "STREAMS", "STRUCT", "TABLES"]);

/** Adds back quotes if the name needs them. */
export function quoteName(name: string): string {
  const isPlain = /^[A-Z_][A-Z\d_@]*$/.test(name) && !RESERVED_WORDS.has(name) && !AMBIGUOUS_WORDS.has(name);
  return isPlain ? name : `\`${name.replaceAll("`", "``")}\``;
}
