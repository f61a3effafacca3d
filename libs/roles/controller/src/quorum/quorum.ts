import type { NodeId, Steps, Uuid } from "@moldau/base";
import type { LogIdentity, Voter, VoterEndpoint } from "@moldau/raft";
import type { ControllerAddress } from "@moldau/rpc";

/** A committed payload. Every controller has the same one at this index. Indexes increase, with gaps for raft's own entries. */
export interface CommittedEntry {
  readonly index: number;
  readonly epoch: number;
  readonly payload: Uint8Array;
}

/** `active`: this node leads `epoch` and has applied everything that earlier leaders committed. */
export interface Leadership {
  readonly active: boolean;
  /** NO_NODE while no leader is known. */
  readonly leaderId: NodeId;
  readonly epoch: number;
}

export interface LoadedSnapshot {
  readonly index: number;
  readonly epoch: number;
  readonly bytes: Uint8Array;
}

/** The state of a voter for DescribeQuorum. Only the leader knows it: other nodes have -1 for voters other than themselves. */
export interface VoterState {
  readonly id: NodeId;
  /** ZERO_UUID for a static voter, of which only the id is known. */
  readonly directoryId: Uuid;
  /** Empty for static voters. */
  readonly endpoints: readonly VoterEndpoint[];
  /** The offset after the voter's last entry, as in Kafka. */
  readonly logEndOffset: number;
  /** Number of entries in the leader's log that this member does not have. */
  readonly lag: number;
  /** Wall time of its last message, in ms. */
  readonly lastContactMs: number;
  /** Wall time when it last had the whole log, in ms. */
  readonly lastCaughtUpMs: number;
}

export interface QuorumDescription {
  /** What this node is, in the words of KIP-595 and KIP-996. */
  readonly state: "leader" | "follower" | "observer" | "prospective" | "candidate";
  /** The node that this one has voted for in the epoch; -1 for none. */
  readonly votedId: NodeId;
  readonly leaderId: NodeId;
  readonly leaderEpoch: number;
  /** Exclusive, as in Kafka: all entries below it are committed. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly snapshotIndex: number;
  readonly voters: readonly VoterState[];
  /** Controllers that follow the log without a vote. Only the leader knows them. */
  readonly observers: readonly VoterState[];
  /** 0: the voters are those in the configuration of the processes. 1: they are in the log, and may change (KIP-853). */
  readonly kraftVersion: 0 | 1;
  /** Whether the last change of the voters is committed. */
  readonly votersSettled: boolean;
}

/** The proposal was rejected, since this node is not the active controller. Nothing was written. */
export class NotLeaderError extends Error {
  override name = "NotLeaderError";
  constructor(readonly leaderId: NodeId) {
    super(leaderId < 0 ? "no controller leads the quorum" : `controller ${leaderId} leads the quorum`);
  }
}

/**
 * The proposal was written, but this node lost its leadership before the commit. The next leader may or may not commit it. Check what
 * `onCommitted` reports before you propose it again.
 */
export class SupersededError extends Error {
  override name = "SupersededError";
  constructor(
    readonly index: number,
    readonly epoch: number,
  ) {
    super(`leadership of epoch ${epoch} ended before entry ${index} was known to be committed; it may be lost`);
  }
}

/** The proposal cannot be accepted now (too many uncommitted entries, a transfer of leadership), or never (too large). Nothing was written. */
export class ProposalRefusedError extends Error {
  override name = "ProposalRefusedError";
  constructor(
    message: string,
    readonly isTooLarge = false,
  ) {
    super(message);
  }
}

/**
 * The remaining work of a listener. The next call waits until it is done. Other work of the process runs between the steps, except on the
 * active controller.
 */
export type ListenerResult = void | Steps<void>;

/**
 * The replicated metadata log. All listeners are called synchronously, in order. If one throws, the quorum stops and calls `fatal`, since
 * the state of the node is no longer reliable.
 */
export interface Quorum {
  readonly nodeId: NodeId;
  /** NO_NODE while no leader is known. */
  readonly leaderId: NodeId;
  readonly epoch: number;
  /** Whether this node leads and has applied everything that earlier leaders committed. */
  readonly isActive: boolean;
  /**
   * Appends an entry. Resolves when a majority has it on disk, and after the listeners of `onCommitted` have returned. Rejects with
   * NotLeaderError or ProposalRefusedError, or with SupersededError if the outcome is unknown.
   */
  propose(payload: Uint8Array): Promise<{ index: number; epoch: number }>;
  /** Called with each committed payload after the last snapshot, in order, once per start of the process. */
  onCommitted(listener: (entry: CommittedEntry) => ListenerResult): void;
  /** Called with each change, and immediately with the current state. */
  onLeadership(listener: (leadership: Leadership) => void): void;
  /** Called when a change of the voters is committed. */
  onVoters(listener: () => void): void;
  /** Called at the start if there is a snapshot, and after the leader has sent one. It replaces everything that was applied before. */
  onSnapshotLoaded(listener: (snapshot: LoadedSnapshot) => ListenerResult): void;
  /** Saves the state after `index`, an entry from `onCommitted`, and then deletes the log before it. Every node does this itself. */
  saveSnapshot(index: number, bytes: Uint8Array): Promise<void>;
  /** Resolves when it is certain that this node still leads, and has applied everything that was committed at the time of the call. */
  readBarrier(): Promise<void>;
  /** Bytes of the log since the last snapshot, which tell when to save the next one. */
  readonly bytesSinceSnapshot: number;
  /** Transfers leadership to another voter if possible. Resolves when that is done, or after a timeout. */
  resign(): Promise<void>;
  describe(): QuorumDescription;
  /** The id of this node's directory. */
  readonly directoryId: Uuid;
  readonly histories: {
    /** Set it when the id is committed. */
    clusterId: string;
    readonly identity: LogIdentity;
    /** Names the controllers that belong to another history, and the remedy; undefined if there are none. */
    conflict(): string | undefined;
    emptyControllers(): NodeId[];
    /** The controllers whose messages are dropped because of their release. */
    tooOldControllers(): NodeId[];
  };
  /** The addresses of the voters. */
  readonly controllers: readonly ControllerAddress[];
  /**
   * Adds or removes one voter, or replaces the static voters by the same ones with their directories. Resolves when that is committed.
   * Rejects like `propose`.
   */
  changeVoters(voters: readonly Voter[]): Promise<{ index: number; epoch: number }>;
  /**
   * Puts static voters into the log, with their directories and addresses (kraft.version 1). Returns undefined if this has begun or is
   * done, or else the reason why it is not possible now.
   */
  convertStaticVoters(): string | undefined;
  stop(): Promise<void>;
}
