// The leader's side of log replication: appending entries, sending them to the members, and advancing the commit index. In the
// phase `probe`, a member gets one append at a time, until the point where the logs agree is found. In `replicate`, appends are
// pipelined.

import { assert, type NodeId } from "@moldau/base";
import { entryBytes } from "../entry-log";
import { reachedByQuorum } from "./members";
import type { Entry, EntryType } from "../messages";
import type { Progress } from "./progress";
import { beginSnapshot } from "../snapshot";
import { type Leader, type RaftState, appendEntry, commitTo, send } from "../state";

/** Appends an entry in the leader's term. The next `broadcastAppend` sends it. */
export function appendAsLeader(state: RaftState, leader: Leader, type: EntryType, payload: Uint8Array): Entry {
  const entry: Entry = { index: state.log.lastIndex + 1, term: state.term, type, payload };
  appendEntry(state, entry);
  leader.uncommittedBytes += entryBytes(entry);
  return entry;
}

/** Sends each member the entries that it lacks, within the in-flight limits. */
export function broadcastAppend(state: RaftState, leader: Leader): void {
  for (const [to, progress] of leader.progress) sendAppends(state, to, progress);
}

export function sendAppends(state: RaftState, to: NodeId, progress: Progress): void {
  while (sendAppend(state, to, progress, { allowEmpty: progress.sentCommit < state.commit }));
}

/** Sends one append to a new member, to find out where its log ends. */
export function sendFirst(state: RaftState, to: NodeId, progress: Progress): void {
  sendAppend(state, to, progress, { allowEmpty: true });
}

/**
 * Sends at most one append, and returns whether it sent entries. `allowEmpty` permits an append without entries, which compares
 * the logs or carries the commit index.
 */
export function sendAppend(
  state: RaftState,
  to: NodeId,
  progress: Progress,
  options: { allowEmpty: boolean },
): boolean {
  const { log, settings } = state;
  const { phase } = progress;
  if (phase.kind === "snapshot" || (phase.kind === "probe" && phase.waiting)) return false;
  const previousIndex = progress.next - 1;
  const previousTerm = log.termAt(previousIndex);
  if (previousTerm === undefined) {
    beginSnapshot(state, to, progress);
    return false;
  }
  const full =
    phase.kind === "replicate" &&
    (phase.inflight.length >= settings.inflightMessagesMax || phase.inflightBytes >= settings.inflightBytesMax);
  const entries = full ? [] : log.slice(progress.next, settings.appendBytesMax);
  if (entries.length === 0 && !options.allowEmpty) return false;
  progress.sentCommit = state.commit;
  send(state, {
    type: "append",
    from: state.nodeId,
    to,
    term: state.term,
    previousIndex,
    previousTerm,
    commit: state.commit,
    entries,
  });
  if (phase.kind === "probe") {
    phase.waiting = true;
  } else if (entries.length > 0) {
    const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    phase.inflight.push({ lastIndex: previousIndex + entries.length, bytes });
    phase.inflightBytes += bytes;
    progress.next += entries.length;
  }
  return entries.length > 0;
}

/**
 * Commits the entries that a quorum has on disk, if the last of them is of this term (Raft 5.4.2). The leader's own copy counts when it is
 * on disk.
 */
export function advanceCommit(state: RaftState, leader: Leader): void {
  const { log } = state;
  const index = reachedByQuorum(state, leader, log.persisted, (progress) => progress.match);
  if (index <= state.commit || log.termAt(index) !== state.term) return;
  assert(index >= leader.firstIndex, "a leader commits an entry of an earlier term by counting replicas");
  for (let i = Math.max(state.commit + 1, leader.firstIndex); i <= index; i++) {
    leader.uncommittedBytes -= entryBytes(log.entryAt(i)!);
  }
  commitTo(state, index);
  broadcastAppend(state, leader);
}
