import type {
  DescribeReplicasReply,
  DescribeReplicasRequest,
  ReplicaAddress,
  ReplicaBatch,
  ReplicaLog,
} from "@moldau/contracts";
import { batchesOf, lastOffset } from "@moldau/record-batch";
import { StorageError } from "@moldau/segment-store";
import type { BrokerCore } from "../broker-core";

/** Only this many of a log's latest leader epochs are described, because logs diverge near their ends. */
const EPOCHS_MAX = 64;
const SET_ASIDE_MAX = 1_000;

/** Describes logs whatever their role, so that the controller can compare them. Source: GetReplicaLogInfo in KIP-966. */
export function createDescribeReplicas(
  core: BrokerCore,
): (request: DescribeReplicasRequest) => Promise<DescribeReplicasReply> {
  return async (request) => {
    const files = request.includeSetAside ? await core.setAside.list() : [];
    // These files have records that a truncation has set aside. Those with the most committed records are listed first.
    files.sort((a, b) => b.committedTo - b.from - (a.committedTo - a.from));
    const batches: ReplicaBatch[][] = [];
    for (const address of request.partitions) batches.push(await batchesAt(core, address));
    const logs = request.partitions.flatMap(({ topicId, partition }, index): ReplicaLog[] => {
      const hosted = core.partitions.get(topicId, partition);
      if (!hosted || hosted.isBusy || hosted.replica.state.role === "offline") return [];
      const { log, replica } = hosted;
      return [
        {
          topicId,
          partition,
          leaderEpoch: replica.leaderEpoch,
          logStartOffset: log.logStartOffset,
          highWatermark: replica.highWatermark,
          logEndOffset: log.logEndOffset,
          epochs: log.leaderEpochs.entries.slice(-EPOCHS_MAX),
          damagedOffsets: log.damagedRanges.reduce((sum, { from, to }) => sum + to - from, 0),
          sizeBytes: log.sizeBytes,
          absent: core.absent.of(hosted),
          batches: batches[index]!,
        },
      ];
    });
    return { brokerEpoch: core.registration.nodeEpoch, logs, setAside: files.slice(0, SET_ASIDE_MAX) };
  };
}

/**
 * Returns the offsets and the CRC of the batch at each requested offset, by which the controller can tell whether two logs
 * differ.
 */
async function batchesAt(
  core: BrokerCore,
  { topicId, partition, batchOffsets }: ReplicaAddress,
): Promise<ReplicaBatch[]> {
  const log = core.partitions.get(topicId, partition)?.log;
  const batches: ReplicaBatch[] = [];
  for (const fetchOffset of batchOffsets) {
    if (!log || fetchOffset < log.logStartOffset || fetchOffset >= log.writtenOffset) continue;
    try {
      const read = await log.read({
        fetchOffset,
        upToOffset: log.writtenOffset,
        maxBytes: 1,
        atLeastOne: true,
        verify: true,
      });
      for (const { header } of batchesOf(Buffer.concat(read.chunks)))
        batches.push({ baseOffset: header.baseOffset, nextOffset: lastOffset(header) + 1, crc: header.crc >>> 0 });
      read.release();
    } catch (error) {
      // The store reports damage as an event.
      if (!(error instanceof StorageError)) throw error;
    }
  }
  return batches;
}
