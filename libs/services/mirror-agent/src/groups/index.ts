// Consumer groups and share groups under a mirror. See docs/internals/mirrored-groups.md.
import type { MirrorNote, MirrorOptions } from "@moldau/extensions";
import { listed } from "@moldau/problems";
import { sleep } from "@moldau/timers";
import { messageOf } from "../mirror-error";
import type { Session, Task } from "../session";
import type { Source } from "../source/source";
import { jobStateNotes } from "./copy-job-states";
import { localGroupNotes, notWrittenBackNotes, uncopiedNotes } from "./group-notes";
import { type Findings, GroupReview } from "./group-review";
import type { OffsetHistory } from "./offset-history";
import { batchesOf } from "./scheduling";
import { listGroupsAt, readGroupsAt } from "./source-groups";

export { createMirroredGroups } from "./mirrored-groups";

/** A final review is repeated while records are on their way, or a group is moving. */
const FINAL_REVIEWS_MAX = 5;
const FINAL_PAUSE_MS = 200;

/** Copies the offsets of the groups that belong to the source, and decides which do. */
export function followGroups(session: Session, history: OffsetHistory): Task {
  const review = new GroupReview(session, history);
  return async () => {
    const { local, uncopied, notWrittenBack } = await review.all();
    return [
      ...uncopiedNotes(session.source, uncopied),
      ...notWrittenBackNotes(session.source, notWrittenBack),
      ...localGroupNotes(local),
      ...(await jobStateNotes(session)),
    ];
  };
}

/** Copies the final offsets before a promotion. Resolves with the reasons to decline it; none if it is forced. */
export async function finishGroups(session: Session, { isForced }: { isForced: boolean }): Promise<string[]> {
  const review = new GroupReview(session);
  try {
    for (let reviews = 1; ; reviews++) {
      const findings = await review.all({ isFinal: true });
      const reasons = reasonsIn(session, findings);
      if (isForced) return [];
      if (reasons.length === 0 || findings.activeAtSource.length > 0 || reviews === FINAL_REVIEWS_MAX) return reasons;
      await sleep(FINAL_PAUSE_MS);
    }
  } catch (error) {
    const cause = messageOf(error).replace(/\.$/, "");
    return isForced ? [] : [`The source's groups cannot be read: ${cause}. Try again, or add --force.`];
  }
}

function reasonsIn({ source }: Session, { activeAtSource, ahead, uncopied }: Findings): string[] {
  const about = (groupIds: readonly string[], reason: (list: string) => string) =>
    groupIds.length === 0 ? [] : [reason(listed(groupIds.toSorted()))];
  return [
    ...about(activeAtSource, (list) => {
      return `These groups still have members at the source: ${list}. Move their consumers to this cluster, or stop them.`;
    }),
    ...about(
      ahead.filter((groupId) => !activeAtSource.includes(groupId)),
      (list) => `These groups have read records that are not copied yet: ${list}. Wait until the mirror has no lag.`,
    ),
    ...uncopiedNotes(source, uncopied).map(({ message }) => message),
  ];
}

/** The groups whose offsets a mirror of these topics would copy. */
export async function listSourceGroups(
  source: Source,
  options: MirrorOptions,
  topics: readonly string[],
): Promise<{ groups: string[]; notes: MirrorNote[] }> {
  const names = new Set(topics);
  const listed = await listGroupsAt(source, options);
  const groups: string[] = [];
  const failures = new Map<string, Error>();
  for (const groupIds of batchesOf([...listed.keys()])) {
    const read = await readGroupsAt(source, groupIds, { listed, isMirrored: (topic) => names.has(topic) });
    for (const [groupId, group] of read) {
      if (group instanceof Error) failures.set(groupId, group);
      else if (group.usesMirror) groups.push(groupId);
    }
  }
  return { groups: groups.sort(), notes: uncopiedNotes(source, failures) };
}
