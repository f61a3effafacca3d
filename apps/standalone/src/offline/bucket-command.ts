import { type Config, loadConfig } from "@moldau/config";
import { splitOption, UsageError } from "@moldau/host";
import { parseCommand } from "@moldau/offline";
import { Command, Option } from "commander";

const help = `Works on the bucket of tiered storage, with or without a running cluster. Only repair changes it.

Usage: moldau bucket preview --config FILE       what a restore would bring back at this moment
       moldau bucket report --config FILE        what the last restore has brought back
       moldau bucket verify --config FILE        find missing, corrupt and archived objects
       moldau bucket repair --config FILE        rebuild damaged objects from the others

moldau up --restore performs a restore, moldau cluster upload uploads what the bucket lacks, and
moldau topic undelete brings back a deleted topic. See moldau bucket preview --help.
`;

const descriptions = {
  preview:
    "Prints what a restore would bring back at this moment, and checks the encryption key. Exits with status 1 if objects are lost.",
  report: "Prints the report of the last restore: where each partition ends, and which group offsets were cut.",
  verify: "Reads every object, and checks it against its checksums. Exits with status 1 if one is damaged.",
  repair:
    "Rebuilds manifests, pages, indexes and cluster objects from the other objects. Exits with status 1 if something stays lost. " +
    "Only brokers can replace a segment: see moldau cluster upload --verify.",
};

const PROGRESS_MS = 5_000;

interface Options {
  config?: string;
  option?: string[];
  output: string;
  topic?: string[];
  quick?: boolean;
  acceptLoss?: boolean;
}

/** `moldau bucket`. */
export async function bucketCommand([name, ...args]: readonly string[]): Promise<void> {
  if (name === undefined || name === "--help" || name === "-h") return void process.stdout.write(help);
  const isCheck = name === "verify" || name === "repair";
  if (name !== "preview" && name !== "report" && !isCheck) {
    throw new UsageError(
      `bucket needs preview, report, verify or repair instead of '${name}'; see moldau bucket --help`,
    );
  }
  const command = new Command(`moldau bucket ${name}`)
    .description(descriptions[name])
    .option("--config <file>", "configuration file of a controller, or of moldau up")
    .option("-o, --option <key=value...>", "configuration, e.g. -o moldau.remote.storage.url=s3://bucket/prefix")
    .addOption(new Option("--output <format>", "format of the output").choices(["text", "json"]).default("text"))
    .addHelpText("after", `\nExample:\n  moldau bucket ${name} --config tiering.properties`);
  if (isCheck) {
    command
      .option("--topic <name...>", "only these topics")
      .option("--quick", "compare the lists of objects, without downloading the records");
  }
  if (name === "repair")
    command.option("--accept-loss", "give up lost segments for good, so that consumers skip their offsets");
  if (!parseCommand(command, args, (message) => new UsageError(message))) return;
  const given = command.opts<Options>();
  const overrides = new Map((given.option ?? []).map(splitOption));
  const config = loadConfig({ file: given.config, env: process.env, overrides });
  if (config.string("moldau.remote.storage.url") === "") {
    throw new UsageError("moldau.remote.storage.url is not set; give the cluster's configuration file with --config");
  }
  if (isCheck) return check(config, name, given);
  const { lastRestoreIn, previewOf, reportText } = await import("@moldau/cluster-bucket");
  const report = await (name === "preview" ? previewOf(config) : lastRestoreIn(config));
  if (!report) {
    throw new UsageError("the bucket has no finished restore; moldau bucket preview shows what one would bring back");
  }
  process.stdout.write(given.output === "json" ? `${JSON.stringify(report, undefined, 2)}\n` : reportText(report));
  if (name === "preview" && report.partitions.some(({ problem }) => problem !== undefined)) process.exitCode = 1;
}

async function check(config: Config, name: "verify" | "repair", given: Options): Promise<void> {
  const { checkBucket, checkReportText, withBucket } = await import("@moldau/cluster-bucket");
  let progress = "checking";
  const timer = setInterval(() => process.stderr.write(`${progress}\n`), PROGRESS_MS);
  const report = await withBucket(config, (store) =>
    checkBucket({
      store,
      action: given.acceptLoss ? "accept-loss" : name,
      readsRecords: !given.quick,
      topics: given.topic,
      nowMs: Date.now(),
      onProgress: ({ done, total }) => void (progress = `checked ${done} of ${total} partitions`),
    }),
  ).finally(() => clearInterval(timer));
  process.stdout.write(given.output === "json" ? `${JSON.stringify(report, undefined, 2)}\n` : checkReportText(report));
  if (report.findings.some(({ outcome }) => outcome === "lost" || outcome === "repairable")) process.exitCode = 1;
}
