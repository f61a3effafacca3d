// A "view copy" is a connector that keeps SQL views as tables in PostgreSQL. This file reads one page of a view's topic for it,
// and returns the latest row or deletion of each key, in PostgreSQL's text format. If compaction has left gaps, the page also
// has the time for which tombstones are kept.
import { hasCode, KafkaError, readCleanupPolicy } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import type { ViewCells, ViewChanges, ViewRange } from "@moldau/extensions";
import { ValueError } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import type { Source } from "@moldau/sql";
import { sourceCodec, type SourceRecord } from "@moldau/sql-engine";
import { printerOf } from "../types/text-format";
import type { ViewCopyHost } from "./host";

const FETCH_BYTES_MAX = 256 * 1024;
/** A fetch can decompress to much more than its size. The rest is fetched again. */
const PAGE_BYTES_MAX = 2 * 1024 * 1024;

export async function readChanges(view: Source, { from, to }: ViewRange, host: ViewCopyHost): Promise<ViewChanges> {
  const { records, nextOffset, hasGaps } = await fetchPage(view, from, host);
  const codec = sourceCodec(view, host.queries.registry);
  const printers = view.columns.map(({ type }) => printerOf(type));
  const all = view.columns.map((_, index) => index);
  const keys = all.filter((index) => view.columns[index]!.role === "key");
  const cellsOf = ({ row }: SourceRecord, indexes: readonly number[]): ViewCells =>
    indexes.map((index) => (row[index] === null ? null : printers[index]!(row[index]!)));

  const latest = new Map<string, SourceRecord>();
  let next = Math.max(from, Math.min(nextOffset, to.offset));
  let bytes = 0;
  for (const record of records) {
    if (record.offset >= to.offset) break;
    if (bytes > PAGE_BYTES_MAX) {
      next = record.offset;
      break;
    }
    bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
    try {
      const read = codec.read(record);
      const decoded = read instanceof Promise ? await read : read;
      if (decoded.key === null) throw new ValueError("it has no key");
      latest.set(JSON.stringify(cellsOf(decoded, keys)), decoded);
    } catch (error) {
      throw error instanceof ValueError ? foreignRecord(record, error) : error;
    }
  }
  const changes = [...latest.values()];
  return {
    next,
    rows: changes.filter(({ isTombstone }) => !isTombstone).map((each) => cellsOf(each, all)),
    deletes: changes.filter(({ isTombstone }) => isTombstone).map((each) => cellsOf(each, keys)),
    compacted: hasGaps ? await compactionOf(view, host) : undefined,
  };
}

async function fetchPage({ topic }: Source, offset: number, { admin }: ViewCopyHost) {
  const at = { topic, partition: 0 };
  try {
    return await admin.readRecords({ ...at, offset }, { bytesMax: FETCH_BYTES_MAX, isolation: "read_committed" });
  } catch (error) {
    if (!hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
    const [earliest = offset] = (await admin.listOffsets([at], "earliest")).values();
    if (earliest <= offset) throw new HttpError(409, `The topic ${topic} ends before offset ${offset}.`);
    const policy = (await admin.topicConfigValues([topic], "cleanup.policy")).get(topic);
    if (policy !== undefined && readCleanupPolicy(policy).deletes)
      throw new HttpError(
        409,
        `Retention has deleted rows of the topic ${topic}. Drop its view and the topic, and create the view again.`,
      );
    return { records: [], nextOffset: earliest, hasGaps: true };
  }
}

async function compactionOf({ topic }: Source, { admin }: ViewCopyHost): Promise<ViewChanges["compacted"]> {
  return { deleteRetentionMs: Number((await admin.topicConfigValues([topic], "delete.retention.ms")).get(topic)) };
}

function foreignRecord({ topic, offset }: IncomingRecord, { message }: ValueError): HttpError {
  return new HttpError(
    409,
    `The record at offset ${offset} of ${topic} is not a row of its view: ${message}. Drop the view, and create it again.`,
  );
}
