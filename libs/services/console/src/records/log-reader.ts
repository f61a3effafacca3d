// Selects the offset ranges of a topic for a search, and reads their records.
import { hasCode, KafkaError } from "@moldau/base";
import type { IncomingRecord, TopicDescription } from "@moldau/client";
import type { Range, RecordPlace, RecordRow, Selection } from "@moldau/console-api";
import { partitionName } from "@moldau/inspect";
import { HttpError } from "@moldau/services-kit";
import { nullish, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { nonNegative, text } from "../input";
import type { ScanOptions } from "./scan";

export const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;
/** The records of an aborted transaction are not data, and those of an open one may yet be aborted. */
const COMMITTED = { isolation: "read_committed" } as const;

export const selectionFields = {
  topic: text,
  text: nullish(text),
  filter: nullish(text),
  partition: Type.Optional(nonNegative),
  offset: Type.Optional(nonNegative),
  timestampMs: Type.Optional(nonNegative),
};

/** A range is `[partition, from, to]`, without `to` itself. `offline` has the partitions without a leader. */
export interface Ranges {
  ranges: Range[];
  offline: number[];
}

export function partitionOf(
  { partitions }: TopicDescription,
  partition: number,
): TopicDescription["partitions"][number] {
  const found = partitions[partition];
  if (found === undefined) throw new HttpError(400, `partition must be an integer from 0 to ${partitions.length - 1}`);
  return found;
}

/** The offsets that the selected partitions have at this moment, up to their first open transaction. */
export async function selectedRanges(
  ctx: UserContext,
  description: TopicDescription,
  { partition: only, offset: first = 0, timestampMs }: Pick<Selection, "partition" | "offset" | "timestampMs">,
): Promise<Ranges> {
  const { name: topic, partitions } = description;
  const wanted = only === undefined ? partitions : [partitionOf(description, only)];
  const led = wanted.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition }));
  const [starts, ends] = await Promise.all([
    ctx.admin.listOffsets(led, timestampMs ?? "earliest"),
    ctx.admin.listOffsets(led, "latest", COMMITTED),
  ]);
  return {
    offline: wanted.filter(({ leader }) => leader < 0).map(({ partition }) => partition),
    ranges: led.flatMap((at): Range[] => {
      const start = starts.get(partitionName(at)) ?? -1;
      return start < 0 ? [] : [[at.partition, Math.max(start, first), ends.get(partitionName(at)) ?? 0]];
    }),
  };
}

/**
 * Returns a function that fetches from a partition of the topic. With `signal`, it retries a throttled fetch until that is
 * aborted.
 */
export function readerOf({ admin }: UserContext, topic: string, signal?: AbortSignal): ScanOptions<RecordRow>["read"] {
  return async function read(position, bytesMax) {
    const at = { topic, ...position };
    try {
      return await admin.readRecords(at, { bytesMax, decompressedBytesMax: DECOMPRESSED_BYTES_MAX, ...COMMITTED });
    } catch (error) {
      // The scan drops a window that was interrupted.
      if (signal?.aborted) return { records: [], nextOffset: at.offset };
      if (signal !== undefined && hasCode(error, KafkaError.THROTTLING_QUOTA_EXCEEDED)) return read(position, bytesMax);
      if (!hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
      // Retention has deleted these offsets meanwhile, so reading continues at the log start offset.
      return { records: [], nextOffset: (await admin.listOffsets([at], "earliest")).get(partitionName(at)) ?? 0 };
    }
  };
}

export function sizeOf(ranges: readonly Range[]): number {
  return ranges.reduce((sum, [, from, to]) => sum + to - from, 0);
}

/** Rejects with 404 if there is no record at this offset. */
export async function recordAt(
  ctx: UserContext,
  { topic, partition, offset }: RecordPlace & { topic: string },
): Promise<IncomingRecord> {
  partitionOf(await ctx.topic(topic), partition);
  const [record] = (await readerOf(ctx, topic)({ partition, offset }, 1)).records;
  if (record?.offset === offset) return record;
  const why = "retention or compaction may have removed it, or its transaction is not committed";
  throw new HttpError(404, `there is no record at offset ${offset}; ${why}`);
}
