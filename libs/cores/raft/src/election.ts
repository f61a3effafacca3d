// Raft's elections, with a pre-vote before each (KIP-996). A recovering node has started with an empty disk and may not vote
// (`recovery.ts`). `lostEnd` is set while a node lacks entries that its disk has lost. `raft.ts` lists the transitions between
// roles.

import { assert, NO_NODE, type NodeId, ZERO_UUID } from "@moldau/base";
import { isSame, isVoter, tally } from "./configuration";
import { isBehind } from "./entry-log";
import { followConfiguration } from "./leader/members";
import type { PreVote, PreVoteAck, TimeoutNow, Vote, VoteAck } from "./messages";
import { inquire } from "./recovery";
import { appendAsLeader, broadcastAppend } from "./leader/replication";
import { becomeFollower, enterTerm } from "./roles";
import {
  configurationOf,
  drawElectionTimeout,
  selfOf,
  send,
  sendAfterWrite,
  type Leader,
  type RaftState,
} from "./state";

/** Asks whether this node would win an election, without raising the term (KIP-996). */
export function standForPreVote(state: RaftState): void {
  if (!mayStand(state)) return seekLeader(state);
  state.role = { kind: "pre-candidate", votes: new Map([[state.nodeId, true]]) };
  state.leaderId = NO_NODE;
  drawElectionTimeout(state);
  if (tally(configurationOf(state), state.role.votes) === "won") return standForElection(state, { transfer: false });
  for (const to of otherVoters(state)) {
    send(state, {
      type: "pre-vote",
      from: state.nodeId,
      to,
      term: state.term + 1,
      lastIndex: state.log.lastIndex,
      lastTerm: state.log.lastTerm,
    });
  }
}

/** There is no leader, and this node may not become one: it announces itself, so that the leader sends it the log. */
function seekLeader(state: RaftState): void {
  state.leaderId = NO_NODE;
  drawElectionTimeout(state);
  if (state.recovering && state.term === 0) return inquire(state);
  for (const to of otherVoters(state)) {
    send(state, { type: "observe", from: state.nodeId, to, term: state.term });
  }
}

/**
 * Starts an election early when the leader's process has ended. The voters stand for election in the order of their ids, two
 * ticks apart, so that they do not split the vote; random short timeouts would, with two voters left. A voter that does not
 * know yet that the leader has ended rejects the request, which is repeated soon. A false report costs only a pre-vote.
 */
export function onLeaderLost(state: RaftState, leaderId: NodeId): void {
  if (state.role.kind === "leader" || state.leaderId !== leaderId || leaderId === NO_NODE) return;
  state.leaderId = NO_NODE;
  if (!mayStand(state)) return;
  state.shortTimeoutsUntil = state.now + 2 * state.settings.electionTicks;
  const rank = configurationOf(state).voters.filter(({ id }) => id !== leaderId && id < state.nodeId).length;
  if (rank === 0) return standForPreVote(state);
  state.electionElapsed = 0;
  state.electionTimeout = 2 * rank;
}

/**
 * Begins a new term. The vote requests are sent, and the node's own vote counts, only when the term, the vote and the whole log
 * are on disk. This is one sync later than in etcd's asynchronous mode. Otherwise a candidate that crashes and loses the unsynced
 * end of its log could stand again in the same term, and be elected with the shorter log by a vote that was cast for the longer
 * one.
 */
export function standForElection(state: RaftState, options: { transfer: boolean }): void {
  if (!mayStand(state)) return drawElectionTimeout(state);
  enterTerm(state, state.term + 1);
  state.vote = state.nodeId;
  state.hardStateChanged = true;
  state.selfVote = true;
  state.role = { kind: "candidate", votes: new Map() };
  state.leaderId = NO_NODE;
  drawElectionTimeout(state);
  for (const to of otherVoters(state)) {
    sendAfterWrite(state, {
      type: "vote",
      from: state.nodeId,
      to,
      term: state.term,
      lastIndex: state.log.lastIndex,
      lastTerm: state.log.lastTerm,
      transfer: options.transfer,
    });
  }
}

/**
 * Voters may stand for election. So may a node that was removed by a configuration which is not known to be committed: it may have the only
 * copy of that entry, and with it the longest log, so that the remaining voters could not elect anyone else (dissertation 4.2.2). Its own
 * vote does not count then.
 */
function mayStand(state: RaftState): boolean {
  const { configurations, commit } = state;
  if (state.recovering || state.lostEnd !== undefined) return false;
  let first = configurations.length - 1;
  while (first > 0 && configurations[first]!.index > commit) first--;
  return configurations.slice(first).some(({ configuration }) => isVoter(configuration, selfOf(state)));
}

function otherVoters(state: RaftState): NodeId[] {
  return configurationOf(state).voters.flatMap(({ id }) => (id === state.nodeId ? [] : [id]));
}

/** Whether a candidate's log is at least as up to date as this node's is, or was before it lost entries. */
function hasAllEntries({ log, lostEnd }: RaftState, { lastIndex: index, lastTerm: term }: PreVote | Vote): boolean {
  return log.isUpToDate(index, term) && (lostEnd === undefined || !isBehind({ index, term }, lostEnd));
}

/** Whether this node leads, or has heard from its leader within the election timeout. It then votes for no other node. */
function hasLiveLeader(state: RaftState): boolean {
  if (state.role.kind === "leader") return true;
  return state.leaderId !== NO_NODE && state.electionElapsed < state.settings.electionTicks;
}

