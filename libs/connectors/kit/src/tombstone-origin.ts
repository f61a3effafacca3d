// Compaction removes a delete event before its tombstone, so the tombstones of a capture name their table themselves.
import { type ConnectRecord, type Header, Schemas, type Struct } from "@moldau/connect";

const HEADER = "__moldau.source";
const FIELDS = ["connector", "name", "db", "schema", "table"];

/** Returns the header that names a tombstone's table. `source` is the `source` field of the delete event. */
export function originHeader(source: Struct): Header {
  const fields = FIELDS.flatMap((name) => (source[name] === undefined ? [] : [[name, source[name]] as const]));
  return { key: HEADER, value: JSON.stringify(Object.fromEntries(fields)), schema: Schemas.string() };
}

/** The names in the `source` field of a tombstone's delete event. The default converter of headers parses JSON. */
export function tombstoneOrigin({ headers }: ConnectRecord): Struct | undefined {
  const value: unknown = headers?.find(({ key }) => key === HEADER)?.value;
  if (value instanceof Map) return Object.fromEntries(value) as Struct;
  return (typeof value === "string" ? JSON.parse(value) : value) as Struct | undefined;
}
