import { broadcastHeartbeat } from "./heartbeats";
import { reachedByQuorum } from "./members";
import type { Leader, RaftState } from "../state";

/**
 * Linearizable reads without a write (Raft dissertation 6.4): remember the commit index, let a quorum confirm with a round of heartbeats
 * that this node still leads, and answer when that index is applied. Reads that arrive during a round share the next one. Leases would need
 * no heartbeats, but would rely on clocks.
 */
export function addRead(state: RaftState, leader: Leader, id: number): void {
  leader.reads.push({ id, index: readIndex(state, leader), round: leader.round + 1 });
  if (answeredRound(state, leader) >= leader.round) startRound(state, leader);
}

/** A leader knows everything that is committed only after an entry of its own term was committed. */
function readIndex(state: RaftState, leader: Leader): number | undefined {
  return state.commit >= leader.firstIndex ? state.commit : undefined;
}

function startRound(state: RaftState, leader: Leader): void {
  leader.round++;
  broadcastHeartbeat(state, leader);
}

/** The latest heartbeat round to which a quorum has responded. */
function answeredRound(state: RaftState, leader: Leader): number {
  return reachedByQuorum(state, leader, leader.round, (progress) => progress.round);
}

/** A member answered a newer round. */
export function onRoundAnswered(state: RaftState, leader: Leader): void {
  if (answeredRound(state, leader) < leader.round) return;
  if (leader.reads.some((read) => read.round > leader.round)) startRound(state, leader);
}

/** Answers the reads that are confirmed, and whose index is applied. */
export function releaseReads(state: RaftState, leader: Leader): void {
  if (leader.reads.length === 0) return;
  const answered = answeredRound(state, leader);
  leader.reads = leader.reads.filter((read) => {
    read.index ??= readIndex(state, leader);
    if (read.index === undefined || read.round > answered || read.index > state.applied) return true;
    state.effects.reads.push(read.id);
    return false;
  });
}
