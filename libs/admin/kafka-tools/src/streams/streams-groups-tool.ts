// kafka-streams-groups. Source: org.apache.kafka.tools.streams.StreamsGroupCommand of Kafka 4.4.
import type { Admin } from "@moldau/client";
import { row, widthOf } from "../columns";
import { resetScenarioOptions, resetScenarios } from "../consumer-groups/reset-offsets";
import { toText } from "../java-error";
import {
  bootstrapServer,
  commandConfig,
  type Options,
  rejectCombination,
  requireOneOf,
  requireOptions,
} from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolError, ToolUsageError } from "../tool-error";
import { deleteStreamsGroups, deleteStreamsOffsets, resetStreamsOffsets } from "./change-streams-groups";
import { describeStreamsGroup } from "./describe-streams-group";

const actions = ["list", "describe", "delete", "reset-offsets", "delete-offsets"];
const views = ["members", "offsets", "state", "topology"];
const groupStates = ["Stable", "Dead", "Empty", "Assigning", "Reconciling", "NotReady"];
const GROUP_WIDTH_MIN = 15;

export const streamsGroupsTool: KafkaTool = {
  name: "kafka-streams-groups",
  purpose: "list, describe and delete streams groups, reset and delete their offsets",
  summary: "This tool helps to list, describe or delete streams groups, or to reset their offsets.",
  examples: [
    ["--bootstrap-server localhost:9092 --list --state", "all streams groups with their states"],
    ["--bootstrap-server localhost:9092 --describe --group word-count --members", "members with their tasks"],
    [
      "--bootstrap-server localhost:9092 --reset-offsets --group word-count --all-input-topics --to-earliest --dry-run",
      "show the changes; --execute applies them",
    ],
  ],
  errorPrefix: "\nError: Executing streams group command failed due to ",
  errorsOn: "output",
  describe: toText,
  command: {
    options: [
      bootstrapServer,
      commandConfig,
      { flag: "list", help: "list all streams groups" },
      { flag: "describe", help: "the lag of groups, or --members or --state" },
      { flag: "delete", help: "delete groups that have no members" },
      { flag: "reset-offsets", help: "change the offsets of groups without members; --dry-run or --execute" },
      { flag: "delete-offsets", help: "delete the committed offsets of input topics" },
      { flag: "group", value: "group", help: "group id, which is the application id; may be repeated" },
      { flag: "all-groups", help: "all streams groups" },
      { flag: "input-topic", value: "topic[:0,1,...]", help: "topic, or some of its partitions; may be repeated" },
      { flag: "all-input-topics", help: "all source topics of the topology that have committed offsets" },
      { flag: "delete-internal-topic", value: "topic", help: "with --reset-offsets: delete this internal topic" },
      { flag: "delete-all-internal-topics", help: "also delete the repartition and changelog topics" },
      { flag: "members", help: "describe the members" },
      { flag: "offsets", help: "describe the offsets (the default)" },
      {
        flag: "state",
        value: "states",
        valueOptional: true,
        help: "describe the state; with --list: show it, or list only groups in these states",
      },
      { flag: "topology", help: "not supported" },
      { flag: "verbose", help: "show more details" },
      { flag: "timeout", value: "ms", type: "integer", default: "30000", help: "request timeout" },
      { flag: "dry-run", help: "only show the changes" },
      { flag: "execute", help: "apply the changes" },
      { flag: "export", help: "print the offsets as CSV" },
      ...resetScenarioOptions,
    ],
    async run(tool) {
      check(tool.options);
      await tool.withAdmin((admin) => act(tool, admin), { timeoutMs: tool.options.integer("timeout") });
    },
  },
};

async function act(tool: ToolRun, admin: Admin): Promise<void> {
  const { options } = tool;
  if (options.has("list")) return listGroups(tool, admin);
  if (options.has("delete-offsets")) return deleteStreamsOffsets(tool, admin);
  const ids = options.has("all-groups")
    ? (await admin.listGroups({ types: ["streams"] })).map(({ groupId }) => groupId)
    : [...new Set(options.values("group"))];
  if (options.has("delete")) return deleteStreamsGroups(tool, admin, ids);
  if (options.has("reset-offsets")) return resetStreamsOffsets(tool, admin, ids);
  for (const id of ids) await describeStreamsGroup(tool, admin, id);
}

async function listGroups({ options, print }: ToolRun, admin: Admin): Promise<void> {
  const given = options.value("state") ?? "";
  const states = given === "" ? [] : given.split(",").map((state) => state.trim().toLowerCase());
  if (!states.every((state) => groupStates.some((known) => known.toLowerCase() === state))) {
    throw new ToolUsageError(`Invalid state list '${given}'. Valid states are: ${groupStates.join(", ")}`);
  }
  const groups = await admin.listGroups({ types: ["streams"], states });
  const ids = groups.map(({ groupId }) => groupId);
  if (!options.has("state")) return ids.forEach((id) => print(id));
  const widths = [widthOf(GROUP_WIDTH_MIN, ids)];
  print(row(["GROUP", "STATE"], widths));
  for (const { groupId, state } of groups) print(row([groupId, state], widths));
}

function check(options: Options): void {
  const count = (flags: readonly string[]) => flags.filter((flag) => options.has(flag)).length;
  const demand = (isMet: boolean, message: string) => {
    if (!isMet) throw new ToolUsageError(message);
  };
  requireOneOf(options, "state", "describe", "list");
  for (const flag of ["members", "offsets", "topology", "verbose"]) requireOneOf(options, flag, "describe");
  requireOptions(options, "bootstrap-server");
  for (const action of ["describe", "delete", "reset-offsets"].filter((flag) => options.has(flag))) {
    demand(count(["group", "all-groups"]) > 0, `Option [${action}] takes one of these options: [all-groups], [group]`);
  }
  const topicScopes = count(["input-topic", "all-input-topics"]);
  if (options.has("describe")) {
    const names = views.map((view) => `[${view}]`).join(", ");
    demand(count(views) <= 1, `Option [describe] takes at most one of these options: ${names}`);
    demand(options.value("state") === undefined, "Option [describe] does not take a value for [state]");
  }
  if (options.has("delete")) {
    demand(topicScopes === 0, "Kafka Streams does not support topic-specific offset deletion from a streams group.");
  }
  if (options.has("delete-offsets")) {
    demand(
      topicScopes > 0 && options.values("group").length === 1,
      "Option [delete-offsets] takes one [group] and one of these options: [all-input-topics], [input-topic]",
    );
  }
  const modes = count(["dry-run", "execute"]);
  if (options.has("reset-offsets")) demand(modes === 1, "Option [reset-offsets] takes one of [execute] and [dry-run]");
  else demand(modes === 0, "Only Option [reset-offsets] accepts [execute] or [dry-run]");
  for (const scenario of resetScenarios) {
    rejectCombination(options, scenario, ...resetScenarios.filter((other) => other !== scenario));
  }
  if (options.has("delete-all-internal-topics")) {
    demand(
      count(["delete", "execute"]) > 0,
      "Option [delete-all-internal-topics] takes [delete], or [reset-offsets] with [execute]",
    );
  } else if (options.has("delete-internal-topic")) {
    demand(options.has("execute"), "Option [delete-internal-topic] takes [reset-offsets] with [execute]");
  }
  rejectCombination(options, "group", "all-groups", "list");
  rejectCombination(options, "input-topic", "list", "describe");
  demand(
    count(actions) === 1,
    "Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.",
  );
  if (options.has("topology")) {
    throw new ToolError("--topology is not supported: topology descriptions need a plugin on the broker.");
  }
}
