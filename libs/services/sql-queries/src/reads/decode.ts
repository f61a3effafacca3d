import type { IncomingRecord } from "@moldau/client";
import { ValueError } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import { failsQuery, type Session, sourceCodec, type SourceRecord } from "@moldau/sql-engine";
import type { QueryHost } from "../host";
import type { RecentRows } from "./recent-rows";
import type { RecordVisitor } from "./topic-reader";

interface DecodingOptions extends Pick<Session, "properties"> {
  readonly host: Pick<QueryHost, "registry" | "onRecordError">;
  readonly recent?: RecentRows;
}

/** Decodes records for `visit`. A record that cannot be decoded is logged, and skipped unless the properties forbid that. */
export function decoding(
  source: Source,
  { host, recent, properties = {} }: DecodingOptions,
  visit: (decoded: SourceRecord, record: IncomingRecord) => ReturnType<RecordVisitor>,
): RecordVisitor {
  const codec = sourceCodec(source, host.registry);
  const definition = recent ? JSON.stringify(source) : "";
  const accept = (decoded: SourceRecord, record: IncomingRecord) => {
    recent?.set(record, definition, decoded);
    return visit(decoded, record);
  };
  const skip = (error: ValueError): void => {
    if (failsQuery({ stage: "deserialization", error }, properties)) throw error;
  };
  const reject = (error: unknown, record: IncomingRecord): void => {
    if (!(error instanceof ValueError)) throw error;
    recent?.set(record, definition, error);
    const { topic, partition, offset } = record;
    host.onRecordError({ stage: "deserialization", message: error.message, topic, partition, offset }, [topic]);
    skip(error);
  };
  return (record) => {
    const known = recent?.get(record, definition);
    if (known !== undefined) return known instanceof ValueError ? skip(known) : visit(known, record);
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
