import { NO_NODE, type NodeId } from "@moldau/base";
import type { PeerEvent, PeerState } from "./service";

/**
 * Combines the states of several connections to a node: connected if one of them is; else silent if one of them is; gone with the
 * last one. Notifies its listeners of changes only.
 */
export class PeerStates {
  private readonly connections = new Map<NodeId, Map<object, "connected" | "silent">>();
  /** The last state of each node that the listeners were notified of. */
  private readonly notified = new Map<NodeId, "connected" | "silent">();
  private readonly listeners = new Set<(event: PeerEvent) => void>();

  /** Calls `listener` for each known node, and at each change. */
  listen(listener: (event: PeerEvent) => void): () => void {
    this.listeners.add(listener);
    for (const [nodeId, state] of this.notified) listener({ nodeId, state });
    return () => void this.listeners.delete(listener);
  }

  /** Ends all notifications. */
  stop(): void {
    this.listeners.clear();
  }

  /** Sets the state of one connection. A connection that could not be opened also reports "gone". */
  set(nodeId: NodeId, connection: object, state: PeerState): void {
    if (nodeId === NO_NODE) return;
    let connections = this.connections.get(nodeId);
    if (state === "gone") {
      connections?.delete(connection);
      if (connections?.size === 0) this.connections.delete(nodeId);
    } else {
      if (connections === undefined) this.connections.set(nodeId, (connections = new Map()));
      connections.set(connection, state);
    }
    const combined = this.combinedState(nodeId);
    // Nodes that are gone are forgotten: callers choose their ids, and must not fill this process's memory.
    if (combined === "gone") this.notified.delete(nodeId);
    else if (this.notified.get(nodeId) === combined) return;
    else this.notified.set(nodeId, combined);
    for (const listener of this.listeners) listener({ nodeId, state: combined });
  }

  private combinedState(nodeId: NodeId): PeerState {
    const states = this.connections.get(nodeId);
    if (states === undefined) return "gone";
    for (const state of states.values()) if (state === "connected") return "connected";
    return "silent";
  }
}
