// Starts Moldau in a container that was configured for a Kafka image. It reads the user's settings, adds those that the Kafka
// image would have derived, and runs `moldau server` with the additions as -o options.
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { randomUuid, splitAddress } from "@moldau/base";
import { joinDirectories, loadConfig } from "@moldau/config";
import { formatOnce, onReady } from "@moldau/container";
import { type Ensemble, ensembleOf, isLocal } from "../decide/ensemble";
import { nodeIdOf, Rejection, type Settings } from "../decide/given";
import { kraftSettings, modeOf, VOTERS } from "../decide/kraft-node";
import { sortVariables } from "../decide/variables";
import {
  expectsOtherBrokers,
  interBrokerAddress,
  interBrokerHost,
  isReachedById,
  zooKeeperSettings,
} from "../decide/zookeeper-node";
import { containerName } from "./container-name";
import { findCluster } from "./find-cluster";
import { readLocation } from "./read-location";
import { type Node, readNode, storedIdentity } from "./read-node";
import { runMoldau, say } from "./run-moldau";

const BITNAMI_INIT_SCRIPTS = "/docker-entrypoint-initdb.d";

/** Starts a broker or controller. The arguments are those of `kafka-server-start`: `[FILE] [--override key=value]…`. */
export async function startBroker(args: string[]): Promise<void> {
  const { file, overrides } = parseStartArguments(args);
  const node = readNode(file, overrides);
  const { given } = node;
  const { ignored, removed, logLevel } = sortVariables(process.env);
  const zooKeeperKeys = node.keysOfFile.filter((key) => key.startsWith("zookeeper."));
  const unused = [...ignored, ...zooKeeperKeys.filter((key) => key !== "zookeeper.connect")];
  if (unused.length > 0) say(`Moldau needs neither Java nor ZooKeeper, and ignores ${unused.join(", ")}.`);
  for (const [key, value] of node.moved) say(`No volume is mounted for ${key}, so the data is in ${value}.`);
  if (!storedIdentity(node.metadataDir).hasMetadata) runInitScripts();

  const completed = await completeSettings(node);
  const defaults = new Map([
    ["log.dirs", joinDirectories(node.logDirs)],
    ["moldau.auto.create.topics.describe", "true"],
  ]);
  if (logLevel !== undefined) defaults.set("moldau.log.level", logLevel);
  const settings = new Map([
    ...overrides,
    ...[...defaults].filter(([key]) => !given.settings.has(key)),
    ...node.moved,
    ...completed,
  ]);

  for (const name of removed) delete process.env[name];
  const nodeId = settings.get("node.id") ?? given.settings.get("node.id") ?? given.settings.get("broker.id") ?? 1;
  onReady(() => say(readyLineOfKafka(nodeId)));
  // Unchanged settings are not passed as options, so that the server's errors name the user's variable as their origin.
  const changed = [...settings].filter(([key, value]) => overrides.has(key) || given.settings.get(key) !== value);
  // An empty value cancels a key of the file.
  const withdrawn = zooKeeperKeys.map((key) => [key, ""] as const);
  const added = new Map([...changed, ...withdrawn]);
  if (settings.get("process.roles") !== "broker") formatOnce([metadataDirOf(node, added)]);
  const options = [...added].flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  runMoldau(["server", ...(node.file === undefined ? [] : ["--config", node.file]), ...options]);
}

/** The metadata directory, with any reference to a config provider resolved as the server will resolve it. */
function metadataDirOf({ metadataDir, file }: Node, overrides: Settings): string {
  if (!metadataDir.includes("${")) return metadataDir;
  return loadConfig({ file, env: process.env, overrides }).list("metadata.log.dir")[0]!;
}

/** Testcontainers and many scripts wait for one of these texts in the log. */
function readyLineOfKafka(nodeId: number | string): string {
  return (
    "Moldau is ready. In Kafka's words: Transitioning from RECOVERY to RUNNING; Kafka Server started; " +
    `[KafkaServer id=${nodeId}] started (kafka.server.KafkaServer)`
  );
}

