import type { NodeId } from "@moldau/base";
import type {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import type { StreamAcceptor, StreamReceiver, StreamSender } from "./streams/stream";

/** The metadata of a call. */
export interface CallContext {
  /** W3C trace context; empty if the trace is not sampled. */
  readonly traceparent: string;
  /** How long the caller waits; 0 means without limit. */
  readonly deadlineMs: number;
  /** Node id of the caller, -1 if it has none. */
  readonly callerNodeId: NodeId;
  /** How long a small request to another process may wait, to share a message with later ones. */
  readonly lingerMs?: number;
  /**
   * How long the caller waits for a change that may have reached the controller, if that is longer than the deadline. Counted from
   * the start of the call.
   */
  readonly recoveryMs?: number;
  /** Called when a voter has responded as the active controller, with the duration of that last attempt. */
  readonly onActiveController?: (voter: NodeId, attemptMs: number) => void;
  /** Aborted when the caller gives up. */
  readonly signal?: AbortSignal;
  /**
   * Registers a function that frees the memory of the reply's bytes. The caller calls it exactly once, when it no longer reads
   * them, or when the reply is not needed. Absent if the caller keeps the bytes: then they are garbage collected.
   */
  readonly lend?: (giveBack: () => void) => void;
  /**
   * Called from time to time while data of the peer arrive, complete messages or not, so that a caller that waits for the next
   * message of a stream does not give up. Optional for other transports.
   */
  readonly onData?: () => void;
  /** The caller only passes the reply's records on, and can send ranges of files. Applies only together with `lend`. */
  readonly acceptsFileRanges?: boolean;
  /**
   * The implementation calls this when it no longer reads the request's bytes, so that their memory can be reused. Otherwise they
   * are garbage collected.
   */
  requestIsFree?(): void;
}

export const noContext: CallContext = { traceparent: "", deadlineMs: 0, callerNodeId: -1 };

interface Method {
  requestType: unknown;
  requestStream: boolean;
  responseType: unknown;
  responseStream: boolean;
}
type MessageOf<T> = T extends { decode(...args: never[]): infer M } ? M : never;
type MethodFunction<M extends Method> = M extends { requestStream: false; responseStream: true }
  ? (request: MessageOf<M["requestType"]>, call: CallContext) => AsyncIterable<MessageOf<M["responseType"]>>
  : (request: MessageOf<M["requestType"]>, call: CallContext) => Promise<MessageOf<M["responseType"]>>;

/**
 * A service as an object of functions, derived from its ts-proto definition. It is either the implementation itself, in the same
 * process, or a stub. `pipe` is part of the transport and left out.
 */
export type Service<D extends { methods: object }> = {
  [K in Exclude<keyof D["methods"], "pipe">]: D["methods"][K] extends Method ? MethodFunction<D["methods"][K]> : never;
};

/** The transport failed: the peer cannot be reached, or the connection broke. Decisions of a peer are replies, never errors. */
export class PeerUnavailable extends Error {
  override name = "PeerUnavailable";
  constructor(
    message: string,
    /** False only if it is certain that the peer has received nothing of the call. */
    readonly mayHaveBeenSent: boolean,
  ) {
    super(message);
  }
}

/** The message is longer than the peer accepts. It was not sent; repeating the call does not help. */
export class MessageTooLong extends Error {
  override name = "MessageTooLong";
}

/** The peer's implementation threw. That is a bug or an overload there; expected failures are replies. */
export class RemoteError extends Error {
  override name = "RemoteError";
}

/**
 * What the connections to or from a node say about its process. "connected": it sends. "silent": nothing has arrived for a second
 * (1.5 s if the server is no controller) although pings were sent, so it is paused, or the network is interrupted. "gone": the last connection has broken, so it may
 * have ended. These are hints, not proof: see `Peers.probe`.
 */
export type PeerState = "connected" | "silent" | "gone";

/** A change of a node's state. */
export interface PeerEvent {
  readonly nodeId: NodeId;
  readonly state: PeerState;
}

/** Where a role offers its services: to this process at once, to others over gRPC. */
export interface ServiceRegistry {
  offer<D extends { name: string; fullName: string; methods: object }>(definition: D, implementation: Service<D>): void;
  /**
   * Calls `listener` for every node in another process that calls a service offered here, for those already connected and at each
   * change. Returns a function that stops it.
   */
  onCaller(listener: (event: PeerEvent) => void): () => void;
  /** Accepts the replication streams of followers. Absent if the transport has none. */
  offerStreams?(accept: StreamAcceptor): void;
}

/** The result of connecting to a node's address. */
export type ProbeOutcome =
  /** The kernel accepted the connection: the process exists, however slow it is. */
  | "alive"
  /** The machine refused the connection: the process has ended. */
  | "dead"
  /** No response within the time: the machine or the network is down. */
  | "silent";

/** The services of all nodes. Only this object knows their addresses. */
export interface Peers {
  broker(nodeId: NodeId): Service<typeof BrokerDefinition>;
  coordinator(nodeId: NodeId): Service<typeof CoordinatorDefinition>;
  /** The active controller. Follows leader hints and tries the other voters while one is unavailable, for a limited time. */
  controller(): Service<typeof ControllerDefinition>;
  quorum(nodeId: NodeId): Service<typeof QuorumDefinition>;
  /** What a process says about itself, whatever its roles. Only nodes in the metadata can be asked. */
  node(nodeId: NodeId): Service<typeof NodeDefinition>;
  /** Opens a replication stream to a leader that has announced support for it. Absent if the transport has none. */
  openStream?: ((leaderId: NodeId, receiver: StreamReceiver) => StreamSender) | undefined;
  /**
   * Opens one connection to `address`, where according to the metadata the node listens for its peers, and closes it. A node
   * in this process is always alive. Rejects with PeerUnavailable if the result says nothing about the node: its name cannot
   * be resolved, this machine has no network, or this process no descriptors. A method of `Peers`, so that a simulated network
   * can answer it.
   */
  probe(nodeId: NodeId, address: RpcAddress, timeoutMs: number): Promise<ProbeOutcome>;
  /**
   * Replaces the known controllers by those in the metadata or the quorum; an empty list restores the configured ones. Absent if
   * they cannot change.
   */
  learnControllers?(controllers: readonly ControllerAddress[]): void;
  /** Calls `listener` when the state of this process's connections to a node changes. Returns a function that stops it. */
  onPeer(listener: (event: PeerEvent) => void): () => void;
}

/** A controller, or the address of one whose id is unknown; those have negative ids. */
export interface ControllerAddress extends RpcAddress {
  readonly id: NodeId;
}

/** Where a node listens for the other roles. */
export interface RpcAddress {
  readonly host: string;
  readonly port: number;
}
