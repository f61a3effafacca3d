import type { JoinedPartition, PartitionProgress, PushedPartition } from "@moldau/contracts";
import type { Effects } from "@moldau/partition";
import type { StreamListener } from "../../partitions/hosted-partition";
import type { Following } from "../following";

/** The follower's side of one partition on a replication stream. */
export class JoinedReplica implements StreamListener {
  /** Whether the partition is queued for the next report to the leader. */
  isQueued = false;
  hasLeft = false;
  /** Settles when the batches pushed so far are written. */
  written: Promise<void> | undefined;

  /** `onMoved` is called when the leader has to be sent new offsets. */
  constructor(
    readonly handle: number,
    readonly following: Following,
    private readonly onMoved: (replica: JoinedReplica) => void,
  ) {}

  onEffects(effects: Effects): void {
    if (effects.writtenBytes > 0 || effects.wakeReaders) this.onMoved(this);
  }

  /** Whether the pushed batches may be appended now. */
  accepts({ fromOffset }: PushedPartition): boolean {
    const { hosted, leaderEpoch } = this.following;
    return !hosted.isBusy && hosted.replica.isFollowingAt({ leaderEpoch, offset: fromOffset });
  }

  join(): JoinedPartition {
    const { hosted, leaderEpoch } = this.following;
    return {
      handle: this.handle,
      topicId: hosted.topicId,
      partition: hosted.partition,
      leaderEpoch,
      logEndOffset: hosted.replica.logEndOffset,
      lastFetchedEpoch: hosted.log.leaderEpochs.latest()?.epoch ?? -1,
      logStartOffset: hosted.replica.logStartOffset,
    };
  }

  progress(): PartitionProgress {
    const { handle, hasLeft } = this;
    if (hasLeft) return { handle, logEndOffset: 0, logStartOffset: 0, hasLeft };
    const { logEndOffset, logStartOffset } = this.following.hosted.replica;
    return { handle, logEndOffset, logStartOffset, hasLeft };
  }
}
