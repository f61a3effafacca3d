import type { IncomingRecord } from "@moldau/client";
import { TableTruncated, ValueError } from "@moldau/rows";
import type { Source, UsedColumns } from "@moldau/sql";
import { type FailurePolicy, hasReplacedKey, InvalidRecord, sourceCodec, type SourceRecord } from "@moldau/sql-engine";
import type { QueryHost } from "../host";
import type { RecordErrors } from "../running/record-errors";
import type { RecentRows } from "./recent-rows";
import type { RecordVisitor } from "./topic-reader";

const NO_KEY = "a row of a table needs a key";

interface DecodingOptions {
  /** Without it, every record that cannot be decoded is skipped. */
  readonly policy?: FailurePolicy;
  readonly host: Pick<QueryHost, "registry" | "onRecordError">;
  readonly errors: Pick<RecordErrors, "count" | "note">;
  /** A cache of decoded records and their errors, so that push queries on the same topic decode and log each record only once. */
  readonly recent?: RecentRows;
  /** The columns that the query reads. The others may be NULL, and cannot make a record fail. */
  readonly used?: UsedColumns | undefined;
  /** Without it, a truncate event is a record that cannot be decoded. */
  readonly onTruncated?: ((record: IncomingRecord) => void) | undefined;
  /** Takes the place of `policy` and `errors` for a record that cannot be decoded. */
  readonly onInvalid?: (record: IncomingRecord, error: ValueError) => ReturnType<RecordVisitor>;
}

/** Decodes records for `visit`. A record that cannot be decoded is logged, and skipped unless the policy forbids that. */
export function decoding(
  source: Source,
  { host, errors, recent, used, policy, onTruncated, onInvalid }: DecodingOptions,
  visit: (decoded: SourceRecord, record: IncomingRecord) => ReturnType<RecordVisitor>,
): RecordVisitor {
  const codec = sourceCodec(source, host.registry, used);
  const definition = recent ? JSON.stringify([source, used && [...used]]) : "";
  const entryOf = (message: string, { topic, partition, offset, value }: IncomingRecord) =>
    ({ stage: "deserialization", message, topic, partition, offset, recordValue: value }) as const;
  const lacksKey = ({ key }: SourceRecord) => key === null && source.kind === "TABLE";
  const visitRow = (decoded: SourceRecord, record: IncomingRecord) => {
    if (decoded.misfit !== undefined) errors.note(decoded.misfit);
    return lacksKey(decoded) ? errors.count(entryOf(NO_KEY, record)) : visit(decoded, record);
  };
  // `accept` and `reject` handle a record that is decoded for the first time. `visitRow` and `skip` also handle cached ones.
  const accept = (decoded: SourceRecord, record: IncomingRecord) => {
    recent?.set(record, definition, decoded);
    if (lacksKey(decoded)) host.onRecordError(entryOf(NO_KEY, record), [record.topic]);
    return visitRow(decoded, record);
  };
  const skip = (error: ValueError, record: IncomingRecord): ReturnType<RecordVisitor> => {
    if (onInvalid) return onInvalid(record, error);
    if (policy?.failsAt({ stage: "deserialization", error })) throw new InvalidRecord(record, error, source);
    errors.count(entryOf(error.message, record));
  };
  const reject = (error: unknown, record: IncomingRecord): ReturnType<RecordVisitor> => {
    if (!(error instanceof ValueError)) throw error;
    if (hasReplacedKey(error, record)) return;
    if (error instanceof TableTruncated && onTruncated) return onTruncated(record);
    recent?.set(record, definition, error);
    host.onRecordError(entryOf(error.message, record), [record.topic]);
    return skip(error, record);
  };
  return (record) => {
    const known = recent?.get(record, definition);
    if (known !== undefined) return known instanceof ValueError ? skip(known, record) : visitRow(known, record);
    let decoded: ReturnType<typeof codec.read>;
    try {
      decoded = codec.read(record);
    } catch (error) {
      return reject(error, record);
    }
    if (!(decoded instanceof Promise)) return accept(decoded, record);
    return decoded.then(
      (result) => accept(result, record),
      (error: unknown) => reject(error, record),
    );
  };
}
