// The gateway decompresses each produced batch, because gateways are what an operator can add. One pass finds the trace contexts,
// and sums the records up for the leader, which applies the topic's rules to that summary. The gateway rejects nothing here: a batch
// that is too large, unusual or invalid goes to the leader without a summary, and the leader reads it.
import { type Clock, KafkaError } from "@moldau/base";
import { CompressionError, withUnpacked } from "@moldau/compression";
import type { AppendPartition } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import { Codec, compressionCodec, HEADER_BYTES, Layout, skimRecords } from "@moldau/record-batch";
import type { BatchContexts, ContextSearch } from "../traces/context-search";

/** The most decompressed bytes of a batch. It bounds the time for which its records block the event loop. */
const RECORDS_BYTES_MAX = 4 * 1024 * 1024;

/** The batch of a Produce request for one partition. */
export interface ProducedBatch {
  /** Gets the summary. */
  readonly append: AppendPartition;
  readonly recordCount: number;
  /** Undefined if the topic does not exist. */
  readonly topic: string | undefined;
  /** The client may not write it, so it is not decompressed. */
  readonly isDenied: boolean;
  contexts: BatchContexts | undefined;
  isTooLarge: boolean;
}

/** Returns a promise only if a batch needs the worker thread, or the batches need several iterations of the event loop. */
export function examineBatches(
  batches: readonly ProducedBatch[],
  search: ContextSearch | undefined,
  clock: Pick<Clock, "monotonicMs">,
  from = 0,
): Promise<void> | undefined {
  let turn: LoopTurn | undefined;
  for (let i = from; i < batches.length; i++) {
    const batch = batches[i]!;
    const { records } = batch.append;
    if (records.length <= HEADER_BYTES) continue;
    const codec = compressionCodec(records[Layout.attributes + 1]!);
    if (codec === Codec.none ? search === undefined : batch.isDenied) continue;
    const isLast = i === batches.length - 1;
    if (!isLast) turn ??= new LoopTurn(clock);
    const waiting = examine(batch, codec, search) ?? (!isLast && turn!.isOver() ? turn!.next() : undefined);
    if (waiting) return waiting.then(() => examineBatches(batches, search, clock, i + 1));
  }
  return undefined;
}

function examine(batch: ProducedBatch, codec: number, search: ContextSearch | undefined): Promise<void> | undefined {
  const { append } = batch;
  batch.isTooLarge = append.records.length > RECORDS_BYTES_MAX;
  if (batch.isTooLarge) return undefined;
  if (codec === Codec.none) {
    batch.contexts = search?.find(append.records, HEADER_BYTES);
    return undefined;
  }
  const read = (records: Uint8Array): undefined => {
    append.summary = skimRecords(records, 0, batch.recordCount);
    batch.contexts = search?.find(records, 0);
  };
  const leaveToLeader = (error: unknown): undefined => {
    if (!(error instanceof CompressionError)) throw error;
    batch.isTooLarge = error.code === KafkaError.MESSAGE_TOO_LARGE;
  };
  try {
    const bytes = append.records.subarray(HEADER_BYTES);
    return withUnpacked({ codec, bytes, maxBytes: RECORDS_BYTES_MAX }, read)?.catch(leaveToLeader);
  } catch (error) {
    return leaveToLeader(error);
  }
}
