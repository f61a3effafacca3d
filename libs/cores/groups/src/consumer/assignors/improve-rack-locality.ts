import type { Uuid } from "@moldau/base";
import { type Ownership, NONE } from "./ownership";
import type { Racks } from "./racks";
import { balanceByRack } from "./balance-by-rack";

/** Limit of rounds. Each handles all partitions that are not local, and usually the second finds nothing to do. */
const ROUNDS_MAX = 16;
/** Limit of candidates per kind that are checked for one swap, so that a partition without a partner costs little in a large group. */
const CANDIDATES_MAX = 100;

/** Index of a partition in the arrays of `Exchange`. */
type PartitionIndex = number;

/**
 * Moves partitions so that more of them are local, while loads stay as even as they are. A partition is local if it has a
 * replica in the rack of its member. First, members with the same subscription redistribute their partitions in the best
 * possible way. Then partitions move between members with different subscriptions: to a subscriber with a lower load, or in
 * exchange for a partition that stays local or was not local either. Returns whether anything moved.
 */
export function improveRackLocality(ownership: Ownership, former: FormerOwners, racks: Racks): boolean {
  let moved = false;
  const groups = [...membersBySubscription(ownership)];
  for (const members of groups) if (rebalanceAmong(ownership, members, former, racks)) moved = true;
  if (groups.length === 1) return moved;
  const exchange = new Exchange(ownership, former, racks, groups);
  for (let round = 0; round < ROUNDS_MAX && exchange.round(); round++) moved = true;
  return moved;
}

/** Owners of each topic's partitions before the assignment. */
export type FormerOwners = ReadonlyMap<Uuid, readonly number[]>;

function membersBySubscription({ members, topicIds }: Ownership): Iterable<number[]> {
  const groups = new Map<string, number[]>();
  for (const [member, { topicIds: subscription }] of members.entries()) {
    const key = topicIds.map((topicId) => (subscription.has(topicId) ? "1" : "0")).join("");
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [member]);
    else group.push(member);
  }
  return groups.values();
}

/** Redistributes the partitions of these members if that makes more of them local. Returns whether it did. */
function rebalanceAmong(ownership: Ownership, members: readonly number[], former: FormerOwners, racks: Racks): boolean {
  if (members.length === 1) return false;
  const indexes = ownership.members.map(() => NONE);
  for (const [index, member] of members.entries()) indexes[member] = index;
  // Parallel lists of the partitions that these members have, because an object for each would take most of the time.
  const now: number[] = [];
  const before: number[] = [];
  const racksOf: (readonly string[])[] = [];
  const memberRacks = members.map((member) => ownership.members[member]!.rackId);
  const racksWithMembers = new Set(memberRacks);
  let canImprove = false;
  for (const topicId of ownership.topicIds) {
    const owners = ownership.owners(topicId);
    const formerOwners = former.get(topicId) ?? [];
    for (let partition = 0; partition < owners.length; partition++) {
      const owner = owners[partition]!;
      const index = owner === NONE ? NONE : indexes[owner]!;
      if (index === NONE) continue;
      const formerOwner = formerOwners[partition] ?? NONE;
      now.push(index);
      before.push(formerOwner === NONE ? NONE : indexes[formerOwner]!);
      const list = racks.of(topicId, partition);
      racksOf.push(list);
      canImprove ||= !list.includes(memberRacks[index] ?? "") && list.some((rack) => racksWithMembers.has(rack));
    }
  }
  if (!canImprove) return false;
  const owners = balanceByRack({ owners: before, racks: racksOf, memberRacks });
  let gain = 0;
  for (let i = 0; i < now.length; i++) {
    const from = memberRacks[now[i]!] ?? "";
    const to = memberRacks[owners[i]!] ?? "";
    if (from !== to) gain += Number(racksOf[i]!.includes(to)) - Number(racksOf[i]!.includes(from));
  }
  if (gain <= 0) return false;
  let i = 0;
  for (const topicId of ownership.topicIds) {
    const current = ownership.owners(topicId);
    for (let partition = 0; partition < current.length; partition++) {
      const from = current[partition]!;
      if (from === NONE || indexes[from] === NONE) continue;
      const to = members[owners[i++]!]!;
      if (to !== from) ownership.give(topicId, partition, to);
    }
  }
  return true;
}

