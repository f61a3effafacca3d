/**
 * Raft as a deterministic state machine: `step(state, event)` changes the state and returns what the driver has to do. It has no clock (the
 * driver sends `tick`), no disk (it sends `persisted`), no random numbers (each `tick` brings one), and no `await`.
 *
 * A node is always in one role:
 *
 *   follower      -> pre-candidate  no message from a leader for an election timeout, and it is a voter
 *   follower      -> pre-candidate  the driver reports that the leader's process has ended (`leader-lost`), and it is this node's turn
 *   pre-candidate -> candidate      a quorum would vote for it; or it is the only voter (then at `start`)
 *   pre-candidate -> follower       a quorum has rejected it; a leader or a newer term appeared
 *   pre-candidate -> pre-candidate  the timeout expired again
 *   follower      -> candidate      `timeout-now` from its leader, which transfers leadership; there is no pre-vote
 *   candidate     -> leader         a quorum voted for it; its own vote counts when it is on disk
 *   candidate     -> follower       a quorum has rejected it; a leader of its term or a newer term appeared
 *   candidate     -> pre-candidate  the timeout expired
 *   leader        -> follower       a newer term appeared; no messages from a quorum for an election timeout
 *                                   (check-quorum); a configuration without this node is committed
 *
 * The term rises only when a node stands for election, or by a message with a newer term that is not a pre-vote. A vote request with a
 * newer term is ignored while there is a leader, unless that leader asked for the election.
 *
 * For the leader's view of each member see progress.ts; for what a follower does with appends and snapshots, follower.ts and snapshot.ts.
 *
 * Messages that promise something (votes, accepted appends, requests for votes) are in `write.messagesAfter`, and are sent when that write
 * and all before it are on disk. A leader's appends are sent at once; its own copy counts towards a commit when it is on disk. Entries are
 * returned in `committed` when they are committed and on this node's disk, so that a snapshot never covers more than the log on disk.
 *
 * Sources: Raft (Ongaro, Ousterhout 2014) and Ongaro's dissertation, chapters 3, 4.1, 6.4, 10; KIP-595, KIP-996;
 * etcd-io/raft for the shape.
 */
import { assert, NO_NODE, type NodeId, unreachable } from "@moldau/base";
import { isVoter } from "./configuration";
import {
  countVote,
  onLeaderLost,
  onPreVote,
  onPreVoteAck,
  onTimeoutNow,
  onVote,
  onVoteAck,
  standForElection,
  standForPreVote,
} from "./election";
import { isBehind } from "./entry-log";
import { onAppendAck, onHeartbeatAck } from "./leader/acknowledgements";
import { broadcastHeartbeat, onHeartbeat } from "./leader/heartbeats";
import { changeConfiguration, propose, transferLeadership } from "./leader/leader";
import { onAppend } from "./follower";
import { forgetSilentObservers, reachedByQuorum, voterProgress } from "./leader/members";
import type { AppendAck, Configuration, HeartbeatAck, RaftMessage, SnapshotAck, SnapshotMetadata } from "./messages";
import { onObserve } from "./leader/observers";
import { addRead, releaseReads } from "./leader/reads";
import { inquire, onInquire, onInquireAck, onRecovered, reinstate } from "./recovery";
import { advanceCommit } from "./leader/replication";
import { becomeFollower } from "./roles";
import { onSnapshotAck, onSnapshotChunk, onSnapshotRead, onSnapshotSaved } from "./snapshot";
import {
  configurationOf,
  emptyEffects,
  selfOf,
  send,
  writeOf,
  type Effects,
  type Leader,
  type RaftState,
} from "./state";

export type RaftEvent =
  /** The first event, sent once. */
  | { readonly type: "start" }
  /** A tick of time has passed. `random` is in [0, 1). */
  | { readonly type: "tick"; readonly random: number }
  | { readonly type: "message"; readonly message: RaftMessage }
  /** Every write up to `sequence` is on disk. */
  | { readonly type: "persisted"; readonly sequence: number }
  /** Answered in `proposal`. The caller must not change the payload any more. */
  | { readonly type: "propose"; readonly payload: Uint8Array }
  /** Answered in `proposal`. */
  | { readonly type: "change-configuration"; readonly configuration: Configuration }
  /** Answered, in this step or a later one, in `reads` or `readsRefused`. */
  | { readonly type: "read"; readonly id: number }
  | { readonly type: "transfer"; readonly to: NodeId }
  /** The process of this leader has probably ended. A false report does no harm. */
  | { readonly type: "leader-lost"; readonly leaderId: NodeId }
  /** See `lost-majority.ts`. */
  | { readonly type: "reinstate" }
  /** Answer to a `snapshotReads` effect; `bytes` undefined: that snapshot was deleted. */
  | {
      readonly type: "snapshot-read";
      readonly to: NodeId;
      readonly snapshot: SnapshotMetadata;
      readonly offset: number;
      readonly bytes: Uint8Array | undefined;
      readonly done: boolean;
    }
  /** A snapshot of the caller's state at `snapshot.index` is on disk; `snapshot` is from `snapshotMetadataAt`. */
  | { readonly type: "snapshot-saved"; readonly snapshot: SnapshotMetadata };

