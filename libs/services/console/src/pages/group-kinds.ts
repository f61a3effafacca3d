// Presents each kind of group in one form, so that lists and pages treat them alike.
import type { Admin } from "@moldau/client";
import type { GroupKind, Queue } from "@moldau/console-api";
import { type GroupLag, type PartitionLag, type QueueSummary, readGroupLag, readQueue } from "@moldau/inspect";
import { HttpError } from "@moldau/services-kit";
import type { UserContext } from "../access/user-context";

export interface AnyGroup extends Pick<
  GroupLag,
  "groupId" | "state" | "protocol" | "coordinator" | "rebalances" | "lag" | "lagSeconds"
> {
  kind: GroupKind;
  type: string;
  members: Pick<GroupLag["members"][number], "memberId" | "instanceId" | "clientId" | "host" | "assignment">[];
  /** For a share group, `committed` is the start offset, and `lagSeconds` the age of the oldest unfinished job. */
  partitions: (Omit<PartitionLag, "memberId" | "host"> & Partial<Pick<Queue, "waiting" | "running" | "delayed">>)[];
  queue: Queue | null;
}

export async function groupOf({ cache, admin }: UserContext, id: string): Promise<AnyGroup> {
  const group = await cache.get(`group ${id}`, () => readGroup(admin, id));
  if (group === undefined) throw new HttpError(404, `group ${id} does not exist`);
  return group;
}

/** By the type that ListGroups reports. */
export function kindOf(type: string): GroupKind {
  const name = type.toLowerCase();
  return name === "share" || name === "streams" ? name : "consumer";
}

async function readGroup(admin: Admin, id: string): Promise<AnyGroup | undefined> {
  const group = await readGroupLag(admin, id, Date.now());
  if (group !== undefined) return { ...group, kind: kindOf(group.type), queue: null };
  const queue = await readQueue(admin, id, Date.now());
  return queue && fromQueue(queue);
}

function fromQueue(summary: QueueSummary): AnyGroup {
  const { waiting, running, delayed, deadLettersPending, deadLetters } = summary;
  return {
    ...summary,
    kind: "share",
    protocol: summary.assignor,
    rebalances: [],
    lagSeconds: summary.oldestSeconds,
    members: summary.members.map((member) => ({ ...member, instanceId: null })),
    partitions: summary.partitions.map((at) => ({
      ...at,
      committed: at.startOffset,
      end: null,
      clientId: null,
      lagSeconds: at.oldestSeconds,
    })),
    queue: { waiting, running, delayed, deadLettersPending, deadLetters },
  };
}
