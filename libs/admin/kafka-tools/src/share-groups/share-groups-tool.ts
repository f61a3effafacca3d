// kafka-share-groups. Source: org.apache.kafka.tools.consumer.group.ShareGroupCommand of Kafka 4.4.
import type { Admin } from "@moldau/client";
import { row, widthOf } from "../columns";
import { messageOf } from "../java-error";
import { bootstrapServer, commandConfig, type Options, rejectCombination, requireOptions } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { deleteShareGroups, deleteShareOffsets } from "./delete-share-groups";
import { describeShareGroups } from "./describe-share-groups";
import { resetScenarios, resetShareOffsets } from "./reset-share-offsets";

const actions = ["list", "describe", "delete", "reset-offsets", "delete-offsets"] as const;
const states = ["Stable", "Dead", "Empty"];

export const shareGroupsTool: KafkaTool = {
  name: "kafka-share-groups",
  purpose: "list, describe and delete share groups, reset and delete their offsets",
  summary: "This tool helps to list, describe, delete and manage the offsets of share groups.",
  examples: [
    ["--bootstrap-server localhost:9092 --list --state", "all share groups with their states"],
    ["--bootstrap-server localhost:9092 --describe --group mailers", "start offsets and lag"],
    ["--bootstrap-server localhost:9092 --describe --group mailers --members", "members with their partitions"],
    [
      "--bootstrap-server localhost:9092 --reset-offsets --group mailers --topic mails --to-earliest --execute",
      "deliver all records again",
    ],
  ],
  errorPrefix: "\nError: Executing share group command failed due to ",
  errorsOn: "output",
  // Kafka's tool exits with 0 even after an error.
  failsWith: 0,
  command: {
    options: [
      bootstrapServer,
      commandConfig,
      { flag: "list", help: "list all share groups" },
      { flag: "describe", help: "start offsets and lag of groups, or --members or --state" },
      { flag: "delete", help: "delete groups that have no members" },
      { flag: "reset-offsets", help: "change the start offsets of a group without members; --dry-run or --execute" },
      { flag: "delete-offsets", help: "delete a group's state for topics" },
      { flag: "group", value: "group", help: "group id; may be repeated" },
      { flag: "all-groups", help: "all share groups" },
      { flag: "topic", value: "topic[:0,1,...]", help: "topic, or partitions to reset; may be repeated" },
      { flag: "all-topics", help: "all topics for which the group has state" },
      { flag: "members", help: "describe the members" },
      { flag: "offsets", help: "describe the offsets (the default)" },
      {
        flag: "state",
        value: "states",
        valueOptional: true,
        help: "describe the state; with --list: show it, or list only groups in these states",
      },
      { flag: "verbose", help: "show more details" },
      { flag: "timeout", value: "ms", type: "integer", default: "30000", help: "request timeout" },
      { flag: "dry-run", help: "only show the changes" },
      { flag: "execute", help: "apply the changes" },
      { flag: "export", help: "print the offsets as CSV" },
      { flag: "to-offset", value: "offset", type: "integer", help: "reset to this offset" },
      { flag: "from-file", value: "csv", help: "reset to the offsets of a file: topic,partition,offset" },
      {
        flag: "to-datetime",
        value: "YYYY-MM-DDThh:mm:ss.sss",
        help: "reset to the first record at or after this time",
      },
      { flag: "to-earliest", help: "reset to the beginning" },
      { flag: "to-latest", help: "reset to the end" },
      { flag: "to-current", help: "reset to the current start offsets" },
    ],
    async run(tool) {
      check(tool.options);
      await tool.withAdmin((admin) => act(tool, admin), { timeoutMs: tool.options.integer("timeout") });
    },
  },
  describe: messageOf,
};

async function act(tool: ToolRun, admin: Admin): Promise<void> {
  const { options } = tool;
  if (options.has("list")) return list(tool, admin);
  if (options.has("reset-offsets")) return resetShareOffsets(tool, admin);
  if (options.has("delete-offsets")) return deleteShareOffsets(tool, admin);
  const ids = options.has("all-groups")
    ? (await admin.listGroups({ types: ["Share"] })).map(({ groupId }) => groupId)
    : [...new Set(options.values("group"))];
  return options.has("describe") ? describeShareGroups(tool, admin, ids) : deleteShareGroups(tool, admin, ids);
}

async function list({ options, print }: ToolRun, admin: Admin): Promise<void> {
  const text = options.value("state") ?? "";
  const wanted = (text === "" ? [] : text.split(",")).map((word) => {
    const state = states.find((name) => name.toLowerCase() === word.trim().toLowerCase());
    if (state !== undefined) return state;
    throw new ToolUsageError(`Invalid state list '${text}'. Valid states are: ${states.join(", ")}`);
  });
  const groups = await admin.listGroups({ states: wanted, types: ["Share"] });
  const ids = groups.map(({ groupId }) => groupId);
  if (!options.has("state")) return ids.forEach((id) => print(id));
  const widths = [widthOf(15, ids)];
  print(row(["GROUP", "STATE"], widths));
  for (const { groupId, state } of groups) print(row([groupId, state], widths));
}

function check(options: Options): void {
  requireOptions(options, "bootstrap-server");
  const reject = (action: string, rest: string): never => {
    throw new ToolUsageError(`Option [${action}] ${rest}`);
  };
  const hasAny = (...flags: readonly string[]) => flags.some((flag) => options.has(flag));
  if (options.has("describe")) {
    if (!hasAny("group", "all-groups")) reject("describe", "takes one of these options: [all-groups], [group]");
    if (["members", "offsets", "state"].filter((flag) => options.has(flag)).length > 1) {
      reject("describe", "takes at most one of these options: [members], [offsets], [state]");
    }
    if (options.value("state") !== undefined) reject("describe", "does not take a value for [state]");
  }
  if (options.has("delete")) {
    if (!hasAny("group", "all-groups")) reject("delete", "takes the options [group] or [all-groups].");
    if (options.has("group") && options.has("all-groups")) {
      reject("delete", "takes either [group] or [all-groups], not both.");
    }
    if (hasAny("topic", "all-topics")) reject("delete", "does not take the options [topic] or [all-topics].");
  }
  if (options.has("delete-offsets") && !(options.has("group") && options.has("topic"))) {
    reject("delete-offsets", "takes the following options: [group], [topic]");
  }
  if (options.has("reset-offsets")) {
    if (options.has("dry-run") && options.has("execute")) {
      reject("reset-offsets", "only accepts one of [execute] and [dry-run]");
    }
    if (!hasAny("dry-run", "execute")) reject("reset-offsets", "takes the option: [execute] or [dry-run]");
    if (!options.has("group")) reject("reset-offsets", "takes the option: [group]");
    if (!hasAny("topic", "all-topics", "from-file")) {
      reject("reset-offsets", "takes one of these options: [all-topics], [topic]");
    }
    if (!hasAny(...resetScenarios)) {
      reject("reset-offsets", `takes one of these options: ${resetScenarios.map((name) => `[${name}]`).join(", ")}`);
    }
    for (const scenario of resetScenarios) {
      rejectCombination(options, scenario, ...resetScenarios.filter((other) => other !== scenario));
    }
  }
  rejectCombination(options, "group", "all-groups", "list");
  rejectCombination(options, "topic", "list", "describe");
  if (actions.filter((action) => options.has(action)).length !== 1) {
    const names = actions.map((action) => `--${action}`).join(", ");
    throw new ToolUsageError(`Command must include exactly one action: ${names}.`);
  }
}