/** Handles one event and returns its effects. Throws InvariantError if the protocol was violated: the node must stop then. */
export function step(state: RaftState, event: RaftEvent): Effects {
  dispatch(state, event);
  return finish(state);
}

function dispatch(state: RaftState, event: RaftEvent): void {
  const { role } = state;
  switch (event.type) {
    case "start":
      return start(state);
    case "tick":
      return tick(state, event.random);
    case "message":
      return onMessage(state, event.message);
    case "persisted":
      return onPersisted(state, event.sequence);
    case "propose":
      state.effects.proposal = propose(state, event.payload);
      return;
    case "change-configuration":
      state.effects.proposal = changeConfiguration(state, event.configuration);
      return;
    case "read":
      if (role.kind === "leader") addRead(state, role, event.id);
      else state.effects.readsRefused.push(event.id);
      return;
    case "transfer":
      return transferLeadership(state, event.to);
    case "leader-lost":
      return onLeaderLost(state, event.leaderId);
    case "reinstate":
      return reinstate(state);
    case "snapshot-read":
      if (role.kind === "leader") onSnapshotRead(state, role, event);
      return;
    case "snapshot-saved":
      return onSnapshotSaved(state, event.snapshot);
    default:
      return unreachable(event, "raft event");
  }
}

function start(state: RaftState): void {
  const configuration = configurationOf(state);
  if (!isVoter(configuration, selfOf(state))) return;
  if (configuration.voters.length === 1) {
    // Promises that this node may have lost concern no other node.
    state.recovering = false;
    standForElection(state, { transfer: false });
  } else if (state.recovering && state.term === 0) {
    inquire(state);
  }
}

function tick(state: RaftState, random: number): void {
  state.random = random;
  state.now++;
  state.electionElapsed++;
  if (state.role.kind === "leader") return tickLeader(state, state.role);
  if (state.electionElapsed >= state.electionTimeout) standForPreVote(state);
}

function tickLeader(state: RaftState, leader: Leader): void {
  const { settings } = state;
  if (leader.transfer !== undefined && state.now - leader.transfer.sinceTick >= settings.electionTicks) {
    leader.transfer = undefined;
  }
  if (state.electionElapsed >= settings.electionTicks) {
    state.electionElapsed = 0;
    if (!heardQuorum(state, leader)) return becomeFollower(state, state.term, NO_NODE);
    forgetSilentObservers(state, leader);
  }
  if (++state.heartbeatElapsed >= settings.heartbeatTicks) broadcastHeartbeat(state, leader);
}

/** Whether a quorum has sent messages since the last call. */
function heardQuorum(state: RaftState, leader: Leader): boolean {
  const heard = reachedByQuorum(state, leader, 1, (progress) => Number(progress.active)) === 1;
  for (const progress of leader.progress.values()) progress.active = false;
  return heard;
}

function onMessage(state: RaftState, message: RaftMessage): void {
  switch (message.type) {
    case "pre-vote":
      return onPreVote(state, message);
    case "pre-vote-ack":
      return onPreVoteAck(state, message);
    case "vote":
      return onVote(state, message);
    case "vote-ack":
      return onVoteAck(state, message);
    case "append":
      return onAppend(state, message);
    case "heartbeat":
      return onHeartbeat(state, message);
    case "snapshot-chunk":
      return onSnapshotChunk(state, message);
    case "timeout-now":
      return onTimeoutNow(state, message);
    case "observe":
      return onObserve(state, message);
    case "inquire":
      return onInquire(state, message);
    case "inquire-ack":
      return onInquireAck(state, message);
    case "recovered":
      return onRecovered(state, message);
    case "append-ack":
    case "heartbeat-ack":
    case "snapshot-ack":
      return onAnswer(state, message);
    default:
      return unreachable(message, "raft message");
  }
}

/** A member's response to its leader counts only in the leader's present term. */
function onAnswer(state: RaftState, message: AppendAck | HeartbeatAck | SnapshotAck): void {
  if (message.term > state.term) return becomeFollower(state, message.term, NO_NODE);
  if (message.term < state.term || state.role.kind !== "leader") return;
  switch (message.type) {
    case "append-ack":
      return onAppendAck(state, state.role, message);
    case "heartbeat-ack":
      return onHeartbeatAck(state, state.role, message);
    case "snapshot-ack":
      return onSnapshotAck(state, state.role, message);
  }
}