/**
 * The partitions of one kind that the members in a rack can give away in a swap. The kind tells whether a partition is local at
 * its member, and in which other rack it would be local: see `REMOTE`, `remoteWithReplicaIn` and `localWithReplicaIn`.
 */
interface Offers {
  readonly indexes: Set<PartitionIndex>;
  /**
   * The searches that have found nothing since the last change. A search depends only on the topic and on the owner's
   * subscription.
   */
  readonly failed: Set<number>;
}

/**
 * Moves and swaps partitions between members with different subscriptions. Racks are numbers here, because a large group compares
 * them millions of times.
 */
class Exchange {
  /** Place of each partition's topic in `Ownership.topicIds`. */
  private readonly topics: number[] = [];
  private readonly partitions: number[] = [];
  private readonly owners: number[] = [];
  private readonly former: number[] = [];
  private readonly racksOf: (readonly number[])[] = [];
  /** The rack of each member; NONE for members without a rack. */
  private readonly rackOf: readonly number[];
  /** A number for each different subscription, by member. */
  private readonly subscriptions: number[];
  /** Subscribers by topic and rack. */
  private readonly subscribersIn: number[][][] = [];
  /** The offers, by rack of the members and kind; see `REMOTE`. */
  private readonly offers: Offers[][] = [];
  /** False until a partition is found that is not local. `offers` is empty until then. */
  private offered = false;

  constructor(
    private readonly ownership: Ownership,
    former: FormerOwners,
    racks: Racks,
    groups: readonly (readonly number[])[],
  ) {
    const numbers = new Map<string, number>();
    const numberOf = (rack: string): number => {
      const number = numbers.get(rack) ?? numbers.size;
      numbers.set(rack, number);
      return number;
    };
    this.rackOf = ownership.members.map(({ rackId }) => (rackId === null ? NONE : numberOf(rackId)));
    this.subscriptions = ownership.members.map(() => NONE);
    for (const [subscription, members] of groups.entries()) {
      for (const member of members) this.subscriptions[member] = subscription;
    }
    // Partitions with the same racks usually share one list.
    const lists = new Map<readonly string[], readonly number[]>();
    for (const [topic, topicId] of ownership.topicIds.entries()) {
      const byRack: number[][] = [];
      for (const member of ownership.subscribers(topicId)) {
        const rack = this.rackOf[member]!;
        if (rack !== NONE) (byRack[rack] ??= []).push(member);
      }
      this.subscribersIn.push(byRack);
      const owners = ownership.owners(topicId);
      const formerOwners = former.get(topicId) ?? [];
      for (let partition = 0; partition < owners.length; partition++) {
        const list = racks.of(topicId, partition);
        let racksOf = lists.get(list);
        if (racksOf === undefined) {
          racksOf = list.map(numberOf);
          lists.set(list, racksOf);
        }
        this.racksOf.push(racksOf);
        this.topics.push(topic);
        this.partitions.push(partition);
        this.former.push(formerOwners[partition] ?? NONE);
        this.owners.push(owners[partition]!);
      }
    }
  }

  /** Returns whether anything moved. */
  round(): boolean {
    let moved = false;
    for (let index = 0; index < this.owners.length; index++) {
      const owner = this.owners[index]!;
      if (owner === NONE || this.isLocal(index, owner)) continue;
      if (!this.offered) for (let each = 0; each < this.owners.length; each++) this.offer(each);
      this.offered = true;
      if (this.moveToLowerLoad(index, owner) || this.swap(index, owner)) moved = true;
    }
    return moved;
  }

  private moveToLowerLoad(index: PartitionIndex, owner: number): boolean {
    for (const rack of this.racksOf[index]!) {
      for (const member of this.subscribersIn[this.topics[index]!]![rack] ?? []) {
        if (this.ownership.load(member) >= this.ownership.load(owner)) continue;
        this.move(index, member);
        return true;
      }
    }
    return false;
  }

