import type { Admin } from "@moldau/client";
import type { TopicPartition } from "@moldau/health";
import { shareGroupOf } from "./queue";
import { streamsGroupOf } from "./streams-group";

type Position = TopicPartition & { offset: number };

/** The offsets of a group: the start offsets of a share group, and the committed offsets of any other group. */
export interface GroupOffsets {
  groupId: string;
  isShare: boolean;
  state: string;
  members: number;
  read(): Promise<Position[]>;
  /** `keepFinished`: where a share group moves forward, its finished jobs stay finished. */
  write(offsets: readonly Position[], options: { keepFinished: boolean }): Promise<void>;
}

/** A group that does not exist is a consumer group, unless `isShare` is set. */
export async function offsetsOfGroup(admin: Admin, groupId: string, isShare = false): Promise<GroupOffsets> {
  const [described] = await admin.describeGroups([groupId]);
  const consumerGroup = described?.state === "Dead" ? undefined : described;
  const share = consumerGroup === undefined ? await shareGroupOf(admin, groupId) : undefined;
  const group = consumerGroup ?? share ?? (await streamsGroupOf(admin, groupId));
  const status = {
    groupId,
    isShare: isShare || share !== undefined,
    state: group?.state ?? "Dead",
    members: group?.members.length ?? 0,
  };
  if (!status.isShare) {
    return {
      ...status,
      read: async () => (await admin.committedOffsets(groupId)).filter(({ offset }) => offset >= 0),
      write: (offsets) => admin.commitOffsets(groupId, offsets),
    };
  }
  return {
    ...status,
    read: async () =>
      checked(await admin.describeShareGroupOffsets(groupId))
        .filter(({ startOffset }) => startOffset >= 0)
        .map(({ topic, partition, startOffset }) => ({ topic, partition, offset: startOffset })),
    write: async (offsets, options) => void checked(await admin.alterShareGroupOffsets(groupId, offsets, options)),
  };
}

function checked<T extends { error: Error | null }>(outcomes: T[]): T[] {
  for (const { error } of outcomes) if (error !== null) throw error;
  return outcomes;
}
