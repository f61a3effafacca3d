import type { Steps } from "./steps";

/** Where a broker runs. */
export interface BrokerLocation {
  readonly nodeId: number;
  readonly rack: string | null;
  /** The host of the broker's listener for other nodes. Without it, the broker counts as a machine of its own. */
  readonly machine?: string | undefined;
}

/** Above the largest replication factor, so that one shared rack outweighs any number of shared machines. */
const RACK_WEIGHT = 2 ** 15;

/**
 * Which brokers fail together: those in one rack (KIP-36) and, within it, those on one machine. A machine without a rack
 * counts as a rack. Everything that places, moves or checks replicas uses this definition.
 */
export class FailureDomains {
  private readonly domains = new Map<number, { rack: string; machine: string }>();

  constructor(brokers: Iterable<BrokerLocation>) {
    for (const broker of brokers) {
      const machine = broker.machine ? `machine ${broker.machine}` : `broker ${broker.nodeId}`;
      this.domains.set(broker.nodeId, { rack: broker.rack === null ? machine : `rack ${broker.rack}`, machine });
    }
  }

  /** The widest domain of a broker: its rack, or its machine if it has none. */
  rackOf(nodeId: number): string | undefined {
    return this.domains.get(nodeId)?.rack;
  }

  /** How much a broker shares with the other brokers among `replicas`. Lower is safer, and 0 means nothing. */
  overlap(nodeId: number, replicas: readonly number[]): number {
    const own = this.domains.get(nodeId);
    let sum = 0;
    for (const id of replicas) {
      const other = this.domains.get(id);
      if (id === nodeId || other === undefined || other.rack !== own?.rack) continue;
      sum += RACK_WEIGHT + Number(other.machine === own.machine);
    }
    return sum;
  }

  /** Whether the replica can move, and the partition is at least as safe afterwards. */
  allowsMove(replicas: readonly number[], { from, to }: { from: number; to: number }): boolean {
    if (!replicas.includes(from) || replicas.includes(to)) return false;
    const others = replicas.filter((id) => id !== from);
    return this.overlap(to, others) <= this.overlap(from, others);
  }

  /**
   * A move that makes the partition safer, to the least loaded of the safest candidates; undefined if the candidates allow
   * no safer placement. The preferred leader stays, because another replica in its domain can move instead.
   */
  saferMove(
    replicas: readonly number[],
    candidates: readonly number[],
    loadOf: (nodeId: number) => number = () => 0,
  ): { from: number; to: number } | undefined {
    let best: { from: number; to: number } | undefined;
    let bestGain = 0;
    for (const from of replicas.slice(1).reverse()) {
      const before = this.overlap(from, replicas);
      if (before === 0) continue;
      const others = replicas.filter((id) => id !== from);
      for (const to of candidates) {
        if (replicas.includes(to)) continue;
        const gain = before - this.overlap(to, others);
        const winsTie: boolean = gain === bestGain && best !== undefined && loadOf(to) < loadOf(best.to);
        if (gain > bestGain || winsTie) {
          [best, bestGain] = [{ from, to }, gain];
        }
      }
    }
    return best;
  }

  /** Makes each assignment as safe as the candidates allow, in place. */
  *spread(assignments: readonly number[][], candidates: readonly number[]): Steps<void> {
    const load = new Map<number, number>();
    const loadOf = (id: number) => load.get(id) ?? 0;
    for (const replicas of assignments) for (const id of replicas) load.set(id, loadOf(id) + 1);
    for (const replicas of assignments) {
      yield;
      for (let move; (move = this.saferMove(replicas, candidates, loadOf));) {
        replicas[replicas.indexOf(move.from)] = move.to;
        load.set(move.from, loadOf(move.from) - 1).set(move.to, loadOf(move.to) + 1);
      }
    }
  }

  /**
   * Describes an unsafe placement, such as "brokers 1 and 2 share machine a". Returns undefined if the candidates allow no
   * safer placement.
   */
  violation(replicas: readonly number[], candidates: readonly number[]): string | undefined {
    const move = this.saferMove(replicas, candidates);
    if (move === undefined) return undefined;
    const { rack, machine } = this.domains.get(move.from)!;
    const inRack = replicas.filter((id) => this.domains.get(id)?.rack === rack);
    const onMachine = inRack.filter((id) => this.domains.get(id)!.machine === machine);
    const [ids, domain] = onMachine.length > 1 ? [onMachine, machine] : [inRack, rack];
    return `brokers ${ids.join(" and ")} share ${domain}`;
  }
}
