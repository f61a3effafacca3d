import { readFileSync } from "node:fs";
import { Command } from "commander";
import type { Uuid } from "@moldau/base";
import { ConfigError, loadConfig, type LoadedConfig, loadStorageConfig } from "@moldau/config";
import { clusterFeatures, isOwnFeature, record } from "@moldau/metadata";
import type { Output } from "../dump/dump-command";
import { OfflineError } from "../errors";
import { parseCommand } from "../parse-command";
import { formatDirectories } from "./format-directories";
import { readScramArgument } from "./scram-argument";

export interface StorageEnvironment extends Output {
  readonly newUuid: () => Uuid;
  readonly randomBytes: (length: number) => Uint8Array;
  readonly nowMs: () => number;
}

interface FormatFlags {
  config?: string;
  clusterId?: string;
  addScram: string[];
  ignoreFormatted: boolean;
  feature: string[];
  initialControllers?: string | false;
}

const METADATA_VERSION = "metadata.version";
const KRAFT_VERSION = "kraft.version";

const collect = (value: string, before: string[]) => [...before, value];

const help = `Prepares the directories of a node before its first start, like kafka-storage. The controllers of a new cluster need this step.

Usage: moldau kafka-storage format -c FILE -t ID [options]       record the cluster and node ids, and add initial users
       moldau kafka-storage random-uuid                          print a new id

See moldau kafka-storage format --help.
`;

/**
 * `moldau kafka-storage`, after Kafka's tool. Formatting lets controllers create a cluster, and adds the accounts that have to
 * exist before any client can authenticate (KIP-900). @throws OfflineError with one line that says what to do
 */
export async function storageCommand(args: readonly string[], environment: StorageEnvironment): Promise<void> {
  const [command, ...rest] = args.flatMap(fromFile);
  const say = (line: string) => environment.out.write(`${line}\n`);
  if (command === "format") {
    const flags = formatFlags(rest);
    if (flags !== undefined) format(flags, environment, say);
  } else if (command === "random-uuid") say(environment.newUuid());
  else if (command === undefined || command === "--help" || command === "-h") environment.out.write(help);
  else
    throw new OfflineError(
      `kafka-storage needs format or random-uuid instead of '${command}'; see moldau kafka-storage --help`,
    );
  await Promise.resolve();
}

/** As for Kafka's tool, `@FILE` stands for the lines of a file: other users of the machine see the arguments of a process. */
function fromFile(argument: string): string[] {
  if (!argument.startsWith("@")) return [argument];
  try {
    return readFileSync(argument.slice(1), "utf8")
      .replace(/\r?\n$/, "")
      .split(/\r?\n/);
  } catch (error) {
    throw new OfflineError(`${argument}: the argument file cannot be read (${(error as Error).message})`);
  }
}

/** Returns undefined after help was printed. */
function formatFlags(args: readonly string[]): FormatFlags | undefined {
  const command = new Command("moldau kafka-storage format")
    .description(
      "Records the cluster id and node id in a node's directories, with the initial settings of a new cluster.",
    )
    .option("-c, --config <file>", "REQUIRED: the node's configuration, such as server.properties")
    .option("-t, --cluster-id <id>", "REQUIRED: the cluster id, which is the same on all nodes")
    .option("-S, --add-scram <account>", "'SCRAM-SHA-256=[name=alice,password=secret]'; may be repeated", collect, [])
    .option("-g, --ignore-formatted", "skip directories that are already formatted", false)
    .option("-f, --feature <name=level>", "initial level of a feature; may be repeated", collect, [])
    .option(
      "-r, --release-version <version>",
      "accepted for compatibility; a new cluster uses the latest feature levels, unless --feature is given",
    )
    .option("-I, --initial-controllers <id@host:port:directory,...>", "the initial controllers of the cluster")
    .option("-N, --no-initial-controllers", "this node joins an existing controller quorum")
    .option("-s, --standalone", "this controller is the only initial voter")
    .addHelpText(
      "after",
      `
An argument @FILE stands for the lines of that file, which keeps passwords out of the process list.

Example: the first administrator, on each controller
  moldau kafka-storage format -c server.properties -t ID --add-scram 'SCRAM-SHA-512=[name=admin,password=secret]'`,
    );
  if (!parseCommand(command, args, (message) => new OfflineError(message))) return undefined;
  return command.opts<FormatFlags>();
}

