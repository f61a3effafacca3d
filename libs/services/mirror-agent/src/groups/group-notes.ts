import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { grantRemedy, noteAbout } from "../access/notes";
import { messageOf, MirrorError } from "../mirror-error";
import type { Source } from "../source/source";

type Failures = ReadonlyMap<string, unknown>;

const WARNING = { level: "warning", kind: "group" } as const;

export function localGroupNotes(groupIds: readonly string[]): MirrorNote[] {
  return noteAbout(groupIds.toSorted(), WARNING, (list) => {
    return `The offsets of ${list} are not copied, because this cluster has its own group with the same id. To copy them, delete the group here; to keep it, add --exclude-group with moldau mirror update.`;
  });
}

export function uncopiedNotes(source: Source, failures: Failures): MirrorNote[] {
  const hasMembers = (error: unknown) =>
    error instanceof MirrorError &&
    (error.code === KafkaError.UNKNOWN_MEMBER_ID || error.code === KafkaError.NON_EMPTY_GROUP);
  const fenced = idsWith(failures, hasMembers);
  const others = new Map([...failures].filter(([, error]) => !hasMembers(error)));
  return [
    ...noteAbout(fenced, WARNING, (list) => {
      return `The source has taken ${list} back. The offsets are copied again when the former members in this cluster have left or timed out.`;
    }).map((note) => ({ isPending: true, ...note })),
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
  return [
    ...noteAbout(denied, { level: "warning", kind: "permission" }, (list) => {
      const remedy = grantRemedy(source, [operation], { type: "group", names: denied });
      return `The mirror's user lacks ${operation} on ${list}, whose offsets ${effect}. ${remedy}`;
    }),
    ...noteAbout(failed, WARNING, (list) => {
      const cause = messageOf(failures.get(failed[0]!)).replace(/\.$/, "");
      return `The offsets of ${list} ${effect}: ${cause}. The mirror tries again.`;
    }),
  ];
}

/** Sorted, because a note that changes is written to the metadata log. */
function idsWith(failures: Failures, matches: (error: unknown) => boolean): string[] {
  return [...failures.keys()].filter((groupId) => matches(failures.get(groupId))).sort();
}
