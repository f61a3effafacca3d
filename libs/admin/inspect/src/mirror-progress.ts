// The progress of a mirror, which copies topics from another cluster: the share that is copied, and the time until it has
// caught up. The cluster reports only the present lag, so that estimate needs two samples.
import type { MirroredTopicStatus, MirrorStatus } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { partitionName, isBehind, isMirrored } from "@moldau/health";
import { endOffsetsWhereKnown, firstOffsetsWhereKnown } from "./offsets";

type Lag = Pick<MirrorStatus, "lagRecords" | "lagSeconds">;

export interface MirrorSample {
  mirror: Lag;
  atMs: number;
}

/** The copied shares, from 0 to 1. Only a mirror or topic that is behind has a share. */
export interface CopiedShares {
  mirror: number | null;
  topics: ReadonlyMap<string, number>;
}

/** Null unless the lag has shrunk between the samples. */
export function secondsToCatchUp(before: MirrorSample, after: MirrorSample): number | null {
  const [from, to] = [before.mirror.lagRecords, after.mirror.lagRecords];
  if (from === null || to === null || to >= from) return null;
  return ((after.atMs - before.atMs) / 1000) * (to / (from - to));
}

/** Compares the local offset ranges with the lag. There are no shares if the caller may not describe the topics. */
export async function readCopiedShares(admin: Admin, mirror: MirrorStatus): Promise<CopiedShares> {
  const topics = mirror.topics.some(isBehind) ? mirror.topics.filter(isMirrored) : [];
  const partitionsOf = ({ name, partitionCount }: MirroredTopicStatus) =>
    Array.from({ length: partitionCount }, (_, partition) => ({ topic: name, partition }));
  const all = topics.flatMap(partitionsOf);
  const [first, end] = await Promise.all([firstOffsetsWhereKnown(admin, all), endOffsetsWhereKnown(admin, all)]);
  const shares = new Map<string, number>();
  if (first.size === 0 || end.size === 0) return { mirror: null, topics: shares };
  let total = 0;
  for (const topic of topics) {
    const names = partitionsOf(topic).map(partitionName);
    const copied = names.reduce((sum, name) => sum + Math.max(0, (end.get(name) ?? 0) - (first.get(name) ?? 0)), 0);
    total += copied;
    if (isBehind(topic)) shares.set(topic.name, copied / (copied + topic.lagRecords!));
  }
  return { mirror: isBehind(mirror) ? total / (total + mirror.lagRecords!) : null, topics: shares };
}
