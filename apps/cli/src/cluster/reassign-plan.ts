import { type BrokerLocation, FailureDomains } from "@moldau/base";

export interface PlanPartition {
  topic: string;
  partition: number;
  /** The preferred leader first. */
  replicas: readonly number[];
}

interface Slot {
  partition: PlanPartition;
  replicas: number[];
}

/**
 * Distributes replicas evenly over `brokers`, and each partition over as many racks and machines as possible, with as few copies as that
 * takes: replicas on suitable brokers stay, unlike with Kafka's tool, which assigns everything again. Preferred leaders are
 * distributed as well. Deterministic. Needs at least `replicationFactor` brokers (by default each partition keeps its number of
 * replicas).
 */
export function planReassignment(
  partitions: readonly PlanPartition[],
  brokers: readonly BrokerLocation[],
  replicationFactor?: number,
): number[][] {
  const plan = new Plan(partitions, brokers, replicationFactor);
  plan.fill();
  plan.spreadOverDomains();
  plan.level();
  plan.spreadLeaders();
  return plan.slots.map(({ replicas }) => replicas);
}

class Plan {
  readonly slots: Slot[];
  private readonly load = new Map<number, number>();
  private readonly domains: FailureDomains;
  private readonly ids: readonly number[];

  constructor(
    partitions: readonly PlanPartition[],
    brokers: readonly BrokerLocation[],
    private readonly replicationFactor: number | undefined,
  ) {
    this.ids = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    this.domains = new FailureDomains(brokers);
    for (const id of this.ids) this.load.set(id, 0);
    this.slots = partitions.map((partition) => ({ partition, replicas: this.kept(partition) }));
  }

  /** Replicas that may stay: those on the given brokers; if there are too many, those that share least with the others. */
  private kept(partition: PlanPartition): number[] {
    const wanted = this.replicationFactor ?? partition.replicas.length;
    const replicas = partition.replicas.filter((id) => this.load.has(id));
    while (replicas.length > wanted) {
      const overlaps = replicas.map((id) => this.domains.overlap(id, replicas));
      replicas.splice(overlaps.lastIndexOf(Math.max(...overlaps)), 1);
    }
    for (const id of replicas) this.add(id, 1);
    return replicas;
  }

  /** Adds missing replicas: in a new failure domain if possible, on the broker with the fewest. */
  fill(): void {
    for (const slot of this.slots) {
      const wanted = this.replicationFactor ?? slot.partition.replicas.length;
      while (slot.replicas.length < wanted) {
        const id = this.best(slot.replicas, slot.partition.replicas);
        if (id === undefined) break;
        slot.replicas.push(id);
        this.add(id, 1);
      }
    }
  }

  private best(taken: readonly number[], former: readonly number[]): number | undefined {
    const rank = (id: number) => [this.domains.overlap(id, taken), this.load.get(id)!, former.includes(id) ? 0 : 1];
    return this.ids.filter((id) => !taken.includes(id)).sort((a, b) => compare(rank(a), rank(b)) || a - b)[0];
  }

  spreadOverDomains(): void {
    for (const slot of this.slots) {
      for (let move; (move = this.domains.saferMove(slot.replicas, this.ids, (id) => this.load.get(id)!));) {
        this.move(slot, move.from, move.to);
      }
    }
  }

  /**
   * Moves replicas from brokers with many to brokers with few, as long as that improves the balance and no partition becomes
   * less safe.
   */
  level(): void {
    for (let moved = true; moved;) {
      moved = false;
      const byLoad = [...this.ids].sort((a, b) => this.load.get(b)! - this.load.get(a)! || a - b);
      search: for (const from of byLoad) {
        for (const to of [...byLoad].reverse()) {
          if (this.load.get(from)! - this.load.get(to)! < 2) break;
          const slot = this.slots.find(({ replicas }) => this.domains.allowsMove(replicas, { from, to }));
          if (slot === undefined) continue;
          this.move(slot, from, to);
          moved = true;
          break search;
        }
      }
    }
  }

  /** The first replica is the preferred leader: balances them between brokers, and keeps the present leader where possible. */
  spreadLeaders(): void {
    const leads = new Map(this.ids.map((id) => [id, 0]));
    const most = Math.ceil(this.slots.length / Math.max(1, this.ids.length));
    const later: Slot[] = [];
    const lead = (slot: Slot, id: number) => {
      slot.replicas = [id, ...slot.replicas.filter((other) => other !== id)];
      leads.set(id, leads.get(id)! + 1);
    };
    for (const slot of this.slots) {
      const former = slot.partition.replicas[0];
      if (former !== undefined && slot.replicas.includes(former) && leads.get(former)! < most) lead(slot, former);
      else later.push(slot);
    }
    for (const slot of later) {
      const [least] = [...slot.replicas].sort((a, b) => leads.get(a)! - leads.get(b)! || a - b);
      if (least !== undefined) lead(slot, least);
    }
  }

  private move(slot: Slot, from: number, to: number): void {
    slot.replicas = slot.replicas.map((id) => (id === from ? to : id));
    this.add(from, -1);
    this.add(to, 1);
  }

  private add(id: number, count: number): void {
    this.load.set(id, this.load.get(id)! + count);
  }
}

function compare(a: readonly number[], b: readonly number[]): number {
  for (const [index, each] of a.entries()) {
    const difference = each - b[index]!;
    if (difference !== 0) return difference;
  }
  return 0;
}
