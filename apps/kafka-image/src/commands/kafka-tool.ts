// Kafka's tools are `moldau` commands. Two of their arguments refer to things that only the original images have.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatProperties } from "@moldau/base";
import { runMoldau } from "../start/run-moldau";

const FIND_BROKER_MS = 60_000;

export async function kafkaTool(name: string, args: readonly string[]): Promise<void> {
  const translated =
    name === "kafka-storage"
      ? await replaceOption(args, ["-c", "--config"], async (file) => ["--config", await storageFile(file)])
      : await replaceOption(args, ["--zookeeper"], async (connect) => ["--bootstrap-server", await brokerOf(connect)]);
  runMoldau([name, ...translated]);
}

/** Replaces the first `--flag value` or `--flag=value` with what `replace` makes of the value. */
export async function replaceOption(
  args: readonly string[],
  flags: readonly string[],
  replace: (value: string) => Promise<string[]>,
): Promise<readonly string[]> {
  const at = args.findIndex((arg) => flags.includes(arg.split("=")[0]!));
  const attached = /=(.*)/s.exec(args[at] ?? "")?.[1];
  const value = attached ?? args[at + 1];
  if (at < 0 || value === undefined) return args;
  return args.toSpliced(at, attached === undefined ? 2 : 1, ...(await replace(value)));
}

async function brokerOf(connect: string): Promise<string> {
  const [{ findBroker }, { ensembleOf }] = await Promise.all([
    import("../start/find-cluster.js"),
    import("../decide/ensemble.js"),
  ]);
  return findBroker(ensembleOf(connect), FIND_BROKER_MS);
}

/** For the file that the original image would have written, it returns one with the id and the directories of this node. */
async function storageFile(file: string): Promise<string> {
  const [{ isFileOfImage, readNode }, { kraftSettings }, { joinDirectories }] = await Promise.all([
    import("../start/read-node.js"),
    import("../decide/kraft-node.js"),
    import("@moldau/config"),
  ]);
  if (!isFileOfImage(file)) return file;
  const { given, logDirs, metadataDir } = readNode(file);
  const directories = { "log.dirs": joinDirectories(logDirs), "metadata.log.dir": metadataDir };
  const folder = mkdtempSync(join(tmpdir(), "kafka-storage-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  const written = join(folder, "kafka.properties");
  writeFileSync(written, formatProperties([...kraftSettings(given), ...Object.entries(directories)]));
  return written;
}
