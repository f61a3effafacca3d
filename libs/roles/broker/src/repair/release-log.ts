import { backoffMs, randomUuid } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { PartitionLog } from "@moldau/segment-store";
import { sleep } from "@moldau/timers";
import { inspectPeer } from "./peer-calls";

const BACKOFF = { firstMs: 50, maxMs: 2_000 };

/**
 * Waits until the log of a removed replica may be deleted: an in-sync replica has verified every batch of its own. Until then,
 * damaged replicas repair theirs from this one. Returns false if this broker stops, or has become a replica again.
 */
export async function awaitIntactReplica(
  context: RoleContext<"broker">,
  log: PartitionLog,
  signal: AbortSignal,
): Promise<boolean> {
  const { nodeId, observer, random, telemetry } = context;
  if (log.sizeBytes === 0) return true;
  const checkId = randomUuid(random);
  const current = () => observer.image.partition(log.topicId!, log.partition);
  let isReported = false;
  for (let attempt = 0; ; attempt++) {
    const image = current();
    if (!image) return true;
    if (signal.aborted || image.replicas.includes(nodeId)) return false;
    for (const peerId of image.isr) {
      const reply = await inspectPeer(context, log, { peerId, checkId, signal });
      if (reply === "no-response") continue;
      if (reply.isChecked && !reply.isDamaged) return !current()?.replicas.includes(nodeId);
      // One check at a time is enough.
      if (!reply.isDamaged) break;
      if (!isReported)
        telemetry.log.warn(
          { path: log.path, peerId },
          "a remaining replica is damaged; this log is kept until one is intact",
        );
      isReported = true;
    }
    await sleep(backoffMs(BACKOFF, attempt, random.next()), { signal, ref: false });
  }
}
