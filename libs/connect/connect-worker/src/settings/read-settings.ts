import { type ConfigOf, requireConfig } from "@moldau/connect";
import { isRuntimeKey, readRuntimeConfig, runtimeKeys } from "@moldau/connect-tasks";
import {
  checkPlainListeners,
  clientOf,
  type Endpoint,
  isLoopback,
  listenersOf,
  needsAuthentication,
  type ProcessSettings,
  Properties,
  type SettingSources,
  TELEMETRY_KEYS,
} from "@moldau/services-kit";
import { workerKeys } from "./worker-keys";
import type { InternalTopic, WorkerConfig } from "./worker-settings";

const shutdownKeys = { "task.shutdown.graceful.timeout.ms": { type: "long", min: 0 } } as const;

type Keys = ConfigOf<typeof workerKeys>;

export interface WorkerSources extends SettingSources {
  /** Values for keys that no source sets. */
  readonly defaults?: Readonly<Record<string, string>>;
}

/** Extensions whose routes are built in. Others may protect the API, so ignoring them would expose it. */
const BUILT_IN_EXTENSION = /^io\.debezium\./;
const SHUTDOWN_TIMEOUT_MS = 5_000;
/** The variables of Debezium's image that have no prefix. */
const debeziumVariables = [
  "BOOTSTRAP_SERVERS",
  "GROUP_ID",
  "CONFIG_STORAGE_TOPIC",
  "OFFSET_STORAGE_TOPIC",
  "STATUS_STORAGE_TOPIC",
  "KEY_CONVERTER",
  "VALUE_CONVERTER",
];

/** Reads `connect-distributed.properties` and `CONNECT_*` variables. Rejects with an error that names key and remedy. */
export async function readSettings(sources: WorkerSources): Promise<{ config: WorkerConfig } & ProcessSettings> {
  const properties = new Properties("CONNECT_", { ...sources, env: withPrefixes(sources.env) });
  const extension = properties.list("rest.extension.classes").find((name) => !BUILT_IN_EXTENSION.test(name));
  if (extension !== undefined) {
    throw new Error(
      `rest.extension.classes: ${extension} is a Java class; remove it. Callers authenticate as users of the cluster if the worker uses SASL`,
    );
  }
  const keys = requireConfig(
    { config: workerKeys },
    { ...sources.defaults, ...properties.pick(Object.keys(workerKeys)) },
  );
  if (keys["heartbeat.interval.ms"] >= keys["session.timeout.ms"]) {
    throw new Error("heartbeat.interval.ms must be less than session.timeout.ms");
  }
  const topics = {
    config: topicOf(properties, keys, "config"),
    offsets: topicOf(properties, keys, "offset"),
    status: topicOf(properties, keys, "status"),
  };
  if (new Set(Object.values(topics).map(({ name }) => name)).size < 3) {
    throw new Error("config.storage.topic, offset.storage.topic and status.storage.topic must be different topics");
  }
  const cluster = await clientOf(properties, {
    bootstrapKey: "bootstrap.servers",
    prefix: "",
    otherwise: sources.client,
  });
  const listeners = endpointsOf(properties, keys);
  const runtimeProperties = {
    ...Object.fromEntries(
      Object.entries(sources.defaults ?? {}).filter(([key]) => isRuntimeKey(key) && !Object.hasOwn(workerKeys, key)),
    ),
    ...properties.pick(properties.unread().filter(isRuntimeKey)),
  };
  // The runtime reads these keys again, and reports their warnings.
  readRuntimeConfig(runtimeProperties);
  const exactlyOnceSupport = runtimeProperties["exactly.once.source.support"]?.trim();
  const config: WorkerConfig = {
    client: { ...cluster, clientId: keys["client.id"] },
    groupId: keys["group.id"],
    topics,
    sessionTimeoutMs: keys["session.timeout.ms"],
    heartbeatIntervalMs: keys["heartbeat.interval.ms"],
    rebalanceDelayMs: keys["scheduled.rebalance.max.delay.ms"],
    shutdownTimeoutMs:
      properties.declared(shutdownKeys).get("task.shutdown.graceful.timeout.ms") ?? SHUTDOWN_TIMEOUT_MS,
    reconfigurationIntervalMs: keys["task.reconfiguration.interval.ms"],
    isExactlyOnce: exactlyOnceSupport ? exactlyOnceSupport.toLowerCase() !== "disabled" : undefined,
    tracksTopics: keys["topic.tracking.enable"],
    allowsTopicReset: keys["topic.tracking.allow.reset"],
    servesLoggers: keys["admin.listeners"] === undefined,
    logLevel: keys["moldau.log.level"],
    runtimeProperties,
    providerKeys: properties.providerKeys,
    env: sources.env,
    requiresAuthentication: needsAuthentication(properties, cluster),
    subjectClaim: keys["sasl.oauthbearer.sub.claim.name"] || undefined,
    hostNames: [...(keys["moldau.host.names"] ?? []), ...listeners.map(({ host }) => host)],
    tlsProxies: keys["moldau.tls.proxies"] ?? [],
    listeners,
    advertised: { host: keys["rest.advertised.host.name"] || undefined, port: keys["rest.advertised.port"] },
  };
  // The worker filters by its own levels, which can change while it runs.
  const telemetryKeys = { ...properties.pick(TELEMETRY_KEYS), "moldau.log.level": "debug" };
  const warnings = [...properties.checkOtherKeys(Object.keys(runtimeKeys)), ...warningsOf(config, keys)];
  return { config, telemetryKeys, warnings };
}

