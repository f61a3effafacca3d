// The last uploads to tiered storage of replicas that no longer accept records: at a clean shutdown, and when a topic is deleted
// with a grace period.
import { NO_NODE, type NodeId, offAbort, onAbort } from "@moldau/base";
import { LeaderRecoveryState, type PartitionImage } from "@moldau/metadata";
import type { LeaderTask } from "./leader-task";
import { withinExtended } from "./limits";
import type { SharedTiering } from "./shared";

const NAMED_PARTITIONS_MAX = 10;

/** Whether the broker has led the partition last, so that no other broker uploads its records. */
export function isLastLeader(
  nodeId: NodeId,
  { leader, isr, lastKnownElr, leaderRecoveryState }: PartitionImage,
): boolean {
  if (leaderRecoveryState === LeaderRecoveryState.RECOVERING) return false;
  return (leader === NO_NODE ? (isr[0] ?? lastKnownElr[0]) : leader) === nodeId;
}

/**
 * Whether the next leader may never learn the last high watermark of its predecessor: it stops too, or has too few in-sync
 * replicas to advance its own. The predecessor then uploads too. Conditional writes keep two writers of one epoch apart.
 */
export function isStalled({ leader, isr, leaderRecoveryState }: PartitionImage, minInSync: number): boolean {
  return leaderRecoveryState !== LeaderRecoveryState.RECOVERING && (leader === NO_NODE || isr.length < minInSync);
}

/**
 * Uploads the records that the bucket lacks, repairs it in the remaining time, and logs what it still lacks, with the
 * `consequence`. After `timeoutMs`, `extensionMs` returns how much longer to wait for the unfinished tasks.
 */
export async function uploadLast(
  { context, signal }: SharedTiering,
  tasks: readonly LeaderTask[],
  {
    timeoutMs,
    consequence,
    extensionMs,
  }: { extensionMs: (lacking: LeaderTask[]) => number; timeoutMs: number; consequence: string },
): Promise<void> {
  const isLacking = ({ savedEndOffset, hosted }: LeaderTask) => savedEndOffset < hosted.log.logEndOffset;
  const finish = (some: readonly LeaderTask[], options: { repairs: boolean }) =>
    Promise.all(some.map((task) => task.finish(options)));
  const stop = () => tasks.forEach((task) => void task.stop());
  onAbort(signal, stop);
  const finished = finish(tasks.filter(isLacking), { repairs: false }).then(() => finish(tasks, { repairs: true }));
  await withinExtended(timeoutMs, finished, () => extensionMs(tasks.filter(isLacking)));
  offAbort(signal, stop);
  const lacking = tasks.filter((task) => isLacking(task) || task.hasLosses);
  const [first] = lacking;
  if (first) {
    const isUncommitted = first.savedEndOffset >= first.hosted.replica.highWatermark;
    const cause = first.problem ?? (isUncommitted ? "records are not replicated" : "the time for the upload is over");
    const partitions = lacking.slice(0, NAMED_PARTITIONS_MAX).map(({ hosted }) => hosted.name);
    context.telemetry.log.warn(
      { partitions, count: lacking.length },
      `the bucket lacks records (${cause}); ${consequence}`,
    );
  }
  stop();
}
