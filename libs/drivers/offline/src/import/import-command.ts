import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  enforcesAcls,
  type ImportPlan,
  type KafkaDirectory,
  kafkaImageOf,
  type KafkaMetadata,
  planImport,
  translate,
} from "@moldau/kafka-import";
import { Command, InvalidArgumentError, Option } from "commander";
import type { Random } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import { CLUSTER_METADATA_DIRECTORY } from "@moldau/segment-store";
import type { Output } from "../dump/dump-command";
import { OfflineError } from "../errors";
import { brokerDefaultsOf } from "./broker-defaults";
import { bytesText, type FileOperations } from "./file-operations";
import { inspectKafkaDirectory } from "./kafka-directory";
import {
  type FileList,
  writeDataDirectory,
  type Progress,
  requireEmpty,
  type SeedQuorum,
  listFiles,
} from "./write-data-directory";
import { readMetadataLog } from "./metadata-log";
import { parseCommand } from "../parse-command";

/** The options of `moldau import`, with defaults. */
export interface ImportArguments {
  readonly kafkaData: readonly string[];
  readonly kafkaConfig?: string;
  readonly dataDir: string;
  readonly dryRun: boolean;
  readonly link: "auto" | "always" | "never";
  readonly controllers: number;
  readonly keepNodeIds: boolean;
  readonly withoutSecurity: boolean;
  readonly unclean: boolean;
  readonly staleReplicas: boolean;
}

/** Ids of the controllers in `moldau up`. */
const FIRST_CONTROLLER_ID = 201;

/** Parses the arguments; undefined after help was printed. @throws OfflineError with one line that says what to do */
export function parseImportArguments(args: readonly string[]): ImportArguments | undefined {
  const command = new Command("moldau import")
    .description(
      "Creates a data directory for `moldau up` from the log directories of a stopped Apache Kafka 4 cluster (KRaft).\n" +
        "Imports topics, records, configuration, quotas, groups, offsets, transactions, users and ACLs. Kafka's directories are not changed.",
    )
    .option("--kafka-data <dir[,dir...]>", "REQUIRED: log.dirs of one or more brokers, and metadata.log.dir", collect)
    .option("--data-dir <dir>", "REQUIRED: the new data directory")
    .option(
      "--kafka-config <file>",
      "a broker's server.properties, for the default retention, the cleanup policy and the super users (default: unlimited retention)",
    )
    .option("--dry-run", "only show what would be done", false)
    .addOption(new Option("--copy", "copy every file").conflicts("link"))
    .addOption(
      new Option(
        "--link",
        "hard-link closed segments instead of copying them (default: clone or link if possible, else copy)",
      ),
    )
    .addOption(
      new Option("--controllers <n>", "controllers of the new cluster: 1, 3 or 5").default(1).argParser((text) => {
        if (!["1", "3", "5"].includes(text)) throw new InvalidArgumentError("A quorum has 1, 3 or 5 controllers.");
        return Number(text);
      }),
    )
    .option("--keep-node-ids", "keep Kafka's node ids instead of 1, 2, 3, … (for `moldau server`)", false)
    .option("--unclean", "accept directories of a broker that was not shut down cleanly", false)
    .option("--stale-replicas", "accept replicas that were not in sync if no in-sync replica is available", false)
    .option("--without-security", "skip ACLs, SCRAM credentials and delegation tokens", false)
    .addHelpText(
      "after",
      `
Directories of one broker become a cluster of one node; directories of n brokers become nodes 1 to n, each with the
replicas in its directories. Replicas on other brokers are dropped.
With links, Kafka and Moldau share the data of closed segments: if one of them truncates a segment, the other loses
the data too. Use --copy to be able to go back to Kafka, or do not start it again.

Examples:
  moldau import --kafka-data /var/lib/kafka/data --data-dir ./data --dry-run
  moldau import --kafka-data /var/lib/kafka/data --kafka-config server.properties --data-dir ./data && moldau up --data ./data
  moldau import --kafka-data b1,b2,b3 --data-dir ./data && moldau up --data ./data --brokers 3`,
    );
  if (!parseCommand(command, args, (message) => new OfflineError(message))) return undefined;
  const given = command.opts<{
    kafkaData?: string[];
    kafkaConfig?: string;
    dataDir?: string;
    dryRun: boolean;
    copy?: boolean;
    link?: boolean;
    controllers: number;
    keepNodeIds: boolean;
    unclean: boolean;
    staleReplicas: boolean;
    withoutSecurity: boolean;
  }>();
  if (given.kafkaData === undefined || given.kafkaData.length === 0) {
    throw new OfflineError("--kafka-data is missing; name the log directories of Kafka; see moldau import --help");
  }
  if (given.dataDir === undefined) {
    throw new OfflineError("--data-dir is missing; name the new data directory; see moldau import --help");
  }
  const { copy, link, dataDir, kafkaData, ...rest } = given;
  const linkUnlessCopied = link === true ? "always" : "auto";
  return {
    ...rest,
    kafkaData,
    dataDir: resolve(dataDir),
    link: copy === true ? "never" : linkUnlessCopied,
  };
}

function collect(text: string, before: readonly string[] = []): string[] {
  // A directory may have a comma in its name.
  if (existsSync(text)) return [...before, text];
  return [...before, ...text.split(",").filter((path) => path !== "")];
}

export interface ImportEnvironment extends Output {
  readonly random: Random;
  readonly seedQuorum: SeedQuorum;
  readonly nowMs: () => number;
  /** File system operations; the real ones by default. */
  readonly operations?: FileOperations;
}

