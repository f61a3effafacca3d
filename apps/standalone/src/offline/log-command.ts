import { UsageError } from "@moldau/host";
import { dumpCommand, exportMetadataCommand } from "@moldau/offline";
import { readQuorumFile } from "@moldau/roles-controller";

const help = `Shows and converts the files of a log. Works on files, not on a cluster.

Usage: moldau log dump --files FILE[,FILE...] [options]          print their contents like Kafka's kafka-dump-log
       moldau log export-metadata DIRECTORY [TARGET]             write the metadata as a snapshot file of Apache Kafka

See moldau log dump --help, moldau log export-metadata --help.
`;

/** `moldau log`. */
export async function logCommand(args: readonly string[]): Promise<void> {
  const [command, ...rest] = args;
  const output = { out: process.stdout, err: process.stderr, readQuorumFile };
  if (command === "dump") await dumpCommand(rest, "moldau log dump", output);
  else if (command === "export-metadata") await exportMetadataCommand(rest, { ...output, nowMs: () => Date.now() });
  else if (command === undefined || command === "--help" || command === "-h") process.stdout.write(help);
  else throw new UsageError(`log needs dump or export-metadata instead of '${command}'; see moldau log --help`);
}
