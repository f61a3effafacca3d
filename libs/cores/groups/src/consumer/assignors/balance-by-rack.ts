import { assert } from "@moldau/base";
import { NONE } from "./ownership";
import { MaxFlow } from "./max-flow";

/**
 * The input of `balanceByRack`. Partitions and members are indexes. For `range`, a partition stands for the same partition number
 * in several topics.
 */
export interface RackTask {
  /** The current member of each partition, or NONE. */
  readonly owners: readonly number[];
  /** Racks of each partition's replicas. */
  readonly racks: readonly (readonly string[])[];
  /** The rack of each member, or null. */
  readonly memberRacks: readonly (string | null)[];
}

/**
 * Balances the partitions among members that may all have any partition. In order of priority:
 * 1. Each member gets the same number of partitions, or one more.
 * 2. As many partitions as possible are local: they have a replica in the rack of their member.
 * 3. Partitions stay with their members, unless another partition needs the place.
 * Returns the new owners.
 *
 * Partitions with replicas in the same racks are equivalent, and form a kind. Members in the same rack are equivalent too. How
 * many partitions of each kind go to each rack is therefore a maximum flow through a small network, with a node for each kind and
 * each rack. The flow starts with the partitions that stay. Then unplaced partitions are added, and after them those that could
 * stay with their member without being local. Members are chosen afterwards, rack by rack. KIP-881 assigns in a single pass,
 * which cannot make room and so finds fewer local partitions.
 */
export function balanceByRack(task: RackTask): number[] {
  return new RackBalancer(task).run();
}

class RackBalancer {
  private readonly memberCount: number;
  /** Each member gets this many partitions, or one more. */
  private readonly baseQuota: number;
  /** Number of members that get one more. */
  private readonly extra: number;
  /** Rack number by member, or NONE. */
  private readonly rackOf: number[];
  /** The members of each rack, by rack number. */
  private readonly membersIn: number[][] = [];
  /** The kind of each partition, which stands for the racks that have both a replica and members. NONE if there is no such rack. */
  private readonly kindOf: number[] = [];
  /** Rack numbers by kind. */
  private readonly racksOfKind: number[][] = [];
  /** The new owner of each partition, which is the result. */
  private readonly owners: number[];
  private readonly loads: number[];
  /** Number of partitions that each member gets. */
  private readonly quotas: number[];

  constructor(private readonly task: RackTask) {
    this.memberCount = task.memberRacks.length;
    this.baseQuota = Math.floor(task.owners.length / this.memberCount);
    this.extra = task.owners.length % this.memberCount;
    this.owners = new Array<number>(task.owners.length).fill(NONE);
    this.loads = task.memberRacks.map(() => 0);
    this.quotas = task.memberRacks.map(() => this.baseQuota);
    const numbers = new Map<string, number>();
    this.rackOf = task.memberRacks.map((rack, member) => {
      if (rack === null) return NONE;
      let number = numbers.get(rack);
      if (number === undefined) {
        number = this.membersIn.length;
        this.membersIn.push([]);
        numbers.set(rack, number);
      }
      this.membersIn[number]!.push(member);
      return number;
    });
    this.findKinds(numbers);
  }

  run(): number[] {
    const stays = this.findStays();
    const { rackFor, keeps } = this.chooseRacks(stays);
    this.setQuotas(rackFor, keeps);
    this.assignInRacks(rackFor);
    this.assignRest();
    return this.owners;
  }

  /** Fills `kindOf` and `racksOfKind`. `numbers` has the number of each rack that has members. */
  private findKinds(numbers: ReadonlyMap<string, number>): void {
    const byList = new Map<readonly string[], number>();
    const byRacks = new Map<string, number>();
    for (const list of this.task.racks) {
      let kind = byList.get(list);
      if (kind === undefined) {
        const racks = list.map((rack) => numbers.get(rack) ?? NONE).filter((rack) => rack !== NONE);
        const key = racks.sort((a, b) => a - b).join();
        kind = byRacks.get(key) ?? (racks.length === 0 ? NONE : this.racksOfKind.push(racks) - 1);
        byRacks.set(key, kind);
        byList.set(list, kind);
      }
      this.kindOf.push(kind);
    }
  }

  private isLocal(partition: number, member: number): boolean {
    const kind = this.kindOf[partition]!;
    return member !== NONE && kind !== NONE && this.racksOfKind[kind]!.includes(this.rackOf[member]!);
  }

  /** Finds the partitions that are local and can stay with their member within its quota. */
  private findStays(): boolean[] {
    const local = this.task.memberRacks.map((): number[] => []);
    const previousLoads = this.task.memberRacks.map(() => 0);
    const { owners } = this.task;
    for (let partition = 0; partition < owners.length; partition++) {
      const member = owners[partition]!;
      if (member === NONE) continue;
      previousLoads[member]!++;
      if (this.isLocal(partition, member)) local[member]!.push(partition);
    }
    const mayKeepExtra = [...local.keys()]
      .filter((member) => local[member]!.length > this.baseQuota)
      .sort((a, b) => previousLoads[b]! - previousLoads[a]! || a - b);
    const withExtra = new Set(mayKeepExtra.slice(0, this.extra));
    const stays = new Array<boolean>(owners.length).fill(false);
    for (const [member, partitions] of local.entries()) {
      const quota = this.baseQuota + (withExtra.has(member) ? 1 : 0);
      for (const partition of spread(partitions, quota)) stays[partition] = true;
    }
    return stays;
  }

