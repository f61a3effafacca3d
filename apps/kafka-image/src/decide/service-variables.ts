// Completes the variables of the HTTP services with the defaults of the original images, and removes those that only Java needs.
import { workerVariablesOfDebezium } from "./debezium";
import type { Environment } from "./given";
import type { Service } from "./service";
import { logLevelOf } from "./variables";

export const PREFIXES = {
  registry: "SCHEMA_REGISTRY_",
  rest: "KAFKA_REST_",
  connect: "CONNECT_",
  sql: "KSQL_",
} as const satisfies Record<Exclude<Service, "broker">, string>;

const EMBEDDED_WORKER = "KSQL_CONNECT_";

/** The patterns are for the names without their prefix. None of these variables protects anything, or changes any data. */
const IGNORED: Record<keyof typeof PREFIXES, readonly RegExp[]> = {
  registry: [/^DEBUG$/, /^KAFKASTORE_(INIT_)?TIMEOUT_MS$/],
  rest: [/^DEBUG$/],
  // Kafka itself has ignored the internal converters since version 3.0.
  connect: [
    /^ZOOKEEPER_CONNECT$/,
    /^INTERNAL_(KEY|VALUE)_CONVERTER/,
    /^PLUGIN_DISCOVERY$/,
    /^OFFSET_FLUSH_TIMEOUT_MS$/,
  ],
  sql: [/^HOST_NAME$/, /^CONFIG_DIR$/, /^APPLICATION_ID$/, /^KSQL_LOGGING_PROCESSING_TOPIC_REPLICATION_FACTOR$/],
};
const IGNORED_BY_ALL = [/^CONFLUENT_(SUPPORT|LICENSE|METRICS|TELEMETRY|MONITORING|TOPIC)/];
/** These only feed Control Center. Another interceptor may change records, so the service gets its variable. */
const MONITORING_INTERCEPTOR = /^io\.confluent\.monitoring\.clients\.interceptor\.\w+$/;

export interface ServiceVariables {
  readonly env: Environment;
  /** The variables that have no effect, which one line reports. */
  readonly ignored: readonly string[];
}

export function serviceVariables(service: keyof typeof PREFIXES, given: Environment): ServiceVariables {
  const prefix = PREFIXES[service];
  const all: Record<string, string | undefined> = { ...defaultsOf(service, given), ...given };
  all[`${prefix}MOLDAU_LOG_LEVEL`] ??= logLevelOf(all[`${prefix}LOG4J_ROOT_LOGLEVEL`]);
  const isIgnored = (name: string): boolean => {
    if (!name.startsWith(prefix)) return false;
    if (name.endsWith("_INTERCEPTOR_CLASSES")) return MONITORING_INTERCEPTOR.test(all[name]!.trim());
    return [...IGNORED[service], ...IGNORED_BY_ALL].some((pattern) => pattern.test(name.slice(prefix.length)));
  };
  const entries = Object.entries(all).filter(([, value]) => value !== undefined);
  const isOfWorker = (name: string) =>
    service === "sql" && hasEmbeddedWorker(given) && name.startsWith(EMBEDDED_WORKER);
  return {
    env: Object.fromEntries(entries.filter(([name]) => !isIgnored(name) && !isOfWorker(name))),
    ignored: entries
      .map(([name]) => name)
      .filter(isIgnored)
      .sort(),
  };
}

function defaultsOf(service: keyof typeof PREFIXES, env: Environment): Environment {
  if (service === "connect") return workerVariablesOfDebezium(env);
  if (service !== "sql") return {};
  const workerUrl = `http://localhost:${env.KSQL_CONNECT_REST_PORT ?? 8083}`;
  return {
    // The statements for such a container were written for ksqlDB.
    KSQL_MOLDAU_SQL_DIALECT: "ksql",
    KSQL_BOOTSTRAP_SERVERS: env.KSQL_KSQL_STREAMS_BOOTSTRAP_SERVERS,
    // ksqlDB also reads the keys of Streams without their prefix, and Confluent's own files rely on that for this one.
    KSQL_KSQL_STREAMS_CACHE_MAX_BYTES_BUFFERING: env.KSQL_CACHE_MAX_BYTES_BUFFERING,
    KSQL_KSQL_CONNECT_URL: hasEmbeddedWorker(env) ? workerUrl : undefined,
  };
}

function hasEmbeddedWorker(env: Environment): boolean {
  return Boolean(env.KSQL_CONNECT_GROUP_ID);
}

/** The variables of the Connect worker that ksqlDB's image runs beside its server, if it is to run one. */
export function embeddedWorkerVariables(env: Environment): Environment | undefined {
  if (!hasEmbeddedWorker(env)) return undefined;
  const renamed = Object.entries(env).map(([name, value]) => [name.replace(EMBEDDED_WORKER, "CONNECT_"), value]);
  return { CONNECT_BOOTSTRAP_SERVERS: env.KSQL_BOOTSTRAP_SERVERS, ...Object.fromEntries(renamed) } as Environment;
}
