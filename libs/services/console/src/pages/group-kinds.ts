// Presents each kind of group in one form, so that lists and pages treat them alike.
import type { Admin, StreamsGroupMember } from "@moldau/client";
import type { GroupKind, Queue, Subtopology } from "@moldau/console-api";
import {
  type GroupLag,
  type PartitionLag,
  type QueuePartition,
  type QueueSummary,
  readGroupLag,
  readQueue,
  readStreamsGroup,
  type StreamsGroupLag,
} from "@moldau/inspect";
import { HttpError } from "@moldau/services-kit";
import type { UserContext } from "../access/user-context";

export interface AnyGroup extends Pick<
  GroupLag,
  "groupId" | "state" | "protocol" | "coordinator" | "rebalances" | "lag" | "lagSeconds"
> {
  kind: GroupKind;
  type: string;
  members: (Pick<GroupLag["members"][number], "memberId" | "instanceId" | "clientId" | "host" | "assignment"> & {
    tasks?: string;
  })[];
  /** For a share group, `committed` is the start offset. */
  partitions: (Omit<PartitionLag, "memberId" | "host"> &
    Partial<Pick<Queue, "waiting" | "running" | "delayed" | "oldestSeconds">>)[];
  queue: Queue | null;
  topology: Subtopology[] | null;
}

export async function groupOf({ cache, admin }: UserContext, id: string): Promise<AnyGroup> {
  const group = await cache.get(`group ${id}`, () => readGroup(admin, id));
  if (group === undefined) throw new HttpError(404, `group ${id} does not exist`);
  return group;
}

/** Returns the kind of a group, by the type that ListGroups reports. */
export function kindOf(type: string): GroupKind {
  const name = type.toLowerCase();
  return name === "share" || name === "streams" ? name : "consumer";
}

/** The APIs of consumer groups report a group of another kind as dead. */
async function readGroup(admin: Admin, id: string): Promise<AnyGroup | undefined> {
  const found = await readGroupLag(admin, id, Date.now());
  const consumers: AnyGroup | undefined = found && { ...found, kind: "consumer", queue: null, topology: null };
  if (consumers !== undefined && consumers.state !== "Dead") return consumers;
  const queue = await readQueue(admin, id, Date.now());
  if (queue !== undefined) return fromQueue(queue);
  const streams = await readStreamsGroup(admin, id, Date.now());
  return streams === undefined ? consumers : fromStreams(streams);
}

function fromStreams(group: StreamsGroupLag): AnyGroup {
  return {
    ...group,
    kind: "streams",
    protocol: group.assignor,
    rebalances: [],
    members: group.members.map((member) => ({ ...member, tasks: tasksOf(member) })),
    queue: null,
    topology: group.subtopologies.map((each) => ({
      id: each.subtopologyId,
      inputs: [...each.sourceTopics, ...each.repartitionSourceTopics.map(({ name }) => name)],
      repartitionSinks: each.repartitionSinkTopics,
      changelogs: each.changelogTopics.map(({ name }) => name),
    })),
  };
}

/** Lists the member's tasks with the ids that Kafka Streams gives its tasks. */
function tasksOf({ tasks }: StreamsGroupMember): string {
  return (["active", "standby", "warmup"] as const)
    .flatMap((role) => {
      const ids = tasks[role].flatMap(({ subtopologyId, partitions }) =>
        partitions.map((n) => `${subtopologyId}_${n}`),
      );
      return ids.length === 0 ? [] : [`${role} ${ids.join(", ")}`];
    })
    .join("; ");
}

function fromQueue(summary: QueueSummary): AnyGroup {
  const { waiting, running, delayed, oldestSeconds, deadLettersPending, deadLetters, deadLetterProblem } = summary;
  const lagsSeconds = summary.partitions.flatMap((at) => lagSecondsOf(at) ?? []);
  return {
    ...summary,
    kind: "share",
    state: summary.isPaused ? "Paused" : summary.state,
    protocol: summary.assignor,
    rebalances: [],
    lagSeconds: lagsSeconds.length === 0 ? null : Math.max(...lagsSeconds),
    members: summary.members.map((member) => ({ ...member, instanceId: null })),
    partitions: summary.partitions.map((at) => ({
      ...at,
      committed: at.startOffset,
      end: null,
      clientId: null,
      lagSeconds: lagSecondsOf(at),
    })),
    queue: { waiting, running, delayed, oldestSeconds, deadLettersPending, deadLetters, deadLetterProblem },
    topology: null,
  };
}

/** Jobs that are not due yet do not make a queue late, however old they are. */
function lagSecondsOf({ lag, delayed, oldestSeconds }: QueuePartition): number | null {
  return lag !== null && lag === delayed ? 0 : oldestSeconds;
}
