// kafka-acls. Source: org.apache.kafka.tools.AclCommand of Kafka 4.4.
import type { Acl, Admin } from "@moldau/client";
import { bootstrapController, bootstrapServer, commandConfig, type Options, rejectCombination } from "../options";
import type { KafkaTool, ToolRun } from "../tool";
import { ToolUsageError } from "../tool-error";
import { bindingText, entryText, resourceText } from "./java-names";
import { patternTypeOf, principalsOf, resourcesOf, type ResourceAcls, aclsOfOptions } from "./acls-of-options";

const actions = ["add", "remove", "list"] as const;

export const aclsTool: KafkaTool = {
  name: "kafka-acls",
  purpose: "list, add and remove ACLs",
  summary: "This tool helps to manage acls on kafka.",
  examples: [
    ["--bootstrap-server localhost:9092 --list", "list all ACLs"],
    [
      "--bootstrap-server localhost:9092 --add --allow-principal User:alice --producer --topic orders",
      "alice may write",
    ],
    [
      "--bootstrap-server localhost:9092 --add --allow-principal User:bob --consumer --topic orders --group billing",
      "bob may read with this group",
    ],
    [
      "--bootstrap-server localhost:9092 --list --topic orders --resource-pattern-type match",
      "what applies to a topic",
    ],
  ],
  errorPrefix: "Error while executing ACL command: ",
  errorsOn: "output",
  command: {
    options: [
      bootstrapServer,
      bootstrapController,
      commandConfig,
      { flag: "add", help: "add ACLs" },
      { flag: "remove", help: "remove the specified ACLs, or all ACLs of the resources if no principal is given" },
      { flag: "list", help: "list ACLs" },
      { flag: "topic", value: "topic", help: "a topic, * for all; may be repeated, like all names" },
      { flag: "cluster", help: "the cluster" },
      { flag: "group", value: "group", help: "a group, * for all" },
      { flag: "transactional-id", value: "id", help: "a transactional id, * for all" },
      { flag: "delegation-token", value: "id", help: "a delegation token, * for all" },
      { flag: "user-principal", value: "principal", help: "a user whose delegation tokens are meant" },
      {
        flag: "resource-pattern-type",
        value: "type",
        default: "LITERAL",
        help: "LITERAL, PREFIXED for all names that begin so; to list and remove also ANY, and MATCH for whatever covers the name",
      },
      {
        flag: "operation",
        value: "operation",
        default: "All",
        help: "Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs, ClusterAction, IdempotentWrite, CreateTokens, DescribeTokens",
      },
      { flag: "allow-principal", value: "type:name", help: "principal to allow: User:alice, or User:* for all users" },
      { flag: "deny-principal", value: "type:name", help: "whom to deny, whatever else allows it" },
      { flag: "allow-host", value: "address", help: "apply only to clients at this address" },
      { flag: "deny-host", value: "address", help: "apply only to clients at this address" },
      { flag: "principal", value: "type:name", help: "list only the ACLs of this principal" },
      {
        flag: "producer",
        help: "what a producer needs: write, describe and create topics; write and describe transactional ids",
      },
      { flag: "consumer", help: "what a consumer needs: read and describe topics; read groups" },
      { flag: "idempotent", help: "with --producer: idempotent writes, which need a separate ACL before Kafka 2.8" },
      { flag: "force", help: "do not prompt for confirmation" },
    ],
    async run(tool) {
      check(tool.options);
      let act = list;
      if (tool.options.has("add")) act = add;
      else if (tool.options.has("remove")) act = remove;
      await tool.withAdmin((admin) => act(tool, admin), { controllers: true });
    },
  },
};

function check(options: Options): void {
  const servers = ["bootstrap-server", "bootstrap-controller"].filter((flag) => options.has(flag));
  if (servers.length !== 1) {
    const howMany = servers.length === 0 ? "One" : "Only one";
    throw new ToolUsageError(`${howMany} of --bootstrap-server or --bootstrap-controller must be specified`);
  }
  if (actions.filter((action) => options.has(action)).length !== 1) {
    throw new ToolUsageError("Command must include exactly one action: --list, --add, --remove. ");
  }
  const principalAndHostFlags = ["allow-host", "allow-principal", "deny-host", "deny-principal"];
  rejectCombination(options, "list", "producer", "consumer", ...principalAndHostFlags);
  for (const role of ["producer", "consumer"]) {
    rejectCombination(options, role, "operation", "deny-principal", "deny-host");
  }
  const has = (flag: string): boolean => options.has(flag);
  if (has("principal") && !has("list")) {
    throw new ToolUsageError("The --principal option is only available if --list is set");
  }
  if (has("producer") && !has("topic")) throw new ToolUsageError("With --producer you must specify a --topic");
  if (has("idempotent") && !has("producer")) {
    throw new ToolUsageError("The --idempotent option is only available if --producer is set");
  }
  const hasTopicAndGroup = has("topic") && has("group");
  const hasStrayResource = !has("producer") && (has("cluster") || has("transactional-id"));
  if (has("consumer") && (!hasTopicAndGroup || hasStrayResource)) {
    throw new ToolUsageError(
      "With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.",
    );
  }
}

