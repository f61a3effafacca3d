// Options from ksqlDB's configuration keys, as its documentation describes them.
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KeyName } from "@moldau/base";
import { type ClientOptions, optionsFromProperties } from "@moldau/client";
import type { RegistryOptions } from "@moldau/serdes";
import {
  checkPlainListeners,
  clientOf,
  endpointOf,
  listenersOf,
  needsAuthentication,
  type ProcessSettings,
  Properties,
  registryAccessOf,
  type SettingSources,
  TELEMETRY_KEYS,
} from "@moldau/services-kit";
import { LIMIT_KEYS } from "@moldau/sql-queries";
import type { ConnectOptions } from "./connectors/connect-client";
import { defaultSettings, type RuntimeOptions } from "./options";
import { SERVER_KEYS } from "./server-keys";
import type { SqlServerOptions } from "./start-server";
import { CACHE_BYTES, QUERY_PROPERTY, queryPropertiesOf } from "./statements/query-properties";

/** Keys that protect something in ksqlDB, or that change what it serves. Ignoring one would expose it. */
const protections =
  /^(?:authentication\.roles|ksql\.security\.extension\.class|ksql\.authentication\.plugin\.class|rest\.servlet\.initializor\.classes|ksql\.queries\.file|ksql\.readonly\.topics|ksql\.properties\.overrides\.denylist)$/;

/**
 * Reads the server's options from its properties and `KSQL_` variables. Rejects with an error that names the key and the
 * remedy.
 */