function parseStartArguments(args: string[]): { file: string | undefined; overrides: Settings } {
  const options = { override: { type: "string", multiple: true } } as const;
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true, strict: false });
  const pairs = [values.override ?? []].flat().map((pair) => /^([^=]+)=(.*)$/s.exec(String(pair)));
  const hasOtherOptions = Object.keys(values).some((name) => name !== "override");
  if (hasOtherOptions || positionals.length > 1 || pairs.includes(null)) {
    throw new Rejection("usage: kafka-server-start [FILE] [--override key=value]…; moldau server has more options");
  }
  return { file: positionals[0], overrides: new Map(pairs.map((pair) => [pair![1]!, pair![2]!])) };
}

function completeSettings(node: Node): Settings | Promise<Settings> {
  switch (modeOf(node.given)) {
    case "Moldau":
      return new Map();
    case "KRaft":
      return kraftSettings(node.given);
    case "ZooKeeper":
      return replaceZooKeeper(node);
  }
}

/**
 * Returns the settings of a broker that was configured for ZooKeeper. Unless the user has listed the controllers, it first
 * finds the other brokers with the same `zookeeper.connect` (the ensemble), and creates or joins their cluster.
 */
async function replaceZooKeeper({ given: read, metadataDir }: Node): Promise<Settings> {
  if (read.settings.has(VOTERS)) return zooKeeperSettings(read, undefined);
  const ensemble = ensembleOf(read.settings.get("zookeeper.connect")!);
  // A container's id changes when it is recreated, so other brokers get its name instead.
  const lastingName = !isLocal(ensemble) && isReachedById(read) ? await containerName() : undefined;
  const given = { ...read, hostName: lastingName ?? read.hostName };
  const stored = storedIdentity(metadataDir);
  const random = { next: () => randomBytes(4).readUInt32BE() / 2 ** 32 };
  const expectsOthers = expectsOtherBrokers(given);
  const { location, resolved, mayMissOthers } = await readLocation(ensemble, interBrokerHost(given), expectsOthers);
  const self = {
    token: randomUuid(random),
    nodeId: nodeIdOf(given) ?? stored.nodeId,
    // As in Kafka with ZooKeeper, CLUSTER_ID has no effect. A random id tells two new clusters apart.
    clusterId: stored.clusterId ?? randomUuid(random),
    hasMetadata: stored.hasMetadata,
    expectsOthers,
    mayMissOthers,
    address: interBrokerAddress(given),
  };
  const membership = await findCluster(resolved, self, location);
  const { kind, nodeId, clusterId } = membership;
  const verb = { create: "creates", join: "joins", resume: "returns to" }[kind];
  say(`Broker ${nodeId} ${verb} cluster ${clusterId}, with a controller in place of ZooKeeper.`);
  const settings = zooKeeperSettings(given, membership);
  openPortOfEmbeddedZooKeeper(ensemble);
  return settings;
}

/** Testcontainers for Node writes this file for a ZooKeeper in the broker's container. Before version 12, it waits for that port. */
function openPortOfEmbeddedZooKeeper(ensemble: Ensemble): void {
  if (!isLocal(ensemble) || !existsSync("zookeeper.properties")) return;
  const server = createServer((socket) => socket.destroy());
  server.on("error", ({ message }) => say(`ZooKeeper's port stays closed: ${message}`));
  server.listen(splitAddress(ensemble[0]!).port).unref();
}

/** Bitnami's image runs these scripts before its first start. Source: kafka_custom_init_scripts in libkafka.sh. */
function runInitScripts(): void {
  const names = existsSync(BITNAMI_INIT_SCRIPTS) ? readdirSync(BITNAMI_INIT_SCRIPTS).sort() : [];
  for (const script of names.filter((name) => name.endsWith(".sh")).map((name) => join(BITNAMI_INIT_SCRIPTS, name))) {
    say(`Running ${script}.`);
    const { status } = spawnSync("bash", [script], { stdio: "inherit" });
    if (status !== 0) throw new Rejection(`${script} failed with status ${status}`);
  }
}
