// Handles the members' responses to the leader's appends and heartbeats. `progress.match` is the last index that a member has
// confirmed. A member is in one of three phases: `probe` searches for the point where the logs agree, `replicate` streams
// entries, and `snapshot` sends a snapshot (`progress.ts`).
//
// A `recovering` member is a voter that started with an empty disk. It counts for no quorum until it has all entries again
// (`../recovery.ts`). Heartbeats are numbered by `round`. When a quorum has responded to a round, the leader knows that it
// still leads, and can complete the reads that waited for that round (`reads.ts`).

import { assert } from "@moldau/base";
import { progressOf } from "./members";
import type { AppendAck, HeartbeatAck } from "../messages";
import { type Progress, acknowledge, becomeProbe, becomeReplicate } from "./progress";
import { onRoundAnswered } from "./reads";
import { helpRecover } from "../recovery";
import { advanceCommit, sendAppend, sendAppends } from "./replication";
import { retrySnapshot } from "../snapshot";
import { type Leader, type RaftState, send } from "../state";

export function onAppendAck(state: RaftState, leader: Leader, message: AppendAck): void {
  const progress = progressOf(state, leader, message);
  if (progress === undefined) return;
  progress.recovering = message.recovering === true;
  if (message.accepted) onAccepted(state, leader, progress, message);
  else onRejected(state, progress, message);
  if (progress.recovering) helpRecover(state, leader, message.from, progress);
}

function onAccepted(state: RaftState, leader: Leader, progress: Progress, message: AppendAck): void {
  assert(
    message.index <= state.log.lastIndex,
    `node ${message.from} accepted ${message.index}, beyond the leader's log`,
  );
  const { phase } = progress;
  acknowledge(progress, message.index);
  if (phase.kind === "probe") {
    becomeReplicate(progress);
  } else if (phase.kind === "snapshot") {
    if (progress.match < phase.snapshot.index) return;
    becomeReplicate(progress);
  }
  advanceCommit(state, leader);
  sendAppends(state, message.from, progress);
  const { transfer } = leader;
  if (transfer?.to === message.from && progress.match === state.log.lastIndex) {
    send(state, { type: "timeout-now", from: state.nodeId, to: message.from, term: state.term });
  }
}

/**
 * Moves back to an earlier index after a member has rejected an append. The hint in the response tells where its log may agree.
 */
function onRejected(state: RaftState, progress: Progress, message: AppendAck): void {
  const { phase } = progress;
  // The snapshot will bring the member up to date, so the rejection of an append changes nothing.
  if (phase.kind === "snapshot") return;
  if (message.index <= progress.match) {
    // The member rejects an index that it has confirmed. If it has confirmed none, there is nothing to forget.
    if (progress.match === 0) return;
    forgetMatch(progress, message.hintIndex);
  } else if (phase.kind === "replicate") {
    // An append of the stream was lost or overtaken, so the leader continues after the last confirmed entry.
    becomeProbe(progress, progress.match + 1);
  } else {
    // Only the response to the latest probe counts. The next probe goes back to where the logs may agree, but not below `match`.
    if (progress.next - 1 !== message.index) return;
    const agreeing = state.log.newestAtMost(message.hintIndex, message.hintTerm);
    becomeProbe(progress, Math.max(progress.match, Math.min(message.index - 1, agreeing)) + 1);
  }
  sendAppend(state, message.from, progress, { allowEmpty: true });
}

/**
 * Resets the progress of a member whose log lacks an entry that it has acknowledged: its disk was replaced, and it needs the log
 * again. An old response that arrives late looks the same; the next accepted append corrects that.
 */
function forgetMatch(progress: Progress, lastIndex: number): void {
  progress.match = 0;
  if (progress.phase.kind !== "snapshot") becomeProbe(progress, lastIndex + 1);
}

/**
 * Handles a member's response to a heartbeat. It sends again what the member lacks, since earlier messages may have been
 * lost.
 */
export function onHeartbeatAck(state: RaftState, leader: Leader, message: HeartbeatAck): void {
  const progress = progressOf(state, leader, message);
  if (progress === undefined) return;
  progress.recovering = message.recovering === true;
  if (message.lastIndex < progress.match) forgetMatch(progress, message.lastIndex);
  const { phase } = progress;
  if (phase.kind === "snapshot") retrySnapshot(state, message.from, progress);
  if (phase.kind === "probe") phase.waiting = false;
  if (phase.kind === "probe" || progress.match < state.log.lastIndex) {
    sendAppend(state, message.from, progress, { allowEmpty: true });
  }
  if (message.round > progress.round) {
    progress.round = message.round;
    onRoundAnswered(state, leader);
  }
  if (progress.recovering) helpRecover(state, leader, message.from, progress);
}
