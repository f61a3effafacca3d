// kafka-streams-groups --describe.
import type { Admin, StreamsAssignment, StreamsGroupDescription } from "@moldau/client";
import { row, widthOf } from "../columns";
import { keyOf, offsetsAt } from "../consumer-groups/reset-offsets";
import { byTopicAndPartition } from "../consumer-groups/topic-scope";
import type { ToolRun } from "../tool";

const WIDTH_MIN = 15;
const NONE = "-";

/** A column's title, its minimum width, and whether only `--verbose` shows it. Width 0 disables padding. */
type Column = readonly [title: string, width: number, verbose?: true];
type Cells = readonly (string | number)[];

/** `--describe`: the offsets, the members or the state of one group. */
export async function describeStreamsGroup(tool: ToolRun, admin: Admin, id: string): Promise<void> {
  const group = (await admin.describeStreamsGroups([id]))[0]!;
  if (tool.options.has("state")) await printState(tool, admin, group);
  else if (group.members.length === 0) return;
  else if (tool.options.has("members")) printMembers(tool, group);
  else await printOffsets(tool, admin, group);
}

function printTable({ options, print }: ToolRun, columns: readonly Column[], rows: readonly Cells[]): void {
  const isShown = ([, , isVerboseOnly]: Column): boolean => options.has("verbose") || !isVerboseOnly;
  const shown = [...columns.keys()].filter((index) => isShown(columns[index]!));
  const widths = shown.map((index) => {
    const [, widthMin] = columns[index]!;
    if (widthMin === 0) return 0;
    const texts = rows.map((cells) => String(cells[index]));
    return widthOf(widthMin, texts);
  });
  for (const cells of [columns.map(([title]) => title), ...rows])
    print(
      row(
        shown.map((index) => cells[index]!),
        widths,
      ),
    );
}

async function printState(tool: ToolRun, admin: Admin, group: StreamsGroupDescription): Promise<void> {
  const { groupId, assignor, state, groupEpoch, targetAssignmentEpoch, members } = group;
  if (state === "Empty") tool.print(`\nError: Streams group '${groupId}' has no active members.`);
  const node = (await admin.describeCluster()).nodes.find(({ nodeId }) => nodeId === group.coordinator);
  const coordinator = `${node?.host ?? ""}:${node?.port ?? ""} (${group.coordinator})`;
  const columns: Column[] = [
    ["GROUP", WIDTH_MIN],
    ["COORDINATOR (ID)", 25],
    ["ASSIGNOR", WIDTH_MIN],
    ["STATE", 25],
    ["GROUP-EPOCH", WIDTH_MIN, true],
    ["TARGET-ASSIGNMENT-EPOCH", 25, true],
    ["#MEMBERS", 0],
  ];
  printTable(tool, columns, [
    [groupId, coordinator, assignor || NONE, state, groupEpoch, targetAssignmentEpoch, members.length],
  ]);
}

function printMembers(tool: ToolRun, group: StreamsGroupDescription): void {
  const columns: Column[] = [
    ["GROUP", WIDTH_MIN],
    ["TARGET-ASSIGNMENT-EPOCH", 25, true],
    ["TOPOLOGY-EPOCH", 14, true],
    ["MEMBER", WIDTH_MIN],
    ["MEMBER-PROTOCOL", WIDTH_MIN, true],
    ["MEMBER-EPOCH", WIDTH_MIN, true],
    ["PROCESS", WIDTH_MIN],
    ["CLIENT-ID", WIDTH_MIN],
    ["ASSIGNMENTS", 0],
  ];
  const rows = group.members.map(({ memberId, memberEpoch, processId, clientId, tasks, targetTasks }) => {
    const assignments = tasksText(tasks, "") + (tool.options.has("verbose") ? tasksText(targetTasks, "TARGET-") : "");
    const { groupId, targetAssignmentEpoch, topologyEpoch } = group;
    return [
      groupId,
      targetAssignmentEpoch,
      topologyEpoch,
      memberId,
      "streams",
      memberEpoch,
      processId,
      clientId,
      assignments,
    ];
  });
  printTable(tool, columns, rows);
}

/** Formats an assignment as `ACTIVE: 0:[0,1]; 1:[0]; STANDBY: 1:[1]; `. */
function tasksText(assignment: StreamsAssignment, prefix: string): string {
  return (["active", "standby", "warmup"] as const)
    .filter((role) => assignment[role].length > 0)
    .map((role) => {
      const tasks = assignment[role].map(
        ({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(",")}]; `,
      );
      return `${prefix}${role.toUpperCase()}: ${tasks.join("")}`;
    })
    .join("");
}

async function printOffsets(tool: ToolRun, admin: Admin, { groupId, members }: StreamsGroupDescription): Promise<void> {
  const assigned = members.flatMap(({ assignment }) => assignment);
  // A task may lack a partition in some of its input topics.
  const topics = await admin.describeTopics([...new Set(assigned.map(({ topic }) => topic))]);
  const counts = new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
  const partitions = assigned
    .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
    .filter(({ topic, partition }) => partition < counts.get(topic)!)
    .sort(byTopicAndPartition);
  const [starts, ends, offsets] = await Promise.all([
    offsetsAt(admin, partitions, "earliest"),
    offsetsAt(admin, partitions, "latest"),
    admin.committedOffsets(groupId),
  ]);
  const committed = new Map(offsets.filter(({ offset }) => offset >= 0).map((at) => [keyOf(at), at]));
  const columns: Column[] = [
    ["GROUP", WIDTH_MIN],
    ["TOPIC", WIDTH_MIN],
    ["PARTITION", 10],
    ["CURRENT-OFFSET", WIDTH_MIN, true],
    ["LEADER-EPOCH", WIDTH_MIN, true],
    ["LOG-END-OFFSET", WIDTH_MIN, true],
    ["OFFSET-LAG", 0],
  ];
  const rows = partitions.map((at, index) => {
    const { offset, leaderEpoch = -1 } = committed.get(keyOf(at)) ?? {};
    const end = ends[index]!.offset;
    const lag = end - (offset ?? starts[index]!.offset);
    return [groupId, at.topic, at.partition, offset ?? NONE, leaderEpoch < 0 ? NONE : leaderEpoch, end, lag];
  });
  printTable(tool, columns, rows);
}
