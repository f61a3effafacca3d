import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Uuid } from "@moldau/base";
import { lockHolderOf } from "@moldau/disk";
import type { FoundPartition, KafkaDirectory } from "@moldau/kafka-import";
import {
  CLEAN_SHUTDOWN_FILE,
  CLUSTER_METADATA_DIRECTORY,
  META_PROPERTIES_FILE,
  parsePartitionDirectory,
  PARTITION_METADATA_FILE,
  readMetaProperties,
  readPartitionMetadata,
} from "@moldau/segment-store";
import { OfflineError } from "../errors";

/**
 * Inspects a directory from Kafka's `log.dirs` or `metadata.log.dir`. Reads only.
 * @throws OfflineError if it is not such a directory, belongs to a ZooKeeper cluster, or is in use; the message says what to do
 */
export function inspectKafkaDirectory(given: string): KafkaDirectory {
  const path = resolve(given);
  if (!existsSync(path) || !statSync(path).isDirectory()) {
    throw new OfflineError(`${given}: the directory does not exist; use the value of log.dirs of the Kafka node`);
  }
  const identity = identityOf(path);
  refuseRunning(path);
  const partitions: FoundPartition[] = [];
  const leftovers: string[] = [];
  for (const entry of readdirSync(path, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const name = parsePartitionDirectory(entry.name);
    if (!entry.isDirectory() || name === undefined || entry.name === CLUSTER_METADATA_DIRECTORY) continue;
    if (name.state !== "live") {
      leftovers.push(entry.name);
      continue;
    }
    const directory = join(path, entry.name);
    const topicId = topicIdOf(directory);
    partitions.push({ path: directory, topic: name.topic, partition: name.partition, topicId });
  }
  return {
    path,
    ...identity,
    stoppedCleanly: existsSync(join(path, CLEAN_SHUTDOWN_FILE)),
    hasMetadataLog: existsSync(join(path, CLUSTER_METADATA_DIRECTORY)),
    partitions,
    leftovers,
  };
}

function identityOf(path: string): Pick<KafkaDirectory, "clusterId" | "nodeId" | "directoryId"> {
  const file = join(path, META_PROPERTIES_FILE);
  if (!existsSync(file)) {
    throw new OfflineError(
      `${path}: no ${META_PROPERTIES_FILE}, so this is not a log directory of Kafka; use the value of log.dirs of the Kafka node`,
    );
  }
  const text = readFileSync(file, "utf8");
  const meta = readMetaProperties(text);
  if (meta !== undefined) return { ...meta, directoryId: meta.directoryId };
  if (
    /^\s*version\s*[=:]\s*0\s*$/m.test(text) ||
    (/^\s*broker\.id\s*[=:]/m.test(text) && !/^\s*node\.id/m.test(text))
  ) {
    throw new OfflineError(
      `${path}: written by a Kafka with ZooKeeper, which holds the metadata; ` +
        "migrate that cluster to KRaft first (Kafka 3.9, KIP-866), start it once with Kafka 4, and import it then",
    );
  }
  throw new OfflineError(`${file}: not a meta.properties file of version 1; restore it from a backup`);
}

function refuseRunning(path: string): void {
  const holder = lockHolderOf(path);
  if (holder === undefined) return;
  throw new OfflineError(
    `${path} is in use by a running Kafka (${holder}); stop it first (kafka-server-stop.sh), and leave it stopped`,
  );
}

function topicIdOf(directory: string): Uuid {
  const file = join(directory, PARTITION_METADATA_FILE);
  const topicId = existsSync(file) ? readPartitionMetadata(readFileSync(file, "utf8")) : undefined;
  if (topicId === undefined) {
    throw new OfflineError(
      `${directory}: no topic id in ${PARTITION_METADATA_FILE}; Kafka writes it since 2.8 when it opens a partition: ` +
        "start the broker once with Kafka 4, stop it, and import it then",
    );
  }
  return topicId;
}