/** `moldau import`. @throws OfflineError with one line that says what is wrong and what to do */
export async function importCommand(args: readonly string[], environment: ImportEnvironment): Promise<void> {
  const given = parseImportArguments(args);
  if (given === undefined) return;
  const say = (line: string) => environment.out.write(`${line}\n`);
  if (!given.dryRun) await requireEmpty(given.dataDir);
  const directories = given.kafkaData.map(inspectKafkaDirectory);
  const image = kafkaImageOf(newestMetadata(directories));
  const inherited = brokerDefaultsOf(image, given.kafkaConfig);
  const plan = {
    defaults: inherited.defaults,
    aclPolicy: inherited.aclPolicy,
    ...planImport(directories, image, given),
  };
  const fileList = await listFiles(plan, given.link, given.dataDir);
  const controllers = Array.from({ length: given.controllers }, (_, i) => FIRST_CONTROLLER_ID + i);
  for (const line of preview(plan, fileList)) say(line);
  for (const note of [...plan.notes, ...inherited.notes]) say(`note: ${note}`);
  if (enforcesAcls(plan))
    say(
      "note: ACLs are enforced from the first start; the configuration file should have Kafka's authorizer.class.name and super.users",
    );
  if (given.dryRun) {
    for (const note of translate(plan, new Map()).notes) say(`note: ${note}`);
    say(`nothing was done (--dry-run); without it ${given.dataDir} would be created`);
    return;
  }
  const progress = progressLine(environment);
  const notes = await writeDataDirectory(plan, fileList, {
    directory: given.dataDir,
    controllers,
    link: given.link,
    random: environment.random,
    seedQuorum: environment.seedQuorum,
    ...(environment.operations && { operations: environment.operations }),
    onNote: (note) => say(`note: ${note}`),
    onProgress: progress.tell,
  });
  progress.end();
  for (const note of notes) say(`note: ${note}`);
  say(`imported: ${given.dataDir}`);
  say(given.keepNodeIds ? "start each node with moldau server" : `start it: ${startCommand(given, plan)}`);
}

/**
 * The most advanced copy of the metadata. A single directory does not tell what the quorum had committed, but in a stopped
 * cluster the end of the log is committed, unless it crashed during a change.
 */
function newestMetadata(directories: readonly KafkaDirectory[]): KafkaMetadata {
  const sources = directories.filter(({ hasMetadataLog }) => hasMetadataLog);
  if (sources.length === 0) {
    throw new OfflineError(
      `no ${CLUSTER_METADATA_DIRECTORY} in ${directories.map(({ path }) => path).join(", ")}, so the topics are unknown; ` +
        "add the metadata.log.dir of a broker or controller (by default the first of its log.dirs)",
    );
  }
  const found = sources.map(({ path }) => readMetadataLog(join(path, CLUSTER_METADATA_DIRECTORY)));
  return found.reduce((best, each) =>
    each.epoch > best.epoch || (each.epoch === best.epoch && each.endOffset > best.endOffset) ? each : best,
  );
}

function startCommand(given: ImportArguments, plan: ImportPlan): string {
  const brokers = plan.nodes.length;
  const parts = ["moldau up --data", given.dataDir];
  if (enforcesAcls(plan)) parts.push("--config FILE");
  if (brokers > 1) parts.push(`--brokers ${brokers}`);
  if (given.controllers > 1) parts.push(`--controllers ${given.controllers}`);
  return parts.join(" ");
}

function* preview(plan: ImportPlan, fileList: FileList): Generator<string, void> {
  const { image } = plan;
  yield `cluster ${plan.clusterId}, metadata up to offset ${image.offset} of epoch ${image.epoch}`;
  for (const { nodeId, kafkaNodeId, sources } of plan.nodes) {
    const count = plan.replicas.filter((replica) => replica.nodeId === nodeId).length;
    yield `node ${nodeId}: ${count} partitions from ${sources.map(({ path }) => path).join(", ")} (Kafka's node ${kafkaNodeId})`;
  }
  const partitions = [...image.topicsById.values()].reduce((sum, topic) => sum + topic.partitions.length, 0);
  yield `${image.topicsById.size} topics, ${partitions} partitions, ${configCount(image)} dynamic configurations, ${image.clientQuotas.size} client quotas, next producer id ${image.producerIds.nextProducerId}`;
  const features = [...image.features].map(([name, level]) => `${name} ${level}`);
  yield `features: ${features.join(", ")}`;
  yield `to copy: ${bytesText(fileList.copyBytes)}; to link: ${bytesText(fileList.linkBytes)}`;
}

function configCount(image: MetadataImage): number {
  let count = 0;
  for (const { type, name } of image.configuredResources()) count += image.configs(type, name).size;
  return count;
}

const TERMINAL_INTERVAL_MS = 100;
const LOG_INTERVAL_MS = 5_000;

/** Progress on one line of a terminal, or in occasional lines elsewhere; nothing for short operations. */
function progressLine({ err, nowMs }: ImportEnvironment): { tell(progress: Progress): void; end(): void } {
  const isTerminal = (err as NodeJS.WriteStream).isTTY === true;
  const intervalMs = isTerminal ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS;
  let lastMs = nowMs();
  let shown = false;
  return {
    tell({ partitions, partitionsTotal, copiedBytes, copyBytesTotal }) {
      if (nowMs() - lastMs < intervalMs) return;
      lastMs = nowMs();
      shown = true;
      const text = `${partitions} of ${partitionsTotal} partitions, ${bytesText(copiedBytes)} of ${bytesText(copyBytesTotal)} copied`;
      err.write(isTerminal ? `\r\u001b[K${text}` : `${text}\n`);
    },
    end() {
      if (shown && isTerminal) err.write("\r\u001b[K");
    },
  };
}
