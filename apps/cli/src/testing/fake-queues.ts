// Share groups and streams groups of the cluster in memory.
import type { Admin, ShareGroupDescription, SharePartitionOffsets, StreamsGroupDescription } from "@moldau/client";

export class FakeQueues {
  readonly shareGroups = new Map<string, ShareGroupDescription & { offsets: SharePartitionOffsets[] }>();
  readonly streamsGroups = new Map<string, StreamsGroupDescription>();

  admin(): Partial<Admin> {
    return {
      describeShareGroups: async (ids) =>
        ids.flatMap((id) => this.shareGroups.get(id) ?? []).map(({ offsets: _, ...group }) => group),
      describeShareGroupOffsets: async (id) => this.shareGroups.get(id)?.offsets ?? [],
      alterShareGroupOffsets: async (id, offsets) =>
        offsets.map(({ topic, partition, offset }) => {
          const known = this.shareGroups
            .get(id)
            ?.offsets.find((at) => at.topic === topic && at.partition === partition);
          if (known !== undefined) known.startOffset = offset;
          return { topic, partition, error: null };
        }),
      describeStreamsGroups: async (ids) => ids.flatMap((id) => this.streamsGroups.get(id) ?? []),
    };
  }
}
