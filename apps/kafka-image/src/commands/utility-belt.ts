// The commands with which Confluent's images wait for a service: `cub` and `dub`, which are `ub` from version 8 on.
// Source: cub.py and dub.py of confluent-docker-utils.
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { Command, InvalidArgumentError } from "commander";
import { formatAddress, parseProperties, timerMs } from "@moldau/base";
import { ensembleOf } from "../decide/ensemble";
import { Rejection } from "../decide/given";
import { findBroker } from "../start/find-cluster";
import { parseSeconds } from "./network-tools";
import { openConnection, reasonOf, send } from "./probes";

const RETRY_MS = 250;
const ATTEMPT_MS = 5_000;

/** The path that responds once a service is ready. */
const HTTP_SERVICES = {
  "sr-ready": { title: "a schema registry", path: "/config" },
  "kr-ready": { title: "a REST proxy", path: "/topics" },
  "connect-ready": { title: "a Connect worker", path: "/" },
  "ksql-server-ready": { title: "a SQL server", path: "/info" },
};

interface KafkaOptions {
  bootstrap_broker_list?: string;
  zookeeper_connect?: string;
  config?: string;
}

/** @throws Rejection if the service is not ready in time */
export async function utilityBelt(name: string, args: readonly string[]): Promise<void> {
  const program = new Command(name).description("Waits for a service, and exits with status 1 if it is not ready.");
  const subcommand = (command: string, ...names: string[]) =>
    names.reduce((each, argument) => each.argument(`<${argument}>`), program.command(command));
  const seconds = ["<seconds>", "time limit", parseSeconds] as const;
  subcommand("kafka-ready")
    .description("wait until the cluster has this number of brokers")
    .argument("<brokers>", "number of brokers", parseCount)
    .argument(...seconds)
    .option("-b, --bootstrap_broker_list <host:port,...>", "bootstrap servers")
    .option("-z, --zookeeper_connect <host:port>", "zookeeper.connect of the brokers")
    .option("-c, --config <file>", "properties of the client")
    .action(waitForBrokers);
  subcommand("zk-ready", "connect", "seconds")
    .description("succeed, because the brokers of this image need no ZooKeeper")
    .action(() => console.log("The brokers of this image need no ZooKeeper."));
  for (const [command, { title, path }] of Object.entries(HTTP_SERVICES)) {
    subcommand(command, "host", "port")
      .description(`wait for ${title}`)
      .argument(...seconds)
      .action((host: string, port: string, timeoutMs: number) =>
        waitForUrl(`http://${formatAddress(host, Number(port))}${path}`, timeoutMs),
      );
  }
  subcommand("http-ready", "url")
    .description("wait until a URL responds with success")
    .argument(...seconds)
    .action(waitForUrl);
  subcommand("wait", "host", "port")
    .description("wait until a port accepts connections")
    .argument(...seconds)
    .action((host: string, port: string, timeoutMs: number) =>
      retry(timeoutMs, async () => void (await openConnection(host, Number(port), ATTEMPT_MS)).destroy()),
    );
  program.addHelpText("after", `\nExample:\n  ${name} kafka-ready -b kafka:9092 1 60`);
  await program.parseAsync(args, { from: "user" });
}

function parseCount(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("It must be a whole number.");
  return Number(text);
}

async function waitForBrokers(count: number, timeoutMs: number, options: KafkaOptions): Promise<void> {
  const entries = options.config === undefined ? [] : parseProperties(readFileSync(options.config, "utf8"));
  const properties = new Map(entries.map(({ key, value }) => [key, value.trim()]));
  const connect = options.zookeeper_connect;
  const named = options.bootstrap_broker_list ?? properties.get("bootstrap.servers");
  const servers = named ?? (connect && (await findBroker(ensembleOf(connect), timeoutMs)));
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

function waitForUrl(url: string, timeoutMs: number): Promise<void> {
  return retry(timeoutMs, async () => {
    const { status } = await send({ url, timeoutMs: ATTEMPT_MS });
    if (status >= 300) throw new Error(`${url} returned ${status}`);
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
