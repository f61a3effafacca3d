import { ConfigError, type Config } from "@moldau/config";
import { holdsDataOfKafka } from "@moldau/container";

/**
 * Rejects data directories that Apache Kafka has written, which happens if its server.properties is reused. A new cluster would set
 * their partitions aside as strays. @throws ConfigError
 */
export function refuseDataOfKafka(config: Pick<Config, "list">): void {
  for (const directory of new Set([...config.list("log.dirs"), ...config.list("metadata.log.dir")])) {
    if (holdsDataOfKafka(directory) === undefined) continue;
    throw new ConfigError(
      `${directory} contains Apache Kafka data, which cannot be used in place: ` +
        `set new directories in log.dirs and metadata.log.dir, or copy the data with moldau import --kafka-data ${directory} --data-dir DIR`,
    );
  }
}
