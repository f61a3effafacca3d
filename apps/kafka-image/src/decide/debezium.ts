// The variables of Debezium's images have no prefix. Source: docker-entrypoint.sh of kafka and connect-base in debezium/container-images.
import type { Environment } from "./given";

const ROLES: Environment = { combined: "broker,controller", broker: "broker", controller: "controller" };

/** The `KAFKA_…` variables that those of debezium/kafka stand for. A variable that the user has set keeps its value. */
export function brokerVariablesOfDebezium(env: Environment): Environment {
  const { ZOOKEEPER_CONNECT: connect, NODE_ROLE: role = "" } = env;
  const hasOwn = (pattern: string) =>
    Object.keys(env).some((name) => new RegExp(`^KAFKA_(CFG_)?(${pattern})$`).test(name));
  // The names are common ones, so they count only if Kafka's own variables leave the kind of node open.
  if (hasOwn("PROCESS_ROLES|ZOOKEEPER_CONNECT")) return {};
  if (!connect && !ROLES[role] && !(env.NODE_ID ?? env.BROKER_ID)) return {};
  const hasAddress = hasOwn("(ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME") || role === "controller";
  const host = env.ADVERTISED_HOST_NAME ?? env.HOST_NAME;
  const hasPublicHost =
    !hasOwn("ADVERTISED_(LISTENERS|HOST_NAME)") && role !== "controller" && host && host !== "0.0.0.0";
  return withoutEmpty({
    KAFKA_ZOOKEEPER_CONNECT: connect,
    KAFKA_PROCESS_ROLES: connect ? undefined : ROLES[role],
    KAFKA_NODE_ID: hasOwn("NODE_ID|BROKER_ID") ? undefined : (env.NODE_ID ?? env.BROKER_ID ?? "1"),
    KAFKA_LISTENERS: hasAddress ? undefined : "PLAINTEXT://:9092",
    KAFKA_ADVERTISED_LISTENERS: hasPublicHost ? `PLAINTEXT://${host}:${env.ADVERTISED_PORT ?? 9092}` : undefined,
    KAFKA_CREATE_TOPICS: env.KAFKA_CREATE_TOPICS ?? env.CREATE_TOPICS,
    KAFKA_LOG4J_ROOT_LOGLEVEL: env.KAFKA_LOG4J_ROOT_LOGLEVEL ?? env.LOG_LEVEL,
  });
}

/** The `CONNECT_…` variables that those of debezium/connect stand for, apart from those that every worker reads. */
export function workerVariablesOfDebezium(env: Environment): Environment {
  if (!env.CONFIG_STORAGE_TOPIC) return {};
  return withoutEmpty({
    CONNECT_GROUP_ID: env.GROUP_ID ?? "1",
    CONNECT_STATUS_STORAGE_TOPIC: env.STATUS_STORAGE_TOPIC ?? "connect-status",
    CONNECT_REST_PORT: env.REST_PORT,
    CONNECT_REST_HOST_NAME: env.REST_HOST_NAME,
    CONNECT_REST_ADVERTISED_HOST_NAME: env.ADVERTISED_HOST_NAME,
    CONNECT_REST_ADVERTISED_PORT: env.ADVERTISED_PORT,
    CONNECT_OFFSET_FLUSH_INTERVAL_MS: env.OFFSET_FLUSH_INTERVAL_MS,
    CONNECT_TASK_SHUTDOWN_GRACEFUL_TIMEOUT_MS: env.SHUTDOWN_TIMEOUT,
    CONNECT_LOG4J_ROOT_LOGLEVEL: env.LOG_LEVEL,
  });
}

function withoutEmpty(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([, value]) => value));
}

/** The arguments of Kafka's tools for a command of debezium/kafka, or undefined if the arguments are wrong. */
export function toolOfDebezium(
  command: string,
  { flags, topic, broker }: { flags: Readonly<Record<string, unknown>>; topic: string | undefined; broker: string },
): string[] | undefined {
  const server = ["--bootstrap-server", broker];
  if (command === "list-topics") return ["kafka-topics", ...server, "--list"];
  if (topic === undefined) return undefined;
  if (command === "watch-topic") {
    const options = [...(flags.a ? ["--from-beginning"] : []), "--property", `print.key=${flags.k === true}`];
    return ["kafka-console-consumer", ...server, "--topic", topic, ...options];
  }
  const { p = "1", r = "1", c = "delete" } = flags as Partial<Record<string, string>>;
  const options = ["--partitions", p, "--replication-factor", r, "--config", `cleanup.policy=${c}`];
  return ["kafka-topics", ...server, "--create", "--topic", topic, ...options];
}
