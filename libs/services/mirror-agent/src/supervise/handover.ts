// What a mirror does after this cluster has taken topics over.
import { countText, KafkaError, type MirrorHandover, type MirrorNote } from "@moldau/base";
import { handoverOf, isOwnProducerId, topicsOfMirror } from "@moldau/metadata";
import { batchesOf, isControl, lastOffset, readControlMarker } from "@moldau/record-batch";
import { calls } from "../calls";
import { nameOf, type NamedPartition, partitionsOf } from "../mirrored-partitions";
import type { Session, Task } from "../session";
import { SOURCE_TIMEOUT_MS } from "../source/source";

const NOTES_MAX = 20;
const SAMPLE_BYTES = 1024 * 1024;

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

/** Reports the records that the source has beyond the handovers. */
export function watchLateWrites(session: Session): Task {
  /** By partition: whether the records up to that end are missing here. */
  const verdicts = new Map<string, { end: number; isMissing: boolean }>();
  return async () => {
    const { local, name, source } = session;
    const owned = topicsOfMirror(local.image, name).filter(
      ({ mirrored }) => mirrored.state === "owned" && !mirrored.savedFrom,
    );
    if (owned.length === 0) return [];
    await source.refresh(owned.map(({ topic }) => topic.name));
    const notes: MirrorNote[] = [];
    for (const { topic, mirrored } of owned) {
      if (source.topic(topic.name)?.topicId !== mirrored.sourceTopicId) continue;
      const partitions = partitionsOf(topic);
      const late: { name: string; offsets: number }[] = [];
      for (const [i, end] of (await source.offsets(partitions, "end")).entries()) {
        const partition = partitions[i]!;
        const from = handoverOf(local.image, partition)?.endOffset ?? Infinity;
        let verdict = verdicts.get(nameOf(partition));
        if (typeof end === "number" && end > from && verdict?.end !== end) {
          const range = { from, end, sealId: mirrored.sealId };
          verdict = { end, isMissing: verdict?.isMissing || !(await isAccountedFor(session, partition, range)) };
          verdicts.set(nameOf(partition), verdict);
        }
        if (verdict?.isMissing)
          late.push({ name: `${nameOf(partition)} from offset ${from}`, offsets: verdict.end - from });
      }
      if (late.length === 0) continue;
      const count = countText(
        late.reduce((sum, { offsets }) => sum + offsets, 0),
        "offset",
      );
      const others = late.length > 1 ? `, and in ${countText(late.length - 1, "other partition")}` : "";
      const message = `The source has ${count} of ${topic.name} that this cluster lacks: in ${late[0]!.name}${others}. Stop the producers that still write there, and copy the records that you need.`;
      notes.push({ level: "warning", kind: "write", subject: topic.name, message });
    }
    return notes.slice(0, NOTES_MAX);
  };
}

/**
 * Whether the source's later records are no loss: it has become a mirror of this cluster, or they are forwarded batches
 * that were not acknowledged, and that their producers have sent here again.
 */
async function isAccountedFor(
  { source, local }: Session,
  { topic, partition }: NamedPartition,
  { from, end, sealId }: { from: number; end: number; sealId: number | undefined },
): Promise<boolean> {
  const { topicId, partitions } = source.topic(topic)!;
  const target = { nodeId: partitions[partition]!.leaderId, connection: 0, timeoutMs: SOURCE_TIMEOUT_MS };
  const topics = [{ topic, topicId, partitions: [{ partition, fetchOffset: from, partitionMaxBytes: SAMPLE_BYTES }] }];
  const { responses } = await source.client.request(target, calls.fetch, { maxBytes: SAMPLE_BYTES, topics });
  const { errorCode, records } = responses[0]?.partitions[0] ?? {};
  if (errorCode !== KafkaError.NONE || !records) return false;
  for (const { header, position } of batchesOf(records)) {
    const marker = isControl(header.attributes) ? readControlMarker(records, position, header) : undefined;
    if (marker?.kind === "seal") return marker.sealId === sealId;
    if (!marker && !isOwnProducerId(local.image, header.producerId)) return false;
    if (lastOffset(header) + 1 >= end) return true;
  }
  return false;
}
