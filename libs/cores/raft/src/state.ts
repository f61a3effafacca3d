import { assert, NO_NODE, type NodeId, type Uuid, ZERO_UUID } from "@moldau/base";
import { decodeConfiguration } from "./encoding";
import { EntryLog, type LogPosition } from "./entry-log";
import { normalizeConfiguration, type ReplicaKey } from "./configuration";
import type { Configuration, Entry, HardState, RaftMessage, SnapshotMetadata, Voter } from "./messages";
import type { Progress } from "./leader/progress";

export interface RaftSettings {
  /** A follower without messages from a leader stands for election after this many ticks, plus a random number up to as many again. */
  readonly electionTicks: number;
  /** The election timeout of a candidate without a majority. If it is undefined, `electionTicks` applies. */
  readonly candidateTicks: number | undefined;
  readonly heartbeatTicks: number;
  /** The limit for one append, which always has at least one entry. */
  readonly appendBytesMax: number;
  /** Limits for unanswered appends to one member. */
  readonly inflightBytesMax: number;
  readonly inflightMessagesMax: number;
  /** A leader rejects proposals beyond this much that is not committed yet. */
  readonly uncommittedBytesMax: number;
  readonly entryBytesMax: number;
  readonly snapshotChunkBytes: number;
  /** Entries that are kept when a snapshot covers them, so that a member that is only a little behind needs no snapshot. */
  readonly trailingEntries: number;
  /** If false, a voter with an empty disk only joins an existing quorum, and keeps the others from creating one: see recovery.ts. */
  readonly mayCreateQuorum: boolean;
}

export const defaultRaftSettings: RaftSettings = {
  electionTicks: 20,
  candidateTicks: undefined,
  heartbeatTicks: 4,
  appendBytesMax: 256 * 1024,
  inflightBytesMax: 2 * 1024 * 1024,
  inflightMessagesMax: 64,
  uncommittedBytesMax: 64 * 1024 * 1024,
  entryBytesMax: 8 * 1024 * 1024,
  snapshotChunkBytes: 512 * 1024,
  trailingEntries: 1000,
  mayCreateQuorum: true,
};

export interface PendingRead {
  readonly id: number;
  /** Commit index to wait for; undefined until the leader's own term has committed something. */
  index: number | undefined;
  /** The heartbeat round that a quorum has to answer. */
  readonly round: number;
}

export interface Leader {
  readonly kind: "leader";
  /** Index of the first entry of this leader's term. */
  readonly firstIndex: number;
  /** All other voters, and the active observers. */
  readonly progress: Map<NodeId, Progress>;
  /** Newest heartbeat round sent. */
  round: number;
  reads: PendingRead[];
  transfer: { to: NodeId; sinceTick: number } | undefined;
  uncommittedBytes: number;
}

export type Role =
  | { readonly kind: "follower" }
  | { readonly kind: "pre-candidate"; readonly votes: Map<NodeId, boolean> }
  | { readonly kind: "candidate"; readonly votes: Map<NodeId, boolean> }
  | Leader;

/**
 * What the driver writes and syncs, in the order of the fields. Afterwards it sends `messagesAfter` and calls `step` with `persisted`.
 * Other steps may run in the meantime, unlike with the pair `Ready` and `Advance` of etcd's older interface.
 */
export interface Write {
  /** Counts up from 1. Writes are made in this order, and may be combined. */
  readonly sequence: number;
  hardState?: HardState;
  /** A chunk of a snapshot. With `done` the snapshot replaces the whole log. */
  snapshotChunk?: { snapshot: SnapshotMetadata; offset: number; bytes: Uint8Array; done: boolean };
  /** Delete the entries from this index on before appending. */
  truncateFrom?: number;
  entries: Entry[];
  /** Messages that promise something, such as votes: they must not be sent before everything up to this write is on disk. */
  messagesAfter: RaftMessage[];
}

export interface SnapshotRead {
  readonly to: NodeId;
  readonly snapshot: SnapshotMetadata;
  readonly offset: number;
  readonly bytesMax: number;
}

export type ProposalOutcome =
  | { readonly ok: true; readonly index: number; readonly term: number }
  | {
      readonly ok: false;
      readonly reason: "not-leader" | "too-large" | "busy" | "transferring" | "invalid";
      detail: string;
    };

