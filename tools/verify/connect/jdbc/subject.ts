import { type Schema, Schemas, type SinkRecord, type Value } from "@moldau/connect";

export interface Session extends AsyncDisposable {
  query(sql: string): Promise<unknown>;
}

/** A running database. */
export interface Subject {
  readonly isPostgres: boolean;
  /** The connection keys. */
  readonly config: Readonly<Record<string, string>>;
  query(sql: string): Promise<Record<string, unknown>[]>;
  /** Another connection. */
  session(): Promise<Session>;
  kill(): Promise<void>;
  restart(): Promise<void>;
}

/** The rows of a query, as text. */
export async function rowsOf(subject: Subject, sql: string): Promise<string[]> {
  return (await subject.query(sql)).map((row) => Object.values(row).map(String).join("|"));
}

export const keySchema = Schemas.struct({ id: Schemas.int64() });

/** A record with the key `id`. Without fields, it is a tombstone. */
export function recordOf(
  topic: string,
  id: number | bigint,
  fields?: Record<string, [Schema, Value]>,
): Partial<SinkRecord> {
  if (!fields) return { topic, key: { id }, keySchema, value: null };
  const entries = Object.entries(fields);
  const valueSchema = Schemas.struct(entries.map(([name, [schema]]) => ({ name, schema })));
  return {
    topic,
    key: { id },
    keySchema,
    valueSchema,
    value: Object.fromEntries(entries.map(([name, [, value]]) => [name, value])),
  };
}
