import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { mirrorNotes } from "@moldau/problems";
import { grantRemedy } from "../access/notes";
import { messageOf, MirrorError } from "../mirror-error";
import type { Source } from "../source/source";

type Failures = ReadonlyMap<string, unknown>;

export function localGroupNotes(groupIds: readonly string[]): MirrorNote[] {
  return mirrorNotes("group-exists", { names: groupIds.toSorted() });
}

export function uncopiedNotes(source: Source, failures: Failures): MirrorNote[] {
  const hasMembers = (error: unknown) =>
    error instanceof MirrorError &&
    (error.code === KafkaError.UNKNOWN_MEMBER_ID || error.code === KafkaError.NON_EMPTY_GROUP);
  const fenced = idsWith(failures, hasMembers);
  const others = new Map([...failures].filter(([, error]) => !hasMembers(error)));
  return [
    ...mirrorNotes("group-taken-back", { names: fenced }),
    ...failureNotes(source, others, { operation: "Describe", effect: "cannot be copied" }),
  ];
}

export function notWrittenBackNotes(source: Source, failures: Failures): MirrorNote[] {
  const effect = "cannot be written to the source, so consumers that go back would repeat records";
  return failureNotes(source, failures, { operation: "Read", effect });
}

/** One note for missing permissions, and one for all other causes. */
function failureNotes(
  source: Source,
  failures: Failures,
  { operation, effect }: { operation: string; effect: string },
): MirrorNote[] {
  const isDenied = (error: unknown) => hasCode(error, KafkaError.GROUP_AUTHORIZATION_FAILED);
  const denied = idsWith(failures, isDenied);
  const failed = idsWith(failures, (error) => !isDenied(error));
  const grant = grantRemedy(source, [operation], { type: "group", names: denied });
  const error = failed.length === 0 ? "" : messageOf(failures.get(failed[0]!)).replace(/\.$/, "");
  return [
    ...mirrorNotes("group-denied", { names: denied, operation, effect, grant }),
    ...mirrorNotes("group-offsets-failing", { names: failed, effect, error }),
  ];
}

/** Sorted, because a note that changes is written to the metadata log. */
function idsWith(failures: Failures, matches: (error: unknown) => boolean): string[] {
  return [...failures.keys()].filter((groupId) => matches(failures.get(groupId))).sort();
}
