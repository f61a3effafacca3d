import type { NodeId } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";

/** Why a node is considered dead before its session timeout. */
export type FailureCause =
  /** The node's machine refuses connections, so the process has ended. */
  | "process-ended"
  /** The node's address does not respond, but other nodes do. */
  | "unreachable";

interface Session {
  /** Epoch of the incarnation that this session belongs to. */
  readonly epoch: number;
  /** Monotonic time from which the node is considered dead. */
  expiresMs: number;
  /**
   * The node has not responded to the last roll call (a probe after another broker failed), and has sent no heartbeat since. That
   * does not end the session.
   */
  isSilent?: boolean;
  state:
    /** No heartbeat yet since this controller became active. The node is assumed to be alive. */
    | { at: "assumed" }
    /** The node has sent a heartbeat or registered. */
    | { at: "heard" }
    /** The node's connection broke, is silent, or was never opened. Its address is being probed. */
    | { at: "suspected"; suspicion: number }
    | { at: "dead"; cause: FailureCause };
}

/** The result of connecting to a node's address (`ProbeOutcome` of `libs/drivers/rpc`), or `unknown` if that was not possible. */
export type ProbeResult = "alive" | "dead" | "silent" | "unknown";

/**
 * The sessions of all nodes: when each was last heard, and whether it may be dead. They are not replicated: like in Kafka, a
 * controller that becomes active gives every unfenced node a full timeout. Times are monotonic milliseconds of this controller.
 *
 * Transitions of a session:
 * - none -> assumed: this controller became active (`reset`), or it had no session of this incarnation;
 * - any -> heard: the node sent a heartbeat or registered (`touch`). The timeout starts again;
 * - assumed | heard -> suspected: a connection broke or is silent, or the node did not connect to a controller that has just become
 *   active (`suspect`). The timeout continues unchanged, since a restarted switch also breaks connections;
 * - suspected -> suspected: a probe was answered, so the process exists but is slow, or the probe had no result (`recordProbe`).
 *   Only the timeout ends this session;
 * - suspected -> dead: the process has ended, or its address does not answer while the network works for other nodes
 *   (`recordProbe`). The session ends immediately. Results are ignored if the node has sent a heartbeat since it was suspected;
 * - any -> none: the node was unregistered (`forget`).
 * When a session has ended, its node is in `expired`, and must be fenced.
 */
export class NodeSessions {
  private readonly sessions = new Map<NodeId, Session>();
  private suspicions = 0;

  constructor(private readonly timeoutMs: number) {}

  /** Starts a new session for every node of `image`. */
  reset(image: MetadataImage, nowMs: number): void {
    this.sessions.clear();
    for (const node of image.brokers.values()) this.assume(node.nodeId, node.epoch, nowMs);
  }

  /** Renews a node's session when it has sent a heartbeat or registered. */
  touch(nodeId: NodeId, epoch: number, nowMs: number): void {
    this.sessions.set(nodeId, { epoch, expiresMs: nowMs + this.timeoutMs, state: { at: "heard" } });
  }

  /**
   * Marks this incarnation as possibly dead. Returns an id for `recordProbe`; undefined if the node is already suspected or dead, or
   * if another incarnation is registered.
   */
  suspect(nodeId: NodeId, epoch: number): number | undefined {
    const session = this.sessions.get(nodeId);
    if (session === undefined || session.epoch !== epoch) return undefined;
    if (session.state.at === "suspected" || session.state.at === "dead") return undefined;
    session.state = { at: "suspected", suspicion: ++this.suspicions };
    return this.suspicions;
  }

  /**
   * Records the result of probing a suspected node. Returns "dead" if its session has ended, "undecided" if it must be probed again
   * later, and "outdated" if the node was heard meanwhile, or is not registered any more. A node that does not answer is considered
   * dead only if `networkWorks`, that is, if other nodes are connected: otherwise this controller itself may be disconnected.
   */
  recordProbe(
    nodeId: NodeId,
    suspicion: number,
    probe: { result: ProbeResult; networkWorks: boolean },
    nowMs: number,
  ): "dead" | "undecided" | "outdated" {
    const session = this.sessions.get(nodeId);
    if (session?.state.at !== "suspected" || session.state.suspicion !== suspicion) return "outdated";
    const ended = probe.result === "dead";
    if (!ended && !(probe.result === "silent" && probe.networkWorks)) return "undecided";
    session.state = { at: "dead", cause: ended ? "process-ended" : "unreachable" };
    session.expiresMs = Math.min(session.expiresMs, nowMs);
    return "dead";
  }

  /** Returns the function that records the result of a roll call. A heartbeat in the meantime overrides that result. */
  beginRollCall(nodeId: NodeId): (hasResponded: boolean) => void {
    const session = this.sessions.get(nodeId);
    return (hasResponded) => {
      if (session) session.isSilent = !hasResponded;
    };
  }

  isSilent(nodeId: NodeId): boolean {
    const session = this.sessions.get(nodeId);
    return session?.isSilent === true || session?.state.at === "dead";
  }

  forget(nodeId: NodeId): void {
    this.sessions.delete(nodeId);
  }

  /** Whether this incarnation was heard within the timeout, and has not been suspected since. */
  isLive(nodeId: NodeId, epoch: number, nowMs: number): boolean {
    const session = this.sessions.get(nodeId);
    return session?.state.at === "heard" && session.epoch === epoch && nowMs < session.expiresMs;
  }

  /** Why the node is considered dead before its timeout; undefined if no probe found it dead. */
  failureCause(nodeId: NodeId): FailureCause | undefined {
    const state = this.sessions.get(nodeId)?.state;
    return state?.at === "dead" ? state.cause : undefined;
  }

  /** Unfenced nodes that have not sent a heartbeat since this controller became active. */
  notHeardYet(image: MetadataImage): NodeId[] {
    return [...image.brokers.values()]
      .filter(({ fenced, nodeId }) => !fenced && this.sessions.get(nodeId)?.state.at === "assumed")
      .map(({ nodeId }) => nodeId);
  }

  /** Unfenced nodes whose sessions have ended. */
  expired(image: MetadataImage, nowMs: number): NodeId[] {
    const nodes: NodeId[] = [];
    for (const node of image.brokers.values()) {
      if (node.fenced) continue;
      const session = this.sessions.get(node.nodeId);
      if (session?.epoch !== node.epoch) this.assume(node.nodeId, node.epoch, nowMs);
      else if (nowMs >= session.expiresMs) nodes.push(node.nodeId);
    }
    return nodes;
  }

  /** When the next session of an unfenced node can end; undefined if there is none. Unit: monotonic ms. */
  nextExpiryMs(image: MetadataImage): number | undefined {
    let next: number | undefined;
    for (const node of image.brokers.values()) {
      const session = node.fenced ? undefined : this.sessions.get(node.nodeId);
      if (session !== undefined && (next === undefined || session.expiresMs < next)) next = session.expiresMs;
    }
    return next;
  }

  private assume(nodeId: NodeId, epoch: number, nowMs: number): void {
    this.sessions.set(nodeId, { epoch, expiresMs: nowMs + this.timeoutMs, state: { at: "assumed" } });
  }
}
