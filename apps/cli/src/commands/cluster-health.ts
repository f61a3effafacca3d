// `moldau cluster health`. The scope `cluster` lets only the cluster itself decide the exit status. The scope `all` adds the
// pipeline: the services, queries, connectors and queues that use it.
import { withNodeNames } from "@moldau/base";
import { type HealthFinding, SERVICE_KINDS, type ServiceKind } from "@moldau/extensions";
import { examineHealth, type Health, type HealthOptions } from "@moldau/inspect";
import { type Command, Option } from "commander";
import {
  CliError,
  describeError,
  examples,
  fields,
  isKafkaClientError,
  parseBrokers,
  plural,
  type Session,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { foldKinds } from "@moldau/health";
import { storageLine } from "../cluster/storage-text";
import { pointToExplain } from "./explain";

interface Options {
  wait?: number;
  node?: number[];
  scope?: HealthOptions["scope"];
  require?: ServiceKind[];
  checks?: boolean;
}

const PAUSE_MS = 1000;

export function clusterHealth(parent: Command, session: Session): void {
  parent
    .command("health")
    .description(
      "check nodes, partitions, storage, services, queries, connectors and queues; exit status 1 unless healthy",
    )
    .option("--wait <seconds>", "wait up to this long for the cluster to become healthy", wholeNumber("--wait", 1))
    .option("--node <ids>", "nodes that must be running, even if they hold no replicas", parseBrokers)
    .option("--require <services>", `services that must be running: ${SERVICE_KINDS.join(", ")}`, parseServices)
    .addOption(
      new Option(
        "--scope <scope>",
        "what decides the status; cluster, the default with --wait, leaves out the pipeline",
      ).choices(["all", "cluster"]),
    )
    .option("--checks", "list the result of each check")
    .addHelpText(
      "after",
      examples([
        ["moldau cluster health", "status and problems"],
        ["moldau cluster health --wait 600 --node 2", "after restarting node 2, before restarting the next node"],
        ["moldau cluster health --output json | jq -r .status", "healthy, degraded, unhealthy or unknown"],
        ["moldau explain partitions-offline", "the cause and the remedy of a problem; JSON has the id of each"],
        ["moldau trace --slow", "why recent requests were slow or failed, also in a healthy cluster"],
      ]),
    )
    .action((options: Options) => run(session, options));
}

function parseServices(text: string): ServiceKind[] {
  const names = text.split(",").map((name) => name.trim()) as ServiceKind[];
  const unknown = names.find((name) => !SERVICE_KINDS.includes(name));
  if (unknown === undefined) return names;
  throw usageError(`--require: "${unknown}" is not a service; choose from ${SERVICE_KINDS.join(", ")}`);
}

async function run(session: Session, options: Options): Promise<void> {
  // A failed connector must not hold up a rolling restart.
  const { wait, node: nodes, require: services, scope = wait === undefined ? "all" : "cluster" } = options;
  const examine = () => session.withAdmin((admin) => examineHealth(admin, { scope, nodes, services }));
  const health = await (wait === undefined ? examine() : untilHealthy(session, examine, wait * 1000));
  // Node names are shown only on a terminal, because scripts read the ids from a pipe.
  const names = session.terminal.output.isTerminal ? health.nodeNames : [];
  await session.print({
    data: health,
    text: () => textOf(health, names) + (options.checks ? `\n\n${checksText(health)}` : ""),
  });
  await pointToExplain(session, findingsOf(health, [...health.problems, ...health.warnings]));
  const passes = scope === "cluster" ? isHealthyExceptForDenials(health) : health.status === "healthy";
  if (!passes) session.exitCode = 1;
}

/** Whether all problems are denied permissions. Waiting would not fix those, and the partitions are checked even without them. */
function isHealthyExceptForDenials(health: Health): boolean {
  const denials = messagesAt(health, "denied");
  return health.problems.every((problem) => denials.has(problem));
}

function findingsOf({ checks }: Health, messages: readonly string[]): HealthFinding[] {
  const byMessage = new Map(checks.flatMap(({ findings }) => findings.map((each) => [each.message, each] as const)));
  return messages.map((message) => byMessage.get(message)!);
}

function messagesAt({ checks }: Health, wanted: "denied" | "unsupported"): Set<string> {
  const findings = checks.flatMap((check) => check.findings).filter(({ level }) => level === wanted);
  return new Set(findings.map(({ message }) => message));
}

/** Returns the last response. A cluster that cannot be reached may still be starting; a failed authentication ends the wait. */
async function untilHealthy(session: Session, examine: () => Promise<Health>, waitMs: number): Promise<Health> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const deadlineMs = terminal.nowMs() + waitMs;
  const isOver = (): boolean => interrupted.aborted || terminal.nowMs() >= deadlineMs;
  for (let lastReported = ""; ; await terminal.sleep(PAUSE_MS, interrupted)) {
    let problem: string;
    try {
      const health = await examine();
      if (isHealthyExceptForDenials(health) || isOver()) return health;
      problem = health.problems[0]!;
    } catch (error) {
      const isTransient = isKafkaClientError(error)
        ? error.retriable
        : error instanceof CliError && error.reason !== undefined;
      if (!isTransient || isOver()) throw error;
      problem = describeError(error);
    }
    if (problem === lastReported) continue;
    lastReported = problem;
    await session.note(`waiting: ${problem}`);
  }
}

function textOf(health: Health, names: Health["nodeNames"] = []): string {
  const voters = health.quorum?.voters.map(({ id, behind, silentMs }) => {
    if (behind < 0) return `${id} (not responding)`;
    const notes = [
      ...(behind > 0 ? [`${behind} behind`] : []),
      ...(silentMs > 5000 ? [`silent for ${Math.round(silentMs / 1000)} s`] : []),
    ];
    return notes.length === 0 ? String(id) : `${id} (${notes.join(", ")})`;
  });
  const listed = (ids: readonly number[]) => withNodeNames(ids.join(", "), names);
  return fields([
    ["Status", health.status],
    ["Nodes", listed(health.nodes) || "none"],
    ...["broker", "coordinator", "gateway"].flatMap((role) => {
      const ids = health.roles[role];
      return ids === undefined ? [] : [[`  ${role}s`, listed(ids)] as const];
    }),
    ["Controller", health.controllerId < 0 ? "none" : health.controllerId],
    ...(health.quorum ? ([["Quorum", `leader ${health.quorum.leaderId}, voters ${voters?.join(", ")}`]] as const) : []),
    ["Partitions", `${health.partitions} of ${plural(health.topics, "topic")}`],
    ["Offline", health.offlinePartitions.length],
    ["Below min ISR", health.underMinIsrPartitions.length],
    ["Under-replicated", health.underReplicatedPartitions.length],
    ["Reassigning", health.reassigningPartitions.length],
    ...(health.tieredStorage ? ([["Tiered storage", storageLine(health.tieredStorage)]] as const) : []),
    ...foldKinds(findingsOf(health, health.problems)).map(({ message }) => ["Problem", message] as const),
    ...foldKinds(findingsOf(health, health.warnings)).map(({ message }) => ["Warning", message] as const),
    ...[...messagesAt(health, "unsupported")].map((reason) => ["Unknown", reason] as const),
  ]);
}

function checksText({ checks }: Health): string {
  return fields(checks.map(({ name, status, summary }) => [name, `${status.padEnd("unhealthy".length)} ${summary}`]));
}
