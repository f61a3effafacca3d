import { BoundedMap, type Clock, type NodeId } from "@moldau/base";
import type { ForeignController } from "@moldau/contracts";

/** Controllers send messages at least every few seconds, so an older report is from a process that has ended. */
const VALID_MS = 10_000;
/** Bounds the peers that are remembered, because unknown controllers can send any id. */
const PEERS_MAX = 64;

const OTHER_HISTORY_REMEDY = "move the directory __cluster_metadata-0 away on those whose history you give up";
/** The cluster id is also in meta.properties, so it is not enough to move the log. */
const OTHER_CLUSTER_REMEDY =
  "give empty directories to those whose cluster you give up. For a new cluster, format all controllers with the same cluster id";

/** Completes "controller 1 has". */
function historyText({ clusterId, historyId }: Omit<ForeignController, "nodeId">): string {
  // The log is from before release 0.7, or is still empty.
  const history = historyId === "" ? "no history id" : `history ${historyId}`;
  return clusterId === "" ? history : `${history} (cluster ${clusterId})`;
}

/** Builds the message that lists each controller's history, and the remedy. */
export function conflictText(own: ForeignController, others: readonly ForeignController[]): string {
  const all = [own, ...others].sort((a, b) => a.nodeId - b.nodeId);
  const clusterIds = new Set(all.map(({ clusterId }) => clusterId).filter((id) => id !== ""));
  const remedy = clusterIds.size > 1 ? OTHER_CLUSTER_REMEDY : OTHER_HISTORY_REMEDY;
  return (
    "the controllers' metadata logs are unrelated: " +
    `${all.map((each) => `controller ${each.nodeId} has ${historyText(each)}`).join(", ")}. Their files are kept. ` +
    `Restart each controller that runs without its volume on that volume, or ${remedy}`
  );
}

/** What the recent messages of the other controllers show about their logs. */
export class PeerHistories {
  readonly #seen = new BoundedMap<NodeId, { log: ForeignController | "empty" | "too-old"; atMs: number }>(PEERS_MAX);

  constructor(private readonly clock: Pick<Clock, "monotonicMs">) {}

  /** Records a controller with another history. Returns false if it was already known with that history. */
  noteForeign(peer: ForeignController): boolean {
    const known = this.foreign().find(({ nodeId }) => nodeId === peer.nodeId);
    this.#seen.set(peer.nodeId, { log: peer, atMs: this.clock.monotonicMs() });
    return known?.historyId !== peer.historyId;
  }

  /** Records a controller whose release does not identify its log. Returns false if that was already known. */
  noteTooOld(nodeId: NodeId): boolean {
    const isNews = !this.tooOld().includes(nodeId);
    this.#seen.set(nodeId, { log: "too-old", atMs: this.clock.monotonicMs() });
    return isNews;
  }

  noteRelated(nodeId: NodeId, { isEmpty }: { isEmpty: boolean }): void {
    if (isEmpty) this.#seen.set(nodeId, { log: "empty", atMs: this.clock.monotonicMs() });
    else this.#seen.delete(nodeId);
  }

  foreign(): ForeignController[] {
    return this.#recent().flatMap(([, { log }]) => (typeof log === "string" ? [] : [log]));
  }

  empty(): NodeId[] {
    return this.#recent().flatMap(([nodeId, { log }]) => (log === "empty" ? [nodeId] : []));
  }

  tooOld(): NodeId[] {
    return this.#recent().flatMap(([nodeId, { log }]) => (log === "too-old" ? [nodeId] : []));
  }

  #recent() {
    const nowMs = this.clock.monotonicMs();
    return [...this.#seen.entries()].filter(([, { atMs }]) => nowMs - atMs < VALID_MS);
  }
}
