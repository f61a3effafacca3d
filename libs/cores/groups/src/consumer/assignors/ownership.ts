import { assert, compareText, type Uuid } from "@moldau/base";
import type { Assignment } from "../assignment";
import { type AssignorInput, type AssignorMember, byMemberId } from "./assignor";

/** The index that stands for no member, no rack or no kind. */
export const NONE = -1;

/**
 * The owner of each partition, and the number of partitions of each member, while an assignor works. Members are given by index, in order
 * of their ids. Initially each member owns its previous partitions, as far as they exist and it still subscribes to them.
 */
export class Ownership {
  readonly members: readonly AssignorMember[];
  /** Number of partitions by member. */
  readonly loads: number[];
  /** Sorted by id. */
  readonly topicIds: readonly Uuid[];
  /** Owner by partition. */
  private readonly ownersOf = new Map<Uuid, number[]>();
  private subscribersOf: Map<Uuid, number[]> | undefined;

  constructor({ members, partitionCounts }: AssignorInput) {
    this.members = byMemberId(members);
    this.loads = this.members.map(() => 0);
    const subscribed = new Set<Uuid>();
    for (const topicIds of new Set(this.members.map((member) => member.topicIds))) {
      for (const topicId of topicIds) subscribed.add(topicId);
    }
    this.topicIds = [...subscribed].filter((id) => partitionCounts.has(id)).sort(compareText);
    for (const topicId of this.topicIds) {
      this.ownersOf.set(topicId, new Array<number>(partitionCounts.get(topicId) ?? 0).fill(NONE));
    }
    for (const [index, { topicIds, previous }] of this.members.entries()) {
      for (const [topicId, partitions] of previous) {
        const owners = topicIds.has(topicId) ? this.ownersOf.get(topicId) : undefined;
        if (owners === undefined) continue;
        for (const partition of partitions) if (owners[partition] === NONE) this.give(topicId, partition, index);
      }
    }
  }

  /** The owners of a topic's partitions, in order of the partitions. */
  owners(topicId: Uuid): readonly number[] {
    return this.ownersOf.get(topicId) ?? [];
  }

  subscribers(topicId: Uuid): readonly number[] {
    return (this.subscribersOf ??= this.findSubscribers()).get(topicId) ?? [];
  }

  private findSubscribers(): Map<Uuid, number[]> {
    const found = new Map<Uuid, number[]>();
    for (const [index, { topicIds }] of this.members.entries()) {
      for (const topicId of topicIds) {
        const subscribers = found.get(topicId);
        if (subscribers === undefined) found.set(topicId, [index]);
        else subscribers.push(index);
      }
    }
    return found;
  }

  load(index: number): number {
    return this.loads[index] ?? 0;
  }

  /** Changes the owner of a partition; `index` may be NONE. */
  give(topicId: Uuid, partition: number, index: number): void {
    const owners = this.ownersOf.get(topicId);
    const former = owners?.[partition];
    assert(owners !== undefined && former !== undefined, "the partition does not exist");
    if (former !== NONE) this.loads[former] = this.load(former) - 1;
    if (index !== NONE) this.loads[index] = this.load(index) + 1;
    owners[partition] = index;
  }

  toAssignments(): ReadonlyMap<string, Assignment> {
    const lists = this.members.map(() => new Map<Uuid, number[]>());
    for (const [topicId, owners] of this.ownersOf) {
      const byMember: number[][] = [];
      for (let partition = 0; partition < owners.length; partition++) {
        const owner = owners[partition]!;
        if (owner === NONE) continue;
        const partitions = byMember[owner];
        if (partitions !== undefined) partitions.push(partition);
        else {
          byMember[owner] = [partition];
          lists[owner]!.set(topicId, byMember[owner]);
        }
      }
    }
    return new Map(this.members.map(({ memberId }, index) => [memberId, lists[index]!]));
  }
}
