// Options from the configuration of Confluent's registry. Source: SchemaRegistryConfig.java.
import type { KeyName } from "@moldau/base";
import {
  checkPlainListeners,
  clientOf,
  type DeclaredKeys,
  listenersOf,
  needsAuthentication,
  type ProcessSettings,
  Properties,
  type SettingSources,
  TELEMETRY_KEYS,
} from "@moldau/services-kit";
import { levelJson, read } from "@moldau/schemas";
import { defaultSettings } from "./options";
import type { RegistryOptions } from "./start-registry";
import { REGISTRY_KEYS } from "./registry-keys";

/** Keys that protect something at Confluent's registry. Ignoring one would expose it. */
const protections =
  /^(?:authentication\.roles|(?:schema\.registry\.)?resource\.extension\.class(?:es)?|rest\.servlet\.initializor\.classes|listener\.name\..*|metadata\.encoder\.secret)$/;
/** Values that restrict nothing, and extensions that are built in. */
const harmless = /^(?:\**|[\w.]+\.(?:DekRegistry|RuleSet)ResourceExtension)$/;

/**
 * Reads the registry's options from its properties and `SCHEMA_REGISTRY_` variables. Rejects with an error that names the key
 * and the remedy.
 */
export async function readSettings(sources: SettingSources): Promise<{ options: RegistryOptions } & ProcessSettings> {
  const properties = new Properties("SCHEMA_REGISTRY_", sources);
  const declared = properties.declared(REGISTRY_KEYS);
  const text = (key: KeyName<typeof REGISTRY_KEYS, "string">): string | undefined => declared.get(key) || undefined;
  for (const [key] of properties.under("", protections)) {
    if (properties.list(key).every((value) => harmless.test(value))) continue;
    throw new Error(`${key} is not supported; remove it, and protect subjects and _schemas with the cluster's ACLs`);
  }
  if (properties.text("kafkastore.connection.url") && declared.get("kafkastore.bootstrap.servers").length === 0) {
    throw new Error("kafkastore.connection.url names ZooKeeper; set kafkastore.bootstrap.servers instead");
  }
  const client = {
    ...(await clientOf(properties, {
      bootstrapKey: "kafkastore.bootstrap.servers",
      prefix: "kafkastore.",
      otherwise: sources.client,
    })),
    clientId: "moldau-registry",
  };
  const requiresAuthentication = needsAuthentication(properties, client);
  const listeners = listenersOf(properties, 8081);
  const tlsProxies = declared.get("moldau.tls.proxies");
  const scheme = declared.get("inter.instance.protocol");
  // This is the listener at which other nodes reach this one. HTTPS is preferred, because forwarded requests carry passwords.
  const own =
    listeners.find(({ tls }) => (tls === undefined) === (scheme === "http")) ?? (scheme ? undefined : listeners[0]);
  if (own === undefined) throw new Error(`inter.instance.protocol=${scheme}, but listeners has no such one`);
  const sessionTimeoutMs = declared.get("kafkagroup.session.timeout.ms") ?? defaultSettings.sessionTimeoutMs;
  const heartbeatIntervalMs = declared.get("kafkagroup.heartbeat.interval.ms") ?? defaultSettings.heartbeatIntervalMs;
  if (heartbeatIntervalMs >= sessionTimeoutMs) {
    throw new Error("kafkagroup.heartbeat.interval.ms must be less than kafkagroup.session.timeout.ms");
  }
  const options: RegistryOptions = {
    ...own,
    alsoAt: listeners.filter((listener) => listener !== own),
    url: urlsOf(declared, "moldau.advertised.url")[0],
    advertised: { host: text("host.name"), port: declared.get("host.port") },
    names: [...declared.get("moldau.host.names"), ...listeners.map(({ host }) => host)],
    tlsProxies,
    client,
    requiresAuthentication,
    subjectClaim: text("sasl.oauthbearer.sub.claim.name"),
    trustedLeaders: urlsOf(declared, "moldau.trusted.leaders"),
    topic: text("kafkastore.topic"),
    keyTopic: text("dek.registry.topic"),
    replicationFactor: declared.get("kafkastore.topic.replication.factor"),
    groupId: text("schema.registry.group.id"),
    isEligible: declared.get("master.eligibility") ?? declared.get("leader.eligibility"),
    sessionTimeoutMs,
    heartbeatIntervalMs,
    isModeMutable: declared.get("mode.mutability"),
    servesTenants: declared.get("moldau.serve.tenants"),
    tenantBytesMax: declared.get("moldau.tenant.max.bytes"),
    loadedTenantBytesMax: declared.get("moldau.tenant.cache.max.bytes"),
    loadedTenantsMax: declared.get("moldau.tenant.cache.max.count"),
    defaults: {
      compatibilityLevel: read(
        levelJson,
        text("avro.compatibility.level") ?? text("schema.compatibility.level") ?? "BACKWARD",
      ),
      validateFields: declared.get("schema.validate.fields"),
      validateNewSchemas: declared.get("schema.validate.new.schemas"),
    },
  };
  const telemetryKeys = properties.pick(TELEMETRY_KEYS);
  const warnings = properties.checkOtherKeys();
  if (requiresAuthentication) warnings.push(...checkPlainListeners(listeners, tlsProxies));
  return { options, telemetryKeys, warnings };
}

function urlsOf(declared: DeclaredKeys<typeof REGISTRY_KEYS>, key: KeyName<typeof REGISTRY_KEYS, "list">): string[] {
  return declared.get(key).map((url) => {
    if (/^https?:\/\//.test(url) && URL.canParse(url)) return url.replace(/\/$/, "");
    throw new Error(`${key}=${url}: expected http://host:port or https://host:port`);
  });
}
