import { parseCommand } from "@moldau/offline";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { inHomeDirectory } from "@moldau/config";
import { Command, InvalidArgumentError, Option } from "commander";
import { automaticProcessCount, type ClusterShape, splitOption, UsageError } from "@moldau/host";
import type { SqlFlags } from "./http/http-services";
import type { ConnectFlags } from "./http/open-connect";
import type { ServiceFlags } from "./http/plan-services";
import { storedNodeCounts } from "./stored-nodes";

/** The options of `moldau up`, with defaults. */
export interface UpArguments extends ClusterShape {
  detach: boolean;
  /** Files and folders with resources, and the folder with their secrets. */
  apply: string[];
  secretsDir: string | undefined;
  adminPort: number;
  http: ServiceFlags;
  sql: SqlFlags;
  connect: ConnectFlags;
  restart: "always" | "never";
  configFile: string | undefined;
  /** Whether unknown keys prevent the start. */
  strict: boolean;
  /** Whether a new cluster is to have authentication, ACLs and certificates. */
  secure: boolean;
  servesTenants: boolean;
  /** Whether a new cluster begins with the contents of its bucket. */
  restore: boolean;
  readOnly: boolean;
  force: boolean;
  /** Notes for the user if the numbers of nodes differ between the options and the data directory. */
  notes: string[];
}

const BROKERS_MAX = 99;

function wholeNumber(minimum: number, maximum: number) {
  return (text: string): number => {
    const value = Number(text);
    if (!/^\d+$/.test(text) || value < minimum || value > maximum) {
      throw new InvalidArgumentError(`Expected a whole number from ${minimum} to ${maximum}.`);
    }
    return value;
  };
}

function existingPath(text: string): string {
  const path = resolve(inHomeDirectory(text));
  if (!existsSync(path)) throw new InvalidArgumentError("It does not exist.");
  return path;
}

const existingPaths = (text: string, before: string[] = []): string[] => [...before, existingPath(text)];

export function upDefinition(): Command {
  const instances = wholeNumber(0, 99);
  return new Command("moldau up")
    .description("Runs a local cluster: all roles in one process, or each role instance in a separate process.")
    .option("-d, --detach", "run in the background, and return when the cluster is ready; see moldau down", false)
    .option("--split", "run each role instance as a separate process", false)
    .addOption(new Option("--controllers <n>", "controllers: 1, 3 or 5").argParser(wholeNumber(1, 5)).default(1))
    .addOption(
      new Option("--brokers <n>", "storage brokers, node ids 1…n; auto: a process for each processor core")
        .argParser((text) => (text === "auto" ? text : wholeNumber(1, BROKERS_MAX)(text)))
        .default(1),
    )
    .addOption(new Option("--coordinators <n>", "group coordinators").argParser(wholeNumber(1, 99)).default(1))
    .addOption(
      new Option("--gateways <n>", "protocol gateways (with --advertise ports)").argParser(instances).default(1),
    )
    .option(
      "--secure",
      "create a cluster with TLS, authentication and ACLs; the option is not needed on later starts",
      false,
    )
    .option(
      "--restore",
      "create the cluster from the bucket of its tiered storage, and fence the former cluster",
      false,
    )
    .option(
      "--read-only",
      "with --restore: change nothing in the bucket, so that the former cluster can keep running",
      false,
    )
    .option("--force", "with --restore: take the bucket even if the former cluster is running", false)
    .option("--data <dir>", "data directory", "./data")
    .addOption(
      new Option("--port <p>", "bootstrap port; 0 lets the system choose")
        .argParser(wholeNumber(0, 65535))
        .default(9092),
    )
    .addOption(
      new Option("--admin-port <p>", "port of the console, /readyz, /livez and /metrics")
        .argParser(wholeNumber(0, 65535))
        .default(9644),
    )
    .option(
      "--registry-port <p>",
      "port of the schema registry: 8081, or a free port if --port is changed",
      wholeNumber(0, 65535),
    )
    .option("--serve-tenants", "the schema registry serves the users of tenants too; needs --secure", false)
    .option(
      "--rest-port <p>",
      "port of the REST proxy: 8082, or a free port if --port is changed",
      wholeNumber(0, 65535),
    )
    .option(
      "--sql-port <p>",
      "port of the SQL server: 8088, or a free port if --port is changed",
      wholeNumber(0, 65535),
    )
    .option(
      "--postgres-port <p>",
      "port of the SQL server for psql and other PostgreSQL clients: none",
      wholeNumber(0, 65535),
    )
    .option("--sql-functions <dir>", "folder with SQL functions in TypeScript or JavaScript", existingPath)
    .option(
      "--sql-memory <MiB>",
      "heap limit of the SQL server's process: a quarter of the memory, from 256 to 4096",
      wholeNumber(64, 1_048_576),
    )
    .option(
      "--connect-port <p>",
      "port of Connect's REST API: 8083, or a free port if --port is changed",
      wholeNumber(0, 65535),
    )
    .option("--connect-allow <dir>", "folder in which connectors may read and write files; repeat it", existingPaths)
    .option("--connect-plugins <dir>", "folder with your own connectors and transforms; repeat it", existingPaths)
    .option(
      "--connect-config <file>",
      "further keys of the Connect worker, as in connect-distributed.properties",
      existingPath,
    )
    .option("--no-registry", "do not start the schema registry")
    .option("--no-rest", "do not start the REST proxy")
    .option("--no-sql", "do not start the SQL server")
    .option("--no-connect", "do not start the Connect worker")
    .option(
      "--http-host <address>",
      "address on which the HTTP services listen; the cluster must also listen there",
      "127.0.0.1",
    )
    .addOption(
      new Option(
        "--advertise <policy>",
        "self: clients connect to the brokers; ports: clients connect to gateways (default with --split)",
      ).choices(["self", "ports"]),
    )
    .option("--racks <names>", "racks (broker.rack) to assign to the brokers and gateways in turn, e.g. a,b,c")
    .addOption(
      new Option("--restart <when>", "whether to restart a process that has died")
        .choices(["always", "never"])
        .default("always"),
    )
    .option("-o, --option <key=value...>", "configuration for all roles, e.g. -o num.partitions=3")
    .option("--config <file>", "configuration file for all roles: .properties or YAML")
    .option("--apply <path...>", "files or folders for moldau apply, which are applied before the cluster is ready")
    .option("--secrets <dir>", "with --apply: the folder with secrets (default: secrets in the data directory)")
    .option("--strict", "fail at startup on unknown or duplicate keys", false)
    .addHelpText(
      "after",
      `
Examples:
  moldau up                                      one process, bootstrap 127.0.0.1:9092, data in ./data
  moldau up --detach                             in the background, until moldau down
  moldau up --secure                             TLS, an administrator, and client files in ./data/security/admin
  moldau up --postgres-port 5432                 psql and Grafana can query SQL views
  moldau up --split --brokers 3 --gateways 2     each role in a separate process
  moldau up --brokers auto                       one broker process for each core
  moldau up --port 19092 -o num.partitions=6     another port, six partitions for new topics`,
    );
}

