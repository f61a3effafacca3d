import { assert, NO_NODE, type NodeId } from "@moldau/base";
import { drawElectionTimeout, send, type RaftState } from "./state";

/** Raises the term and clears the vote. */
export function enterTerm(state: RaftState, term: number): void {
  assert(term >= state.term, `term ${term} after ${state.term}`);
  if (term === state.term) return;
  state.term = term;
  state.vote = NO_NODE;
  state.hardStateChanged = true;
}

/** Becomes a follower. A leader rejects its unanswered reads, so that callers ask the next leader. */
export function becomeFollower(state: RaftState, term: number, leaderId: NodeId): void {
  enterTerm(state, term);
  if (state.role.kind === "leader") {
    for (const read of state.role.reads) state.effects.readsRefused.push(read.id);
  }
  if (state.role.kind !== "follower") state.role = { kind: "follower" };
  state.leaderId = leaderId;
  drawElectionTimeout(state);
}

/** Follows the sender of a message that only the leader of `term` sends. */
export function followLeader(state: RaftState, term: number, leaderId: NodeId): void {
  const knowsOtherLeader = state.role.kind === "leader" || (state.leaderId !== NO_NODE && state.leaderId !== leaderId);
  assert(term > state.term || !knowsOtherLeader, `term ${term} has two leaders, ${state.leaderId} and ${leaderId}`);
  if (term > state.term || state.role.kind !== "follower" || state.leaderId !== leaderId) {
    // A partly received snapshot from the previous leader is abandoned.
    state.incoming = undefined;
    becomeFollower(state, term, leaderId);
  }
  state.electionElapsed = 0;
  state.shortTimeoutsUntil = 0;
  state.unanimousUntil = 0;
}

/** Tells a leader of an older term about the newer one, so that it steps down. Otherwise this node would get no log any more. */
export function rejectStale(state: RaftState, to: NodeId): void {
  send(state, {
    type: "append-ack",
    from: state.nodeId,
    to,
    term: state.term,
    accepted: false,
    index: 0,
    hintIndex: 0,
    hintTerm: 0,
  });
}
