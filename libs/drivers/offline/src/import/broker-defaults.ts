// Topics inherit their retention and cleanup policy from `server.properties`, which is not in Kafka's log directories. That file
// also has the settings of the authorizer.
import { readFileSync } from "node:fs";
import { decodeFile, DEFAULT_CLEANUP_POLICY, parseProperties } from "@moldau/base";
import { ConfigError, loadConfig, TopicConfig, topicConfigDefinitions, type TopicKey } from "@moldau/config";
import { type AclPolicy, ConfigResourceType, type MetadataImage } from "@moldau/metadata";
import { OfflineError } from "../errors";

const RETENTION = "log.retention.ms";
/** The topic keys that decide which records are kept. */
const TOPIC_KEYS: readonly TopicKey[] = [
  "retention.ms",
  "retention.bytes",
  "cleanup.policy",
  "delete.retention.ms",
  "min.compaction.lag.ms",
  "max.compaction.lag.ms",
  "message.timestamp.type",
];
/** Each of them has its dynamic broker key here, and then that key's static synonyms. */
const BROKER_KEYS = Object.fromEntries(
  TOPIC_KEYS.map((name) => [
    name,
    topicConfigDefinitions.get(name)!.synonyms.map(({ key }) => key) as [string, ...string[]],
  ]),
);
/** These keys also keep data, but the metadata cannot hold them. */
const STATIC_KEYS = ["offsets.retention.minutes", "log.cleaner.enable"];

export interface BrokerDefaults {
  /** Cluster-wide dynamic settings that the import adds. */
  readonly defaults: ReadonlyMap<string, string>;
  readonly aclPolicy?: AclPolicy | undefined;
  readonly notes: readonly string[];
}

/**
 * Returns the cluster-wide defaults that keep the imported topics' retention and cleanup policy, from Kafka's
 * `server.properties`. Without that file, retention is turned off until the operator chooses one.
 * @throws OfflineError
 */
export function brokerDefaultsOf(image: MetadataImage, file: string | undefined): BrokerDefaults {
  const dynamic = image.configs(ConfigResourceType.BROKER, "");
  if (file === undefined) return withoutFile(dynamic);
  const given = readSettings(file);
  const effective = effectiveDefaults(given, file);
  const carried = Object.entries(BROKER_KEYS).filter(
    ([, keys]) => !dynamic.has(keys[0]) && keys.some((key) => given.has(key)),
  );
  const defaults = new Map(carried.map(([topicKey, [key]]) => [key, effective.get(topicKey)!]));
  return {
    defaults,
    aclPolicy: aclPolicyOf(given),
    notes: [
      ...[...defaults].map(([key, value]) => `${key}=${value} is carried over as a cluster-wide default`),
      ...STATIC_KEYS.filter((key) => given.has(key)).map(
        (key) => `add ${key}=${given.get(key)} to the configuration of the new cluster`,
      ),
    ],
  };
}

function aclPolicyOf(given: ReadonlyMap<string, string>): AclPolicy | undefined {
  if (!given.get("authorizer.class.name")) return undefined;
  const superUsers = (given.get("super.users") ?? "").split(";").flatMap((name) => name.trim() || []);
  return { superUsers, opensUncovered: given.get("allow.everyone.if.no.acl.found")?.toLowerCase() === "true" };
}

function withoutFile(dynamic: ReadonlyMap<string, string>): BrokerDefaults {
  const unknown = "Kafka's default retention and cleanup policy are unknown without --kafka-config";
  const dynamicRetention = dynamic.get(RETENTION);
  // A limited retention is kept only if the cleanup policy is known too: it had no effect if the file made topics compacted.
  if (dynamicRetention === "-1" || (dynamicRetention !== undefined && dynamic.has("log.cleanup.policy")))
    return { defaults: new Map(), notes: [] };
  return {
    defaults: new Map([[RETENTION, "-1"]]),
    notes: [
      `${unknown}, so topics without their own retention.ms keep all records, and can fill the disks. After the start, set Kafka's values: ` +
        `moldau config set broker all ${RETENTION}=${dynamicRetention ?? new TopicConfig().number("retention.ms")} log.cleanup.policy=${dynamic.get("log.cleanup.policy") ?? DEFAULT_CLEANUP_POLICY}`,
    ],
  };
}

function readSettings(file: string): Map<string, string> {
  let text: string;
  try {
    text = decodeFile(readFileSync(file));
  } catch (error) {
    throw new OfflineError(`--kafka-config: ${(error as Error).message}; name a broker's server.properties`);
  }
  const settings = new Map(parseProperties(text).map(({ key, value }) => [key, value.trim()]));
  // A wrong file would pass for a broker with the built-in retention of seven days.
  const isOfBroker =
    settings.get("process.roles")?.includes("broker") ?? [...settings.keys()].some((key) => key.startsWith("log."));
  if (!isOfBroker)
    throw new OfflineError(`--kafka-config: ${file} does not configure a broker; name a broker's server.properties`);
  return settings;
}

function effectiveDefaults(given: ReadonlyMap<string, string>, file: string): ReadonlyMap<string, string> {
  const keys = Object.values(BROKER_KEYS).flat();
  try {
    return loadConfig({ overrides: new Map([...given].filter(([key]) => keys.includes(key))) }).topicDefaults();
  } catch (error) {
    throw error instanceof ConfigError ? new OfflineError(`${file}: ${error.message}`) : error;
  }
}
