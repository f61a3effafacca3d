import type { MirroredGroupState } from "@moldau/extensions";
import { type GroupFacts, nextGroupState } from "./group-states";

type State = MirroredGroupState | undefined;

/** The facts that are true, as words. */
function factsOf(state: State, words: string): GroupFacts {
  const has = (word: string) => words.split(" ").includes(word);
  return {
    state,
    source: { usesMirror: has("used"), hasMembers: has("source-members"), hasAdvanced: has("advanced") },
    local: {
      hasMembers: has("members"),
      hasOffsets: has("offsets") || has("other-offsets"),
      hasMirroredOffsets: has("offsets"),
    },
    isOfOtherMirror: has("other-mirror"),
    isAbandoned: has("abandoned"),
    isFailback: has("failback"),
    isForwarding: has("forwarding"),
  };
}

it.each<[State, string, State]>([
  [undefined, "used", "following"],
  [undefined, "source-members", undefined],
  [undefined, "used members", "local"],
  [undefined, "used other-offsets", "local"],
  [undefined, "used other-offsets other-mirror", "following"],
  [undefined, "used offsets failback", "following"],
  [undefined, "used offsets members failback", "following"],
  [undefined, "offsets members", undefined],
  [undefined, "offsets members forwarding", "moved"],
  [undefined, "other-offsets members forwarding", undefined],
  [undefined, "offsets members forwarding source-members", undefined],
  ["local", "used offsets source-members", "local"],
  ["local", "used", "following"],
  ["local", "offsets", undefined],
  ["following", "used offsets members", "following"],
  ["following", "offsets", "following"],
  ["following", "other-offsets", undefined],
  ["moving", "used source-members", "moving"],
  ["moving", "used abandoned", "following"],
  ["moved", "used offsets members", "moved"],
  ["moved", "used offsets members source-members", "following"],
  ["moved", "offsets members source-members", "moved"],
  ["moved", "used offsets members advanced", "moved"],
  ["moved", "used offsets", "moved"],
  ["moved", "used offsets advanced", "following"],
  ["moved", "used", "following"],
  ["moved", "", undefined],
])("a group that is %s with '%s' becomes %s", (state, words, next) => {
  expect(nextGroupState(factsOf(state, words))).toBe(next);
});
