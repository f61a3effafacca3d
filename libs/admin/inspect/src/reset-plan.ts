// Computes new offsets of a group, partition by partition.
import type { Admin } from "@moldau/client";
import { partitionName, type TopicPartition } from "@moldau/health";
import type { GroupOffsets } from "./group-offsets";

export type ResetTarget =
  | { kind: "earliest" }
  | { kind: "latest" }
  | { kind: "current" }
  | { kind: "offset"; offset: number }
  | { kind: "shift"; by: number }
  /** The first record at or after that time. */
  | { kind: "time"; timestampMs: number }
  | { kind: "file"; offsets: readonly (TopicPartition & { offset: number })[] };

export interface Bounds {
  earliest: number;
  latest: number;
  /** Null if nothing was committed. */
  committed: number | null;
  /** The offset for `time`; -1 if there is no such record. */
  atTime?: number;
}

export interface Reset extends TopicPartition {
  before: number | null;
  after: number;
  /** Whether the requested offset was outside of the partition's range and has been limited to it. */
  clamped: boolean;
}

export interface ResetPlan {
  offsets: Reset[];
  /** A share group's finished jobs stay finished where its start offset moves forward. */
  keepFinished: boolean;
}

export class NothingToShift extends Error {
  override name = "NothingToShift";
}

/** What a reset of these partitions would change. Changes nothing. @throws NothingToShift */
export async function planReset(
  admin: Admin,
  target: ResetTarget,
  {
    partitions,
    committed,
  }: { partitions: readonly TopicPartition[]; committed: readonly (TopicPartition & { offset: number })[] },
): Promise<ResetPlan> {
  const before = new Map(committed.map((at) => [partitionName(at), at.offset]));
  const [earliest, latest, atTime] = await Promise.all([
    admin.listOffsets(partitions, "earliest"),
    admin.listOffsets(partitions, "latest"),
    target.kind === "time" ? admin.listOffsets(partitions, target.timestampMs) : new Map<string, number>(),
  ]);
  const offsets = partitions.flatMap((at) => {
    const name = partitionName(at);
    const reset = resetOf(at, target, {
      earliest: earliest.get(name) ?? 0,
      latest: latest.get(name) ?? 0,
      committed: before.get(name) ?? null,
      atTime: atTime.get(name),
    });
    return reset === undefined ? [] : [reset];
  });
  // A forward shift only skips records. As in Kafka, any other target redelivers all records from the new offset on.
  return { offsets, keepFinished: target.kind === "shift" && target.by > 0 };
}

export function applyReset(group: GroupOffsets, { offsets, keepFinished }: ResetPlan): Promise<void> {
  return group.write(
    offsets.map(({ topic, partition, after }) => ({ topic, partition, offset: after })),
    { keepFinished },
  );
}

/** The new offset of one partition; undefined if the target does not include the partition. */
export function resetOf(at: TopicPartition, target: ResetTarget, bounds: Bounds): Reset | undefined {
  const wanted = wantedOf(at, target, bounds);
  if (wanted === undefined) return undefined;
  const after = Math.min(Math.max(wanted, bounds.earliest), bounds.latest);
  const { topic, partition } = at;
  return { topic, partition, before: bounds.committed, after, clamped: after !== wanted };
}

function wantedOf(at: TopicPartition, target: ResetTarget, bounds: Bounds): number | undefined {
  switch (target.kind) {
    case "earliest":
      return bounds.earliest;
    case "latest":
      return bounds.latest;
    case "current":
      // As in Kafka's tool: a group without a committed offset starts at the end.
      return bounds.committed ?? bounds.latest;
    case "offset":
      return target.offset;
    case "shift":
      if (bounds.committed === null) {
        throw new NothingToShift(`nothing was committed for ${partitionName(at)}, so there is nothing to shift`);
      }
      return bounds.committed + target.by;
    case "time":
      return bounds.atTime === undefined || bounds.atTime < 0 ? bounds.latest : bounds.atTime;
    case "file":
      return target.offsets.find(({ topic, partition }) => topic === at.topic && partition === at.partition)?.offset;
  }
}
