import { examineHealth, type Health } from "@moldau/inspect";
import type { Command } from "commander";
import {
  CliError,
  describeError,
  examples,
  fields,
  isKafkaClientError,
  parseBrokers,
  plural,
  type Session,
  wholeNumber,
} from "@moldau/admin-kit";
import { storageLine } from "../cluster/storage-text";

interface Options {
  wait?: number;
  node?: number[];
}

const PAUSE_MS = 1000;

export function clusterHealth(parent: Command, session: Session): void {
  parent
    .command("health")
    .description("check nodes, controller, offline and under-replicated partitions; exit status 1 unless healthy")
    .option("--wait <seconds>", "wait up to this long for the cluster to become healthy", wholeNumber("--wait", 1))
    .option("--node <ids>", "nodes that must be running, even if they hold no replicas", parseBrokers)
    .addHelpText(
      "after",
      examples([
        ["moldau cluster health", "status and problems"],
        ["moldau cluster health --wait 600 --node 2", "after restarting node 2, before restarting the next node"],
        ["moldau cluster health --output json | jq -r .status", "healthy, degraded or unhealthy"],
      ]),
    )
    .action((options: Options) => run(session, options));
}

async function run(session: Session, { wait, node = [] }: Options): Promise<void> {
  const ask = async (): Promise<Health> => withNodes(await session.withAdmin(examineHealth), node);
  const health = await (wait === undefined ? ask() : untilHealthy(session, ask, wait * 1000));
  await session.print({ data: health, text: () => textOf(health) });
  if (health.status !== "healthy") session.exitCode = 1;
}

function withNodes(health: Health, expected: readonly number[]): Health {
  const absent = expected.filter((id) => !health.nodes.includes(id));
  if (absent.length === 0) return health;
  const problems = [...health.problems, `expected nodes are missing: ${absent.join(", ")}`];
  return { ...health, problems, status: health.status === "healthy" ? "degraded" : health.status };
}

/** Returns the last answer. A cluster that cannot be reached may still be starting; a refused login ends the wait. */
async function untilHealthy(session: Session, ask: () => Promise<Health>, waitMs: number): Promise<Health> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const deadlineMs = terminal.nowMs() + waitMs;
  const isOver = (): boolean => interrupted.aborted || terminal.nowMs() >= deadlineMs;
  for (let told = ""; ; await terminal.sleep(PAUSE_MS, interrupted)) {
    let problem: string;
    try {
      const health = await ask();
      if (health.status === "healthy" || isOver()) return health;
      problem = health.problems[0]!;
    } catch (error) {
      const mayPass = isKafkaClientError(error)
        ? error.retriable
        : error instanceof CliError && error.reason !== undefined;
      if (!mayPass || isOver()) throw error;
      problem = describeError(error);
    }
    if (problem !== told) await session.note(`waiting: ${(told = problem)}`);
  }
}

function textOf(health: Health): string {
  const voters = health.quorum?.voters.map(({ id, behind, silentMs }) => {
    if (behind < 0) return `${id} (not responding)`;
    const notes = [
      ...(behind > 0 ? [`${behind} behind`] : []),
      ...(silentMs > 5000 ? [`silent for ${Math.round(silentMs / 1000)} s`] : []),
    ];
    return notes.length === 0 ? String(id) : `${id} (${notes.join(", ")})`;
  });
  return fields([
    ["Status", health.status],
    ["Nodes", health.nodes.join(", ") || "none"],
    ...["broker", "coordinator", "gateway"].flatMap((role) => {
      const ids = health.roles[role];
      return ids === undefined ? [] : [[`  ${role}s`, ids.join(", ")] as const];
    }),
    ["Controller", health.controllerId < 0 ? "none" : health.controllerId],
    ...(health.quorum ? ([["Quorum", `leader ${health.quorum.leaderId}, voters ${voters?.join(", ")}`]] as const) : []),
    ["Partitions", `${health.partitions} of ${plural(health.topics, "topic")}`],
    ["Offline", health.offlinePartitions.length],
    ["Below min ISR", health.underMinIsrPartitions.length],
    ["Under-replicated", health.underReplicatedPartitions.length],
    ["Reassigning", health.reassigningPartitions.length],
    ...(health.tieredStorage ? ([["Tiered storage", storageLine(health.tieredStorage)]] as const) : []),
    ...health.problems.map((problem) => ["Problem", problem] as const),
  ]);
}
