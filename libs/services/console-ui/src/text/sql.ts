// Colours and completions for SQL. The server has the parser; this file only needs to tell words from other text.
import type { SqlCatalog } from "@moldau/console-api";
import type { Token } from "./layout";

const KEYWORDS = new Set(
  `SELECT FROM WHERE GROUP BY ORDER LIMIT EMIT CHANGES CREATE STREAM TABLE SHOW INSERT INTO VALUES ADVANCE ALL ALTER AND
  ARRAY AS ASC ASSERT BEGINNING BETWEEN BIGINT BOOLEAN BYTES CASE CAST DATE DECIMAL DEFINE DELETE DESCRIBE DESC DISTINCT
  DOUBLE DROP ELSE END EXISTS EXPLAIN EXTENDED FALSE FINAL FULL FUNCTION FUNCTIONS GRACE HAVING HOPPING IF IN INNER INT
  INTEGER IS JOIN KAFKA_TOPIC KEY KEY_FORMAT LEFT LIKE MAP NOT NULL ON OR OUTER PARTITION PARTITIONS PAUSE PERIOD PRIMARY
  PRINT PROPERTIES QUERIES REPLACE RESUME RETENTION RIGHT ROWOFFSET ROWPARTITION ROWTIME SESSION SET SIZE SOURCE STREAMS
  STRING STRUCT TABLES TERMINATE THEN TIME TIMESTAMP TOPIC TOPICS TRUE TUMBLING TYPE TYPES UNDEFINE UNSET VALUE_FORMAT
  VARCHAR VARIABLES WHEN WINDOW WINDOWEND WINDOWSTART WITH WITHIN`.split(/\s+/),
);

/** Matches a comment, a string, a quoted name, a word, white space or any other character. An unclosed one lasts to the end. */
const WORDS = /--.*|\/\*[^]*?(?:\*\/|$)|'[^']*'?|`[^`]*`?|"[^"]*"?|\w+|\s+|[^]/g;
const SUGGESTIONS_MAX = 8;

/** The tokens add up to the text. */
export function sqlTokens(text: string): Token[] {
  return (text.match(WORDS) ?? []).map((word): Token => {
    if (/^(?:--|\/\*)/.test(word)) return [word, "comment"];
    if (word.startsWith("'")) return [word, "string"];
    if (/^\d+$/.test(word)) return [word, "literal"];
    return KEYWORDS.has(word.toUpperCase()) ? [word, "name"] : [word];
  });
}

export interface Suggestion {
  text: string;
  /** The suggestion's kind, or the type of a column. */
  note: string;
}

/** The suggestions that replace the text from `start` to the caret. */
export function completionAt(
  text: string,
  caret: number,
  catalog?: SqlCatalog,
): { start: number; suggestions: Suggestion[] } {
  const before = sqlTokens(text.slice(0, caret));
  const [last = "", kind] = before.at(-1) ?? [];
  const typed = /^(?:\w+|`[^`]*)$/.test(last) ? last : "";
  const start = caret - typed.length;
  if (kind === "comment" || kind === "string" || /^\w/.test(text.slice(caret))) return { start, suggestions: [] };
  const previous = /(\w+)\s+$/.exec(text.slice(Math.max(0, start - 100), start))?.[1]?.toUpperCase();
  const plain = (name: string) => name.replaceAll("`", "").toUpperCase();
  const wanted = plain(typed);
  const found = candidatesOf(text, previous, catalog).filter((each) => plain(each.text).startsWith(wanted));
  const unique = [...new Map(found.map((each) => [each.text, each])).values()];
  const isComplete = unique.some((each) => each.text.toUpperCase() === typed.toUpperCase());
  return { start, suggestions: isComplete ? [] : unique.slice(0, SUGGESTIONS_MAX) };
}

function candidatesOf(text: string, previous: string | undefined, catalog: SqlCatalog | undefined): Suggestion[] {
  const { sources = [], functions = [], queries = [] } = catalog ?? {};
  const all = (names: Iterable<string>, note: string) => [...names].map((name) => ({ text: name, note }));
  const sourceNames = sources.map(({ name, kind }) => ({ text: name, note: kind }));
  if (previous === "FROM" || previous === "JOIN" || previous === "INTO") return sourceNames;
  if (previous === "TERMINATE" || previous === "PAUSE" || previous === "RESUME") return all(queries, "query");
  // While the select list is typed, the text may not name a source yet.
  const words = new Set(sqlTokens(text).map(([word]) => word.toUpperCase()));
  const named = sources.filter(({ name }) => words.has(name.toUpperCase()));
  const columns = (named.length > 0 ? named : sources).flatMap((source) => source.columns);
  return [
    ...columns.map(({ name, type }) => ({ text: name, note: type.replace(/[<(].*/, "").toLowerCase() })),
    ...all(KEYWORDS, "keyword"),
    ...all(functions, "function"),
    ...sourceNames,
  ];
}

/** Returns a position as in `line 2, column 8`. */
export function placeOf(text: string, index: number): string {
  const lines = text.slice(0, index).split("\n");
  return `line ${lines.length}, column ${lines.at(-1)!.length + 1}`;
}
