import { expectsServer, serviceOf } from "./service";
import { sortVariables } from "./variables";

const broker = { KAFKA_LISTENERS: "PLAINTEXT://:9092" };
const registry = { SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: "kafka:9092" };
const rest = { KAFKA_REST_BOOTSTRAP_SERVERS: "kafka:9092", SCHEMA_REGISTRY_URL: "http://registry:8081" };

test("the variables choose the service", () => {
  const environments = [{}, registry, rest, { ...broker, ...rest }, { CONNECT_BOOTSTRAP_SERVERS: "kafka:9092" }];
  expect(environments.map(serviceOf)).toEqual(["broker", "registry", "rest", "broker", "connect"]);
  expect(serviceOf({ BOOTSTRAP_SERVERS: "kafka:9092", CONFIG_STORAGE_TOPIC: "configs" })).toBe("connect");
  expect(() => serviceOf({ ...broker, ...registry })).toThrow('"command: schema-registry-start"');
  expect(() => serviceOf({ ZOOKEEPER_CLIENT_PORT: "2181" })).toThrow("keep the original image");
});

test.each([
  ["/bin/bash /etc/confluent/docker/run", true],
  ["/usr/local/bin/node /etc/confluent/docker/launch", true],
  ["sh -c while [ ! -f /tmp/testcontainers_start.sh ]; do sleep 0.1; done", true],
  ["bash -c kafka-topics --list && sleep infinity", false],
])("the health check expects a server of %s: %s", (command, expected) => {
  expect(expectsServer(broker, command)).toBe(expected);
});

test("variables for Java and ZooKeeper are reported once, and those that protect something reach the server", () => {
  const sorted = sortVariables({
    KAFKA_HEAP_OPTS: "-Xmx1g",
    KAFKA_METRIC_REPORTERS: "io.confluent.metrics.reporter.ConfluentMetricsReporter",
    KAFKA_LOG4J_ROOT_LOGLEVEL: "WARN",
    KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181",
    KAFKA_OPTS: "-Djava.security.auth.login.config=/jaas.conf",
    KAFKA_CONFLUENT_AUTHORIZER_ACCESS_RULE_PROVIDERS: "CONFLUENT",
  });
  expect(sorted).toEqual({
    ignored: ["KAFKA_HEAP_OPTS", "KAFKA_METRIC_REPORTERS"],
    removed: ["KAFKA_HEAP_OPTS", "KAFKA_LOG4J_ROOT_LOGLEVEL", "KAFKA_METRIC_REPORTERS", "KAFKA_ZOOKEEPER_CONNECT"],
    logLevel: "warn",
  });
});
