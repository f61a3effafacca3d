import type { Uuid } from "@moldau/base";
import { type Timeline, TimelineMap } from "@moldau/timeline";
import { compareLists, mergeLists } from "./assignment";
import type { MemberProgress } from "./consumer-member";

type Held = Pick<MemberProgress, "assigned" | "pendingRevocation">;

/**
 * The partitions of a group that members may be working on: those assigned to them and those that they have not revoked yet. A change of a
 * member costs time in proportion to the partitions that it gets or gives away, and one comparison of its lists.
 */
export class OwnedPartitions {
  /** Number of members by partition, by topic id. It is above 1 only after a faulty assignment by a classic leader. */
  private readonly counts: TimelineMap<Uuid, TimelineMap<number, number>>;

  constructor(private readonly timeline: Timeline) {
    this.counts = new TimelineMap(timeline);
  }

  has(topicId: Uuid, partition: number): boolean {
    return this.counts.get(topicId)?.has(partition) === true;
  }

  /** Updates the ownership when a member has changed, joined (`before` is undefined) or left (`after` is undefined). */
  replace(before: Held | undefined, after: Held | undefined): void {
    if (before?.assigned === after?.assigned && before?.pendingRevocation === after?.pendingRevocation) return;
    const topicIds = new Set<Uuid>();
    for (const held of [before, after]) {
      for (const topicId of held?.assigned.keys() ?? []) topicIds.add(topicId);
      for (const topicId of held?.pendingRevocation.keys() ?? []) topicIds.add(topicId);
    }
    for (const topicId of topicIds) {
      const { onlyA: released, onlyB: taken } = compareLists(listOf(before, topicId), listOf(after, topicId));
      if (released.length + taken.length === 0) continue;
      let counts = this.counts.get(topicId);
      if (counts === undefined) {
        counts = new TimelineMap(this.timeline);
        this.counts.set(topicId, counts);
      }
      for (const partition of taken) counts.set(partition, (counts.get(partition) ?? 0) + 1);
      for (const partition of released) {
        const count = counts.get(partition) ?? 0;
        if (count > 1) counts.set(partition, count - 1);
        else counts.delete(partition);
      }
      if (counts.size === 0) this.counts.delete(topicId);
    }
  }
}

function listOf(held: Held | undefined, topicId: Uuid): readonly number[] {
  return mergeLists(held?.assigned.get(topicId) ?? [], held?.pendingRevocation.get(topicId) ?? []);
}
