import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ConfigError, type Config } from "@moldau/config";

/**
 * Refuses directories that a node of Apache Kafka has written, as they are in its own server.properties: a new cluster would set its
 * partitions aside. @throws ConfigError
 */
export function refuseDataOfKafka(config: Pick<Config, "list">): void {
  for (const directory of new Set([...config.list("log.dirs"), ...config.list("metadata.log.dir")])) {
    if (!hasMetadataOfKafka(directory) && !isOfZooKeeper(directory)) continue;
    throw new ConfigError(
      `${directory} contains Apache Kafka data, which cannot be used in place: ` +
        "set new directories in log.dirs and metadata.log.dir, or copy the data " +
        `with moldau import --kafka-data ${directory} --data-dir DIR`,
    );
  }
}

/** Version 0 of meta.properties is that of brokers with ZooKeeper. */
function isOfZooKeeper(directory: string): boolean {
  try {
    return /^version\s*=\s*0\s*$/m.test(readFileSync(join(directory, "meta.properties"), "utf8"));
  } catch {
    return false;
  }
}

/** Every node of Kafka has the cluster's metadata as a log with segments; Moldau's have another ending. */
function hasMetadataOfKafka(directory: string): boolean {
  try {
    return readdirSync(join(directory, "__cluster_metadata-0")).some((name) => /^\d{20}\.log$/.test(name));
  } catch {
    return false;
  }
}
