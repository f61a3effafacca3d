import { KafkaError } from "@moldau/base";
import { within } from "@moldau/host";
import { batchesOf, emptyBatchAt, isTransactional } from "@moldau/record-batch";
import {
  type AbortedTransaction,
  emptyRead,
  type PartitionLog,
  type ReadRequest,
  type ReadResult,
  StorageError,
} from "@moldau/segment-store";
import type { HostedPartition } from "./hosted-partition";
import type { LogRead, LogReadRequest } from "./log-read";

const DOWNLOAD_WAIT_MS = 1_000;
const UNKNOWN_EPOCH = -1;

/**
 * Reads batches from the local log, or from remote storage if they are below its start. `isCommitted` stands for
 * `read_committed`: the result's `skipped` then lists the aborted transactions. If the batches must be downloaded first, the
 * result is empty, and has the download in `loading`. Throws StorageError.
 */
export async function readLog(hosted: HostedPartition, wanted: LogReadRequest, isCommitted: boolean): Promise<LogRead> {
  if (!hosted.isRemote(wanted.fetchOffset)) {
    // Local retention may delete the segment, with its aborted transactions, during the read.
    try {
      const local = await readLocally(hosted.log, wanted, isCommitted);
      if (!hosted.isRemote(wanted.fetchOffset)) return local;
      local.read.release();
    } catch (error) {
      const isOutOfRange = error instanceof StorageError && error.code === KafkaError.OFFSET_OUT_OF_RANGE;
      if (!isOutOfRange || !hosted.isRemote(wanted.fetchOffset)) throw error;
    }
  }
  if (!hosted.remote)
    throw new StorageError(KafkaError.NOT_LEADER_OR_FOLLOWER, hosted.name, "only the leader reads remote segments");
  const remote = hosted.remote.read(wanted, isCommitted);
  if ("read" in remote) return remote;
  if (remote.continuesAt >= wanted.upToOffset) return skipToEnd(wanted);
  return readLog(hosted, { ...wanted, fetchOffset: remote.continuesAt }, isCommitted);
}

/** Only a batch moves a consumer's position, so the offsets without records at the end of a log need an empty one. */
function skipToEnd({ fetchOffset, upToOffset }: ReadRequest): LogRead {
  const nothing = emptyRead(fetchOffset);
  if (fetchOffset >= upToOffset) return { read: nothing, skipped: [] };
  const baseOffset = upToOffset - 1;
  const batch = emptyBatchAt(baseOffset, UNKNOWN_EPOCH);
  return {
    read: { ...nothing, chunks: [batch], sizeBytes: batch.length, baseOffset, nextOffset: upToOffset },
    skipped: [],
  };
}

/** Works like `readLog`, for a reader of a single partition: it waits a moment for a download before it returns nothing. */
export async function readLogPatiently(
  hosted: HostedPartition,
  wanted: ReadRequest,
  isCommitted: boolean,
): Promise<LogRead> {
  const first = await readLog(hosted, wanted, isCommitted);
  if (!first.loading) return first;
  await within(DOWNLOAD_WAIT_MS, first.loading, undefined);
  return readLog(hosted, wanted, isCommitted);
}

/**
 * The log cleaner deletes aborted records together with their entries in the transaction index, so both are read again
 * if it replaced segments in between.
 */
async function readLocally(log: PartitionLog, wanted: ReadRequest, isCommitted: boolean): Promise<LogRead> {
  for (;;) {
    const { replacements } = log;
    // Damage may hide the outcomes of transactions. Non-transactional batches are still readable, but recognizing them requires
    // reading them into memory.
    const mayLackOutcomes = isCommitted && log.hasIncompleteTransactions;
    const read = await log.read(mayLackOutcomes ? { ...wanted, acceptsFileRanges: false } : wanted);
    if (!isCommitted || read.sizeBytes === 0) return { read, skipped: [] };
    if (mayLackOutcomes && !hasTransactions(read)) return { read, skipped: [] };
    // `skipped` stays undefined unless the read is returned. After an error or a replacement, its memory is released.
    let skipped: readonly AbortedTransaction[] | undefined;
    try {
      const aborted = log.abortedTransactions({ from: wanted.fetchOffset, to: read.nextOffset });
      skipped = aborted instanceof Promise ? await aborted : aborted;
      if (log.replacements === replacements) return { read, skipped };
      skipped = undefined;
    } finally {
      if (skipped === undefined) read.release();
    }
  }
}

function hasTransactions({ chunks }: ReadResult): boolean {
  return [...batchesOf(Buffer.concat(chunks))].some(({ header }) => isTransactional(header.attributes));
}
