// After a takeover, producers that were not moved may still write to the source, and this cluster never gets those records.
// This task compares the source's partitions with their "handover", the offset at which this cluster took each of them over.
import { countText, isSetAsideTopic, KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { handoverOf, isFollowing, isOwnProducerId, type TopicOfMirror, topicsOfMirror } from "@moldau/metadata";
import { selectsTopic } from "@moldau/mirror";
import { batchesOf, isControl, lastOffset, readControlMarker } from "@moldau/record-batch";
import { listed, mirrorNote } from "@moldau/problems";
import { nameOf, type NamedPartition, partitionsOf } from "../mirrored-partitions";
import type { Session, Task } from "../session";
import type { TopicAtSource } from "../source/source";
import { differsAt, readAtSource } from "./compare-logs";
import { mirrorsAt } from "./failback-plan";

const NOTES_MAX = 20;
const SAMPLE_BYTES = 1024 * 1024;
/** What the source's partition had when it ended at `end`. */
interface Verdict {
  readonly end: number;
  readonly leaderEpoch: number | undefined;
  readonly finding: "nothing" | "later-records" | "other-records";
}

/**
 * Returns the task that detects writes to the source after a takeover. Each note has the topic as its subject, by which the
 * health check recognizes it.
 */
export function watchLateWrites(session: Session): Task {
  const verdicts = new Map<string, Verdict>();
  let { returnedMs } = session.mirror;
  return async () => {
    const { local, name, source, mirror } = session;
    const owned = topicsOfMirror(local.image, name).filter(
      ({ mirrored }) => mirrored.state === "owned" && !mirrored.savedFrom,
    );
    if (returnedMs !== mirror.returnedMs) verdicts.clear();
    returnedMs = mirror.returnedMs;
    if (isFollowing(mirror) && owned.length === 0) return [];
    const atSource = await source.refresh(isFollowing(mirror) ? owned.map(({ topic }) => topic.name) : null);
    const notes = await notesOnNewPartitions(session, atSource);
    for (const each of owned) {
      if (source.topic(each.topic.name)?.topicId === each.mirrored.sourceTopicId)
        notes.push(...(await notesOnTopic(session, each, verdicts)));
      else if (!isFollowing(mirror)) notes.push(...(await notesOnRecreated(session, each)));
    }
    return notes.slice(0, NOTES_MAX);
  };
}

function noteOn(subject: string, finding: string): MirrorNote {
  return mirrorNote("source-written", { subject, finding });
}

async function notesOnNewPartitions(
  { local, source, mirror }: Session,
  topics: readonly TopicAtSource[],
): Promise<MirrorNote[]> {
  const absent = topics.flatMap(({ name: topic, errorCode, partitions }) => {
    if (errorCode !== KafkaError.NONE || !selectsTopic(mirror.options, topic)) return [];
    const here = local.image.topicsByName.get(topic);
    // The source has saved these records in a failback, and reports them itself.
    if (isSetAsideTopic(topic)) return [];
    return [...partitions.keys()].slice(here?.partitions.length ?? 0).map((partition) => ({ topic, partition }));
  });
  const starts = await source.offsets(absent, "start");
  const ends = await source.offsets(absent, "end");
  const written = absent.filter((_, i) => Number(ends[i]) > Number(starts[i]));
  return [...new Set(written.map(({ topic }) => topic))].sort().map((topic) => {
    const names = listed(written.filter((each) => each.topic === topic).map(nameOf));
    return noteOn(topic, `The source has records in ${names}, which this cluster does not have.`);
  });
}

/** Reports a topic that the source has recreated, unless a failback has recreated it with this cluster's records. */
async function notesOnRecreated(
  session: Session,
  { topic, mirrored: { sealId } }: TopicOfMirror,
): Promise<MirrorNote[]> {
  const { local, source } = session;
  if (source.topic(topic.name)?.errorCode !== KafkaError.NONE) return [];
  const partitions = partitionsOf(topic);
  const ends = (await source.offsets(partitions, "end")).map(Number);
  const i = ends.findIndex((end) => end > 0);
  if (i < 0) return [];
  const from = handoverOf(local.image, partitions[i]!)?.endOffset ?? 0;
  const end = ends[i]!;
  if (end > from && (await examine(session, partitions[i]!, { from, end, sealId })) === "nothing") return [];
  const mirrors = (await source.isMoldau()) ? await mirrorsAt(source) : [];
  if (mirrors.some(({ sourceClusterId }) => sourceClusterId === local.image.clusterId)) return [];
  return [noteOn(topic.name, `The source has recreated ${topic.name}, with records that this cluster does not have.`)];
}

async function notesOnTopic(
  session: Session,
  { topic, mirrored }: TopicOfMirror,
  verdicts: Map<string, Verdict>,
): Promise<MirrorNote[]> {
  const partitions = partitionsOf(topic);
  const later: string[] = [];
  const other: string[] = [];
  let offsets = 0;
  for (const [i, end] of (await session.source.offsets(partitions, "end")).entries()) {
    const partition = partitions[i]!;
    const from = handoverOf(session.local.image, partition)?.endOffset;
    if (from === undefined) continue;
    let verdict = verdicts.get(nameOf(partition));
    const leaderEpoch = session.source.topic(topic.name)?.partitions[i]?.leaderEpoch;
    if (typeof end === "number" && (verdict?.end !== end || verdict.leaderEpoch !== leaderEpoch)) {
      // A failback removes the later records, and then raises the epoch.
      const known =
        verdict?.finding === "nothing" || verdict?.leaderEpoch !== leaderEpoch ? undefined : verdict?.finding;
      verdict = {
        end,
        leaderEpoch,
        finding: known ?? (await examine(session, partition, { from, end, sealId: mirrored.sealId })),
      };
      verdicts.set(nameOf(partition), verdict);
    }
    if (verdict?.finding === "other-records") other.push(nameOf(partition));
    if (verdict?.finding !== "later-records") continue;
    later.push(`${nameOf(partition)} from offset ${from}`);
    offsets += verdict.end - from;
  }
  const more = later.length > 1 ? `, and in ${countText(later.length - 1, "other partition")}` : "";
  const findings = [
    later.length > 0 &&
      `The source has ${countText(offsets, "offset")} of ${topic.name} that this cluster lacks: in ${later[0]}${more}.`,
    other.length > 0 &&
      `The source has other records than this cluster in ${listed(other)}, at offsets that were copied.`,
  ].filter(Boolean);
  return findings.length === 0 ? [] : [noteOn(topic.name, findings.join(" "))];
}

/**
 * Classifies what the source has from the handover (`from`) to its `end`. Later records are no loss if the source has become a
 * mirror of this cluster, which this cluster's seal (the control record of its takeover) shows. Nor are forwarded batches that
 * were not acknowledged, because their producers have sent them here again.
 */
async function examine(
  session: Session,
  partition: NamedPartition,
  { from, end, sealId }: { from: number; end: number; sealId: number | undefined },
): Promise<Verdict["finding"]> {
  if (await differsAt(session, partition, { offset: Math.min(from, end) - 1, copyIs: "here" })) return "other-records";
  if (end <= from) return "nothing";
  const records = await readAtSource(session.source, partition, { fetchOffset: from, maxBytes: SAMPLE_BYTES });
  for (const { header, position } of batchesOf(records)) {
    const marker = isControl(header.attributes) ? readControlMarker(records, position, header) : undefined;
    if (marker?.kind === "seal") return marker.sealId === sealId ? "nothing" : "later-records";
    if (!marker && !isOwnProducerId(session.local.image, header.producerId)) break;
    if (lastOffset(header) + 1 >= end) return "nothing";
  }
  return "later-records";
}
