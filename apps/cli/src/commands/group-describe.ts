import type { StreamsTasks } from "@moldau/client";
import type { GroupLag, StreamsGroupLag } from "@moldau/inspect";
import type { Command } from "commander";
import { examples, fields, type Session, showSeconds, showTime, table } from "@moldau/admin-kit";
import { type DescribedGroup, describeGroup } from "../groups/describe-group";
import { queueText } from "../groups/queue-text";

export function groupDescribe(parent: Command, session: Session): void {
  parent
    .command("describe")
    .description("show members, offsets, lag in records and seconds, and the last rebalances or a queue's jobs")
    .argument("<group...>", "ids")
    .addHelpText(
      "after",
      examples([
        ["moldau group describe billing", "assignments and lag"],
        ["moldau group describe mailers", "waiting, running and failed jobs of a share group"],
        ["moldau group describe billing --output json | jq '.[0].lag'", "the lag of the whole group"],
      ]),
    )
    .action((groups: string[]) => run(session, groups));
}

async function run(session: Session, ids: readonly string[]): Promise<void> {
  const groups = await session.withAdmin(async (admin) => {
    const all: DescribedGroup[] = [];
    for (const id of ids) all.push(await describeGroup(admin, id, session.terminal.wallMs()));
    return all;
  });
  await session.print({
    data: groups,
    text: async () => (await Promise.all(groups.map(textOf))).join("\n\n"),
  });
}

async function textOf(group: DescribedGroup): Promise<string> {
  if (group.type === "share") return queueText(group);
  const head = fields([
    ["Group", group.groupId],
    ["Type", group.type],
    ["State", group.state],
    group.type === "streams"
      ? ["Assignor", group.assignor || undefined]
      : ["Protocol", [group.protocolType, group.protocol].filter((name) => name !== "").join(" / ") || undefined],
    ["Coordinator", group.coordinator],
    ["Members", group.members.length],
    ["Lag", group.lag ?? undefined],
    ["Behind", group.lagSeconds === null ? undefined : showSeconds(group.lagSeconds)],
  ]);
  const parts = [head];
  if (group.partitions.length > 0) parts.push(await partitionsOf(group));
  if (group.type === "streams" && group.members.length > 0) parts.push(await tasksOf(group));
  if (group.type !== "streams" && group.rebalances.length > 0) parts.push(await rebalancesOf(group));
  return parts.join("\n\n");
}

function partitionsOf(group: GroupLag | StreamsGroupLag): Promise<string> {
  const rows = group.partitions.map((row) => [
    row.topic,
    row.partition,
    row.committed ?? undefined,
    row.end ?? undefined,
    row.lag ?? undefined,
    row.lagSeconds === null ? undefined : showSeconds(row.lagSeconds),
    row.memberId ?? undefined,
    row.clientId ?? undefined,
    row.host ?? undefined,
  ]);
  const columns = ["TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "BEHIND", "MEMBER", "CLIENT", "HOST"];
  return table(columns, rows);
}

/** Tasks have the names that Kafka Streams logs: subtopology and partition. */
function tasksOf({ members }: StreamsGroupLag): Promise<string> {
  const names = (tasks: readonly StreamsTasks[]) =>
    tasks.flatMap(({ subtopologyId, partitions }) => partitions.map((each) => `${subtopologyId}_${each}`)).join(" ");
  const rows = members.map(({ memberId, processId, tasks }) => [
    memberId,
    processId,
    ...[tasks.active, tasks.standby, tasks.warmup].map((each) => names(each) || undefined),
  ]);
  return table(["MEMBER", "PROCESS", "ACTIVE", "STANDBY", "WARM-UP"], rows);
}

/** Lists the rebalances, newest first, each with the slowest member, for which the others had to wait. */
function rebalancesOf({ rebalances }: GroupLag): Promise<string> {
  const rows = [...rebalances].reverse().map(({ startedAtMs, generation, tookMs, members, removed, reason }) => {
    const slowest = members.at(-1);
    return [
      showTime(startedAtMs),
      generation ?? undefined,
      tookMs === null ? "goes on" : showSeconds(tookMs / 1000),
      slowest === undefined ? undefined : `${slowest.memberId} ${showSeconds(slowest.tookMs / 1000)}`,
      removed.length === 0 ? undefined : removed.join(" "),
      reason,
    ];
  });
  return table(["REBALANCE", "GENERATION", "TOOK", "SLOWEST", "LOST", "BECAUSE"], rows);
}
