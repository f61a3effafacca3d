import { BoundedMap, type Clock, type NodeId } from "@moldau/base";
import type { ForeignController } from "@moldau/contracts";

/** Controllers send messages at least every few seconds, so an older report is from a process that has ended. */
const VALID_MS = 10_000;
/** Unknown controllers can send any id. */
const PEERS_MAX = 64;

/** Completes "controller 1 has". */
function historyText({ clusterId, historyId }: Omit<ForeignController, "nodeId">): string {
  const history = historyId === "" ? "a history from before release 0.7" : `history ${historyId}`;
  return clusterId === "" ? history : `${history} (cluster ${clusterId})`;
}

/** Which node has which history, and what to do. */
export function conflictText(own: ForeignController, others: readonly ForeignController[]): string {
  const all = [own, ...others].sort((a, b) => a.nodeId - b.nodeId);
  return (
    "the controllers' metadata logs are unrelated: " +
    `${all.map((each) => `controller ${each.nodeId} has ${historyText(each)}`).join(", ")}. Their files are kept. ` +
    "Restart each controller that runs without its volume on that volume, or move the directory __cluster_metadata-0 away on those whose history you give up"
  );
}

/** What the recent messages of the other controllers show about their logs. */
export class PeerHistories {
  readonly #seen = new BoundedMap<NodeId, { log: ForeignController | "empty"; atMs: number }>(PEERS_MAX);

  constructor(private readonly clock: Pick<Clock, "monotonicMs">) {}

  /** Returns whether this is news. */
  noteForeign(peer: ForeignController): boolean {
    const known = this.foreign().find(({ nodeId }) => nodeId === peer.nodeId);
    this.#seen.set(peer.nodeId, { log: peer, atMs: this.clock.monotonicMs() });
    return known?.historyId !== peer.historyId;
  }

  noteRelated(nodeId: NodeId, { isEmpty }: { isEmpty: boolean }): void {
    if (isEmpty) this.#seen.set(nodeId, { log: "empty", atMs: this.clock.monotonicMs() });
    else this.#seen.delete(nodeId);
  }

  foreign(): ForeignController[] {
    return this.#recent().flatMap(([, { log }]) => (log === "empty" ? [] : [log]));
  }

  empty(): NodeId[] {
    return this.#recent().flatMap(([nodeId, { log }]) => (log === "empty" ? [nodeId] : []));
  }

  #recent() {
    const nowMs = this.clock.monotonicMs();
    return [...this.#seen.entries()].filter(([, { atMs }]) => nowMs - atMs < VALID_MS);
  }
}