/** What the driver has to do after a step, in the order of the fields. */
export interface Effects {
  /** Send these at once. */
  messages: RaftMessage[];
  write?: Write;
  /** A snapshot from the leader is on disk: load it before applying `committed`. */
  restored?: SnapshotMetadata;
  /** Entries to apply: committed, and on this node's disk. Each entry once, in order. */
  committed: Entry[];
  /** The response to `propose` and `change-configuration`. */
  proposal?: ProposalOutcome;
  /** Reads that may be answered now, and those that this node cannot answer. */
  reads: number[];
  readsRefused: number[];
  /**
   * Present if the leadership has changed. `active` means that this node leads, and has returned all entries that earlier terms
   * committed.
   */
  leadership?: { leaderId: NodeId; term: number; active: boolean };
  /** Parts of snapshots that the leader needs for members. Answer each with the event `snapshot-read`. */
  snapshotReads: SnapshotRead[];
  /** The log up to this index may be deleted from the disk. */
  compactedTo?: number;
}

interface OutstandingWrite {
  readonly sequence: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The term in which this write puts the node's own vote on disk; -1 for none. */
  selfVoteTerm: number;
  restored: SnapshotMetadata | undefined;
}

/** The state of a node. The caller keeps it, and only `step` changes it. */
export interface RaftState {
  readonly nodeId: NodeId;
  /** The id of this node's disk. */
  readonly directoryId: Uuid;
  readonly settings: RaftSettings;
  /** The node may have lost votes or entries with its disk, so it does not vote and counts for no quorum: see recovery.ts. */
  recovering: boolean;
  /** The other voters that have told this `recovering` node that they have never voted or accepted an entry. */
  readonly freshVoters: Set<NodeId>;
  /**
   * Where its log ended before the disk lost a part of it. Until the log is as up to date again, the node does not stand for election, and
   * votes as if it still had those entries.
   */
  lostEnd: LogPosition | undefined;
  /**
   * After a restart, a node needs the pre-votes of all voters until this tick, because a majority may have started on outdated
   * disks (`awaitsAllVoters` in election.ts). It is undefined until a majority has granted a pre-vote, and 0 if no such wait
   * applies.
   */
  unanimousUntil: number | undefined;
  term: number;
  vote: NodeId;
  leaderId: NodeId;
  role: Role;
  readonly log: EntryLog;
  /** The highest index that this node knows to be committed. It is not stored: after a start the leader tells it. */
  commit: number;
  /** The highest index that was returned in `committed` or `restored`. */
  applied: number;
  /** Newest snapshot on disk. */
  snapshot: SnapshotMetadata | undefined;
  /** Configurations with the index of their entry, ascending. The last one is in force, committed or not (Raft, KIP-853). */
  configurations: { index: number; configuration: Configuration }[];
  /** A snapshot that is being received. */
  incoming: { index: number; term: number; nextOffset: number } | undefined;
  /** Ticks since start. */
  now: number;
  /** Ticks since the last message from a leader, or vote for a candidate; for a leader, since it last checked its quorum. */
  electionElapsed: number;
  heartbeatElapsed: number;
  electionTimeout: number;
  /** Election timeouts are short until this tick: the leader has ended, and the first attempt to replace it may fail. */
  shortTimeoutsUntil: number;
  /** The random number of the last tick. */
  random: number;
  outstanding: OutstandingWrite[];
  nextSequence: number;
  /** The leadership that was last reported to the driver. */
  reported: { leaderId: NodeId; term: number; active: boolean };
  /** The effects of the present step so far. */
  effects: Effects;
  hardStateChanged: boolean;
  /** Whether the write of this step contains the node's vote for itself. */
  selfVote: boolean;
}

/** The contents of the disk at the start. */
export interface RaftStart {
  nodeId: NodeId;
  /** The id of the disk, from its first use. Default: ZERO_UUID, for tests without disk ids. */
  directoryId?: Uuid;
  /** The voters of a quorum that has no configuration in its log yet. */
  initialVoters: readonly Voter[];
  hardState: HardState | undefined;
  snapshot: SnapshotMetadata | undefined;
  /** The entries after the snapshot, without gaps. */
  entries: readonly Entry[];
  /** Where the log ended, if the disk has lost entries that were synced. */
  lostEnd?: LogPosition | undefined;
  /** A random number in [0, 1) for the first election timeout. */
  random: number;
  settings?: Partial<RaftSettings>;
}

export function emptyEffects(): Effects {
  return { messages: [], committed: [], reads: [], readsRefused: [], snapshotReads: [] };
}

