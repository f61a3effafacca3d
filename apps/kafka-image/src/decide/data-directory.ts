// Chooses and checks a broker's data directory. This image replaces the Kafka images of Apache, Confluent, Bitnami and others
// (the original images), whose users mount volumes at different paths. The data must end up in a volume in each case. `mounted`
// is the set of the container's mount points.
import { KAFKA_VOLUMES } from "@moldau/container";
import { type Given, isForBitnami, Rejection } from "./given";

/** What is at the path of a data directory. */
export interface DirectoryFacts {
  /** The mode of the Apache Kafka broker whose data is in the directory, if there is such data. */
  readonly kafkaMode: "KRaft" | "ZooKeeper" | undefined;
  readonly hasData: boolean;
  readonly isInMemory: boolean;
  /** The directory, or its nearest existing parent, if this user cannot write there. */
  readonly unwritable: { readonly path: string; readonly owner: number } | undefined;
}

export type Inspect = (directory: string) => DirectoryFacts;

/** The image declares this volume. A volume at Kafka's path would hide a user's volume at the parent of that path. */
const OWN_VOLUME = "/var/lib/moldau";
const OWN_DIRECTORY = `${OWN_VOLUME}/data`;
/** The original images declare volumes at these paths, so their data outlasts `docker compose up --force-recreate`. */
const DECLARED_VOLUMES = ["/var/lib/kafka/data", "/bitnami/kafka", "/kafka"];
/** Debezium's image keeps the data in a folder with the node's id. */
const DEBEZIUM_VOLUME = "/kafka/data";
/** Apache's image uses the first if it has variables, and the second otherwise. */
const APACHE_DIRECTORIES = ["/tmp/kafka-logs", "/tmp/kraft-combined-logs"];

/** The data directory of a node without `log.dirs`: that of the original image if a volume is mounted there. */
export function defaultDirectory({ env, settings }: Given, mounted: ReadonlySet<string>, inspect: Inspect): string {
  const directories = KAFKA_VOLUMES.filter(({ mountPoint }) => mounted.has(mountPoint)).map((each) => each.directory);
  if (mounted.has(DEBEZIUM_VOLUME) && !inspect(OWN_DIRECTORY).hasData) {
    directories.push(`${DEBEZIUM_VOLUME}/${settings.get("node.id") ?? settings.get("broker.id") ?? 1}`);
  }
  const mayBeApache = !isForBitnami(env) && !settings.has("zookeeper.connect");
  if (mayBeApache && mounted.has("/tmp") && !inspect("/tmp").isInMemory) directories.push(...APACHE_DIRECTORIES);
  const withData = directories.find((directory) => inspect(directory).hasData);
  if (withData !== undefined) return withData;
  if (!isForBitnami(env)) return directories[0] ?? OWN_DIRECTORY;
  // Bitnami's image ignores the other paths, so it starts even if they are not writable.
  const own = directories.find((directory) => directory.startsWith("/bitnami/"));
  return own ?? directories.find((directory) => inspect(directory).unwritable === undefined) ?? OWN_DIRECTORY;
}

/**
 * Redirects an empty directory into this image's volume, if the original image would have declared a volume for it and none is
 * mounted. Any other directory is returned unchanged.
 */
export function directoryInVolume(directory: string, mounted: ReadonlySet<string>, inspect: Inspect): string {
  const contains = (parent: string) => `${directory}/`.startsWith(`${parent}/`);
  const lacksVolume = DECLARED_VOLUMES.some(contains) && ![...mounted].some(contains);
  if (!lacksVolume) return directory;
  const { hasData, kafkaMode } = inspect(directory);
  return hasData || kafkaMode !== undefined ? directory : OWN_VOLUME + directory;
}

/** @throws Rejection if the node must not or cannot write to the directory */
export function checkDirectory(directory: string, { kafkaMode, unwritable }: DirectoryFacts): void {
  if (kafkaMode !== undefined) throw new Rejection(dataOfKafka(directory, kafkaMode));
  if (unwritable === undefined) return;
  throw new Rejection(
    `${unwritable.path} belongs to user ${unwritable.owner}, and this container's user cannot write there. ` +
      `Add the line\n\n  user: "${unwritable.owner}"\n\nto the service, or use a named volume.`,
  );
}

function dataOfKafka(directory: string, mode: "KRaft" | "ZooKeeper"): string {
  const precondition =
    mode === "ZooKeeper" ? "first migrate the cluster from ZooKeeper to KRaft with Kafka 3.9. Then " : "";
  return `${directory} contains Apache Kafka's data, which Moldau does not use in place. Nothing was changed.
To start with an empty cluster, mount a new volume there. To keep the records, ${precondition}stop Kafka, and copy them to a new volume:

  docker compose run --rm --volume NEW_VOLUME:/var/lib/moldau SERVICE \\
    moldau import --kafka-data ${directory} --data-dir /var/lib/moldau/imported --keep-node-ids --copy

The page "Replace a Kafka image" of the manual has the remaining steps.`;
}
