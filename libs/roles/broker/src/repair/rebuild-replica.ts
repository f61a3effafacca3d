import type { NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { Following } from "../replication/following";
import { inspectPeer } from "./peer-calls";

const RETRY_MS = 500;

/**
 * Empties a follower's log that ends before tombstones or markers that its leader has removed. Compaction waits for every replica, so
 * such a log comes from an old copy of a disk, or from an earlier assignment. Call this only within `hosted.step`.
 */
export async function rebuildReplica(
  context: RoleContext<"broker">,
  following: Following,
  leader: { id: NodeId; logStartOffset: number; purgedOffset: number },
): Promise<void> {
  const { hosted, leaderEpoch } = following;
  const { clock, incarnationId, observer, telemetry } = context;
  if (hosted.log.logEndOffset > hosted.log.logStartOffset) {
    // This log may have the only copy of records that the leader has lost.
    const reply = await inspectPeer(context, hosted.log, {
      peerId: leader.id,
      checkId: `${incarnationId}:${leaderEpoch}`,
    });
    const isSameLeader = observer.image.partition(hosted.topicId, hosted.partition)?.leaderEpoch === leaderEpoch;
    if (typeof reply === "string" || !reply.isChecked || reply.isDamaged || !isSameLeader) {
      following.notBeforeMs = clock.monotonicMs() + RETRY_MS;
      return;
    }
    const facts = { partition: hosted.name, logEndOffset: hosted.log.logEndOffset, purgedOffset: leader.purgedOffset };
    telemetry.log.warn(
      facts,
      "this replica has missed tombstones or transaction markers; it copies the leader's log again",
    );
    await hosted.restartAt(leader.logStartOffset, []);
  }
  await hosted.log.notePurged(leader.purgedOffset);
}
