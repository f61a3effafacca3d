// `moldau policy`. A topic policy is a set of rules for the names, sizes and configurations of topics, which the controller
// checks when a topic is created or altered.
import {
  CliError,
  collect,
  examples,
  parseConfigs,
  parsePolicyRule,
  plural,
  policyRuleText,
  type Session,
  tableText,
  usageError,
} from "@moldau/admin-kit";
import type { Admin, PolicyRange, PolicyRequest, PolicyResponse, TopicPolicy } from "@moldau/client";
import { type Command, Option } from "commander";

interface SetOptions extends Pick<TopicPolicy, "prefix" | "tenant" | "except" | "namePattern"> {
  partitions?: PolicyRange;
  replicationFactor?: PolicyRange;
  config?: string[];
  warnOnly?: boolean;
  dryRun?: boolean;
}

export function policyCommands(program: Command, session: Session): void {
  const call = (request: PolicyRequest) => session.withAdmin((admin) => admin.policies(request));
  const read = (request: ReadRequest) => session.withAdmin((admin) => readPolicies(admin, request));
  const parent = program
    .command("policy")
    .description("rules for the names, sizes and configurations of topics")
    .addHelpText(
      "after",
      examples([["moldau policy set durable --replication-factor 3..", "at least three replicas"]]),
    );
  parent
    .command("set")
    .description("create or replace a policy; a range is MIN..MAX, MIN.., ..MAX or one number")
    .argument("<policy>", "name")
    .addOption(new Option("--prefix <prefix>", "only topics whose names begin with it").conflicts("tenant"))
    .option("--tenant <tenant>", "only the topics of this tenant")
    .option("--except <pattern>", "not these topics, with * for any text; may be repeated", collect)
    .option("--name-pattern <regex>", "a regular expression (RE2) that the whole name must match")
    .option("-p, --partitions <range>", "the allowed numbers of partitions", range("--partitions"))
    .option("-r, --replication-factor <range>", "the allowed replication factors", range("--replication-factor"))
    .option("-c, --config <key=rule>", "a range for a topic key, or its allowed values; may be repeated", collect)
    .option("--warn-only", "report violations, but allow them")
    .option("--dry-run", "only list the existing topics that would violate it")
    .addHelpText(
      "after",
      examples([
        ["moldau policy set durable -r 3.. -c min.insync.replicas=2..", "for the whole cluster"],
        ["moldau policy set logs --prefix logs. -c retention.ms=..604800000", "a week at most, and never -1"],
        ["moldau policy set small --tenant shop -p ..12 -c compression.type=zstd,producer", "for one tenant"],
        ["moldau policy set names --name-pattern '[a-z.-]+' --warn-only", "only warns"],
      ]),
    )
    .action(async (name: string, { config, dryRun, ...options }: SetOptions) => {
      const rules = Object.entries(parseConfigs(config ?? [])).map(
        ([key, text]) => [key, parsePolicyRule(text)] as const,
      );
      const policy = { name, ...options, ...(config && { configs: Object.fromEntries(rules) }) };
      const { violations, omitted } = await call({ action: "set", policy, validateOnly: dryRun });
      const count = violations.length + omitted;
      const text = () =>
        dryRun
          ? `policy ${name} could be set\n${violationsText({ violations, omitted })}`
          : `set policy ${name}${count === 0 ? "" : `; existing topics have ${plural(count, "violation")}, see moldau policy violations ${name}`}`;
      await session.print({ data: { policy, violations, omitted }, text });
      const boundsValues = config ?? options.partitions ?? options.replicationFactor;
      if (boundsValues && !options.warnOnly)
        await session.note("if a new topic names no value and the default violates a rule, it gets the rule's bound");
    });
  parent
    .command("list")
    .description("list the policies with their rules; in a tenant, those that apply to it")
    .addHelpText("after", examples([["moldau policy list --output json", "for scripts"]]))
    .action(async () => {
      const { policies: data } = await read({ action: "describe" });
      const rows = data.map((each) => [each.name, scopeText(each), each.warnOnly ? "warn" : "reject", rulesText(each)]);
      const text = () =>
        data.length === 0 ? "there are no policies" : tableText(["POLICY", "TOPICS", "ACTION", "RULES"], rows);
      await session.print({ data, text });
    });
  parent
    .command("violations")
    .description("list the topics that violate a rule; exits with status 1 if there are any")
    .argument("[policy]", "default: all policies")
    .addHelpText(
      "after",
      examples([["moldau policy violations durable", "the topics that are older than this policy"]]),
    )
    .action(async (name: string | undefined) => {
      const { violations, omitted } = await read({ action: "violations", name });
      if (violations.length > 0) session.exitCode = 1;
      await session.print({ data: { violations, omitted }, text: () => violationsText({ violations, omitted }) });
    });
  parent
    .command("delete")
    .description("delete a policy")
    .argument("<policy>", "name")
    .addHelpText("after", examples([["moldau policy delete durable", "its topics are unchanged"]]))
    .action(async (name: string) => {
      await call({ action: "delete", name });
      await session.print({ data: { name, deleted: true }, text: () => `deleted policy ${name}` });
    });
}

type ReadRequest = Extract<PolicyRequest, { action: "describe" | "violations" }>;

/** A tenant's user may read only the policies that apply to its tenant, which takes another request. */
async function readPolicies(admin: Admin, request: ReadRequest): Promise<PolicyResponse> {
  if ((await admin.ownTenant()) === undefined) return admin.policies(request);
  const own = await admin.policies({ action: "own" });
  if (request.action === "describe" || request.name === undefined) return own;
  const { name } = request;
  if (!own.policies.some((policy) => policy.name === name))
    throw new CliError(`no policy ${name} applies to your tenant; see moldau policy list`);
  return { ...own, violations: own.violations.filter(({ policy }) => policy === name) };
}

function range(option: string): (text: string) => PolicyRange {
  return (text) => {
    const rule = parsePolicyRule(text);
    if (rule.values) throw usageError(`${option} takes a range such as 1..12, ..12 or 3, not "${text}"`);
    return rule;
  };
}

function scopeText({ prefix = "", tenant, except = [] }: TopicPolicy): string {
  const scope = tenant === undefined ? `${prefix}*` : `tenant ${tenant}`;
  return except.length === 0 ? scope : `${scope} except ${except.join(", ")}`;
}

function rulesText({ namePattern, partitions, replicationFactor, configs }: TopicPolicy): string {
  const rules = Object.entries({ partitions, "replication-factor": replicationFactor, ...configs });
  return [
    ...(namePattern === undefined ? [] : [`name=${namePattern}`]),
    ...rules.flatMap(([key, rule]) => (rule ? `${key}=${policyRuleText(rule)}` : [])),
  ].join(" ");
}

function violationsText({ violations, omitted }: Omit<PolicyResponse, "policies">): string {
  if (violations.length === 0) return "no topic violates a rule";
  const rows = violations.map(({ topic, warnOnly, message }) => [topic, warnOnly ? "warn" : "reject", message]);
  return tableText(["TOPIC", "ACTION", "VIOLATION"], rows) + (omitted === 0 ? "" : `\nand ${omitted} more`);
}
