import { KafkaError } from "@moldau/base";
import type { DescribeLogDirsReply, DescribeLogDirsRequest, LogDir, LogDirReplica } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import type { BrokerCore } from "../broker-core";
import { CallTiming } from "./call-timing";

/** The log directories with their sizes, and the replicas that are in them or move there (KIP-113, KIP-827). */
export function createDescribeLogDirs(
  core: BrokerCore,
): (request: DescribeLogDirsRequest) => Promise<DescribeLogDirsReply> {
  return async (request) => {
    const timing = new CallTiming(core);
    const wanted = request.topicIds.length === 0 ? undefined : new Set(request.topicIds);
    const dirs = await Promise.all(
      core.store.directories().map(async ({ path, offline, isFull }): Promise<LogDir> => {
        const none = { path, totalBytes: -1, usableBytes: -1, replicas: [] };
        if (offline) return { ...none, errorCode: KafkaError.KAFKA_STORAGE_ERROR };
        const space = await timing.during("diskUs", core.disk.space(path)).catch(() => undefined);
        return {
          ...none,
          errorCode: KafkaError.NONE,
          tieredGrowthBytesPerSecond: core.tiering.growth.bytesPerSecond(path),
          totalBytes: space?.totalBytes ?? -1,
          // Clients cannot write to the reserve. `moldau cluster health` recognizes a full directory by this.
          usableBytes: isFull ? 0 : (space?.usableBytes ?? -1),
        };
      }),
    );
    const byPath = new Map(dirs.map((dir) => [dir.path, dir]));
    const ofDirectory = (path: string): LogDirReplica[] | undefined => {
      const dir = byPath.get(path);
      return dir?.errorCode === KafkaError.NONE ? dir.replicas : undefined;
    };
    await timing.during("queueUs", whenNoneIsReplaced(core));
    const turn = new LoopTurn(core.clock);
    for (const hosted of core.partitions.all()) {
      const { topicId, topic, partition, log, replica } = hosted;
      if (turn.isOver()) await turn.next();
      if (wanted && !wanted.has(topicId)) continue;
      const upload = request.upload && core.tiering.requestUpload(hosted, request.upload);
      const damageState = core.repairs.stateOf(hosted);
      const damaged = damageState === undefined ? [] : log.damagedRanges;
      const remote = core.tiering.factsOf(hosted);
      ofDirectory(log.directory)?.push({
        topicId,
        topicName: topic,
        partition,
        sizeBytes: log.sizeBytes,
        offsetLag: Math.max(0, replica.isLeader ? 0 : replica.highWatermark - replica.logEndOffset),
        isFuture: false,
        remoteSizeBytes: remote?.sizeBytes,
        uploadLagBytes: remote?.lag.bytes,
        uploadLagMs: remote?.lag.ms,
        remoteError: remote?.problem,
        isUploading: upload?.isRunning,
        missingOffsets: upload?.missingOffsets,
        damageState: damaged.length > 0 ? damageState : undefined,
        damagedFrom: damaged[0]?.from,
        damagedTo: damaged.at(-1)?.to,
      });
    }
    for (const copy of core.store.futureLogs()) {
      const { topicId, topic, partition } = copy;
      if (topicId === undefined || (wanted && !wanted.has(topicId))) continue;
      const log = core.partitions.get(topicId, partition)?.log;
      ofDirectory(copy.directory)?.push({
        topicId,
        topicName: topic,
        partition,
        sizeBytes: copy.sizeBytes,
        offsetLag: log ? log.logEndOffset - copy.logEndOffset : -1,
        isFuture: true,
      });
    }
    return { dirs, phases: timing.phases() };
  };
}

/**
 * Waits until no log is being replaced by its copy in another directory. During a replacement neither is listed, which would look
 * like a cancelled move.
 */
async function whenNoneIsReplaced(core: BrokerCore): Promise<void> {
  for (;;) {
    const moving = [...core.partitions.all()].find(({ isMoving }) => isMoving);
    if (moving === undefined) return;
    await moving.whenIdle();
  }
}
