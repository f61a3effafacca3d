// Status notes about events that may have lost or repeated records, and that would otherwise show only in the output of one
// command.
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
import { mirrorNotes } from "@moldau/problems";
import type { LocalCluster } from "../local-cluster";
import { nameOf, partitionsOf } from "../mirrored-partitions";

/** A group may stay at the source for good, so its note has to expire. */
const OVERLAP_NOTE_MS = 86_400_000;

export function damageNotes({ image, context }: LocalCluster, { name, phase }: Mirror): MirrorNote[] {
  // These groups have recently had members in both clusters at once, so records may have been processed twice.
  const overlapped = [...groupsOfMirror(image, name)].flatMap(([groupId, { overlapMs = -Infinity }]) =>
    context.clock.nowMs() - overlapMs < OVERLAP_NOTE_MS ? groupId : [],
  );
  return [
    ...mirrorNotes("groups-overlapped", { names: overlapped.sort() }),
    ...(phase === "failed-over" ? failoverNotes(image, name) : []),
  ];
}

/** Lists the partitions that had stopped copying before a failover, and those in which it has aborted open transactions. */
function failoverNotes(image: MetadataImage, name: string): MirrorNote[] {
  const partitions = topicsOfMirror(image, name).flatMap(({ topic, mirrored }) =>
    mirrored.savedFrom ? [] : partitionsOf(topic),
  );
  const stopped = partitions.flatMap((each) => {
    const kind = mirrorStopOf(image, each)?.kind;
    return kind === undefined || kind === "deleted" ? [] : `${nameOf(each)} (${kind})`;
  });
  // The review after a failover has already stopped the queries and connectors whose topics may disagree, so these need no
  // note.
  const reviewed = mirrorReviewOf(image, name) ? workloadsOf(image) : [];
  const checked = new Set(reviewed.flatMap(({ outputs, stateTopics }) => [...outputs, ...stateTopics]));
  const aborted = partitions.filter((each) => {
    const { stableOffset = 0, endOffset = 0 } = handoverOf(image, each) ?? {};
    return stableOffset < endOffset && !checked.has(each.topic);
  });
  return [
    ...mirrorNotes("stopped-before-failover", { names: stopped.sort() }),
    ...mirrorNotes("transactions-aborted", { names: aborted.map(nameOf).sort() }),
  ];
}
