/**
 * A static voter (known only by its id) with an empty disk may have lost promises: votes, and entries that it accepted. If it voted at
 * once, as Kafka's static voters do, a term could have two leaders, and committed entries could be lost. So it starts as `recovering`,
 * which is stored on its disk: it does not vote or stand for election, and its responses count for no quorum, until one of two things is
 * certain:
 *
 * - The cluster is new: all other voters answer this disk's `inquire` that they have never voted or accepted anything. Missing
 *   volumes look the same, so each voter can withhold its consent (`mayCreateQuorum`).
 * - It has all entries again: the leader appends an entry after the first message from this disk, and commits it with a quorum of other
 *   voters. When this node has that entry, it has everything that it may have accepted before (`recovered`).
 *
 * So the first start of a cluster with static voters needs all of them once, and a static quorum survives the loss of a disk while a quorum
 * of the others is alive. If the disks of a majority are lost, an operator has to accept the loss of their promises by
 * reinstating some of those voters (`lost-majority.ts`). A grace period after which the node trusts itself would not be safe.
 *
 * One gap remains with five voters: the lost disk may have voted in a term newer than the leader's, for a candidate that is disconnected
 * since. It could vote again in that term. Voters that are known with their disks (KIP-853) have no such gap: without its disk a node is
 * not the voter.
 */
import { ZERO_UUID } from "@moldau/base";
import type { Inquire, InquireAck, Recovered } from "./messages";
import type { NodeId } from "@moldau/base";
import { voterProgress } from "./leader/members";
import type { Progress } from "./leader/progress";
import { appendAsLeader, broadcastAppend } from "./leader/replication";
import { configurationOf, send, type Leader, type RaftState } from "./state";

/** Asks the other voters whether their disks are empty too. */
export function inquire(state: RaftState): void {
  for (const { id: to } of configurationOf(state).voters) {
    if (to !== state.nodeId) send(state, { type: "inquire", from: state.nodeId, to, term: state.term });
  }
}

export function onInquire(state: RaftState, message: Inquire): void {
  send(state, {
    type: "inquire-ack",
    from: state.nodeId,
    to: message.from,
    term: state.term,
    asked: message.fromDirectory ?? ZERO_UUID,
    // In term 0 no node has voted or accepted anything yet.
    fresh: state.term === 0 && state.settings.mayCreateQuorum,
  });
  // The sender has just started: ask it at once instead of in the next round.
  if (mayFindNewCluster(state) && !state.freshVoters.has(message.from)) {
    send(state, { type: "inquire", from: state.nodeId, to: message.from, term: state.term });
  }
}

function mayFindNewCluster({ recovering, term, settings }: RaftState): boolean {
  return recovering && term === 0 && settings.mayCreateQuorum;
}

export function onInquireAck(state: RaftState, message: InquireAck): void {
  if (!state.recovering || state.term !== 0 || message.asked !== state.directoryId) return;
  if (!message.fresh) {
    state.freshVoters.delete(message.from);
    // The cluster is not new: announce this node to its leader.
    return send(state, { type: "observe", from: state.nodeId, to: message.from, term: state.term });
  }
  if (!mayFindNewCluster(state)) return;
  state.freshVoters.add(message.from);
  const others = configurationOf(state).voters.filter(({ id }) => id !== state.nodeId);
  if (!others.every(({ id }) => state.freshVoters.has(id))) return;
  // This must be on disk before the node votes in the first term: afterwards no voter answers that it is fresh.
  state.recovering = false;
  state.hardStateChanged = true;
}

/** The operator accepts that this node has lost its promises. */
export function reinstate(state: RaftState): void {
  if (!state.recovering) return;
  state.recovering = false;
  state.hardStateChanged = true;
}

/** Handles a recovering member's response, and tells the member once it certainly has all entries again. */
export function helpRecover(state: RaftState, leader: Leader, to: NodeId, progress: Progress): void {
  if (voterProgress(state, leader, to) !== progress) return;
  if (progress.recoverIndex === undefined) {
    progress.recoverIndex = appendAsLeader(state, leader, "leader", new Uint8Array(0)).index;
    broadcastAppend(state, leader);
  }
  if (progress.match < progress.recoverIndex || state.commit < progress.recoverIndex) return;
  send(state, {
    type: "recovered",
    from: state.nodeId,
    to,
    term: state.term,
    directoryId: progress.directoryId,
    index: progress.recoverIndex,
  });
}

export function onRecovered(state: RaftState, message: Recovered): void {
  if (message.term !== state.term || message.from !== state.leaderId) return;
  if (!state.recovering || message.directoryId !== state.directoryId) return;
  if (state.log.persisted < message.index) return;
  state.recovering = false;
  state.hardStateChanged = true;
}