  /** Chooses the rack of each partition; NONE if it cannot be local. `keeps` tells whether it stays with its member. */
  private chooseRacks(stays: readonly boolean[]): { rackFor: number[]; keeps: boolean[] } {
    const { task, kindOf, racksOfKind, membersIn, baseQuota } = this;
    const network = new MaxFlow(3 + racksOfKind.length + membersIn.length);
    // The nodes are the source, the sink, the pool, the kinds and the racks. A rack reaches the sink directly with `baseQuota`
    // partitions for each member, and through the pool with the partitions that some members get in addition.
    const pool = 2;
    const kindNode = (kind: number): number => 3 + kind;
    const rackNode = (rack: number): number => 3 + racksOfKind.length + rack;
    const fromSource = racksOfKind.map((_, kind) => network.connect(MaxFlow.SOURCE, kindNode(kind), 0));
    const toRacks = racksOfKind.map((racks, kind) =>
      racks.map((rack) => network.connect(kindNode(kind), rackNode(rack), Infinity)),
    );
    const toSink = membersIn.map((members, rack) =>
      network.connect(rackNode(rack), MaxFlow.SINK, baseQuota * members.length),
    );
    const toPool = membersIn.map((members, rack) => network.connect(rackNode(rack), pool, members.length));
    const poolToSink = network.connect(pool, MaxFlow.SINK, this.extra);

    const room = membersIn.map((members) => baseQuota * members.length);
    // The partitions of each kind are sorted into three lists. `staying` has those that remain local at their member, by rack.
    // `movable` has those that could remain at their member without being local, and `unplaced` has all others.
    const waiting = racksOfKind.map((): { unplaced: number[]; movable: number[] } => ({ unplaced: [], movable: [] }));
    const staying = racksOfKind.map((racks) => racks.map((): number[] => []));
    // Remaining quota of each member, for partitions that stay without being local.
    const spareQuota = task.memberRacks.map(() => baseQuota);
    for (let i = 0; i < stays.length; i++) if (stays[i]) spareQuota[task.owners[i]!]!--;
    for (let partition = 0; partition < stays.length; partition++) {
      const kind = kindOf[partition]!;
      if (kind === NONE) continue;
      const member = task.owners[partition]!;
      if (stays[partition]) staying[kind]![racksOfKind[kind]!.indexOf(this.rackOf[member]!)]!.push(partition);
      else if (member !== NONE && !this.isLocal(partition, member) && spareQuota[member]! > 0) {
        spareQuota[member]!--;
        waiting[kind]!.movable.push(partition);
      } else waiting[kind]!.unplaced.push(partition);
    }
    // The staying partitions form the initial flow. The first run adds the unplaced partitions, and the second the movable ones.
    for (const [kind, racks] of racksOfKind.entries()) {
      network.addCapacity(fromSource[kind]!, waiting[kind]!.unplaced.length);
      for (const [at, rack] of racks.entries()) {
        const { length: count } = staying[kind]![at]!;
        const direct = Math.min(count, room[rack]!);
        room[rack]! -= direct;
        network.addCapacity(fromSource[kind]!, count);
        for (const arc of [fromSource[kind]!, toRacks[kind]![at]!]) network.addFlow(arc, count);
        network.addFlow(toSink[rack]!, direct);
        for (const arc of [toPool[rack]!, poolToSink]) network.addFlow(arc, count - direct);
      }
    }
    network.run();
    for (const [kind, { movable }] of waiting.entries()) network.addCapacity(fromSource[kind]!, movable.length);
    network.run();

    // The flow gives only a count for each kind and rack. Staying partitions fill these counts first, and the others take what
    // is left.
    const rackFor = new Array<number>(task.owners.length).fill(NONE);
    const keeps = new Array<boolean>(task.owners.length).fill(false);
    for (const [kind, racks] of racksOfKind.entries()) {
      const counts = racks.map((_, at) => network.flow(toRacks[kind]![at]!));
      const displaced: number[] = [];
      const settle = (partition: number, at: number): void => {
        rackFor[partition] = racks[at]!;
        counts[at]!--;
      };
      for (const at of racks.keys()) {
        const [keep, move] = split(staying[kind]![at]!, counts[at]!);
        for (const partition of keep) {
          settle(partition, at);
          keeps[partition] = true;
        }
        displaced.push(...move);
      }
      let at = 0;
      for (const partition of [...displaced, ...waiting[kind]!.unplaced, ...waiting[kind]!.movable]) {
        while (counts[at] === 0) at++;
        if (at === racks.length) break;
        settle(partition, at);
      }
    }
    return { rackFor, keeps };
  }

