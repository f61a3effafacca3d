import { assert } from "@moldau/base";
import type { Append } from "./messages";
import { followLeader, rejectStale } from "./roles";
import { type RaftState, appendEntry, commitTo, sendAfterWrite, recoveringFlag, writeOf } from "./state";

export function onAppend(state: RaftState, message: Append): void {
  if (message.term < state.term) return rejectStale(state, message.from);
  followLeader(state, message.term, message.from);
  const { log } = state;
  const respond = (accepted: boolean, index: number, hint: { index: number; term: number }): void =>
    sendAfterWrite(state, {
      type: "append-ack",
      from: state.nodeId,
      to: message.from,
      term: state.term,
      accepted,
      index,
      hintIndex: hint.index,
      hintTerm: hint.term,
      ...recoveringFlag(state),
    });
  const noHint = { index: 0, term: 0 };
  if (message.previousIndex < state.commit) return respond(true, state.commit, noHint);
  if (log.termAt(message.previousIndex) !== message.previousTerm) {
    const hintIndex = log.newestAtMost(message.previousIndex, message.previousTerm);
    return respond(false, message.previousIndex, { index: hintIndex, term: log.termAt(hintIndex)! });
  }
  for (const entry of message.entries) {
    const term = log.termAt(entry.index);
    if (term === entry.term) continue;
    if (term !== undefined) truncate(state, entry.index);
    appendEntry(state, entry);
  }
  const lastNew = message.previousIndex + message.entries.length;
  commitTo(state, Math.min(message.commit, lastNew));
  respond(true, lastNew, noHint);
}

function truncate(state: RaftState, from: number): void {
  assert(from > state.commit, `term ${state.term} would replace entry ${from}, which is committed`);
  state.log.truncateFrom(from);
  while (state.configurations.length > 1 && state.configurations[state.configurations.length - 1]!.index >= from) {
    state.configurations.pop();
  }
  writeOf(state).truncateFrom = from;
}