/**
 * Parses the arguments of `moldau up`; undefined after help was printed.
 * @throws UsageError with one line that says what to do
 */
export function parseUpArguments(args: readonly string[]): UpArguments | undefined {
  const command = upDefinition();
  if (!parseCommand(command, args, (message) => new UsageError(message))) return undefined;
  const given = command.opts<{
    detach: boolean;
    split: boolean;
    controllers: number;
    brokers: number | "auto";
    coordinators: number;
    gateways: number;
    data: string;
    port: number;
    adminPort: number;
    registry: boolean;
    registryPort?: number;
    serveTenants: boolean;
    rest: boolean;
    restPort?: number;
    sql: boolean;
    sqlPort?: number;
    postgresPort?: number;
    sqlFunctions?: string;
    sqlMemory?: number;
    connect: boolean;
    connectPort?: number;
    connectAllow?: string[];
    connectPlugins?: string[];
    connectConfig?: string;
    httpHost: string;
    advertise?: "self" | "ports";
    racks?: string;
    restart: "always" | "never";
    option?: string[];
    config?: string;
    apply?: string[];
    secrets?: string;
    strict: boolean;
    secure: boolean;
    restore: boolean;
    readOnly: boolean;
    force: boolean;
  }>();
  if ((given.readOnly || given.force) && !given.restore)
    throw new UsageError(`${given.force ? "--force" : "--read-only"} needs --restore`);
  if (given.readOnly && given.force) throw new UsageError("--read-only never takes the bucket; remove --force");
  if (given.postgresPort !== undefined && !given.sql)
    throw new UsageError("--postgres-port needs the SQL server; remove --no-sql");
  if (given.serveTenants && !given.registry)
    throw new UsageError("--serve-tenants needs the schema registry; remove --no-registry");
  const isAuto = given.brokers === "auto";
  const dataDir = resolve(inHomeDirectory(given.data));
  const stored = storedNodeCounts(dataDir);
  const notes: string[] = [];
  // A data directory with more nodes than wanted decides their number, unless the user has given one explicitly.
  const countOf = (nodes: keyof typeof stored, wanted: number): number => {
    if (stored[nodes] <= wanted) return wanted;
    const isGiven = command.getOptionValueSource(nodes) === "cli" && given[nodes] !== "auto";
    const effect = isGiven
      ? `, but --${nodes} ${wanted} starts fewer; the cluster may wait for the others`
      : ", so all of them start";
    notes.push(`the data directory has ${stored[nodes]} ${nodes}${effect}`);
    return isGiven ? wanted : stored[nodes];
  };
  const brokers = countOf(
    "brokers",
    given.brokers === "auto" ? Math.min(BROKERS_MAX, automaticProcessCount()) : given.brokers,
  );
  const split = given.split || (isAuto && brokers > 1);
  const hasStandaloneGateways = (split && !isAuto) || given.gateways > 1;
  return {
    split,
    controllers: countOf("controllers", given.controllers),
    notes,
    brokers,
    coordinators: given.coordinators,
    gateways: given.gateways,
    dataDir,
    port: given.port,
    detach: given.detach,
    apply: (given.apply ?? []).map((path) => inHomeDirectory(path)),
    secretsDir: given.secrets && inHomeDirectory(given.secrets),
    adminPort: given.adminPort,
    http: {
      host: given.httpHost,
      registry: given.registry && given.registryPort,
      rest: given.rest && given.restPort,
      sql: given.sql && given.sqlPort,
      needsSql: given.postgresPort !== undefined,
      connect: given.connect && given.connectPort,
    },
    servesTenants: given.serveTenants,
    sql: { functionsDir: given.sqlFunctions, memoryMb: given.sqlMemory, postgresPort: given.postgresPort },
    connect: { allowedPaths: given.connectAllow, pluginPaths: given.connectPlugins, configFile: given.connectConfig },
    advertise: given.advertise ?? (hasStandaloneGateways ? "ports" : "self"),
    racks: given.racks?.split(",").filter(Boolean) ?? [],
    restart: given.restart,
    configFile: given.config,
    strict: given.strict,
    secure: given.secure,
    restore: given.restore,
    readOnly: given.readOnly,
    force: given.force,
    overrides: new Map((given.option ?? []).map(splitOption)),
  };
}
