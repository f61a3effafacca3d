// The commands with which Confluent's images wait for a service: `cub` and `dub`, which are `ub` from version 8 on.
// Source: cub.py and dub.py of confluent-docker-utils, and ub.go of cp-docker-utils.
import { accessSync, constants, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { Argument, Command, InvalidArgumentError, Option } from "commander";
import { formatAddress, parseProperties, timerMs } from "@moldau/base";
import { Rejection } from "../decide/given";
import { type HttpRequest, openConnection, reasonOf, statusOf } from "./probes";

const RETRY_MS = 250;
const ATTEMPT_MS = 5_000;

/** The path that responds once a service is ready. */
const HTTP_SERVICES = {
  "sr-ready": { title: "a schema registry", path: "/config" },
  "kr-ready": { title: "a REST proxy", path: "/topics" },
  "connect-ready": { title: "a Connect worker", path: "/" },
  "ksql-server-ready": { title: "a SQL server", path: "/info" },
  "control-center-ready": { title: "Control Center", path: "/" },
};

const { F_OK, R_OK, W_OK, X_OK } = constants;
const PATH_MODES = { existence: F_OK, exists: F_OK, readable: R_OK, writable: W_OK, executable: X_OK };

interface KafkaOptions {
  bootstrapServers?: string;
  bootstrap_broker_list?: string;
  zookeeperConnect?: string;
  zookeeper_connect?: string;
  config?: string;
  security?: string;
}

interface HttpOptions {
  secure?: true;
  ignoreCert?: true;
  ignore_cert?: true;
  username?: string;
  password?: string;
}

const SECONDS = ["<seconds>", "time limit", parseSeconds] as const;

/** @throws Rejection if the service is not ready in time, or a check fails */
export async function utilityBelt(name: string, args: readonly string[]): Promise<void> {
  const program = new Command(name).description("Waits for a service, and exits with status 1 if it is not ready.");
  withKafkaOptions(program.command("kafka-ready"))
    .description("wait until the cluster has this number of brokers")
    .argument("<brokers>", "number of brokers", parseCount)
    .argument(...SECONDS)
    .action(waitForBrokers);
  program
    .command("zk-ready <connect>")
    .description("wait until ZooKeeper responds")
    .argument(...SECONDS)
    .action(waitForZooKeeper);
  addHttpCommands(program);
  program
    .command("wait <host> <port>")
    .description("wait until a port accepts connections")
    .argument(...SECONDS)
    .action((host: string, port: string, timeoutMs: number) =>
      retry(timeoutMs, async () => void (await openConnection(host, Number(port), ATTEMPT_MS)).destroy()),
    );
  addChecks(program);
  program.addHelpText("after", `\nExample:\n  ${name} kafka-ready -b kafka:9092 1 60`);
  await program.parseAsync(args, { from: "user" });
}

/** The hidden options are the spellings of `cub`. */
function withKafkaOptions(command: Command): Command {
  return command
    .option("-b, --bootstrap-servers <host:port,...>", "bootstrap servers")
    .option("-z, --zookeeper-connect <host:port>", "zookeeper.connect of the brokers")
    .option("-c, --config <file>", "properties of the client")
    .option("-s, --security <protocol>", "security protocol, unless the properties name one")
    .addOption(new Option("--bootstrap_broker_list <host:port,...>").hideHelp())
    .addOption(new Option("--zookeeper_connect <host:port>").hideHelp());
}

function addHttpCommands(program: Command): void {
  for (const [name, { title, path }] of Object.entries(HTTP_SERVICES)) {
    const command = program
      .command(`${name} <host> <port>`)
      .description(`wait for ${title}`)
      .argument(...SECONDS)
      .option("--secure", "use TLS")
      .option("--ignore-cert", "do not verify the server's certificate")
      .option("--username <name>", "user for basic authentication")
      .option("--password <password>", "password of that user")
      .addOption(new Option("--ignore_cert").hideHelp())
      .action((host: string, port: string, timeoutMs: number, options: HttpOptions) => {
        const url = `${options.secure ? "https" : "http"}://${formatAddress(host, Number(port))}${path}`;
        const auth = options.username && `${options.username}:${options.password ?? ""}`;
        return waitForUrl({ url, auth, isInsecure: options.ignoreCert ?? options.ignore_cert }, timeoutMs);
      });
    // The original has these options too. The proxy's list of topics already shows that it has reached the cluster.
    if (name === "kr-ready") withKafkaOptions(command);
  }
  program
    .command("http-ready <url>")
    .description("wait until a URL responds with success")
    .argument(...SECONDS)
    .action((url: string, timeoutMs: number) => waitForUrl({ url }, timeoutMs));
}

function addChecks(program: Command): void {
  program
    .command("ensure <variable...>")
    .alias("ensure-atleast-one")
    .description("fail unless one of the variables is set")
    .action((names: string[]) => {
      if (!names.some((name) => process.env[name])) throw new Rejection(`${names.join(" or ")} is required`);
    });
  program
    .command("path <path>")
    .description("fail unless the path allows the operation")
    .addArgument(new Argument("<operation>").choices(Object.keys(PATH_MODES)))
    .action((path: string, operation: keyof typeof PATH_MODES) => accessSync(path, PATH_MODES[operation]));
  program
    .command("listeners <advertised>")
    .description("print the listeners for these advertised listeners")
    .action((advertised: string) => console.log(advertised.replaceAll(/:\/\/[^,]*:/g, "://0.0.0.0:")));
}

function parseSeconds(text: string): number {
  if (!/^\d+(\.\d+)?s?$/.test(text)) throw new InvalidArgumentError("It must be a number of seconds.");
  return parseFloat(text) * 1_000;
}

function parseCount(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("It must be a whole number.");
  return Number(text);
}

async function waitForZooKeeper(connect: string, timeoutMs: number): Promise<void> {
  using store = (await import("../zookeeper/record-store.js")).openRecordStore(connect);
  await retry(timeoutMs, async () => void (await store.read()));
}

async function waitForBrokers(count: number, timeoutMs: number, options: KafkaOptions): Promise<void> {
  const entries = options.config === undefined ? [] : parseProperties(readFileSync(options.config, "utf8"));
  const properties = new Map(entries.map(({ key, value }) => [key, value.trim()]));
  if (options.security && !properties.has("security.protocol")) properties.set("security.protocol", options.security);
  const connect = options.zookeeperConnect ?? options.zookeeper_connect;
  const named = options.bootstrapServers ?? options.bootstrap_broker_list ?? properties.get("bootstrap.servers");
  const servers =
    named ?? (connect && (await (await import("../zookeeper/clients.js")).findBrokers(connect, timeoutMs)));
  if (!servers) throw new Rejection("name the bootstrap servers with -b");
  const { createAdmin, optionsFromProperties } = await import("@moldau/client");
  const bootstrap = servers.split(",").map((server) => server.trim().replace(/^\w+:\/\//, ""));
  const security = await optionsFromProperties(properties);
  await using admin = createAdmin({ ...security, bootstrap, timeoutMs: Math.min(ATTEMPT_MS, timeoutMs) });
  await retry(timeoutMs, async () => {
    const { nodes } = await admin.describeCluster();
    if (nodes.length < count) throw new Error(`the cluster has ${nodes.length} of ${count} brokers`);
  });
}

function waitForUrl(request: HttpRequest, timeoutMs: number): Promise<void> {
  return retry(timeoutMs, async () => {
    const status = await statusOf(request, ATTEMPT_MS);
    if (status >= 300) throw new Error(`${request.url} returned ${status}`);
  });
}

async function retry(timeoutMs: number, attempt: () => Promise<void>): Promise<void> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await delay(timerMs(RETRY_MS))) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() >= deadlineMs)
        throw new Rejection(`not ready after ${timeoutMs / 1_000} s: ${reasonOf(error)}`);
    }
  }
}
