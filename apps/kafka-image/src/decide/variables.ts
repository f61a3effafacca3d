// Variables that only the original images understand.
import type { Environment } from "./given";

/** These configure ZooKeeper, Java, or Confluent's licence and telemetry. None of them protects anything here. */
const IGNORED = [
  /^KAFKA_(CFG_)?ZOOKEEPER_/,
  /^KAFKA_((HEAP|JVM_PERFORMANCE|GC_LOG)_OPTS$|(JMX|LOG4J|TOOLS_LOG4J)_)/,
  /^KAFKA_CONFLUENT_(SUPPORT|LICENSE|METRICS|TELEMETRY|REPORTERS|BALANCER)_/,
  /^KAFKA_REST_/,
];
/** The listeners take the place of these keys of Kafka 2. */
const TRANSLATED = /^KAFKA_(CFG_)?(ADVERTISED_HOST_NAME|ADVERTISED_PORT|PORT)$/;
const CONFLUENT_REPORTER = "io.confluent.metrics.reporter.ConfluentMetricsReporter";
const LOG_LEVEL = "KAFKA_LOG4J_ROOT_LOGLEVEL";

interface SortedVariables {
  /** The variables that have no effect, which one line reports. */
  readonly ignored: readonly string[];
  /** All variables that the server must not see, because it would warn of them. */
  readonly removed: readonly string[];
  readonly logLevel: string | undefined;
}

/** Moldau's name for a level of Log4j. */
export function logLevelOf(text: string | undefined): string | undefined {
  return /^(trace|debug|info|warn|error|fatal)$/.exec(text?.toLowerCase() ?? "")?.[0];
}

export function sortVariables(env: Environment): SortedVariables {
  const names = Object.keys(env).sort();
  const logLevel = logLevelOf(env[LOG_LEVEL]);
  const feedsControlCenter = (name: string) => name === "KAFKA_METRIC_REPORTERS" && env[name] === CONFLUENT_REPORTER;
  const foreign = names.filter((name) => feedsControlCenter(name) || IGNORED.some((pattern) => pattern.test(name)));
  const hasEffect = (name: string) => /_ZOOKEEPER_(CONNECT|SET_ACL)$/.test(name) || (name === LOG_LEVEL && logLevel);
  return {
    ignored: foreign.filter((name) => !hasEffect(name)),
    removed: [...foreign, ...names.filter((name) => TRANSLATED.test(name))],
    logLevel,
  };
}
