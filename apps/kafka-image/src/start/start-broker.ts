// Starts Moldau in a container that was configured for a Kafka image. It reads the user's settings, adds those that the Kafka
// image would have derived, and runs `moldau server` with the additions as -o options.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { joinDirectories, loadConfig } from "@moldau/config";
import { formatOnce, onReady } from "@moldau/container";
import { brokerVariablesOfDebezium } from "../decide/debezium";
import { type Given, Rejection, type Settings } from "../decide/given";
import { kraftSettings, modeOf, VOTERS } from "../decide/kraft-node";
import { sortVariables } from "../decide/variables";
import { variablesOfCommands } from "../decide/wurstmeister";
import { zooKeeperSettings } from "../decide/zookeeper-node";
import { type Node, readNode, storedIdentity } from "./read-node";
import { runMoldau, say } from "./run-moldau";

const BITNAMI_INIT_SCRIPTS = "/docker-entrypoint-initdb.d";

/** Starts a broker or controller. The arguments are those of `kafka-server-start`: `[FILE] [--override key=value]…`. */
export async function startBroker(args: string[]): Promise<void> {
  const { file, overrides } = parseStartArguments(args);
  Object.assign(process.env, brokerVariablesOfDebezium(process.env));
  Object.assign(process.env, variablesOfCommands(process.env, outputOfCommand));
  const node = readNode(file, overrides);
  const { given } = node;
  const { ignored, removed, logLevel } = sortVariables(process.env);
  const zooKeeperKeys = node.keysOfFile.filter((key) => key.startsWith("zookeeper."));
  const unused = [...ignored, ...zooKeeperKeys.filter((key) => key !== "zookeeper.connect")];
  if (unused.length > 0) say(`Moldau needs no Java, keeps no data in ZooKeeper, and ignores ${unused.join(", ")}.`);
  for (const [key, value] of node.moved) say(`No volume is mounted for ${key}, so the data is in ${value}.`);
  if (!storedIdentity(node.metadataDir).hasMetadata) runInitScripts();

  const meets = modeOf(given) === "ZooKeeper" && !given.settings.has(VOTERS);
  const meeting = meets ? await import("./replace-zookeeper.js") : undefined;
  const replacement = await meeting?.replaceZooKeeper(node, metadataDirOf(node, overrides));
  const completed = replacement?.settings ?? completeSettings(given);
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
  onReady(() => void Promise.resolve(replacement?.finishStart()).then(() => say(readyLineOfKafka(nodeId))));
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

function completeSettings(given: Given): Settings {
  switch (modeOf(given)) {
    case "Moldau":
      return new Map();
    case "KRaft":
      return kraftSettings(given);
    case "ZooKeeper":
      return zooKeeperSettings(given, undefined);
  }
}

function outputOfCommand(variable: string): string {
  const { status, stdout } = spawnSync("bash", ["-c", process.env[variable]!], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const output = String(stdout).trim();
  if (status === 0 && output !== "") return output;
  throw new Rejection(`${variable} gave no value (status ${status}); the image has hostname, curl, wget, sed and awk`);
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