function format(flags: FormatFlags, environment: StorageEnvironment, say: (line: string) => void): void {
  const { clusterId, config: file } = flags;
  if (file === undefined) throw new OfflineError("--config is missing; name the configuration file of the node");
  // Kafka accepts any text as a cluster id.
  if (!clusterId?.trim())
    throw new OfflineError("--cluster-id is missing; moldau kafka-storage random-uuid generates one");
  const config = read(file);
  if (!config.isSet("node.id")) throw new OfflineError(`${file}: node.id is missing`);
  const accounts = flags.addScram.map((each) => readScramArgument(each, environment.randomBytes));
  const levels = levelsOf(flags.feature);
  const features = [...levels].map(([name, featureLevel]) => record("FeatureLevelRecord", { name, featureLevel }));
  const metadataDirectory = config.list("metadata.log.dir")[0] ?? "";
  const directories = directoriesToFormat(config, metadataDirectory);
  if (directories.length === 0) return say("This node stores nothing, so it has no directory to format.");
  const fresh = formatDirectories({
    directories,
    metadataDirectory,
    clusterId,
    nodeId: config.number("node.id"),
    records: [...features, ...accounts],
    ignoreFormatted: flags.ignoreFormatted,
    newUuid: environment.newUuid,
    nowMs: environment.nowMs(),
  });
  const level = levels.get(METADATA_VERSION);
  for (const directory of fresh) {
    const kind = directory === metadataDirectory ? "metadata" : "data";
    say(`Formatting ${kind} directory ${directory} with ${METADATA_VERSION} ${level}.`);
  }
  if (fresh.length === 0) say("All of the log directories are already formatted.");
  if (!fresh.includes(metadataDirectory) && accounts.length > 0)
    say("No user was added: to add users to an existing cluster, use moldau user create.");
  for (const problem of startProblems(file)) environment.err.write(`warning: the node would not start: ${problem}\n`);
  if (typeof flags.initialControllers === "string") {
    const voters = flags.initialControllers.split(",").map((each) => each.replace(/:[A-Za-z0-9_-]{22}$/, ""));
    say(`Start the controllers with moldau.controller.initial.voters=${voters.join(",")}`);
  }
}

/** Returns the directories that the file names, and the default ones only if a role of the node uses them. */
function directoriesToFormat(config: LoadedConfig, metadataDirectory: string): string[] {
  const mayHave = (role: string) => !config.isSet("process.roles") || config.list("process.roles").includes(role);
  const hasLogDirs = mayHave("broker") || config.isSet("log.dirs") || config.isSet("log.dir");
  const hasMetadata = hasLogDirs || mayHave("controller") || config.isSet("metadata.log.dir");
  return [
    ...new Set([...(hasLogDirs ? config.list("log.dirs") : []), ...(hasMetadata ? [metadataDirectory] : [])]),
  ].sort();
}

function read(file: string): LoadedConfig {
  try {
    return loadStorageConfig(file, process.env);
  } catch (error) {
    if (error instanceof ConfigError) throw new OfflineError(error.message);
    throw new OfflineError(`${file} cannot be read: ${(error as Error).message}`);
  }
}

/** Scripts often complete a file after formatting, so what would prevent the start is only a warning. */
function startProblems(file: string): string[] {
  try {
    loadConfig({ file, env: process.env });
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.message.split("\n");
    throw error;
  }
}

/** The levels that the cluster begins with. It omits kraft.version, which the quorum decides, and Moldau's own features. */
function levelsOf(given: readonly string[]): ReadonlyMap<string, number> {
  const levels = new Map([...clusterFeatures].map(([name, { initial }]) => [name, initial]));
  for (const text of given) {
    const [, name = "", level = ""] = /^([^=]+)=(\d+)$/.exec(text.trim()) ?? [];
    const range = clusterFeatures.get(name);
    if (range === undefined)
      throw new OfflineError(`--feature ${text}: expected FEATURE=LEVEL with a feature that this release supports`);
    if (Number(level) < range.min || Number(level) > range.max) {
      throw new OfflineError(`--feature ${text}: the level must be from ${range.min} to ${range.max}`);
    }
    levels.set(name, Number(level));
  }
  return new Map([...levels].filter(([name, level]) => level > 0 && name !== KRAFT_VERSION && !isOwnFeature(name)));
}