const indented = (entries: readonly ResourceAcls["entries"][number][]): string =>
  entries.map((entry) => `\t${entryText(entry as Acl)}`).join("\n");

async function add({ options, print }: ToolRun, admin: Admin): Promise<void> {
  const patternType = patternTypeOf(options);
  if (patternType !== "literal" && patternType !== "prefixed") {
    throw new ToolUsageError(
      `A '--resource-pattern-type' value of '${patternType.toUpperCase()}' is not valid when adding acls.`,
    );
  }
  const rights = aclsOfOptions(options);
  if (rights.some(({ entries }) => entries.length === 0)) {
    throw new ToolUsageError("You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.");
  }
  for (const { resource, entries } of rights) {
    const existing = new Set((await admin.describeAcls(resource)).map(bindingText));
    const wanted = entries.map((entry) => ({ ...resource, ...entry }) as Acl);
    for (const acl of wanted) if (existing.has(bindingText(acl))) print(`Acl ${bindingText(acl)} already exists.`);
    const missing = wanted.filter((acl) => !existing.has(bindingText(acl)));
    if (missing.length === 0) continue;
    print(`Adding ACLs for resource \`${resourceText(resource)}\`: \n ${indented(missing)}\n`);
    const failed = (await admin.createAcls(missing)).find(({ error }) => error !== null);
    if (failed) throw failed.error as Error;
  }
}

async function remove(tool: ToolRun, admin: Admin): Promise<void> {
  for (const { resource, entries } of aclsOfOptions(tool.options)) {
    const from = `resource filter \`${resourceText(resource)}\`? (y/n)`;
    const question =
      entries.length === 0
        ? `Are you sure you want to delete all ACLs for ${from}`
        : `Are you sure you want to remove ACLs: \n ${indented(entries)}\n from ${from}`;
    if (!(await isConfirmed(tool, question))) continue;
    const filters = entries.length === 0 ? [resource] : entries.map((entry) => ({ ...resource, ...entry }));
    for (const { error, matches } of await admin.deleteAcls(filters as (typeof resource)[])) {
      const failure = error ?? matches.find((match) => match.error !== null)?.error;
      if (failure) throw failure as Error;
    }
  }
}

async function isConfirmed({ options, terminal, print, flush }: ToolRun, question: string): Promise<boolean> {
  if (options.has("force")) return true;
  print(question);
  await flush();
  let answer = "";
  for await (const chunk of terminal.input.chunks()) {
    answer += Buffer.from(chunk).toString();
    if (answer.includes("\n")) break;
  }
  return answer.split("\n")[0]!.trim().toLowerCase() === "y";
}

async function list({ options, print }: ToolRun, admin: Admin): Promise<void> {
  const resources = resourcesOf(options);
  const found = await Promise.all((resources.length === 0 ? [{}] : resources).map((each) => admin.describeAcls(each)));
  const acls = [...new Map(found.flat().map((acl) => [bindingText(acl), acl])).values()];
  const principals = principalsOf(options, "principal");
  if (principals.length === 0) return printAcls(acls, print);
  for (const principal of new Set(principals)) {
    print(`ACLs for principal \`${principal}\``);
    printAcls(
      acls.filter((acl) => acl.principal === principal),
      print,
    );
  }
}

function printAcls(acls: readonly Acl[], print: ToolRun["print"]): void {
  const byResource = new Map<string, Acl[]>();
  for (const acl of acls) byResource.set(resourceText(acl), [...(byResource.get(resourceText(acl)) ?? []), acl]);
  for (const [resource, entries] of byResource) {
    print(`Current ACLs for resource \`${resource}\`:\n${indented(entries)}\n`);
  }
}
