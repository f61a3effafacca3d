import { type BrokerLocation, FailureDomains } from "@moldau/base";

/** A partition in a plan; its replicas are changed in place. */
export interface ByteSlot {
  replicas: number[];
  readonly bytes: number;
}

/** Tolerated difference between brokers, relative to the average; more precision would copy data for little use. */
const TOLERATED = 0.1;

/**
 * Swaps replicas of different size between brokers that hold much and brokers that hold little, so that the numbers of replicas
 * stay the same. No partition loses a rack or a machine, or gets two replicas on one broker.
 */
export function evenBytes(slots: readonly ByteSlot[], brokers: readonly BrokerLocation[]): void {
  new Bytes(slots, brokers).even();
}

interface Swap {
  heavy: ByteSlot;
  light: ByteSlot;
  /** Distance from halving the gap. */
  miss: number;
}

class Bytes {
  private readonly held = new Map<number, number>();
  private readonly domains: FailureDomains;

  constructor(
    private readonly slots: readonly ByteSlot[],
    brokers: readonly BrokerLocation[],
  ) {
    this.domains = new FailureDomains(brokers);
    for (const { nodeId } of brokers) this.held.set(nodeId, 0);
    for (const { replicas, bytes } of slots) for (const id of replicas) this.held.set(id, this.held.get(id)! + bytes);
  }

  even(): void {
    const total = [...this.held.values()].reduce((sum, bytes) => sum + bytes, 0);
    const tolerated = (total / Math.max(1, this.held.size)) * TOLERATED;
    // Every swap reduces the sum of squares, so the loop ends; the limit is a safeguard against rounding.
    for (let left = this.slots.length * 2; left > 0; left--) if (!this.swapOne(tolerated)) return;
  }

  private swapOne(tolerated: number): boolean {
    const byBytes = [...this.held].sort((a, b) => b[1] - a[1] || a[0] - b[0]).map(([id]) => id);
    for (const from of byBytes) {
      for (const to of [...byBytes].reverse()) {
        const gap = this.held.get(from)! - this.held.get(to)!;
        if (gap <= tolerated) break;
        const swap = this.bestSwap(from, to, gap);
        if (swap === undefined) continue;
        this.replace(swap.heavy, from, to);
        this.replace(swap.light, to, from);
        return true;
      }
    }
    return false;
  }

  /** The pair whose swap brings the two brokers closest together. */
  private bestSwap(from: number, to: number, gap: number): Swap | undefined {
    const heavy = this.slots.filter(({ replicas }) => this.domains.allowsMove(replicas, { from, to }));
    const light = this.slots
      .filter(({ replicas }) => this.domains.allowsMove(replicas, { from: to, to: from }))
      .sort((a, b) => a.bytes - b.bytes);
    let best: Swap | undefined;
    for (const one of heavy) {
      const wanted = one.bytes - gap / 2;
      const at = firstAtLeast(light, wanted);
      for (const other of [light[at - 1], light[at]]) {
        if (other === undefined) continue;
        const difference = one.bytes - other.bytes;
        if (difference <= 0 || difference >= gap) continue;
        const miss = Math.abs(difference - gap / 2);
        if (best === undefined || miss < best.miss) best = { heavy: one, light: other, miss };
      }
    }
    return best;
  }

  private replace(slot: ByteSlot, from: number, to: number): void {
    slot.replicas[slot.replicas.indexOf(from)] = to;
    this.held.set(from, this.held.get(from)! - slot.bytes);
    this.held.set(to, this.held.get(to)! + slot.bytes);
  }
}

function firstAtLeast(sorted: readonly ByteSlot[], bytes: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]!.bytes < bytes) low = middle + 1;
    else high = middle;
  }
  return low;
}
