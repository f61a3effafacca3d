// `moldau doctor` examines a cluster from a client's machine. It first tests the connections, then collects facts about the
// cluster, and prints the findings that `diagnose` derives from them.
import { formatAddress } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { assessHealth, readHealthFacts } from "@moldau/inspect";
import type { Command } from "commander";
import {
  brokerLocations,
  CliError,
  collect,
  examples,
  inProperties,
  placementProblem,
  printable,
  type Session,
} from "@moldau/admin-kit";
import { connectionFindings, diagnose, type DoctorFacts, foldKinds } from "@moldau/health";
import type { Diagnosis } from "@moldau/problems";
import { adminPortsOf } from "../admin-port";
import { readProcessFacts } from "../cluster/process-facts";
import { storageLine } from "../cluster/storage-text";
import { pointToExplain } from "./explain";
import { visibleTenants } from "../tenants/visible-tenants";

export function doctor(program: Command, session: Session): void {
  program
    .command("doctor")
    .description(
      "run the checks of cluster health, and check certificates, authentication, listeners, clocks, placement and open files; exit status 1 on errors",
    )
    .option(
      "--admin <host:port>",
      "admin port of a Moldau process, to check its clock and open files; may be repeated; default: those in the profile",
      collect,
    )
    .addHelpText(
      "after",
      examples([
        ["moldau doctor --bootstrap kafka.example.org:9092", "run it on the clients' machine"],
        [
          "moldau doctor --command-config client.properties",
          "find out why a client's credentials or certificate are rejected",
        ],
        ["moldau doctor --admin 127.0.0.1:9644", "also check the clock and open files of a process"],
      ]),
    )
    .action((options: { admin?: string[] }) => run(session, options.admin));
}

async function run(session: Session, adminPorts: readonly string[] | undefined): Promise<void> {
  const findings = await examineConnections(session);
  // Without a connection, nothing else can be checked.
  if (findings.some(({ level }) => level !== "error")) {
    const facts = await session.withAdmin((admin) => examine(session, admin, adminPorts));
    findings.push(...diagnose(facts));
  }
  if (findings.some(({ level }) => level === "error")) session.exitCode = 1;
  await session.print({ data: findings, text: () => foldKinds(findings).map(lineOf).join("\n") });
  await pointToExplain(session, findings);
}

async function examineConnections(session: Session): Promise<Diagnosis[]> {
  const client = await session.connect();
  const options = await session.clientOptions();
  const { sasl } = options;
  const user = sasl && ("username" in sasl ? sasl.username : "the token's owner");
  return connectionFindings(await client.examineConnections(options), {
    user,
    nowMs: session.terminal.wallMs(),
    reword: inProperties,
  });
}

const levelLabels: Readonly<Record<Diagnosis["level"], string>> = {
  ok: "ok      ",
  warning: "WARNING ",
  error: "ERROR   ",
  skipped: "skipped ",
};

function lineOf({ check, level, message, fix }: Diagnosis): string {
  const indent = " ".repeat(levelLabels.ok.length);
  return `${levelLabels[level]}${check}: ${printable(message)}${fix === undefined ? "" : `\n${indent}-> ${printable(fix)}`}`;
}

async function examine(
  session: Session,
  admin: Admin,
  adminPorts: readonly string[] | undefined,
): Promise<DoctorFacts> {
  const { terminal } = session;
  const connectionProblem = async (address: string): Promise<string | undefined> => {
    try {
      await terminal.reach([address]);
      return undefined;
    } catch (error) {
      return error instanceof CliError ? (error.reason ?? error.message) : String(error);
    }
  };
  const ports = adminPortsOf((await session.target()).properties, terminal.env);
  const cluster = await admin.describeCluster();
  const { bootstrap: addresses } = await session.clientOptions();
  const facts = await readHealthFacts(admin);
  const { withoutAddingReplicas } = await import("@moldau/client");
  const topics = facts.reassigning?.length ? await withoutAddingReplicas(admin, facts.topics) : facts.topics;
  const logDirs = facts.gaps?.some(({ level }) => level === "denied") ? undefined : facts.logDirs;
  const [bootstrap, nodes, quorum, locations, processes] = await Promise.all([
    Promise.all(addresses.map(async (address) => ({ address, problem: await connectionProblem(address) }))),
    Promise.all(
      cluster.nodes.map(async ({ nodeId, host, port }) => {
        const address = formatAddress(host, port);
        return { nodeId, address, problem: await connectionProblem(address) };
      }),
    ),
    // Clusters before KRaft have no quorum.
    admin.describeQuorum().catch(() => undefined),
    brokerLocations(admin),
    Promise.all(
      (adminPorts ?? ports.addresses).map((address) => readProcessFacts(ports, address, () => terminal.wallMs())),
    ),
  ]);
  const nowMs = terminal.wallMs();
  const leader = quorum?.voters.find(({ id }) => id === quorum.leaderId);
  const minInSync = new Map<string, number>();
  await Promise.all(
    topics.map(async ({ name }) => {
      const entries = await admin.describeConfigs({ type: "topic", name }).catch(() => []);
      const value = entries.find((entry) => entry.name === "min.insync.replicas")?.value;
      if (value) minInSync.set(name, Number(value));
    }),
  );
  const health = assessHealth(facts);
  const partitions = topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ topic: name, ...each })));
  return {
    health,
    storageSummary: health.tieredStorage && storageLine(health.tieredStorage),
    bootstrap,
    nodes,
    // The leader's own entry has the current time of its clock.
    controllerAheadMs: leader && leader.lastFetchTimestamp >= 0 ? leader.lastFetchTimestamp - nowMs : undefined,
    logDirs,
    topics,
    minInSync,
    placementProblem: placementProblem(partitions, locations),
    brokers: logDirs?.filter(({ dirs }) => dirs.length > 0).length ?? cluster.nodes.length,
    isOneMachine: new Set(locations.map(({ machine, rack }) => `${machine} ${rack}`)).size === 1,
    voters: (quorum?.voters ?? []).flatMap(({ id, endpoints: [at] }) =>
      at === undefined ? [] : { id, host: at.host },
    ),
    processes,
    tenants: await visibleTenants(admin),
    // The health checks report why the pipeline cannot be described.
    stages: (await admin.describePipeline({ stages: true }).catch(() => undefined))?.stages,
  };
}
