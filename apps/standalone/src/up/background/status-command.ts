import { type Command, Option } from "commander";
import { readStatuses } from "@moldau/container";
import { UsageError } from "@moldau/host";
import { parseCommand } from "@moldau/offline";
import { type Addresses, readAddresses } from "./addresses-file";
import { clusterCommand, clusterPidOf, dataDirOf } from "./find-cluster";

interface Status extends Partial<Addresses> {
  readonly state: "ready" | "not ready" | "stopped";
  readonly dataDir: string | undefined;
  readonly pid?: number;
  readonly problems: readonly string[];
}

/** 3 is what init scripts return for a service that is not running (LSB). */
const EXIT_STATUSES = { ready: 0, "not ready": 1, stopped: 3 } as const;
const PROBE_MS = 5_000;

export function statusDefinition(): Command {
  return clusterCommand("status")
    .description(
      "Shows the state and addresses of a local cluster, or of the server in this container. Exit status: 0 ready, 1 not ready, 3 stopped.",
    )
    .addOption(new Option("--output <format>", "output format").choices(["table", "json"]).default("table"))
    .addHelpText(
      "after",
      `
Examples:
  moldau status                                      the cluster in ./data
  moldau status --output json | jq -r .bootstrap     its address, for a script`,
    );
}

export async function statusCommand(args: readonly string[]): Promise<void> {
  const command = statusDefinition();
  if (!parseCommand(command, args, (message) => new UsageError(message))) return;
  const local = await statusOf(dataDirOf(command));
  // Without --data and without a local cluster, the command may be running in the container of a `moldau server`.
  const mayBeServer = local.state === "stopped" && command.getOptionValueSource("data") === "default";
  const status = mayBeServer ? await statusOfContainer(local) : local;
  const isJson = command.opts<{ output: string }>().output === "json";
  process.stdout.write(`${isJson ? JSON.stringify(status, null, 2) : textOf(status)}\n`);
  process.exitCode = EXIT_STATUSES[status.state];
}

async function statusOf(dataDir: string): Promise<Status> {
  const pid = await clusterPidOf(dataDir);
  if (pid === undefined) return { state: "stopped", dataDir, problems: [] };
  const addresses = readAddresses(dataDir);
  const problems = addresses === undefined ? ["the cluster is starting"] : await problemsOf(addresses.admin);
  return { state: problems.length === 0 ? "ready" : "not ready", dataDir, pid, ...addresses, problems };
}

/**
 * Combines the statuses of the servers in this container. If several have an address with the same name, the first server's is
 * used.
 */
async function statusOfContainer(otherwise: Status): Promise<Status> {
  const servers = await readStatuses(process.env);
  if (servers[0] === undefined) return otherwise;
  const { pid, dataDir } = servers[0];
  const addresses = servers.toReversed().flatMap((server) => Object.entries(server.addresses));
  const { bootstrap, admin, ...services } = Object.fromEntries(addresses);
  const problems = servers.flatMap((server) => server.problems);
  return { state: problems.length === 0 ? "ready" : "not ready", dataDir, pid, bootstrap, admin, services, problems };
}

async function problemsOf(admin: string): Promise<string[]> {
  const { fetchText } = await import("@moldau/http-client");
  try {
    const url = new URL(`${admin}/readyz`);
    const { status, text } = await fetchText({ method: "GET", url, timeoutMs: PROBE_MS, isDirect: true });
    return status < 300 ? [] : text.trim().split("\n");
  } catch {
    return [`${admin} does not respond`];
  }
}

function textOf({ state, dataDir, pid, bootstrap, admin, services, problems }: Status): string {
  const facts = { state, data: dataDir, pid, bootstrap, admin, ...services };
  return [...Object.entries(facts), ...problems.map((problem) => ["problem", problem] as const)]
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name.padEnd(11)}${value}`)
    .join("\n");
}
