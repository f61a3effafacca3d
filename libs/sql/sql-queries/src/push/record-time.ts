import type { IncomingRecord } from "@moldau/client";
import { rowFieldsOf, type Source } from "@moldau/sql";
import { type RegistryPort, sourceCodec, type SourceRecord } from "@moldau/sql-engine";
import type { TimeOrder } from "../reads/timed-merge";

/** A record that cannot be read goes first, and the query then reports it. */
const UNREADABLE_MS = -1;

/** The time by which a push query merges its records: `ROWTIME`, unless a table has only the time at which it was written. */
export function recordTimeOf(sources: readonly Source[], registry: RegistryPort | undefined): TimeOrder["timeOf"] {
  const isComparable = sources.every(({ kind, timestamp }) => kind === "STREAM" || timestamp !== undefined);
  const timed = isComparable ? sources.filter(({ timestamp }) => timestamp !== undefined) : [];
  const readers = new Map(timed.map((source) => [source.topic, rowTimeOf(source, registry)]));
  return (record) => readers.get(record.topic)?.(record) ?? record.timestampMs;
}

function rowTimeOf(source: Source, registry: RegistryPort | undefined): TimeOrder["timeOf"] {
  const codec = sourceCodec(source, registry, new Map());
  const index = rowFieldsOf(source).findIndex(({ name }) => name === "ROWTIME");
  const timeOf = ({ row }: SourceRecord) => Number(row[index]);
  return (record: IncomingRecord) => {
    try {
      const decoded = codec.read(record);
      return decoded instanceof Promise ? decoded.then(timeOf, () => UNREADABLE_MS) : timeOf(decoded);
    } catch {
      return UNREADABLE_MS;
    }
  };
}