/** Adds the prefix CONNECT_ to the variables of Debezium's image, which CONFIG_STORAGE_TOPIC identifies. */
function withPrefixes(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (env.CONFIG_STORAGE_TOPIC === undefined) return env;
  const given = debeziumVariables.filter((name) => env[name] !== undefined);
  return { ...Object.fromEntries(given.map((name) => [`CONNECT_${name}`, env[name]])), ...env };
}

/** All other keys with the topic's prefix are its configuration (KIP-605). */
function topicOf(properties: Properties, keys: Keys, kind: "config" | "offset" | "status"): InternalTopic {
  const topicConfigKeys = /^(?!(?:topic|replication\.factor|partitions|cleanup\.policy|file\.filename)$)/;
  return {
    name: keys[`${kind}.storage.topic`],
    replicationFactor: keys[`${kind}.storage.replication.factor`],
    partitions: kind === "config" ? undefined : keys[`${kind}.storage.partitions`],
    configs: Object.fromEntries(properties.under(`${kind}.storage.`, topicConfigKeys)),
  };
}

/** Returns the listeners of the REST API, with the advertised one first. */
function endpointsOf(properties: Properties, keys: Keys): Endpoint[] {
  // As in Kafka, the `ssl.` keys of the cluster connection apply unless the listener has any of its own (KIP-208).
  const own = properties.under("listeners.https.", /^ssl\./);
  const ssl = Object.fromEntries(own.length > 0 ? own : properties.under("", /^ssl\./));
  const host = keys["rest.host.name"] ?? (keys["rest.advertised.host.name"] ? "" : properties.defaultHost);
  const listeners = keys.listeners?.join() || `http://${host}:${keys["rest.port"]}`;
  const endpoints = listenersOf(new Properties("", { env: {}, flags: { ...ssl, listeners } }), keys["rest.port"]);
  const scheme = keys["rest.advertised.listener"];
  const advertised =
    endpoints.find(({ tls }) => (tls === undefined) === (scheme === "http")) ?? (scheme ? undefined : endpoints[0]);
  if (advertised === undefined)
    throw new Error(`rest.advertised.listener=${scheme}, but listeners has no such listener`);
  return [advertised, ...endpoints.filter((endpoint) => endpoint !== advertised)];
}

function warningsOf(
  { listeners, requiresAuthentication, tlsProxies, providerKeys }: WorkerConfig,
  keys: Keys,
): string[] {
  const warnings = requiresAuthentication ? checkPlainListeners(listeners, tlsProxies) : [];
  if (
    !requiresAuthentication &&
    keys["authentication.method"] === undefined &&
    listeners.some(({ host, tls }) => !isLoopback(host) && tls?.clientAuth !== "required")
  ) {
    warnings.push("callers do not authenticate, so anyone who can reach the REST API can run connectors");
  }
  if (keys["admin.listeners"]?.length)
    warnings.push("admin.listeners is not supported, so /admin/loggers is not served");
  for (const [key, className] of providerKeys) {
    const prefix = /^(config\.providers\.[^.]+)\.class$/.exec(key)?.[1];
    const kind = /(EnvVar|File|Directory)ConfigProvider$/.exec(className)?.[1];
    const allowList = `${prefix}.param.${kind === "EnvVar" ? "allowlist.pattern" : "allowed.paths"}`;
    if (prefix === undefined) continue;
    if (kind === undefined)
      warnings.push(`${key}: only Kafka's file, directory and environment providers are supported`);
    else if (!providerKeys.get(allowList)) warnings.push(`connectors cannot use ${prefix} until ${allowList} is set`);
  }
  return warnings;
}