function onPersisted(state: RaftState, sequence: number): void {
  while (state.outstanding.length > 0 && state.outstanding[0]!.sequence <= sequence) {
    const write = state.outstanding.shift()!;
    if (write.restored !== undefined) {
      state.effects.restored = write.restored;
      state.applied = write.restored.index;
    }
    state.log.markPersisted(write.lastIndex, write.lastTerm);
    const end = { index: write.lastIndex, term: write.lastTerm };
    if (state.lostEnd !== undefined && !isBehind(end, state.lostEnd)) state.lostEnd = undefined;
    if (write.selfVoteTerm === state.term) countVote(state, state.nodeId, true);
  }
  if (state.role.kind === "leader") advanceCommit(state, state.role);
}

/** Completes the effects of a step: committed entries, answered reads, changes of leadership, and the write. */
function finish(state: RaftState): Effects {
  if (state.role.kind === "leader") stepDownIfRemoved(state, state.role);
  returnCommitted(state);
  if (state.role.kind === "leader") releaseReads(state, state.role);
  reportLeadership(state);
  closeWrite(state);
  assertConsistent(state);
  const { effects } = state;
  state.effects = emptyEffects();
  return effects;
}

/** These hold after every step, whatever the messages and the disk contained. */
function assertConsistent({ applied, commit, log, role, vote, nodeId }: RaftState): void {
  assert(applied <= commit, "an entry is applied before it is committed");
  assert(commit <= log.lastIndex, "a committed entry is missing from the log");
  assert(log.persisted <= log.lastIndex, "an entry counts as persisted, but is not in the log");
  if (role.kind === "leader" || role.kind === "candidate")
    assert(vote === nodeId, "a candidate or leader has voted for another node in its own term");
}

/** A leader that is not a voter any more steps down when that configuration is committed. */
function stepDownIfRemoved(state: RaftState, leader: Leader): void {
  const newest = state.configurations[state.configurations.length - 1]!;
  if (state.commit < newest.index || isVoter(newest.configuration, selfOf(state))) return;
  // The appends of this step tell the others about the commit. A voter with the whole log takes over without waiting for its timeout.
  const successor = newest.configuration.voters.find(({ id }) => {
    const progress = voterProgress(state, leader, id);
    return progress !== undefined && !progress.recovering && progress.match === state.log.lastIndex;
  });
  if (successor !== undefined) {
    send(state, { type: "timeout-now", from: state.nodeId, to: successor.id, term: state.term });
  }
  for (const read of leader.reads) state.effects.readsRefused.push(read.id);
  leader.reads = [];
  becomeFollower(state, state.term, NO_NODE);
}

function returnCommitted(state: RaftState): void {
  const until = Math.min(state.commit, state.log.persisted);
  while (state.applied < until) {
    const entry = state.log.entryAt(state.applied + 1);
    if (entry === undefined) return;
    state.effects.committed.push(entry);
    state.applied++;
  }
}

function reportLeadership(state: RaftState): void {
  const { reported, role } = state;
  const active = role.kind === "leader" && state.applied >= role.firstIndex;
  if (reported.leaderId === state.leaderId && reported.term === state.term && reported.active === active) return;
  state.reported = { leaderId: state.leaderId, term: state.term, active };
  state.effects.leadership = state.reported;
}

/**
 * Numbers the write, and remembers what will be on disk after it. If there is nothing to write and no write is in progress, the messages that
 * wait for it are sent at once.
 */
function closeWrite(state: RaftState): void {
  if (state.hardStateChanged) {
    writeOf(state).hardState = { term: state.term, vote: state.vote, recovering: state.recovering };
    state.hardStateChanged = false;
  }
  const { write } = state.effects;
  if (write === undefined) return;
  const empty =
    write.hardState === undefined &&
    write.snapshotChunk === undefined &&
    write.truncateFrom === undefined &&
    write.entries.length === 0;
  if (empty && state.outstanding.length === 0) {
    state.effects.messages.push(...write.messagesAfter);
    state.effects.write = undefined;
    return;
  }
  state.nextSequence++;
  state.outstanding.push({
    sequence: write.sequence,
    lastIndex: state.log.lastIndex,
    lastTerm: state.log.lastTerm,
    selfVoteTerm: state.selfVote ? state.term : -1,
    restored: write.snapshotChunk?.done === true ? write.snapshotChunk.snapshot : undefined,
  });
  state.selfVote = false;
}