  /**
   * Chooses the members that get one extra partition: first as many as each rack needs, then those that can keep the most.
   * Assigns the partitions that stay.
   */
  private setQuotas(rackFor: readonly number[], keeps: readonly boolean[]): void {
    const { task, membersIn, quotas } = this;
    const kept = task.memberRacks.map((): number[] => []);
    const keepableCounts = task.memberRacks.map(() => 0);
    const inRack = membersIn.map(() => 0);
    for (let partition = 0; partition < rackFor.length; partition++) {
      const member = task.owners[partition]!;
      const rack = rackFor[partition]!;
      if (rack !== NONE) inRack[rack]!++;
      if (keeps[partition]) kept[member]!.push(partition);
      if (member !== NONE && (keeps[partition] || rack === NONE)) keepableCounts[member]!++;
    }
    const byKeepable = (a: number, b: number): number => keepableCounts[b]! - keepableCounts[a]! || a - b;
    let extra = this.extra;
    for (const [rack, members] of membersIn.entries()) {
      const needed = Math.max(0, inRack[rack]! - this.baseQuota * members.length);
      const first = [...members].sort((a, b) => kept[b]!.length - kept[a]!.length || byKeepable(a, b));
      for (const member of first.slice(0, needed)) quotas[member]!++;
      extra -= needed;
    }
    assert(extra >= 0, "racks need more partitions than there are");
    const others = [...quotas.keys()].filter((member) => quotas[member] === this.baseQuota).sort(byKeepable);
    for (const member of others.slice(0, extra)) quotas[member]!++;
    for (const [member, partitions] of kept.entries()) {
      for (const partition of spread(partitions, quotas[member]!)) this.give(partition, member);
    }
  }

  /** Assigns partitions within their racks, in turn, so that the partitions of a topic are spread over the members. */
  private assignInRacks(rackFor: readonly number[]): void {
    const open = this.membersIn.map((): number[] => []);
    // Quota that a member needs for partitions that it keeps without being local.
    const reserved = this.loads.map(() => 0);
    for (let partition = 0; partition < rackFor.length; partition++) {
      const rack = rackFor[partition]!;
      const member = this.task.owners[partition]!;
      if (rack !== NONE) {
        if (this.owners[partition] === NONE) open[rack]!.push(partition);
      } else if (member !== NONE) reserved[member]!++;
    }
    for (const [rack, partitions] of open.entries()) {
      const members = this.membersIn[rack]!;
      const unreserved = this.assignRoundRobin(
        partitions,
        members,
        (member) => this.roomOf(member) - reserved[member]!,
      );
      const left = this.assignRoundRobin(unreserved, members, (member) => this.roomOf(member));
      assert(left.length === 0, "the quotas of a rack are too small for its partitions");
    }
  }

  /** Assigns the partitions that cannot be local. They stay with their member if its quota allows. */
  private assignRest(): void {
    const left: number[] = [];
    for (let partition = 0; partition < this.owners.length; partition++) {
      if (this.owners[partition] !== NONE) continue;
      const before = this.task.owners[partition]!;
      if (before !== NONE && this.roomOf(before) > 0) this.give(partition, before);
      else left.push(partition);
    }
    const none = this.assignRoundRobin(left, [...this.loads.keys()], (member) => this.roomOf(member));
    assert(none.length === 0, "partitions are left although all quotas are used");
  }

  private roomOf(member: number): number {
    return this.quotas[member]! - this.loads[member]!;
  }

  /** Returns the partitions that did not fit. */
  private assignRoundRobin(
    partitions: readonly number[],
    members: readonly number[],
    roomOf: (member: number) => number,
  ): readonly number[] {
    let belowQuota = members.filter((member) => roomOf(member) > 0);
    let at = 0;
    for (const [i, partition] of partitions.entries()) {
      if (at === belowQuota.length) {
        belowQuota = belowQuota.filter((member) => roomOf(member) > 0);
        at = 0;
      }
      const member = belowQuota[at++];
      if (member === undefined) return partitions.slice(i);
      this.give(partition, member);
    }
    return [];
  }

  private give(partition: number, member: number): void {
    this.owners[partition] = member;
    this.loads[member]!++;
  }
}

/** Selects `count` items, evenly spread over the list. */
function spread(list: readonly number[], count: number): readonly number[] {
  return split(list, count)[0];
}

/** Selects `count` items, evenly spread over the list, and returns the others, too. */
function split(list: readonly number[], count: number): [taken: readonly number[], rest: readonly number[]] {
  if (count >= list.length) return [list, []];
  const taken: number[] = [];
  const rest: number[] = [];
  for (const [i, item] of list.entries()) {
    const until = Math.floor(((i + 1) * count) / list.length);
    (until > taken.length ? taken : rest).push(item);
  }
  return [taken, rest];
}
