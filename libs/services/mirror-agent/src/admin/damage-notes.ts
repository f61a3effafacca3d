// What may have lost or repeated records, and would otherwise show only in the output of one command.
import type { MirrorNote } from "@moldau/extensions";
import {
  groupsOfMirror,
  handoverOf,
  type MetadataImage,
  type Mirror,
  mirrorReviewOf,
  mirrorStopOf,
  topicsOfMirror,
  workloadsOf,
} from "@moldau/metadata";
import { noteAbout } from "../access/notes";
import type { LocalCluster } from "../local-cluster";
import { nameOf, partitionsOf } from "../mirrored-partitions";

/** A group may stay at the source for good, so its note has to expire. */
const OVERLAP_NOTE_MS = 86_400_000;

export function damageNotes({ image, context }: LocalCluster, { name, phase }: Mirror): MirrorNote[] {
  const overlapped = [...groupsOfMirror(image, name)].flatMap(([groupId, { overlapMs = -Infinity }]) =>
    context.clock.nowMs() - overlapMs < OVERLAP_NOTE_MS ? groupId : [],
  );
  return [
    ...noteAbout(overlapped.sort(), { level: "warning", kind: "group" }, (list) => {
      return `These groups had members in both clusters, and may have processed records twice: ${list}. The members here were fenced. Run each group in one cluster.`;
    }),
    ...(phase === "failed-over" ? failoverNotes(image, name) : []),
  ].map((note) => ({ affectsData: true, ...note }));
}

function failoverNotes(image: MetadataImage, name: string): MirrorNote[] {
  const partitions = topicsOfMirror(image, name).flatMap(({ topic, mirrored }) =>
    mirrored.savedFrom ? [] : partitionsOf(topic),
  );
  const stopped = partitions.flatMap((each) => {
    const kind = mirrorStopOf(image, each)?.kind;
    return kind === undefined || kind === "deleted" ? [] : `${nameOf(each)} (${kind})`;
  });
  // The check of workloads has stopped those whose topics may disagree.
  const reviewed = mirrorReviewOf(image, name) ? workloadsOf(image) : [];
  const checked = new Set(reviewed.flatMap(({ outputs, stateTopics }) => [...outputs, ...stateTopics]));
  const aborted = partitions.filter((each) => {
    const { stableOffset = 0, endOffset = 0 } = handoverOf(image, each) ?? {};
    return stableOffset < endOffset && !checked.has(each.topic);
  });
  const remedy = "Correct the data. Deleting the mirror ends this warning, but a failback needs the mirror.";
  return [
    ...noteAbout(stopped.sort(), { level: "warning", kind: "topic" }, (list) => {
      return `These partitions had stopped before the failover, and lack records or deletions of the source: ${list}. ${remedy}`;
    }),
    ...noteAbout(aborted.map(nameOf).sort(), { level: "warning", kind: "topic" }, (list) => {
      return `The failover has aborted transactions in ${list}, which may be committed in other partitions. ${remedy}`;
    }),
  ];
}
