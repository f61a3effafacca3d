// Distinguishes a lasting imbalance between gateways, which is worth moving clients for, from the noise of their traffic.
import type { NodeId } from "@moldau/base";

/** An imbalance begins when a gateway deviates by the smaller of these fractions: of the mean load, or of the peers' whole load. */
const DEVIATION = { ofMean: 0.18, ofTotal: 0.05 };
/** It continues down to this part of that deviation, so that a correction finishes well below the point at which it began. */
const CONTINUES_DOWN_TO = 2 / 3;
/** The same gateway must deviate in the same direction in this many consecutive windows. */
const WINDOWS_MIN = 3;

/** Gateways that can take each other's clients. `total` is a gateway's load. */
type Peers = readonly { readonly nodeId: NodeId; readonly total: number }[];

/** A gateway has been above (1) or below (-1) the mean in the last `windowCount` windows. The count is 0 if it is close to it. */
interface Deviation {
  readonly direction: number;
  readonly windowCount: number;
}

/** Counts for how many windows of reports each gateway has deviated from its peers. */
export class Imbalances {
  /** Each gateway's current deviation, by set of peers and then by gateway. */
  #deviations = new Map<string, Map<NodeId, Deviation>>();

  /** Call it once for each window, with all sets of peers. */
  observe(groups: readonly Peers[]): void {
    const before = this.#deviations;
    this.#deviations = new Map(groups.map((peers) => [keyOf(peers), counted(peers, before.get(keyOf(peers)))]));
  }

  isLasting(peers: Peers): boolean {
    const deviations = this.#deviations.get(keyOf(peers))?.values() ?? [];
    return [...deviations].some(({ windowCount }) => windowCount >= WINDOWS_MIN);
  }
}

function counted(peers: Peers, before: ReadonlyMap<NodeId, Deviation> | undefined): Map<NodeId, Deviation> {
  const mean = peers.reduce((sum, { total }) => sum + total, 0) / peers.length;
  const begins = mean * Math.min(DEVIATION.ofMean, DEVIATION.ofTotal * peers.length);
  return new Map(
    peers.map(({ nodeId, total }) => {
      const direction = Math.sign(total - mean);
      const previous = before?.get(nodeId);
      const windows = previous?.direction === direction ? previous.windowCount : 0;
      const tolerance = windows < WINDOWS_MIN ? begins : CONTINUES_DOWN_TO * begins;
      const deviates = Math.abs(total - mean) > tolerance;
      return [nodeId, { direction, windowCount: deviates ? windows + 1 : 0 }];
    }),
  );
}

function keyOf(peers: Peers): string {
  return peers.map(({ nodeId }) => nodeId).join();
}
