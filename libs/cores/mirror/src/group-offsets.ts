// A mirror copies a group's offsets from its source cluster to this one. After the group has moved here during a cut-over, its
// offsets are written back, so that it can return. These functions compare the two sides and select the offsets to write.

/** A committed offset, or the start offset of a share group. */
export interface GroupOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Kafka Streams keeps a task's stream time in it. */
  readonly metadata: string;
}

type Offsets = readonly GroupOffset[];

export function offsetKeyOf({ topic, partition }: Pick<GroupOffset, "topic" | "partition">): string {
  return `${topic}-${partition}`;
}

function lookUpIn(offsets: Offsets): (of: GroupOffset) => GroupOffset | undefined {
  const byKey = new Map(offsets.map((each) => [offsetKeyOf(each), each]));
  return (of) => byKey.get(offsetKeyOf(of));
}

/** The offsets that `present` lacks, or has with another value. */
export function changedOffsets(wanted: Offsets, { present }: { present: Offsets }): GroupOffset[] {
  const find = lookUpIn(present);
  return wanted.filter((each) => find(each)?.offset !== each.offset || find(each)?.metadata !== each.metadata);
}

/** The offsets that are greater than those in `than`, or that it lacks. */
function laterOffsets(offsets: Offsets, { than }: { than: Offsets }): GroupOffset[] {
  const find = lookUpIn(than);
  return offsets.filter((each) => each.offset > (find(each)?.offset ?? -1));
}

/** The offsets of partitions for which `wanted` has none. */
export function surplusOffsets(present: Offsets, { wanted }: { wanted: Offsets }): GroupOffset[] {
  const find = lookUpIn(wanted);
  return present.filter((each) => find(each) === undefined);
}

/**
 * Limits offsets to the local high watermarks: after a failover, a greater offset would skip the records that producers
 * write next. A partition whose high watermark is unknown is omitted. `ahead` has the offsets that were limited or omitted.
 */
export function capOffsets(
  offsets: Offsets,
  highWatermarkOf: (offset: GroupOffset) => number | undefined,
): { capped: GroupOffset[]; ahead: GroupOffset[] } {
  const capped: GroupOffset[] = [];
  const ahead: GroupOffset[] = [];
  for (const each of offsets) {
    const end = highWatermarkOf(each);
    if (end !== undefined) capped.push({ ...each, offset: Math.min(each.offset, end) });
    if (end === undefined || each.offset > end) ahead.push(each);
  }
  return { capped, ahead };
}

/** The offsets of a group that has moved, in both clusters. */
export interface OffsetsOfBoth {
  readonly source: Offsets;
  readonly local: Offsets;
}

/**
 * Compares two observations of a group that has moved. One is not enough: an offset that is greater at the source may have been
 * committed there, or reset here. `hasSourceAdvanced` means that the group has committed at the source beyond its local
 * offsets. `unwritten` has the local offsets that still have to be written to the source.
 */
export function compareMovedOffsets(
  now: OffsetsOfBoth,
  { before }: { before: OffsetsOfBoth | undefined },
): { hasSourceAdvanced: boolean; unwritten: GroupOffset[] } {
  if (before === undefined) return { hasSourceAdvanced: false, unwritten: [] };
  const committedAtSource = changedOffsets(now.source, { present: before.source });
  const wasReset = laterOffsets(before.local, { than: now.local }).length > 0;
  return {
    hasSourceAdvanced: !wasReset && laterOffsets(committedAtSource, { than: now.local }).length > 0,
    // While gateways write each commit to the source, a periodic write could replace a newer one.
    unwritten: committedAtSource.length > 0 ? [] : laterOffsets(now.local, { than: now.source }),
  };
}
