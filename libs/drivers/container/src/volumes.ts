import { readFileSync } from "node:fs";

export interface KafkaVolume {
  readonly mountPoint: string;
  /** The image's data directory in this volume. */
  readonly directory: string;
}

/** Where users of the images of Confluent, Bitnami, Apache and wurstmeister mount volumes. An inner path precedes an outer one. */
export const KAFKA_VOLUMES: readonly KafkaVolume[] = [
  { mountPoint: "/var/lib/kafka/data", directory: "/var/lib/kafka/data" },
  { mountPoint: "/var/lib/kafka", directory: "/var/lib/kafka/data" },
  { mountPoint: "/bitnami/kafka/data", directory: "/bitnami/kafka/data" },
  { mountPoint: "/bitnami/kafka", directory: "/bitnami/kafka/data" },
  { mountPoint: "/bitnami", directory: "/bitnami/kafka/data" },
  { mountPoint: "/tmp/kraft-combined-logs", directory: "/tmp/kraft-combined-logs" },
  { mountPoint: "/tmp/kafka-logs", directory: "/tmp/kafka-logs" },
  { mountPoint: "/kafka", directory: "/kafka/kafka-logs" },
];

/** The mount points of this process. The set is empty on a system without Linux's /proc. */
export function mountPoints(): ReadonlySet<string> {
  try {
    // Source: proc_pid_mountinfo(5).
    const lines = readFileSync("/proc/self/mountinfo", "utf8").split("\n");
    return new Set(lines.flatMap((line) => line.split(" ")[4] ?? []));
  } catch {
    return new Set();
  }
}

/** A warning for each volume at one of Kafka's paths, if none of them holds one of the node's directories. */
export function unusedVolumeWarnings(mounted: ReadonlySet<string>, directories: readonly string[]): string[] {
  const volumes = KAFKA_VOLUMES.filter(({ mountPoint }) => mounted.has(mountPoint));
  const isUsed = ({ mountPoint }: KafkaVolume) => directories.some((path) => `${path}/`.startsWith(`${mountPoint}/`));
  if (volumes.some(isUsed)) return [];
  return volumes.map(
    ({ mountPoint, directory }) =>
      `UNUSED VOLUME: ${mountPoint} is a volume, but this node keeps its data in ${directories.join(", ")}. ` +
      "Unless that path is in a named volume, the records are lost when the container is removed. " +
      `Mount the volume there, or set KAFKA_LOG_DIRS=${directory}`,
  );
}
