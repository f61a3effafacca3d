import type { IncomingRecord } from "@moldau/client";
import { ValueError } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import { sourceCodec, type SourceRecord } from "@moldau/sql-engine";
import type { QueryHost } from "../host";
import type { RecentRows } from "./recent-rows";
import type { RecordVisitor } from "./topic-reader";

/** Decodes records for `visit`. A record that cannot be decoded goes to the processing log, and is skipped. */
export function decoding(
  source: Source,
  { host, recent }: { host: Pick<QueryHost, "registry" | "onRecordError">; recent?: RecentRows },
  visit: (decoded: SourceRecord, record: IncomingRecord) => ReturnType<RecordVisitor>,
): RecordVisitor {
  const codec = sourceCodec(source, host.registry);
  const definition = recent ? JSON.stringify(source) : "";
  const accept = (decoded: SourceRecord, record: IncomingRecord) => {
    recent?.set(record, definition, decoded);
    return visit(decoded, record);
  };
  const skip = (error: unknown, record: IncomingRecord): void => {
    if (!(error instanceof ValueError)) throw error;
    recent?.set(record, definition, null);
    const { topic, partition, offset } = record;
    host.onRecordError?.({ stage: "deserialization", message: error.message, topic, partition, offset });
  };
  return (record) => {
    const known = recent?.get(record, definition);
    if (known !== undefined) return known === null ? undefined : visit(known, record);
    let decoded: ReturnType<typeof codec.read>;
    try {
      decoded = codec.read(record);
    } catch (error) {
      return skip(error, record);
    }
    if (!(decoded instanceof Promise)) return accept(decoded, record);
    return decoded.then(
      (result) => accept(result, record),
      (error: unknown) => skip(error, record),
    );
  };
}
