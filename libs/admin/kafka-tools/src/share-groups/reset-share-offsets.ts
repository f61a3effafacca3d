// kafka-share-groups --reset-offsets. A scenario is the option that selects the new offsets, such as --to-earliest.
import { parseDatetime } from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import { row, widthOf } from "../columns";
import { parseResetPlan } from "../consumer-groups/reset-file";
import { atTime, keyOf, type NewOffset, offsetsAt, withinLog } from "../consumer-groups/reset-offsets";
import { byTopicAndPartition, partitionsInScope } from "../consumer-groups/topic-scope";
import type { ToolRun } from "../tool";
import { TerseError } from "../tool-error";

export const resetScenarios = ["from-file", "to-current", "to-datetime", "to-earliest", "to-latest", "to-offset"];

/** `--reset-offsets`: computes the group's new start offsets, sets them with `--execute`, and prints them. */
export async function resetShareOffsets(tool: ToolRun, admin: Admin): Promise<void> {
  const { options, print } = tool;
  const groupId = options.required("group");
  const [group] = await admin.describeShareGroups([groupId]);
  if (group!.members.length > 0) throw new TerseError(`Share group '${groupId}' is not empty.`);
  const plan = (await planFor(tool, admin, groupId)).sort(byTopicAndPartition);
  if (options.has("execute")) {
    const failure = (await admin.alterShareGroupOffsets(groupId, plan)).find(({ error }) => error !== null)?.error;
    if (failure) throw failure;
  }
  if (options.has("export")) {
    return print(plan.map(({ topic, partition, offset }) => `${topic},${partition},${offset}\n`).join(""));
  }
  const topics = plan.map(({ topic }) => topic);
  const widths = [widthOf(15, [groupId]), widthOf(15, topics), 10];
  print(`\n${row(["GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"], widths)}`);
  for (const { topic, partition, offset } of plan) print(row([groupId, topic, partition, offset], widths));
}

async function planFor(tool: ToolRun, admin: Admin, groupId: string): Promise<NewOffset[]> {
  const { options, terminal } = tool;
  if (options.has("from-file")) {
    const plans = parseResetPlan(await terminal.readFile(options.required("from-file")), [groupId]);
    return withinLog(admin, plans.get(groupId) ?? []);
  }
  const current = await admin.describeShareGroupOffsets(groupId);
  const partitions = options.has("topic")
    ? await partitionsInScope(admin, options.values("topic"))
    : current.map(({ topic, partition }) => ({ topic, partition }));
  if (options.has("to-earliest")) return offsetsAt(admin, partitions, "earliest");
  if (options.has("to-datetime")) {
    return atTime(tool, admin, partitions, parseDatetime("--to-datetime", options.required("to-datetime")));
  }
  const offset = options.integer("to-offset");
  if (offset !== undefined) {
    const wanted = partitions.map((at) => ({ ...at, offset }));
    return withinLog(admin, wanted);
  }
  const ends = await offsetsAt(admin, partitions, "latest");
  if (options.has("to-latest")) return ends;
  const starts = new Map(current.filter((at) => at.startOffset >= 0).map((at) => [keyOf(at), at.startOffset]));
  return ends.map((at) => ({ ...at, offset: starts.get(keyOf(at)) ?? at.offset }));
}
