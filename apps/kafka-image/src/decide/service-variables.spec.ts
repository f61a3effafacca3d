import { brokerVariablesOfDebezium } from "./debezium";
import { isBuiltIn } from "./plugins";
import { embeddedWorkerVariables, serviceVariables } from "./service-variables";

test("only an interceptor for Control Center is ignored", () => {
  const { env, ignored } = serviceVariables("connect", {
    CONNECT_PRODUCER_INTERCEPTOR_CLASSES: "io.confluent.monitoring.clients.interceptor.MonitoringProducerInterceptor",
    CONNECT_CONSUMER_INTERCEPTOR_CLASSES: "com.example.Decrypt",
    CONNECT_LOG4J_ROOT_LOGLEVEL: "WARN",
  });
  expect(ignored).toEqual(["CONNECT_PRODUCER_INTERCEPTOR_CLASSES"]);
  expect(env).toMatchObject({
    CONNECT_CONSUMER_INTERCEPTOR_CLASSES: "com.example.Decrypt",
    CONNECT_MOLDAU_LOG_LEVEL: "warn",
  });
});

test("a SQL server has ksqlDB's dialect by default, and leaves the variables of its worker to that process", () => {
  const given = { KSQL_BOOTSTRAP_SERVERS: "kafka:9092", KSQL_CONNECT_GROUP_ID: "workers" };
  expect(serviceVariables("sql", given).env).toEqual({
    KSQL_BOOTSTRAP_SERVERS: "kafka:9092",
    KSQL_MOLDAU_SQL_DIALECT: "ksql",
    KSQL_KSQL_CONNECT_URL: "http://localhost:8083",
  });
  expect(embeddedWorkerVariables(given)).toMatchObject({
    CONNECT_BOOTSTRAP_SERVERS: "kafka:9092",
    CONNECT_GROUP_ID: "workers",
  });
  expect(serviceVariables("sql", { KSQL_MOLDAU_SQL_DIALECT: "standard" }).env.KSQL_MOLDAU_SQL_DIALECT).toBe("standard");
});

test("Debezium's variables configure a worker and a broker, unless Kafka's own do", () => {
  expect(serviceVariables("connect", { CONFIG_STORAGE_TOPIC: "c", REST_PORT: "8084" }).env).toMatchObject({
    CONNECT_GROUP_ID: "1",
    CONNECT_REST_PORT: "8084",
  });
  expect(brokerVariablesOfDebezium({ ZOOKEEPER_CONNECT: "zk", BROKER_ID: "2", ADVERTISED_HOST_NAME: "a" })).toEqual({
    KAFKA_ZOOKEEPER_CONNECT: "zk",
    KAFKA_NODE_ID: "2",
    KAFKA_LISTENERS: "PLAINTEXT://:9092",
    KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://a:9092",
  });
  expect(brokerVariablesOfDebezium({ NODE_ID: "2", KAFKA_PROCESS_ROLES: "broker" })).toEqual({});
  expect(brokerVariablesOfDebezium({ LOG_LEVEL: "WARN" })).toEqual({});
});

test.each([
  ["confluentinc/kafka-connect-jdbc:10.7.4", true],
  ["debezium/debezium-connector-postgresql:latest", true],
  ["confluentinc-kafka-connect-s3-10.5.0", true],
  ["confluentinc/kafka-connect-s3-source:2.5.0", false],
  ["debezium/debezium-connector-mongodb:2.4.2", false],
])("%s is built in: %s", (name, expected) => {
  expect(isBuiltIn(name)).toBe(expected);
});
