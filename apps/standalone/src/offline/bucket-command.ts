import { loadConfig } from "@moldau/config";
import { splitOption, UsageError } from "@moldau/host";
import { parseCommand } from "@moldau/offline";
import { Command, Option } from "commander";

const help = `Reads the bucket of tiered storage. Works without a cluster, and changes nothing.

Usage: moldau bucket preview --config FILE       what a restore would bring back at this moment
       moldau bucket report --config FILE        what the last restore has brought back

moldau up --restore performs a restore. See moldau bucket preview --help.
`;

const descriptions = {
  preview:
    "Prints what a restore would bring back at this moment, and checks the encryption key. Exits with status 1 if objects are lost.",
  report: "Prints the report of the last restore: where each partition ends, and which group offsets were cut.",
};

/** `moldau bucket`. */
export async function bucketCommand([name, ...args]: readonly string[]): Promise<void> {
  if (name === undefined || name === "--help" || name === "-h") return void process.stdout.write(help);
  if (name !== "preview" && name !== "report") {
    throw new UsageError(`moldau bucket ${name}: unknown command; use moldau bucket preview or report`);
  }
  const command = new Command(`moldau bucket ${name}`)
    .description(descriptions[name])
    .option("--config <file>", "configuration file of a controller, or of moldau up")
    .option("-o, --option <key=value...>", "configuration, e.g. -o moldau.remote.storage.url=s3://bucket/prefix")
    .addOption(new Option("--output <format>", "format of the output").choices(["text", "json"]).default("text"))
    .addHelpText("after", `\nExample:\n  moldau bucket ${name} --config tiering.properties`);
  if (!parseCommand(command, args, (message) => new UsageError(message))) return;
  const given = command.opts<{ config?: string; option?: string[]; output: string }>();
  const overrides = new Map((given.option ?? []).map(splitOption));
  const config = loadConfig({ file: given.config, env: process.env, overrides });
  if (config.string("moldau.remote.storage.url") === "") {
    throw new UsageError("moldau.remote.storage.url is not set; give the cluster's configuration file with --config");
  }
  const { lastRestoreIn, previewOf, reportText } = await import("@moldau/cluster-bucket");
  const report = await (name === "preview" ? previewOf(config) : lastRestoreIn(config));
  if (!report) {
    throw new UsageError("the bucket has no finished restore; moldau bucket preview shows what one would bring back");
  }
  process.stdout.write(given.output === "json" ? `${JSON.stringify(report, undefined, 2)}\n` : reportText(report));
  if (name === "preview" && report.partitions.some(({ problem }) => problem !== undefined)) process.exitCode = 1;
}