/**
 * Answers a pre-vote. Two nodes that stand at the same time would split the votes, which is likely after the leader's process
 * has ended. With equal logs, the lower id therefore goes first: it rejects its rival, and the rival grants its vote and
 * becomes a follower. A node does not go first if its rival has already rejected it, or once timeouts are no longer short,
 * since a quorum may reach only one of the two.
 */
export function onPreVote(state: RaftState, message: PreVote): void {
  const { log, nodeId, role } = state;
  const isRival = role.kind === "pre-candidate" && state.now < state.shortTimeoutsUntil;
  const goesFirst =
    isRival &&
    nodeId < message.from &&
    role.votes.get(message.from) !== false &&
    log.lastIndex === message.lastIndex &&
    log.lastTerm === message.lastTerm;
  const granted =
    message.term > state.term &&
    !state.recovering &&
    !goesFirst &&
    !hasLiveLeader(state) &&
    hasAllEntries(state, message);
  if (granted && isRival) becomeFollower(state, state.term, NO_NODE);
  // In term 0 the response waits until it is on disk that this node may vote: see recovery.ts.
  const answer = state.term === 0 ? sendAfterWrite : send;
  answer(state, {
    type: "pre-vote-ack",
    from: state.nodeId,
    to: message.from,
    // A rejection has this node's term, so that a node that is behind learns it.
    term: granted ? message.term : state.term,
    granted,
  });
}

export function onPreVoteAck(state: RaftState, message: PreVoteAck): void {
  if (!message.granted && message.term > state.term) return becomeFollower(state, message.term, NO_NODE);
  if (state.role.kind !== "pre-candidate") return;
  if (message.granted && message.term !== state.term + 1) return;
  if (!isFromVotersDisk(state, message)) return;
  state.role.votes.set(message.from, message.granted);
  const result = tally(configurationOf(state), state.role.votes);
  if (result === "won" && !awaitsAllVoters(state, state.role.votes)) standForElection(state, { transfer: false });
  else if (result === "lost") becomeFollower(state, state.term, NO_NODE);
}

/**
 * Whether a candidate must still wait for the pre-votes of all voters. A voter cannot know that it has started on an
 * outdated copy of its disk, so a majority of restarted voters may lack committed entries. A node that has had no leader
 * since its start therefore gives the remaining voters the longest election timeout to stand themselves. The most complete
 * log gets all pre-votes, and does not wait.
 */
function awaitsAllVoters(state: RaftState, votes: ReadonlyMap<NodeId, boolean>): boolean {
  const { electionTicks, candidateTicks = electionTicks } = state.settings;
  state.unanimousUntil ??= state.now + 2 * Math.max(electionTicks, candidateTicks);
  return state.now < state.unanimousUntil && otherVoters(state).some((id) => votes.get(id) !== true);
}

export function onVote(state: RaftState, message: Vote): void {
  // In a later term, this node could no longer find out that the cluster is new.
  if (state.recovering && state.term === 0) return;
  if (message.term > state.term) {
    if (!message.transfer && hasLiveLeader(state)) return;
    becomeFollower(state, message.term, NO_NODE);
  }
  const isVoteFree = state.vote === NO_NODE && state.leaderId === NO_NODE;
  const mayVoteForSender = state.vote === message.from || isVoteFree;
  const granted =
    message.term === state.term &&
    !state.recovering &&
    state.role.kind !== "leader" &&
    mayVoteForSender &&
    hasAllEntries(state, message);
  if (granted) {
    if (state.vote !== message.from) state.hardStateChanged = true;
    state.vote = message.from;
    state.electionElapsed = 0;
  }
  sendAfterWrite(state, { type: "vote-ack", from: state.nodeId, to: message.from, term: state.term, granted });
}

export function onVoteAck(state: RaftState, message: VoteAck): void {
  if (message.term > state.term) return becomeFollower(state, message.term, NO_NODE);
  if (message.term === state.term && isFromVotersDisk(state, message)) countVote(state, message.from, message.granted);
}

/** Whether the vote comes from the voter's disk: a node with another disk is not the voter. */
function isFromVotersDisk(state: RaftState, message: PreVoteAck | VoteAck): boolean {
  const key = { id: message.from, directoryId: message.fromDirectory ?? ZERO_UUID };
  return configurationOf(state).voters.some((voter) => isSame(voter, key));
}

/** Counts a vote of the present term. The own vote counts when it is on disk. */
export function countVote(state: RaftState, from: NodeId, granted: boolean): void {
  if (state.role.kind !== "candidate") return;
  state.role.votes.set(from, granted);
  const result = tally(configurationOf(state), state.role.votes);
  if (result === "won") becomeLeader(state);
  else if (result === "lost") becomeFollower(state, state.term, NO_NODE);
}

function becomeLeader(state: RaftState): void {
  assert(state.role.kind === "candidate", "only a candidate can become leader");
  const leader: Leader = {
    kind: "leader",
    firstIndex: state.log.lastIndex + 1,
    progress: new Map(),
    round: 0,
    reads: [],
    transfer: undefined,
    uncommittedBytes: 0,
  };
  state.role = leader;
  state.unanimousUntil = 0;
  state.leaderId = state.nodeId;
  state.electionElapsed = 0;
  state.heartbeatElapsed = 0;
  followConfiguration(state, leader);
  appendAsLeader(state, leader, "leader", new Uint8Array(0));
  broadcastAppend(state, leader);
}

export function onTimeoutNow(state: RaftState, message: TimeoutNow): void {
  if (message.term !== state.term || state.role.kind === "leader" || !mayStand(state)) return;
  standForElection(state, { transfer: true });
}
