import { channel } from "node:diagnostics_channel";
import type { Admin, GroupDescription, JobPosition, SharePartitionOffsets } from "@moldau/client";
import { COMMIT_REQUESTS_CHANNEL, type CommitRequest } from "@moldau/extensions";
import type { TestCluster } from "../api";
import { committedRanges, readCommitted } from "./topics";
import { waitUntil } from "./wait-until";

interface Group {
  readonly groupId: string;
  /** As ListGroups reports it. Undefined if the group does not exist. */
  readonly type: string | undefined;
}

type Member = Pick<GroupDescription["members"][number], "memberId" | "clientId" | "assignment">;

type Figures = Partial<
  Pick<
    SharePartitionOffsets,
    "partition" | "waiting" | "running" | "delayed" | "deadLettersPending" | "deadLetterProblem"
  >
>;

interface Progress {
  readonly memberIds: readonly string[];
  /** The topics that the group is assigned or has offsets for. */
  readonly topics: readonly string[];
  /** The first offset that the group has not processed. Undefined if it has none for the partition. */
  offsetOf(topic: string, partition: number): number | undefined;
  /** What the unfinished jobs of a share group wait for, as the end of a sentence. Empty for other groups. */
  jobsOf(topic: string, partition: number): string;
}

export async function waitForGroup(
  admin: Admin,
  groupId: string,
  options: NonNullable<Parameters<TestCluster["waitForGroup"]>[1]> = {},
): Promise<void> {
  await waitUntil(async () => {
    const progress = await progressOf(admin, groupId);
    // The loops of moldau/client would otherwise commit after 5 s, which is the default time limit of a test.
    channel(COMMIT_REQUESTS_CHANNEL).publish({ groupId, memberIds: progress.memberIds } satisfies CommitRequest);
    const topics = options.topics ?? progress.topics;
    if (topics.length === 0) return `group ${groupId} has no assignment and no offsets`;
    for (const topic of topics) {
      for (const { partition, startOffset, endOffset } of await committedRanges(admin, topic)) {
        const offset = progress.offsetOf(topic, partition);
        const position = { topic, partition, offset: Math.max(startOffset, offset ?? 0) };
        // The remaining offsets may be transaction markers and aborted records, which many clients never commit.
        for await (const { records } of readCommitted(admin, position, endOffset)) {
          if (records.length === 0) continue;
          const where = offset === undefined ? "has no offset for" : `is at offset ${offset} of`;
          return `group ${groupId} ${where} ${topic}-${partition}, which ends at ${endOffset}${progress.jobsOf(topic, partition)}`;
        }
      }
    }
    return undefined;
  }, options);
}

async function progressOf(admin: Admin, groupId: string): Promise<Progress> {
  const type = await typeOf(admin, groupId);
  const [members, offsets] = await Promise.all([
    membersOf(admin, { groupId, type }),
    offsetsOf(admin, { groupId, type }),
  ]);
  const assigned = members.flatMap(({ assignment }) => assignment);
  return {
    memberIds: members.map(({ memberId }) => memberId),
    topics: [...new Set([...assigned, ...offsets].map(({ topic }) => topic))],
    offsetOf: (topic, partition) =>
      offsets.find((at) => at.topic === topic && at.partition === partition && at.offset >= 0)?.offset,
    jobsOf: (topic, partition) =>
      jobsText(offsets.find((at) => at.topic === topic && at.partition === partition) ?? {}, members.length),
  };
}

function jobsText(
  { waiting, running, delayed, deadLettersPending, deadLetterProblem }: Figures,
  members: number,
): string {
  const parts = [
    waiting && `${waiting} waiting${members === 0 ? " (the group has no workers)" : ""}`,
    running && `${running} running`,
    delayed && `${delayed} delayed (makeJobsDue ends delays and retry backoffs)`,
    deadLettersPending &&
      `${deadLettersPending} without their dead letters yet${deadLetterProblem ? ` (${deadLetterProblem})` : ""}`,
  ].filter(Boolean);
  return parts.length === 0 ? "" : `; its unfinished jobs: ${parts.join(", ")}`;
}

async function typeOf(admin: Admin, groupId: string): Promise<string | undefined> {
  return (await admin.listGroups()).find((group) => group.groupId === groupId)?.type;
}

async function offsetsOf(admin: Admin, { groupId, type }: Group): Promise<(JobPosition & Figures)[]> {
  if (type !== "share") return admin.committedOffsets(groupId);
  const described = await admin.describeShareGroupOffsets(groupId);
  return described.map((at) => ({ ...at, offset: at.startOffset }));
}

export async function membersOf(admin: Admin, { groupId, type }: Group): Promise<readonly Member[]> {
  if (type === "share") return (await admin.describeShareGroups([groupId]))[0]!.members;
  if (type === "streams") return (await admin.describeStreamsGroups([groupId]))[0]!.members;
  return (await admin.describeGroups([groupId]))[0]!.members;
}

export async function expireMember(
  admin: Admin,
  groupId: string,
  { memberId, clientId }: { memberId?: string; clientId?: string } = {},
): Promise<string> {
  const members = await membersOf(admin, { groupId, type: await typeOf(admin, groupId) });
  const chosen = members.filter(
    (member) => (memberId ?? member.memberId) === member.memberId && (clientId ?? member.clientId) === member.clientId,
  );
  if (members.length === 0) throw new Error(`group ${groupId} has no members`);
  if (chosen.length !== 1) {
    const list = members.map((member) => `${member.memberId} (client ${member.clientId})`).join(", ");
    throw new Error(`${chosen.length} members of group ${groupId} match; select one by memberId or clientId: ${list}`);
  }
  await admin.removeGroupMember(groupId, chosen[0]!.memberId);
  return chosen[0]!.memberId;
}
