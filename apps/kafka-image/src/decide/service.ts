// Decides which service a container runs: a broker, a schema registry, a REST proxy, Connect or SQL. This image replaces
// several images of Confluent and Debezium. It has one default command for all of them, so only the environment variables tell
// them apart.
import { type Environment, hasVariable, Rejection } from "./given";

export type Service = "broker" | "registry" | "rest" | "connect" | "sql";

const BROKER_VARIABLES = /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS|PROCESS_ROLES|ADVERTISED_HOST_NAME)$/;

const OTHER_SERVICES: readonly { service: Service; variables: RegExp; command: string }[] = [
  {
    service: "registry",
    variables: /^SCHEMA_REGISTRY_(KAFKASTORE_|HOST_NAME$|LISTENERS$)/,
    command: "schema-registry-start",
  },
  {
    service: "rest",
    variables: /^KAFKA_REST_(BOOTSTRAP_SERVERS|ZOOKEEPER_CONNECT|HOST_NAME|LISTENERS)$/,
    command: "kafka-rest-start",
  },
  {
    service: "connect",
    variables: /^(CONNECT_BOOTSTRAP_SERVERS|(CONNECT_)?CONFIG_STORAGE_TOPIC)$/,
    command: "connect-distributed",
  },
  { service: "sql", variables: /^KSQL_(KSQL_STREAMS_)?BOOTSTRAP_SERVERS$/, command: "ksql-server-start" },
];

/** @throws Rejection if the variables are for several services, or for ZooKeeper */
export function serviceOf(env: Environment): Service {
  const found = OTHER_SERVICES.filter(({ variables }) => hasVariable(env, variables));
  const isBroker = hasVariable(env, BROKER_VARIABLES);
  if (!isBroker && found.length === 0 && hasVariable(env, /^(ZOOKEEPER_CLIENT_PORT|ZOO_MY_ID)$/)) {
    throw new Rejection("this image does not replace ZooKeeper; keep the original image for this service");
  }
  // The brokers of confluent-local, which Testcontainers for Go configures, have variables for a built-in REST proxy.
  const choices = isBroker
    ? [{ service: "broker" as const, command: "kafka-server-start" }, ...found.filter((x) => x.service !== "rest")]
    : found;
  if (choices.length <= 1) return choices[0]?.service ?? "broker";
  const commands = choices.map(({ command }) => `"command: ${command}"`).join(" or ");
  throw new Rejection(`the variables configure several services; choose one with ${commands}`);
}

/**
 * Whether a container is meant to run a server. One that runs only tools must stay healthy, because the original images have no health
 * check.
 * @param command the command line of the container's first process
 */
export function expectsServer(env: Environment, command: string): boolean {
  const startScript =
    /\/docker\/(run|launch)\b|\/run\.sh\b|\/usr\/bin\/(server|start|ksqldb-server)\b|(kafka-server|schema-registry|kafka-rest|ksql-server)-start\b|connect-distributed\b/;
  // A start script that Testcontainers copies into the container has an unknown name.
  return (
    startScript.test(command) || (hasVariable(env, BROKER_VARIABLES) && /(testcontainers_|tc-)start\.sh/.test(command))
  );
}
