import { CliError, collect, examples, fields, type Session, table } from "@moldau/admin-kit";
import { addTo } from "@moldau/base";
import { partitionStorageOf, type PartitionStorage, storageFindings, totalStorageOf } from "@moldau/inspect";
import type { Command } from "commander";
import { type AdminPorts, adminPortsOf } from "../admin-port";
import { STORAGE_COLUMNS, storageCells, storageLine } from "../cluster/storage-text";

const REQUESTS = /^moldau_broker_remote_storage_requests_total\{(.*)\} (\S+)$/gm;
const TIMEOUT_MS = 10_000;

interface Requests {
  operation: string;
  requests: number;
  failed: number;
}

export function clusterStorage(parent: Command, session: Session): void {
  parent
    .command("storage")
    .description("show tiered storage: local and remote size and upload lag by topic, and requests to the store")
    .option(
      "--admin <host:port>",
      "admin port of a broker, to count its requests to the store; may be repeated; default: those in the profile",
      collect,
    )
    .addHelpText(
      "after",
      examples([
        ["moldau cluster storage", "sizes and upload lag"],
        ["moldau cluster storage --admin 127.0.0.1:9644", "also the requests since the brokers started"],
      ]),
    )
    .action((options: { admin?: string[] }) => run(session, options.admin));
}

async function run(session: Session, given: readonly string[] | undefined): Promise<void> {
  const logDirs = await session.withAdmin((admin) => admin.describeLogDirs());
  const partitions = partitionStorageOf(logDirs);
  const ports = adminPortsOf((await session.target()).properties, session.terminal.env);
  const ofProfile = (address: string) =>
    metricsOf(ports, address).catch(async () => {
      await session.note(`the admin port ${address} does not respond, so its requests are not counted`);
      return "";
    });
  const metrics =
    given?.map((address) => metricsOf(ports, address)) ?? (partitions.length > 0 ? ports.addresses.map(ofProfile) : []);
  const data = {
    total: totalStorageOf(partitions),
    topics: topicsOf(partitions),
    requests: requestsIn((await Promise.all(metrics)).join("\n")),
    problems: storageFindings(logDirs).map(({ message }) => message),
  };
  const text = async (): Promise<string> => {
    if (partitions.length === 0) return "No partition uses tiered storage.";
    const { total, topics, requests, problems } = data;
    const sections = [
      fields([["Total", storageLine(total)], ...problems.map((problem) => ["Problem", problem] as const)]),
      await table(
        ["TOPIC", ...STORAGE_COLUMNS],
        topics.map((each) => [each.topic, ...storageCells(each)]),
      ),
    ];
    const rows = requests.map(({ operation, requests, failed }) => [operation, requests, failed]);
    if (rows.length > 0) sections.push(await table(["OPERATION", "REQUESTS", "FAILED"], rows));
    return sections.join("\n\n");
  };
  await session.print({ data, text });
}

function topicsOf(partitions: readonly PartitionStorage[]) {
  const byTopic = new Map<string, PartitionStorage[]>();
  for (const each of partitions) {
    addTo(byTopic, each.topic, each);
  }
  return [...byTopic].map(([topic, own]) => ({ topic, ...totalStorageOf(own) }));
}

async function metricsOf(ports: AdminPorts, address: string): Promise<string> {
  try {
    const response = await ports.get(address, "/metrics", AbortSignal.timeout(TIMEOUT_MS));
    if (response.status !== 200) throw new Error(`status ${response.status}`);
    return response.body.toString();
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(`no metrics from the admin port ${address} (${(error as Error).message}); check --admin`);
  }
}

function requestsIn(metrics: string): Requests[] {
  const byOperation = new Map<string, Requests>();
  for (const [, labels, count] of metrics.matchAll(REQUESTS)) {
    const operation = /operation="(\w+)"/.exec(labels!)?.[1] ?? "";
    const sum = byOperation.get(operation) ?? { operation, requests: 0, failed: 0 };
    sum.requests += Number(count);
    if (labels!.includes('outcome="error"')) sum.failed += Number(count);
    byOperation.set(operation, sum);
  }
  return [...byOperation.values()].sort((a, b) => a.operation.localeCompare(b.operation));
}