  /**
   * Exchanges the partition for one of a member in a rack where it is local, and returns whether there was such a partner. It
   * prefers a partition that the other member did not have before this assignment (`onlyNew`), because moving that one costs
   * nothing.
   */
  private swap(index: PartitionIndex, owner: number): boolean {
    const to = this.rackOf[owner]!;
    // The kinds are ordered with the best first.
    const kinds = to === NONE ? [REMOTE] : [remoteWithReplicaIn(to), REMOTE, localWithReplicaIn(to)];
    for (const onlyNew of [true, false]) {
      for (const rack of this.racksOf[index]!) {
        for (const kind of kinds) {
          const other = this.find(this.offers[rack]?.[kind], { index, owner, onlyNew });
          if (other === undefined) continue;
          this.move(index, this.owners[other]!);
          this.move(other, owner);
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Finds an offered partition to swap with the one at `index`. Each of the two members must subscribe to the topic that it
   * would get.
   */
  private find(
    offers: Offers | undefined,
    { index, owner, onlyNew }: { readonly index: PartitionIndex; readonly owner: number; readonly onlyNew: boolean },
  ): PartitionIndex | undefined {
    if (offers === undefined) return undefined;
    const { members, topicIds } = this.ownership;
    const topic = this.topics[index]!;
    // This number identifies the search by the owner's subscription, the topic and `onlyNew`.
    const search = (this.subscriptions[owner]! * topicIds.length + topic) * 2 + Number(onlyNew);
    if (offers.failed.has(search)) return undefined;
    let checked = 0;
    for (const other of offers.indexes) {
      if (++checked > CANDIDATES_MAX) break;
      const holder = this.owners[other]!;
      if (onlyNew && this.former[other] === holder) continue;
      if (!members[owner]!.topicIds.has(topicIds[this.topics[other]!]!)) continue;
      if (members[holder]!.topicIds.has(topicIds[topic]!)) return other;
    }
    offers.failed.add(search);
    return undefined;
  }

  private move(index: PartitionIndex, to: number): void {
    this.withdraw(index);
    this.owners[index] = to;
    this.ownership.give(this.ownership.topicIds[this.topics[index]!]!, this.partitions[index]!, to);
    this.offer(index);
  }

  private offer(index: PartitionIndex): void {
    for (const { indexes, failed } of this.offersWith(index)) {
      // A search checks only CANDIDATES_MAX offers, so a later offer cannot change its result.
      if (indexes.size < CANDIDATES_MAX && failed.size > 0) failed.clear();
      indexes.add(index);
    }
  }

  private withdraw(index: PartitionIndex): void {
    for (const { indexes, failed } of this.offersWith(index)) {
      indexes.delete(index);
      if (failed.size > 0) failed.clear();
    }
  }

  /** The offers that a partition belongs to while it is at its present owner. */
  private offersWith(index: PartitionIndex): Offers[] {
    const owner = this.owners[index]!;
    const at = owner === NONE ? NONE : this.rackOf[owner]!;
    if (at === NONE) return [];
    const kinds = (this.offers[at] ??= []);
    const isLocal = this.isLocal(index, owner);
    const found = isLocal ? [] : [(kinds[REMOTE] ??= noOffers())];
    for (const rack of this.racksOf[index]!) {
      if (rack === at) continue;
      found.push((kinds[isLocal ? localWithReplicaIn(rack) : remoteWithReplicaIn(rack)] ??= noOffers()));
    }
    return found;
  }

  private isLocal(index: PartitionIndex, owner: number): boolean {
    const rack = this.rackOf[owner]!;
    return rack !== NONE && this.racksOf[index]!.includes(rack);
  }
}

const noOffers = (): Offers => ({ indexes: new Set(), failed: new Set() });

/** Kind of a partition that is not local at its member. */
const REMOTE = 0;
/** The kind of a partition that is not local at its member, but would be local in this rack. */
const remoteWithReplicaIn = (rack: number): number => 1 + 2 * rack;
/** The kind of a partition that is local at its member, and would be local in this rack too. */
const localWithReplicaIn = (rack: number): number => 2 + 2 * rack;
