// kafka-share-groups --describe.
import type { Admin, ShareGroupDescription } from "@moldau/client";
import { row, widthOf } from "../columns";
import { byTopicAndPartition } from "../consumer-groups/topic-scope";
import type { ToolRun } from "../tool";

/** A column of a table. `width` is its least width, and `grows` widens it to the longest cell. */
interface Column<T> {
  readonly title: string;
  readonly width: number;
  readonly grows?: true;
  readonly isVerbose?: true;
  cell(item: T): string | number;
}

/** `--describe`: the offsets of each group, or its `--members` or `--state`. */
export async function describeShareGroups(tool: ToolRun, admin: Admin, ids: readonly string[]): Promise<void> {
  const { options } = tool;
  const groups = await admin.describeShareGroups([...ids].sort());
  const missing = groups.find(({ state }) => state === "Dead");
  if (missing !== undefined) {
    const cause = `org.apache.kafka.common.errors.GroupIdNotFoundException: Group ${missing.groupId} not found.`;
    return tool.print(`\nError: Executing share group command failed due to ${cause}`);
  }
  for (const group of groups) {
    if (options.has("members")) printMembers(tool, group);
    else if (options.has("state")) await printState(tool, admin, group);
    else await printOffsets(tool, admin, group);
  }
}

async function printOffsets(tool: ToolRun, admin: Admin, { groupId }: ShareGroupDescription): Promise<void> {
  const offsets = (await admin.describeShareGroupOffsets(groupId)).sort(byTopicAndPartition);
  if (offsets.length === 0) return tool.print(`\nShare group '${groupId}' has no offset information.`);
  const known = (value: number | null) => (value === null || value < 0 ? "-" : value);
  printTable(tool, groupId, offsets, [
    { title: "TOPIC", width: 15, grows: true, cell: ({ topic }) => topic },
    { title: "PARTITION", width: 10, cell: ({ partition }) => partition },
    {
      title: "LEADER-EPOCH",
      width: 13,
      isVerbose: true,
      cell: (at) => known(at.startOffset < 0 ? null : at.leaderEpoch),
    },
    { title: "START-OFFSET", width: 13, cell: ({ startOffset }) => known(startOffset) },
    { title: "LAG", width: 0, cell: ({ lag }) => known(lag) },
  ]);
}

async function printState(tool: ToolRun, admin: Admin, group: ShareGroupDescription): Promise<void> {
  warnIfEmpty(tool, group);
  const node = (await admin.describeCluster()).nodes.find(({ nodeId }) => nodeId === group.coordinator);
  printTable(
    tool,
    group.groupId,
    [group],
    [
      {
        title: "COORDINATOR (ID)",
        width: 25,
        grows: true,
        cell: () => `${node?.host}:${node?.port}  (${group.coordinator})`,
      },
      { title: "STATE", width: 15, cell: ({ state }) => state },
      { title: "GROUP-EPOCH", width: 12, isVerbose: true, cell: ({ groupEpoch }) => groupEpoch },
      { title: "ASSIGNMENT-EPOCH", width: 17, isVerbose: true, cell: (each) => each.targetAssignmentEpoch },
      { title: "#MEMBERS", width: 0, cell: ({ members }) => members.length },
    ],
  );
}

function printMembers(tool: ToolRun, group: ShareGroupDescription): void {
  warnIfEmpty(tool, group);
  if (group.members.length === 0) return;
  const members = [...group.members].sort((a, b) => (a.memberId < b.memberId ? -1 : 1));
  printTable(tool, group.groupId, members, [
    { title: "CONSUMER-ID", width: 15, grows: true, cell: ({ memberId }) => memberId },
    { title: "HOST", width: 15, grows: true, cell: ({ host }) => host },
    { title: "CLIENT-ID", width: 15, grows: true, cell: ({ clientId }) => clientId },
    { title: "#PARTITIONS", width: 12, cell: ({ assignment }) => assignment.flatMap((each) => each.partitions).length },
    { title: "MEMBER-EPOCH", width: 13, isVerbose: true, cell: ({ memberEpoch }) => memberEpoch },
    {
      title: "ASSIGNMENT",
      width: 0,
      cell: ({ assignment }) =>
        assignment
          .map(({ topic, partitions }) => `${topic}:${[...partitions].sort((a, b) => a - b).join(",")}`)
          .sort()
          .join(";"),
    },
  ]);
}

function warnIfEmpty({ warn }: ToolRun, { groupId, state }: ShareGroupDescription): void {
  if (state === "Empty") warn(`\nShare group '${groupId}' has no active members.`);
}

/** Every table begins with the group. */
function printTable<T>({ options, print }: ToolRun, groupId: string, items: readonly T[], all: Column<T>[]): void {
  const first: Column<T> = { title: "GROUP", width: 15, grows: true, cell: () => groupId };
  const columns = [first, ...all].filter(({ isVerbose }) => !isVerbose || options.has("verbose"));
  const rows = items.map((item) => columns.map(({ cell }) => String(cell(item))));
  const widths = columns.map(({ width, grows }, i) => widthOf(width, grows ? rows.map((cells) => cells[i]!) : []));
  const titles = columns.map(({ title }) => title);
  print(`\n${[titles, ...rows].map((cells) => row(cells, widths)).join("\n")}`);
}
