/**
 * Tracks the members that follow this leader: the voters of its configuration, and the observers that have announced themselves.
 * Observers are not recorded in the log; the leader forgets silent ones, and they announce themselves to the next leader
 * (KIP-853). If the log listed observers, it could not list both a voter's former disk and its new one, which share a node id.
 */
import { type NodeId, ZERO_UUID } from "@moldau/base";
import { isSame, isVoter, quorumValue } from "../configuration";
import type { AppendAck, HeartbeatAck, Observe, SnapshotAck } from "../messages";
import { type Progress, newProgress } from "./progress";
import { type Leader, type RaftState, configurationOf, selfOf } from "../state";

/** After this many election timeouts without a message, an observer is forgotten. */
const OBSERVER_SILENCE = 10;
/** How many former disks of a node a leader remembers. */
const RETIRED_MAX = 8;

/** Adds new voters to `progress`. Former voters stay there as observers. */
export function followConfiguration(state: RaftState, leader: Leader): void {
  for (const voter of configurationOf(state).voters) {
    if (voter.id === state.nodeId || leader.progress.has(voter.id)) continue;
    leader.progress.set(voter.id, newProgress(state.log.lastIndex, state.now, voter.directoryId));
  }
}

/** The progress of the voter with this id; undefined if the node has another disk than the voter. */
export function voterProgress(state: RaftState, leader: Leader, id: NodeId): Progress | undefined {
  const progress = leader.progress.get(id);
  const voter = configurationOf(state).voters.find((each) => each.id === id);
  if (progress === undefined || voter === undefined) return undefined;
  return isSame(voter, { id, directoryId: progress.directoryId }) ? progress : undefined;
}

/** The highest value that a quorum has reached: `own` is this node's value, `valueOf` returns those of the others. */
export function reachedByQuorum(
  state: RaftState,
  leader: Leader,
  own: number,
  valueOf: (progress: Progress) => number,
): number {
  const configuration = configurationOf(state);
  return quorumValue(configuration, (voter) => {
    if (voter.id === state.nodeId) return isSame(voter, selfOf(state)) ? own : 0;
    const progress = voterProgress(state, leader, voter.id);
    return progress === undefined || progress.recovering ? 0 : valueOf(progress);
  });
}

/**
 * The progress of the sender; undefined if the message does not count. If a node answers with another disk than before, its progress starts
 * again, and late messages from its former disk are ignored. That disk may return, as a volume that was missing does.
 */
export function progressOf(
  state: RaftState,
  leader: Leader,
  message: AppendAck | HeartbeatAck | SnapshotAck | Observe,
): Progress | undefined {
  const directoryId = message.fromDirectory ?? ZERO_UUID;
  let progress = leader.progress.get(message.from);
  if (progress === undefined) return undefined;
  // `retired` lists the disks that this member has used before. Such a disk counts again only if it answers a heartbeat that
  // was sent after it was replaced, which proves that the message is not a late one.
  const isRecent = message.type === "heartbeat-ack" && message.round >= progress.retiredAtRound;
  if (progress.retired.includes(directoryId) && !isRecent) return undefined;
  if (progress.directoryId === ZERO_UUID) {
    progress.directoryId = directoryId;
  } else if (progress.directoryId !== directoryId) {
    const isStatic = configurationOf(state).voters.some(
      (voter) => voter.id === message.from && voter.directoryId === ZERO_UUID,
    );
    // If the voter is known with its disk, messages from its other disks count for no quorum anyway.
    const previousDisks = [...progress.retired.filter((each) => each !== directoryId), progress.directoryId];
    const retired = isStatic ? previousDisks.slice(-RETIRED_MAX) : [];
    if (isStatic) leader.round++;
    progress = { ...newProgress(state.log.lastIndex, state.now, directoryId), retired, retiredAtRound: leader.round };
    leader.progress.set(message.from, progress);
  }
  progress.active = true;
  progress.heardAt = state.now;
  return progress;
}

/** The members that do not vote: observers, and nodes with a voter's id but another disk. */
export function observersOf(state: RaftState, leader: Leader): NodeId[] {
  const configuration = configurationOf(state);
  return [...leader.progress].flatMap(([id, { directoryId }]) =>
    isVoter(configuration, { id, directoryId }) ? [] : [id],
  );
}

/** A leader without other members and pending requests: it needs no ticks until a message or request arrives. */
export function standsAlone({ role }: RaftState): boolean {
  return role.kind === "leader" && role.progress.size === 0 && role.reads.length === 0 && role.transfer === undefined;
}

/** Forgets silent observers, which announce themselves again. If an observer had a voter's id, that voter's progress is reset. */
export function forgetSilentObservers(state: RaftState, leader: Leader): void {
  const { voters } = configurationOf(state);
  for (const id of observersOf(state, leader)) {
    const silence = state.now - leader.progress.get(id)!.heardAt;
    if (silence < OBSERVER_SILENCE * state.settings.electionTicks) continue;
    leader.progress.delete(id);
    const voter = voters.find((each) => each.id === id);
    if (voter !== undefined) {
      leader.progress.set(id, newProgress(state.log.lastIndex, state.now, voter.directoryId));
    }
  }
}
