import { responseNeeds, type ResponseContent } from "../response-needs";
import type { CacheFetch, Isolation } from "./cache-context";
import type { CachedPartition } from "./cached-partition";
import type { ConsumerPositions } from "./consumer-positions";
import type { Selection } from "./partition-ranges";
import type { Gap } from "./shared-read";

/** What the cache has for a fetch. */
export interface Survey extends ResponseContent {
  /** The cached batches of each changed partition, in the order of the response. */
  readonly selections: (readonly [CachedPartition, Selection])[];
  /** The gaps that are worth a read. */
  readonly gaps: readonly Gap[];
  /** Whether the response is ready without them. */
  readonly isEnough: boolean;
  /** An offset is outside the log, which only the broker can explain. */
  readonly isOutOfRange: boolean;
}

/** What a waiting fetch has learned so far. */
export interface Progress {
  /** How far each partition's records have been counted. A fetch with a large minimum waits for many updates. */
  readonly counted?: Map<CachedPartition, Pick<Selection, "sizeBytes" | "nextOffset">> | undefined;
  /** The end offsets of the shared reads that it has waited for. */
  readonly readUpTo?: ReadonlyMap<CachedPartition, number> | undefined;
}

/**
 * Fills a response from the cache in the order in which a broker would. With `counted`, the selections have only the batches since
 * the previous survey. Undefined while the offsets of a partition are unknown.
 */
export function surveyOf(
  fetch: CacheFetch,
  { positions, isolation, shareBytes }: { positions: ConsumerPositions; isolation: Isolation; shareBytes: number },
  { counted, readUpTo }: Progress,
): Survey | undefined {
  const content = { sizeBytes: 0, leavesRecords: false };
  const selections: Survey["selections"] = [];
  const gaps: (Gap & { isMostOfIt: boolean })[] = [];
  let isOutOfRange = false;
  for (const partition of positions.changed) {
    if (partition.state === "requested") return undefined;
    const { fetchOffset, partitionMaxBytes } = positions.of(partition);
    if (fetchOffset < partition.logStartOffset || fetchOffset > partition.highWatermark) {
      isOutOfRange = true;
      continue;
    }
    const before = counted?.get(partition);
    const beforeBytes = before?.sizeBytes ?? 0;
    content.sizeBytes += beforeBytes;
    const needs = responseNeeds(fetch, shareBytes, content);
    const limitBytes = Math.min(partitionMaxBytes - beforeBytes, needs.roomBytes);
    const selection = partition.ranges.select({
      fetchOffset: before?.nextOffset ?? fetchOffset,
      endOffset: partition.endOffset(isolation),
      maxBytes: limitBytes,
      atLeastOne: needs.takesAnyBatch,
      isCommitted: isolation === "committed",
    });
    const { stop, nextOffset } = selection;
    const sizeBytes = beforeBytes + selection.sizeBytes;
    selections.push([partition, selection]);
    counted?.set(partition, { sizeBytes, nextOffset });
    content.sizeBytes += selection.sizeBytes;
    if (stop === "end") continue;
    const maxBytes = limitBytes - selection.sizeBytes;
    const roomBytes = needs.roomBytes - selection.sizeBytes;
    const isFull = stop === "full" || (maxBytes <= 0 && content.sizeBytes > 0);
    // A gap below the end of a read remains where the broker has ended its own response.
    content.leavesRecords ||= isFull || nextOffset < (readUpTo?.get(partition) ?? 0);
    const isMostOfIt = maxBytes >= sizeBytes && roomBytes >= content.sizeBytes;
    if (!isFull) gaps.push({ partition, fetchOffset: nextOffset, maxBytes, roomBytes, isMostOfIt });
  }
  const isEnough = responseNeeds(fetch, shareBytes, content).missingBytes === 0;
  // Whole batches never fill a limit exactly. If every reader asked the broker for the remainder, sharing would save no calls.
  const wanted = isEnough && gaps.length > 0 ? gaps.filter(({ isMostOfIt }) => isMostOfIt) : gaps;
  const { sizeBytes, leavesRecords } = content;
  return { sizeBytes, leavesRecords, selections, gaps: wanted, isEnough, isOutOfRange };
}
