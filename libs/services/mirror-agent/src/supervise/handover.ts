import type { MirrorHandover } from "@moldau/extensions";
import { topicsOfMirror } from "@moldau/metadata";
import { partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";

/** Records where the sealed partitions have ended. Resolves with whether any are left. */
export async function recordHandovers({ local, name }: Session): Promise<boolean> {
  const sealing = topicsOfMirror(local.image, name).filter(({ mirrored }) => mirrored.state === "sealing");
  const recorded = sealing.map(async ({ topic }) => {
    const states = await local.describe(partitionsOf(topic));
    const handovers = states.flatMap(({ end, sourceEndOffset, lagMs, completeAgeMs }): MirrorHandover[] => {
      const last = {
        sourceEndOffset: sourceEndOffset < 0 ? null : sourceEndOffset,
        // A status rounds a small lag down to 0, but records of that time may be missing.
        lagSeconds: lagMs < 0 ? null : Math.max(lagMs, completeAgeMs) / 1000,
      };
      return end ? [{ ...end, ...last }] : [];
    });
    if (handovers.length < states.length) return false;
    await local.change(name, { kind: "own-topic", topicId: topic.id, handovers });
    return true;
  });
  return (await Promise.all(recorded)).includes(false);
}
