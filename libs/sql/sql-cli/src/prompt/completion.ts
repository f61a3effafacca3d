// Tab completion: keywords, functions, and the names of streams, tables, topics and columns.
import { quoteName } from "@moldau/sql";
import type { Field } from "../output/entities";
import type { Entity, SqlClient } from "../sql-client";

const KEYWORDS =
  `ADVANCE ALL ALTER AND ARRAY AS ASSERT BEGINNING BETWEEN BIGINT BOOLEAN BY BYTES CASCADE CASE CAST CHANGES CREATE
DATE DECIMAL DEFINE DELETE DESC DESCRIBE DOUBLE DROP ELSE EMIT END EXISTS EXPLAIN EXTENDED FINAL FROM FULL FUNCTION
FUNCTIONS GRACE GROUP HAVING HOPPING IF INSERT INTEGER INTO JOIN KAFKA_TOPIC KEY KEY_FORMAT LEFT LIKE LIMIT MAP NOT NULL ON
OR ORDER PARTITION PARTITIONS PAUSE PERIOD PRIMARY PRINT PROPERTIES QUERIES REPLACE RESUME RETENTION RIGHT ROWOFFSET
ROWPARTITION ROWTIME RUN SCRIPT SELECT SESSION SET SHOW SIZE SOURCE STREAM STREAMS STRING STRUCT TABLE TABLES TERMINATE
THEN TIME TIMESTAMP TOPIC TOPICS TUMBLING TYPE TYPES UNDEFINE UNSET VALUES VIEW VIEWS VALUE_FORMAT VARIABLES WHEN WHERE WINDOW
WINDOWEND WINDOWSTART WITH WITHIN`.split(/\s+/);

const LISTINGS = "DESCRIBE STREAMS; DESCRIBE TABLES; SHOW TOPICS; SHOW FUNCTIONS; SHOW QUERIES;";
const TIMEOUT_MS = 2000;

export interface Names {
  /** The columns of each stream and table. */
  readonly sources: ReadonlyMap<string, readonly string[]>;
  readonly topics: readonly string[];
  readonly functions: readonly string[];
  readonly queries: readonly string[];
}

/** Without a server, there are only keywords. */
export async function loadNames(client: SqlClient): Promise<Names> {
  const entities = await client.execute({ ksql: LISTINGS }, AbortSignal.timeout(TIMEOUT_MS)).catch((): Entity[] => []);
  const all = (field: string) =>
    entities.flatMap((entity) => (entity[field] ?? []) as { id: string; name: string; fields: Field[] }[]);
  return {
    sources: new Map(all("sourceDescriptions").map(({ name, fields }) => [name, fields.map((field) => field.name)])),
    topics: all("topics").map(({ name }) => name),
    functions: all("functions").map(({ name }) => name),
    queries: all("queries").map(({ id }) => id),
  };
}

/** The completions of the last word of `text`, and that word, as readline expects them. */
export function complete(text: string, names: Names): [completions: string[], word: string] {
  const word = /`[^`\s]*$|\w*$/.exec(text)![0];
  const before = text.slice(0, text.length - word.length).toUpperCase();
  const candidates = candidatesAfter(before, names).filter((name) => name.toUpperCase().startsWith(word.toUpperCase()));
  // Readline only appends, so the typed part must stay as it is.
  const inTypedCase = (name: string) =>
    word + (/[a-z]$/.test(word) && !name.startsWith("`") ? name.toLowerCase() : name).slice(word.length);
  return [[...new Set(candidates.map(inTypedCase))].sort(), word];
}

function candidatesAfter(before: string, { sources, topics, functions, queries }: Names): string[] {
  const previous = /(\w+)\s+$/.exec(before)?.[1];
  const sourceNames = [...sources.keys()].map(quoteName);
  const topicNames = topics.map((topic) => (/^[a-z_]\w*$/.test(topic) ? topic : `\`${topic}\``));
  if (previous === "PRINT") return topicNames;
  if (previous === "FROM" && /\bPRINT\b[^;]*$/.test(before)) return ["BEGINNING"];
  if (previous === "FROM" || previous === "JOIN") return [...sourceNames, ...topicNames];
  if (previous === "TERMINATE" || previous === "PAUSE" || previous === "RESUME") return [...queries, "ALL"];
  if (previous === "FUNCTION") return [...functions];
  // In the select list, the sources are not known yet.
  const words = new Set(before.split(/\W+/));
  const named = [...sources].filter(([name]) => words.has(name));
  const columns = (named.length > 0 ? named : [...sources]).flatMap(([, each]) => each.map(quoteName));
  const isExpression = words.has("SELECT") || words.has("VALUES");
  return [...KEYWORDS, ...sourceNames, ...(isExpression ? [...columns, ...functions] : [])];
}
