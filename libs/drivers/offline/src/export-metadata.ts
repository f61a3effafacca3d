import { writeFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import {
  applyRecords,
  emptyImage,
  imageOf,
  isOwnFeature,
  type MetadataImage,
  type MetadataRecord,
  readMetadataRecord,
  recordPolicyOf,
  recordsOf,
  unpackEntry,
} from "@moldau/metadata";
import type { Output } from "./dump/dump-command";
import { OfflineError } from "./errors";
import { kafkaSnapshot } from "./kafka-snapshot";
import type { ReadQuorumFile } from "./quorum-file";
import { parseCommand } from "./parse-command";
import { withoutSecrets } from "./secrets";

/** Kafka has no record types for these, and its readers stop at an unknown record. */
const OWN_RECORDS: ReadonlySet<string> = new Set(["NodeRolesRecord", "ShardOwnerRecord", "ClusterIdRecord"]);

/**
 * Converts the metadata in a controller's `__cluster_metadata-0` to a Kafka snapshot file, for kafka-dump-log and
 * kafka-metadata-shell. It contains no secrets, since such files are shown to others.
 */
export function kafkaSnapshotOf(image: MetadataImage, nowMs: number): Uint8Array {
  const records = [...recordsOf(image)].filter((each) => !isOwn(each)).map(withoutSecrets);
  return kafkaSnapshot(records, { epoch: image.epoch, kraftVersion: image.features.get("kraft.version") ?? 0, nowMs });
}

function isOwn(record: MetadataRecord): boolean {
  if (record.name === "ConfigRecord") return recordPolicyOf(record.value) !== undefined;
  return OWN_RECORDS.has(record.name) || (record.name === "FeatureLevelRecord" && isOwnFeature(record.value.name));
}

/** The metadata in a controller's directory. @throws OfflineError if there is none */
export function readQuorumDirectory(directory: string, readFile: ReadQuorumFile): MetadataImage {
  let image = emptyImage();
  const names = readdirSync(directory).sort();
  const newest = names.findLast((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name));
  const snapshot = newest === undefined ? undefined : readFile(join(directory, newest));
  if (snapshot?.kind === "snapshot") {
    const { offset, epoch, payload } = snapshot;
    image = imageOf(unpackEntry(payload).map(readMetadataRecord), { offset, epoch });
  }
  for (const name of names.filter((each) => /^\d{20}\.raftlog$/.test(each))) {
    const file = readFile(join(directory, name));
    if (file?.kind !== "entries") continue;
    for (const { entry } of file.entries) {
      if (entry.index <= image.offset || entry.type !== "data") continue;
      const position = { offset: entry.index, epoch: entry.term };
      image = applyRecords(image, unpackEntry(entry.payload).map(readMetadataRecord), position).image;
    }
  }
  if (image.offset < 0) {
    throw new OfflineError(
      `${directory}: contains no metadata; name the __cluster_metadata-0 directory of a controller (DATA/controller-201/…)`,
    );
  }
  return image;
}

export interface ExportEnvironment extends Output {
  readonly readQuorumFile: ReadQuorumFile;
  readonly nowMs: () => number;
}

/** `moldau log export-metadata`. @throws OfflineError with one line that says what to do */
export async function exportMetadataCommand(args: readonly string[], environment: ExportEnvironment): Promise<void> {
  const command = new Command("moldau log export-metadata")
    .description(
      "Writes the cluster's metadata as an Apache Kafka snapshot, for kafka-dump-log and kafka-metadata-shell.",
    )
    .argument("<directory>", "__cluster_metadata-0 directory of a controller")
    .argument("[target]", "directory for the .checkpoint file", ".")
    .addHelpText("after", "\nExample:\n  moldau log export-metadata data/controller-201/__cluster_metadata-0 /tmp");
  if (!parseCommand(command, args, (message) => new OfflineError(message))) return;
  const [directory, target] = command.processedArgs as [string, string];
  const image = readQuorumDirectory(directory, environment.readQuorumFile);
  const name = `${String(image.offset + 1).padStart(20, "0")}-${String(image.epoch).padStart(10, "0")}.checkpoint`;
  writeFileSync(join(target, name), kafkaSnapshotOf(image, environment.nowMs()), { flag: "wx" });
  environment.out.write(`${join(target, name)}\n`);
}
