// kafka-delegation-tokens. Source: org.apache.kafka.tools.DelegationTokenCommand of Kafka 4.4.
import type { Admin, DelegationToken } from "@moldau/client";
import { bootstrapServer, commandConfig, type Options, rejectCombination, requireOptions } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { principalsOf } from "../acls/acls-of-options";

const actions = ["create", "renew", "expire", "describe"] as const;

export const delegationTokensTool: KafkaTool = {
  name: "kafka-delegation-tokens",
  purpose: "create, renew, end and list delegation tokens",
  summary: "This tool helps to create, renew, expire, or describe delegation tokens.",
  examples: [
    [
      "--bootstrap-server localhost:9092 --command-config alice.properties --create --max-life-time-period -1",
      "create a token for the authenticated user",
    ],
    ["--bootstrap-server localhost:9092 --command-config alice.properties --describe", "all tokens that she may see"],
  ],
  command: {
    options: [
      bootstrapServer,
      commandConfig,
      { flag: "create", help: "create a token" },
      { flag: "renew", help: "extend a token's time" },
      { flag: "expire", help: "end a token" },
      { flag: "describe", help: "list tokens" },
      {
        flag: "owner-principal",
        value: "type:name",
        valueOptional: true,
        help: "whose token; may be repeated to list",
      },
      {
        flag: "renewer-principal",
        value: "type:name",
        valueOptional: true,
        help: "who else may renew it; may be repeated",
      },
      {
        flag: "max-life-time-period",
        value: "ms",
        valueOptional: true,
        type: "integer",
        help: "how long it can be renewed; -1: delegation.token.max.lifetime.ms",
      },
      {
        flag: "renew-time-period",
        value: "ms",
        valueOptional: true,
        type: "integer",
        help: "how long it is valid from now on; -1: delegation.token.expiry.time.ms",
      },
      {
        flag: "expiry-time-period",
        value: "ms",
        valueOptional: true,
        type: "integer",
        help: "when it ends; -1: at once",
      },
      { flag: "hmac", value: "hmac", valueOptional: true, help: "the token's HMAC in base64" },
    ],
    async run(tool) {
      const { options } = tool;
      const [action, ...more] = actions.filter((each) => options.has(each));
      if (action === undefined || more.length > 0) {
        throw new ToolUsageError("Command must include exactly one action: --create, --renew, --expire or --describe");
      }
      check(options);
      await tool.withAdmin((admin) => runs[action](tool, admin));
    },
  },
};

function check(options: Options): void {
  requireOptions(options, "bootstrap-server", "command-config");
  if (options.has("create")) requireOptions(options, "max-life-time-period");
  if (options.has("renew")) requireOptions(options, "hmac", "renew-time-period");
  if (options.has("expire")) requireOptions(options, "hmac", "expiry-time-period");
  rejectCombination(options, "create", "hmac", "renew-time-period", "expiry-time-period");
  const ofCreate = ["max-life-time-period", "owner-principal"];
  rejectCombination(options, "renew", "renewer-principal", "expiry-time-period", ...ofCreate);
  rejectCombination(options, "expire", "renew-time-period", ...ofCreate);
  rejectCombination(options, "describe", "renew-time-period", "max-life-time-period", "hmac", "expiry-time-period");
}

const runs: Readonly<Record<(typeof actions)[number], (tool: ToolRun, admin: Admin) => Promise<void>>> = {
  async create({ options, print }, admin) {
    const renewers = principalsOf(options, "renewer-principal");
    const maxLifetimeMs = options.integer("max-life-time-period")!;
    print(
      `Calling create token operation with renewers :[${renewers.join(", ")}] , max-life-time-period :${maxLifetimeMs}`,
    );
    const [owner] = principalsOf(options, "owner-principal");
    const token = await admin.createDelegationToken({ owner, renewers, maxLifetimeMs });
    print(`Created delegation token with tokenId : ${token.tokenId}`);
    printTokens([token], print);
  },
  async renew({ options, print, write }, admin) {
    const hmac = options.required("hmac");
    const periodMs = options.integer("renew-time-period")!;
    print(`Calling renew token operation with hmac :${hmac} , renew-time-period :${periodMs}`);
    const { expiresAtMs } = await admin.renewDelegationToken(hmac, { periodMs });
    write(`Completed renew operation. New expiry date : ${minuteOf(expiresAtMs)}`);
  },
  async expire({ options, print, write }, admin) {
    const hmac = options.required("hmac");
    const afterMs = options.integer("expiry-time-period")!;
    print(`Calling expire token operation with hmac :${hmac} , expire-time-period :${afterMs}`);
    const { expiresAtMs } = await admin.expireDelegationToken(hmac, { afterMs });
    write(`Completed expire operation. New expiry date : ${minuteOf(expiresAtMs)}`);
  },
  async describe({ options, print, write }, admin) {
    const owners = principalsOf(options, "owner-principal");
    print(
      owners.length === 0
        ? "Calling describe token operation for current user."
        : `Calling describe token operation for owners: [${owners.join(", ")}]`,
    );
    const tokens = await admin.describeDelegationTokens(owners.length === 0 ? undefined : owners);
    write(`Total number of tokens : ${tokens.length}`);
    printTokens(tokens, print);
  },
};

const widths = [15, 30, 15, 15, 25, 15, 15, 15];
const head = ["TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE"];

function printTokens(tokens: readonly DelegationToken[], print: ToolRun["print"]): void {
  const line = (cells: readonly string[]): void =>
    print(`\n${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(" ")}`);
  line(head);
  for (const { tokenId, hmac, owner, requester, renewers, issuedAtMs, expiresAtMs, maxAtMs } of tokens) {
    const times = [issuedAtMs, expiresAtMs, maxAtMs].map(minuteOf);
    line([tokenId, hmac, owner, requester, `[${renewers.join(", ")}]`, ...times]);
  }
}

/** Formats a time like Java's `yyyy-MM-dd'T'HH:mm`, in the local time zone. */
function minuteOf(wallMs: number): string {
  const date = new Date(wallMs);
  const two = (number: number): string => String(number).padStart(2, "0");
  const day = [date.getFullYear(), two(date.getMonth() + 1), two(date.getDate())].join("-");
  return `${day}T${two(date.getHours())}:${two(date.getMinutes())}`;
}
