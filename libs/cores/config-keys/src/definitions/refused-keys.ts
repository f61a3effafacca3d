/** How a Kafka key without a definition here is treated. */
export interface KeyHandling {
  /** `refused`: the cluster would offer less than the value asks for. `idle`: it changes nothing. `unknown`: Kafka 4 has no such key. */
  readonly kind: "refused" | "idle" | "unknown";
  readonly reason: string;
}

interface Rule {
  readonly keys: RegExp;
  /** The values that ask for something that does not exist here. Default: none. */
  readonly asks?: (value: string) => boolean;
  readonly reason: string;
  readonly unknown?: true;
}

const any = (value: string): boolean => value !== "";
const on = (value: string): boolean => /^true$/i.test(value);

const plugins = "Java plugins are not supported";
const metrics = "metrics are at /metrics";
const tiers = "tiered storage is built in, and has no such setting; see moldau.remote.storage.url";
const zooKeeper = "ZooKeeper is not supported; set process.roles and controller.quorum.voters";
const removed = "Apache Kafka 4 has no such key";

/** The keys of Aiven's plugin for tiered storage, after `rsm.config.`, and the keys that replace them. */
const pluginKeys = {
  "storage.s3.bucket.name": "url=s3://BUCKET/PREFIX, with an unused prefix",
  "key.prefix": "url=s3://BUCKET/PREFIX, with an unused prefix",
  "storage.root": "url=file:///FOLDER",
  "storage.s3.region": "region",
  "storage.s3.endpoint.url": "endpoint",
  "storage.s3.path.style.access.enabled": "addressing",
  "storage.aws.access.key.id": "access.key.id",
  "storage.aws.secret.access.key": "secret.access.key",
  "fetch.chunk.cache.size": "cache.bytes",
};

/**
 * Keys for features that do not exist here; the first match applies. A value that asks for such a feature is refused, because a
 * cluster must not run unprotected while its owner believes otherwise. Values that only tune the feature or switch it off are
 * accepted, so that existing files work.
 */
const rules: readonly Rule[] = [
  {
    keys: /^delegation\.token\.master\.key$/,
    unknown: true,
    reason: `${removed}; give delegation.token.secret.key`,
  },
  { keys: /^early\.start\.authorizer$/, reason: "listeners open once the ACLs are loaded" },
  {
    keys: /^(create\.topic|alter\.config)\.policy\.class\.name$/,
    asks: any,
    reason: `${plugins}; declare the rules with moldau policy set`,
  },
  {
    // Confluent's HTTP services and other servers have such keys, so the name alone does not prove a mistake.
    keys: /^((broker|server)\.)?(ssl|tls)\.((need|require)\.)?client[.-]?auth[a-z]*(\.(enabled?|mode|required))?$/,
    unknown: true,
    asks: (value) => !/^(none|false|)$/i.test(value),
    reason: "a node requests the certificates of clients with ssl.client.auth",
  },
  { keys: /^client\.quota\.callback\.class$/, asks: any, reason: plugins },
  { keys: /^kafka\.metrics\./, reason: metrics },
  ...Object.entries(pluginKeys).map(([key, own]) => ({
    keys: new RegExp(`^rsm\\.config\\.${key.replaceAll(".", "\\.")}$`),
    reason: `${plugins}; set moldau.remote.storage.${own}`,
  })),
  {
    keys: /^rsm\.config\.encryption\./,
    reason: "records are uploaded unencrypted; turn on the store's own encryption with moldau.remote.storage.sse",
  },
  { keys: /^(remote\.(log|fetch|list|partition)|rlmm|rsm)\./, reason: tiers },
  { keys: /^group\.share\.enable$/, reason: "the feature share.version enables share groups" },
  { keys: /^group\.share\..*\.class\.name$/, reason: plugins },
  { keys: /^(group\.)?share\./, reason: "share groups do not need this setting" },
  { keys: /^unstable\./, asks: on, reason: "unstable versions cannot be enabled" },

  { keys: /^zookeeper\./, unknown: true, reason: zooKeeper },
  { keys: /^(host\.name|port)$/, unknown: true, reason: `${removed}; set the address in listeners` },
  // These real keys resemble a current one. Kafka 0.7 has the first, and Bitnami's chart writes the second.
  { keys: /^brokerid$/, unknown: true, reason: `${removed}; set node.id` },
  { keys: /^logs\.dir$/, unknown: true, reason: `${removed}; set log.dirs for data, or moldau.log.file for the log` },
  {
    keys: /^advertised\.(host\.name|port)$/,
    unknown: true,
    reason: `${removed}; set the address in advertised.listeners`,
  },
  {
    keys: /^log\.message\.timestamp\.difference\.max\.ms$/,
    unknown: true,
    reason: `${removed}; set log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms`,
  },
  {
    keys: /^(inter\.broker\.protocol\.version|log\.message\.(format\.version|downconversion\.enable)|control\.plane\.listener\.name|broker\.id\.generation\.enable|reserved\.broker\.max\.id|offsets\.commit\.required\.acks|password\.encoder\..*|metadata\.version)$/,
    unknown: true,
    reason: `${removed}; remove it`,
  },
];

/** How a Kafka key without a definition is treated; undefined if the table does not list it. */
export function judgementOf(key: string, value: string): KeyHandling | undefined {
  const rule = rules.find(({ keys }) => keys.test(key));
  if (rule === undefined) return undefined;
  if (rule.asks?.(value.trim())) return { kind: "refused", reason: rule.reason };
  return { kind: rule.unknown ? "unknown" : "idle", reason: rule.reason };
}