export async function readSettings(sources: SettingSources): Promise<{ options: SqlServerOptions } & ProcessSettings> {
  const properties = new Properties("KSQL_", sources);
  const declared = properties.declared(SERVER_KEYS);
  const text = (key: KeyName<typeof SERVER_KEYS, "string">): string | undefined => declared.get(key) || undefined;
  for (const [key, value] of properties.under("", protections)) {
    if (!/^\**$/.test(value)) throw new Error(`${key} is not supported; remove it, and use the cluster's ACLs`);
  }
  const cluster = await clientOf(properties, {
    bootstrapKey: "bootstrap.servers",
    prefix: "",
    otherwise: sources.client,
  });
  const client = { ...cluster, clientId: "moldau-sql" };
  const requiresAuthentication = needsAuthentication(properties, client);
  const listeners = listenersOf(properties, 8088);
  const tlsProxies = declared.get("moldau.tls.proxies");
  // HTTPS if possible: forwarded requests carry passwords.
  const own = listeners.find(({ tls }) => tls !== undefined) ?? listeners[0]!;
  const serviceId = text("ksql.service.id") ?? defaultSettings.serviceId;
  if (!/^[\w.-]{1,100}$/.test(serviceId)) {
    throw new Error(`ksql.service.id=${serviceId}: expected up to 100 letters, digits, '.', '_' and '-'`);
  }
  // The second name is the one in the file that ksqlDB ships.
  const url = (text("ksql.advertised.listener") ?? text("advertised.listener"))?.replace(/\/$/, "");
  if (url !== undefined && !(/^https?:\/\//.test(url) && URL.canParse(url))) {
    throw new Error(`ksql.advertised.listener=${url}: expected http://host:port or https://host:port`);
  }
  const postgres = postgresOf(text("moldau.postgres.listener"));
  const functionsDir = text("ksql.extension.dir");
  if (functionsDir !== undefined && !existsSync(functionsDir)) {
    throw new Error(`ksql.extension.dir=${functionsDir}: the folder does not exist`);
  }
  // In the server's configuration, the size of the cache is that of all queries together.
  const { [CACHE_BYTES]: _, ...queryDefaults } = queryPropertiesOf(
    Object.fromEntries(properties.under("", QUERY_PROPERTY)),
  ).accepted;
  const options: SqlServerOptions = {
    ...own,
    alsoAt: listeners.filter((listener) => listener !== own),
    postgres,
    url,
    names: [...declared.get("moldau.host.names"), ...listeners.map(({ host }) => host)],
    tlsProxies,
    client,
    requiresAuthentication,
    subjectClaim: text("sasl.oauthbearer.sub.claim.name"),
    serviceId,
    stateDir: text("ksql.streams.state.dir") ?? text("state.dir") ?? join(tmpdir(), `moldau-sql-${own.port}`),
    functionsDir: declared.get("ksql.udfs.enabled") === false ? undefined : functionsDir,
    registry: await registryOf(properties, client),
    connect: await connectOf(properties, client),
    forwardsCredentials: declared.get("moldau.schema.registry.forward.credentials"),
    runtime: runtimeOf(properties),
    sharesViews: declared.get("moldau.views.shared"),
    viewBudgetPercent: declared.get("moldau.views.budget.percent"),
    viewMemoryBytes: declared.get("moldau.views.memory.bytes"),
    sessionTimeoutMs: declared.get("ksql.streams.session.timeout.ms"),
    heartbeatIntervalMs: declared.get("ksql.streams.heartbeat.interval.ms"),
    replicationFactor: declared.get("ksql.internal.topic.replicas"),
    queryReplicationFactor: declared.get("ksql.streams.replication.factor"),
    retryInitialMs: declared.get("ksql.query.retry.backoff.initial.ms"),
    retryMaxMs: declared.get("ksql.query.retry.backoff.max.ms"),
    persistentQueriesMax: declared.get("ksql.query.persistent.active.limit"),
    processingLogTopic: text("ksql.logging.processing.topic.name"),
    processingLogStream: text("ksql.logging.processing.stream.name"),
    logsRecords: declared.get("ksql.logging.processing.rows.include"),
    createsProcessingLogStream: declared.get("ksql.logging.processing.stream.auto.create"),
    properties: queryDefaults,
    limits: Object.fromEntries(Object.entries(properties.pick(Object.values(LIMIT_KEYS))).filter(([, value]) => value)),
  };
  const createsLogTopic = declared.get("ksql.logging.processing.topic.auto.create") ?? true;
  const telemetryKeys = properties.pick(TELEMETRY_KEYS);
  const warnings = properties.checkOtherKeys();
  if (!createsLogTopic)
    warnings.push("ksql.logging.processing.topic.auto.create has no effect; the topic is always created");
  if (requiresAuthentication)
    warnings.push(...checkPlainListeners([...listeners, ...(postgres ? [{ ...own, ...postgres }] : [])], tlsProxies));
  return { options, telemetryKeys, warnings };
}

function postgresOf(listener: string | undefined): SqlServerOptions["postgres"] {
  if (listener === undefined) return undefined;
  const endpoint = endpointOf(listener);
  if (endpoint) return endpoint;
  throw new Error(`moldau.postgres.listener=${listener}: expected host:port`);
}

function runtimeOf(properties: Properties): RuntimeOptions {
  const declared = properties.declared(SERVER_KEYS);
  const guarantee = declared.get("ksql.streams.processing.guarantee");
  return {
    processingGuarantee: guarantee === "exactly_once" ? "exactly_once_v2" : guarantee,
    commitIntervalMs: declared.get("ksql.streams.commit.interval.ms"),
    cacheBytesMax:
      declared.get("ksql.streams.statestore.cache.max.bytes") ?? declared.get("ksql.streams.cache.max.bytes.buffering"),
    standbyReplicas: declared.get("ksql.streams.num.standby.replicas"),
    compression: declared.get("ksql.streams.compression.type"),
  };
}

async function connectOf(properties: Properties, client: ClientOptions): Promise<ConnectOptions | undefined> {
  const declared = properties.declared(SERVER_KEYS);
  const [url] = declared.get("ksql.connect.url");
  if (url === undefined) return undefined;
  const ssl = properties.under("ksql.connect.", /^ssl\./);
  const { tls } =
    ssl.length > 0 ? await optionsFromProperties(new Map([...ssl, ["security.protocol", "SSL"]])) : trustOf(client);
  // ksqlDB's documentation omits the scheme.
  const full = url.includes("://") ? url : `http://${url}`;
  if (!(/^https?:/.test(full) && URL.canParse(full)))
    throw new Error("ksql.connect.url: expected http://host:port or https://host:port");
  return { url: full, tls, timeoutMs: declared.get("ksql.connect.request.timeout.ms") };
}

/** Keeps only the trusted CAs, because the server's own certificate would give callers its permissions in Connect. */
function trustOf({ tls }: ClientOptions): Pick<ClientOptions, "tls"> {
  return { tls: typeof tls === "object" ? { ca: tls.ca } : tls };
}

async function registryOf(properties: Properties, client: ClientOptions): Promise<RegistryOptions | undefined> {
  const declared = properties.declared(SERVER_KEYS);
  const url = declared.get("ksql.schema.registry.url");
  if (url.length === 0) return undefined;
  // The value is not needed. Reading it validates it.
  declared.get("ksql.schema.registry.basic.auth.credentials.source");
  const userInfo = declared.get("ksql.schema.registry.basic.auth.user.info");
  if (userInfo && !userInfo.includes(":"))
    throw new Error("ksql.schema.registry.basic.auth.user.info: expected username:password");
  return { url, ...(await registryAccessOf(properties, ["ksql.schema.registry."], client)) };
}
