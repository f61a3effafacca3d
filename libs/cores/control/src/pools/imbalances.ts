// Tells an imbalance that is worth moving clients from the noise of their traffic.
import type { NodeId } from "@moldau/base";

/**
 * The deviations at which an imbalance begins and continues, as fractions of the mean load. The lower one lets a
 * correction that has begun finish well below the upper one.
 */
const DEVIATION = { begins: 0.18, continues: 0.12 };
/** The same gateway must deviate in the same direction in this many consecutive windows. */
const WINDOWS_MIN = 3;

/** Gateways that can take each other's clients. */
type Peers = readonly { readonly nodeId: NodeId; readonly total: number }[];

/** Counts for how many windows of reports each gateway has deviated from its peers. */
export class Imbalances {
  /** The windows, by peers, and then by gateway. The count is negative for a gateway below the mean. */
  #windows = new Map<string, Map<NodeId, number>>();

  /** Call it once for each window, with all sets of peers. */
  observe(groups: readonly Peers[]): void {
    const before = this.#windows;
    this.#windows = new Map(groups.map((peers) => [keyOf(peers), counted(peers, before.get(keyOf(peers)))]));
  }

  isLasting(peers: Peers): boolean {
    return [...(this.#windows.get(keyOf(peers))?.values() ?? [])].some((count) => Math.abs(count) >= WINDOWS_MIN);
  }
}

function counted(peers: Peers, before: ReadonlyMap<NodeId, number> | undefined): Map<NodeId, number> {
  const mean = peers.reduce((sum, { total }) => sum + total, 0) / peers.length;
  return new Map(
    peers.map(({ nodeId, total }) => {
      const direction = Math.sign(total - mean);
      const windows = Math.max(0, direction * (before?.get(nodeId) ?? 0));
      const tolerance = windows < WINDOWS_MIN ? DEVIATION.begins : DEVIATION.continues;
      return [nodeId, Math.abs(total - mean) > tolerance * mean ? direction * (windows + 1) : 0];
    }),
  );
}

function keyOf(peers: Peers): string {
  return peers.map(({ nodeId }) => nodeId).join();
}
