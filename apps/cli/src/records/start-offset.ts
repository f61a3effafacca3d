import { usageError } from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import { partitionName } from "@moldau/inspect";

/** A value of `--offset`. */
export type Start =
  | { kind: "beginning" }
  | { kind: "end" }
  | { kind: "stored" }
  | { kind: "at"; offset: number }
  | { kind: "before-end"; count: number }
  | { kind: "time"; timestampMs: number };

/** kcat's -o: beginning, end, stored, N, -N (N before the end), s@MS (first record at or after that time). */
export function parseStart(text: string): Start {
  if (text === "beginning" || text === "end" || text === "stored") return { kind: text };
  if (/^\d{1,15}$/.test(text)) return { kind: "at", offset: Number(text) };
  if (/^-[1-9]\d{0,14}$/.test(text)) return { kind: "before-end", count: -Number(text) };
  if (/^s@\d{1,15}$/.test(text)) return { kind: "time", timestampMs: Number(text.slice(2)) };
  throw usageError(`--offset ${text} is not one of beginning, end, stored, N, -N, s@MILLISECONDS`);
}

/** The first offset to read in one partition, from 0 to the partition's end. See also `notBeforeLogStart`. */
export function startOffset(
  start: Exclude<Start, { kind: "stored" }>,
  bounds: { latest: number; atTime?: number },
): number {
  const { latest } = bounds;
  const within = (offset: number): number => Math.min(Math.max(offset, 0), latest);
  switch (start.kind) {
    case "beginning":
      return 0;
    case "end":
      return latest;
    case "at":
      return within(start.offset);
    case "before-end":
      return within(latest - start.count);
    case "time":
      // -1 from the cluster means that there is no such record: start at the end.
      return bounds.atTime === undefined || bounds.atTime < 0 ? latest : within(bounds.atTime);
  }
}

/**
 * Raises each offset to the start of its log. The start of a tiered log may be unknown while the object store is down,
 * so it is not requested for an offset that the leader has on its disk.
 */
export async function notBeforeLogStart<T extends { topic: string; partition: number; offset: number }>(
  admin: Pick<Admin, "listOffsets" | "offsetsFor">,
  starts: readonly T[],
): Promise<T[]> {
  const lookups = starts.flatMap(({ topic, partition, offset }) =>
    offset > 0 ? { topic, partition, timestamp: "earliest-local" as const } : [],
  );
  // Brokers older than Kafka 3.5 reject this request.
  const found = lookups.length > 0 ? await admin.offsetsFor(lookups).catch(() => []) : [];
  const localStarts = new Map(found.flatMap((at) => (at.offset < 0 ? [] : [[partitionName(at), at.offset] as const])));
  const others = starts.filter((at) => at.offset < (localStarts.get(partitionName(at)) ?? Infinity));
  const earliest = others.length > 0 ? await admin.listOffsets(others, "earliest") : undefined;
  return starts.map((at) => ({ ...at, offset: Math.max(at.offset, earliest?.get(partitionName(at)) ?? 0) }));
}