/** Creates a follower from the contents of the disk. The first event must be `start`. */
export function createRaft(start: RaftStart): RaftState {
  const settings = { ...defaultRaftSettings, ...start.settings };
  assert(settings.electionTicks > settings.heartbeatTicks, "the election timeout must be longer than a heartbeat");
  const base = start.snapshot ?? { index: 0, term: 0 };
  const initial = start.snapshot?.configuration ?? { voters: start.initialVoters };
  const log = new EntryLog(base, start.entries);
  const configurations = [{ index: base.index, configuration: normalizeConfiguration(initial) }];
  for (const entry of start.entries) {
    if (entry.type === "configuration") {
      configurations.push({ index: entry.index, configuration: decodeConfiguration(entry.payload) });
    }
  }
  const term = Math.max(start.hardState?.term ?? 0, log.lastTerm);
  return {
    nodeId: start.nodeId,
    directoryId: start.directoryId ?? ZERO_UUID,
    settings,
    recovering: start.hardState?.recovering ?? false,
    freshVoters: new Set(),
    lostEnd: start.lostEnd,
    unanimousUntil: term === 0 ? 0 : undefined,
    term,
    vote: term === start.hardState?.term ? start.hardState.vote : NO_NODE,
    leaderId: NO_NODE,
    role: { kind: "follower" },
    log,
    commit: base.index,
    applied: base.index,
    snapshot: start.snapshot,
    configurations,
    incoming: undefined,
    now: 0,
    electionElapsed: 0,
    heartbeatElapsed: 0,
    // The first timeout is shorter, so that a new cluster has a leader sooner. If there is a leader, its heartbeat arrives before, and
    // pre-votes do no harm.
    electionTimeout:
      settings.heartbeatTicks + 1 + Math.floor(start.random * (settings.electionTicks - settings.heartbeatTicks)),
    shortTimeoutsUntil: 0,
    random: start.random,
    outstanding: [],
    nextSequence: 1,
    reported: { leaderId: NO_NODE, term, active: false },
    effects: emptyEffects(),
    hardStateChanged: false,
    selfVote: false,
  };
}

export function configurationOf(state: RaftState): Configuration {
  return state.configurations[state.configurations.length - 1]!.configuration;
}

/** The configuration that was in force at `index`, which must not be before the newest snapshot. */
export function configurationAt(state: RaftState, index: number): Configuration {
  let found = state.configurations[0]!.configuration;
  for (const entry of state.configurations) if (entry.index <= index) found = entry.configuration;
  return found;
}

/** The metadata for a snapshot of the applied state at `index`; undefined if the log does not have that index. */
export function snapshotMetadataAt(state: RaftState, index: number): SnapshotMetadata | undefined {
  const term = state.log.termAt(index);
  if (term === undefined || index > state.applied || index <= (state.snapshot?.index ?? 0)) return undefined;
  return { index, term, configuration: configurationAt(state, index) };
}

/** The write of this step; created on first use. */
export function writeOf(state: RaftState): Write {
  return (state.effects.write ??= { sequence: state.nextSequence, entries: [], messagesAfter: [] });
}

/** Sends a message at once. */
export function send(state: RaftState, message: RaftMessage): void {
  state.effects.messages.push(withDirectoryId(state, message));
}

/** Sends a message when everything that this node has in memory now is on disk. */
export function sendAfterWrite(state: RaftState, message: RaftMessage): void {
  writeOf(state).messagesAfter.push(withDirectoryId(state, message));
}

function withDirectoryId(state: RaftState, message: RaftMessage): RaftMessage {
  return state.directoryId === ZERO_UUID ? message : { ...message, fromDirectory: state.directoryId };
}

/** This node, as configurations identify it. */
export function selfOf(state: RaftState): ReplicaKey {
  return { id: state.nodeId, directoryId: state.directoryId };
}

/** The field that marks answers of a recovering node. */
export function recoveringFlag(state: RaftState): { recovering?: true } {
  return state.recovering ? { recovering: true } : {};
}

/** Moves the commit index forward, at most to the end of the log. */
export function commitTo(state: RaftState, index: number): void {
  const bounded = Math.min(index, state.log.lastIndex);
  if (bounded > state.commit) state.commit = bounded;
}

/** Adds an entry to the log and to this step's write. */
export function appendEntry(state: RaftState, entry: Entry): void {
  state.log.append(entry);
  writeOf(state).entries.push(entry);
  if (entry.type === "configuration") {
    state.configurations.push({ index: entry.index, configuration: decodeConfiguration(entry.payload) });
  }
}

/** Sets a new random election timeout; a short one if the leader has ended. */
export function drawElectionTimeout(state: RaftState): void {
  const { candidateTicks, electionTicks, heartbeatTicks } = state.settings;
  const usual = state.role.kind === "follower" ? electionTicks : (candidateTicks ?? electionTicks);
  const shortest = state.now < state.shortTimeoutsUntil ? heartbeatTicks : usual;
  state.electionTimeout = shortest + Math.floor(state.random * shortest);
  state.electionElapsed = 0;
}
