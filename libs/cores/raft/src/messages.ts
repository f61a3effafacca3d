import type { NodeId, Uuid } from "@moldau/base";

/** The address of a node for other controllers, with the name of its listener. */
export interface VoterEndpoint {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/**
 * A voter with its disk. A node that lost its disk has also lost its promises, and is not a voter until it is added again (KIP-853).
 * ZERO_UUID: a static voter, with any disk.
 */
export interface Voter {
  readonly id: NodeId;
  readonly directoryId: Uuid;
  readonly endpoints: readonly VoterEndpoint[];
}

/** The voters, with ids in ascending order. Other nodes that follow the log are observers, and not listed. */
export interface Configuration {
  readonly voters: readonly Voter[];
}

/**
 * `leader`: the first entry of a term, without a payload. It lets the leader commit entries of older terms, as Kafka's LeaderChange record
 * does. `data`: the caller's payload. `configuration`: a new set of voters.
 */
export type EntryType = "leader" | "data" | "configuration";

/** One entry of the log. Indexes start at 1 and have no gaps; terms never fall. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly type: EntryType;
  /** The caller must not change it after proposing it. */
  readonly payload: Uint8Array;
}

/** What must survive a crash besides the log: the newest term, and the vote in it (NO_NODE: none). */
export interface HardState {
  readonly term: number;
  readonly vote: NodeId;
  /** This static voter started with an empty disk, and may have lost promises: see recovery.ts. */
  readonly recovering: boolean;
}

/** Identifies a snapshot of the state at `index`, with the configuration there. */
export interface SnapshotMetadata {
  readonly index: number;
  readonly term: number;
  readonly configuration: Configuration;
}

interface Addressed {
  readonly from: NodeId;
  /** The id of the sender's disk, if it has one. */
  readonly fromDirectory?: Uuid;
  readonly to: NodeId;
  /** The sender's term; in `pre-vote`, and in a response that grants it, the term that the candidate would begin. */
  readonly term: number;
}

/** Asks whether the receiver would vote for the sender (KIP-996). It does not change any term. */
export interface PreVote extends Addressed {
  readonly type: "pre-vote";
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface Vote extends Addressed {
  readonly type: "vote";
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The leader asked for this election: voters accept it although they have a leader. */
  readonly transfer: boolean;
}

export interface PreVoteAck extends Addressed {
  readonly type: "pre-vote-ack";
  readonly granted: boolean;
}

export interface VoteAck extends Addressed {
  readonly type: "vote-ack";
  readonly granted: boolean;
}

/** Entries that follow (`previousIndex`, `previousTerm`), and the leader's commit index. */
export interface Append extends Addressed {
  readonly type: "append";
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly commit: number;
  readonly entries: readonly Entry[];
}

/**
 * Accepted: the sender's log equals the leader's up to `index`, and is on disk. Rejected: the logs differ at `index`; the newest place
 * where they may agree is (`hintIndex`, `hintTerm`).
 */
export interface AppendAck extends Addressed {
  readonly type: "append-ack";
  readonly accepted: boolean;
  readonly index: number;
  readonly hintIndex: number;
  readonly hintTerm: number;
  /** The sender may have lost promises with its disk: it does not count for a quorum yet. */
  readonly recovering?: true;
}

/** `commit` is at most what the receiver is known to have. `round` is returned in the response, and confirms reads. */
export interface Heartbeat extends Addressed {
  readonly type: "heartbeat";
  readonly commit: number;
  readonly round: number;
}

/** `lastIndex` is the end of the sender's log. It is below an acknowledged index only if the sender lost its disk. */
export interface HeartbeatAck extends Addressed {
  readonly type: "heartbeat-ack";
  readonly round: number;
  readonly lastIndex: number;
  readonly recovering?: true;
}

/** A chunk of the snapshot's bytes that begins at `offset`. */
export interface SnapshotChunk extends Addressed {
  readonly type: "snapshot-chunk";
  readonly snapshot: SnapshotMetadata;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly done: boolean;
}

/** Asks for the chunk at `nextOffset`, after a chunk was accepted, or when one was not the expected one. */
export interface SnapshotAck extends Addressed {
  readonly type: "snapshot-ack";
  readonly index: number;
  readonly nextOffset: number;
}

/** The leader transfers its leadership: the receiver stands for election at once. */
export interface TimeoutNow extends Addressed {
  readonly type: "timeout-now";
}

/** Asks the leader to add the sender as an observer, and to send it the log. */
export interface Observe extends Addressed {
  readonly type: "observe";
}

/** A voter with an empty disk asks whether the receiver's disk is empty too. */
export interface Inquire extends Addressed {
  readonly type: "inquire";
}

/** `fresh`: the sender has never promised anything. `asked`: the disk that sent the inquiry. */
export interface InquireAck extends Addressed {
  readonly type: "inquire-ack";
  readonly asked: Uuid;
  readonly fresh: boolean;
}

/** Tells a recovering voter with the disk `directoryId` that, with the log up to `index`, it has everything that it may have accepted. */
export interface Recovered extends Addressed {
  readonly type: "recovered";
  readonly directoryId: Uuid;
  readonly index: number;
}

export type RaftMessage =
  | PreVote
  | PreVoteAck
  | Vote
  | VoteAck
  | Append
  | AppendAck
  | Heartbeat
  | HeartbeatAck
  | SnapshotChunk
  | SnapshotAck
  | TimeoutNow
  | Observe
  | Inquire
  | InquireAck
  | Recovered;
