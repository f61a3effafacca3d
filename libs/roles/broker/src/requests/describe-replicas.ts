import type { DescribeReplicasReply, DescribeReplicasRequest, ReplicaLog } from "@moldau/contracts";
import type { BrokerCore } from "../broker-core";

/** Logs diverge near their ends. */
const EPOCHS_MAX = 64;
const SET_ASIDE_MAX = 1_000;

/** Describes logs whatever their role, so that the controller can compare them. Source: GetReplicaLogInfo in KIP-966. */
export function createDescribeReplicas(
  core: BrokerCore,
): (request: DescribeReplicasRequest) => Promise<DescribeReplicasReply> {
  return async (request) => {
    const files = request.includeSetAside ? await core.setAside.list() : [];
    files.sort((a, b) => b.committedTo - b.from - (a.committedTo - a.from));
    const logs = request.partitions.flatMap(({ topicId, partition }): ReplicaLog[] => {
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
        },
      ];
    });
    return { brokerEpoch: core.registration.nodeEpoch, logs, setAside: files.slice(0, SET_ASIDE_MAX) };
  };
}
