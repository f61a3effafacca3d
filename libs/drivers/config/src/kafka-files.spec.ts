import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseProperties } from "@moldau/base";
import { ConfigError, loadConfig, type LoadedConfig } from "./index";

// Files and container variables of clusters of Apache Kafka, as people have them, and what must come of each.
const folder = join(__dirname, "../testdata/kafka");

interface Case {
  /** Values that the file asks for, by key. */
  values?: Record<string, string>;
  /** A part of each mistake, in order. */
  mistakes?: readonly string[];
  /** Parts of other warnings. */
  warnings?: readonly string[];
  /** A part of each line of the refusal. */
  refused?: readonly string[];
}

const cases: Record<string, Case> = {
  "quickstart.properties": {
    values: { "log.dirs": "/tmp/kraft-combined-logs", "process.roles": "broker,controller", "node.id": "1" },
    warnings: [],
  },
  "controller.properties": { values: { listeners: "CONTROLLER://:9093" } },
  "broker.properties": {
    values: { "connections.max.idle.ms": "-1", "inter.broker.listener.name": "IN-HOUSE" },
    warnings: ["listener.name.external.max.connections has no effect: all listeners share max.connections"],
  },
  "zookeeper.properties": {
    values: { "node.id": "3", "num.partitions": "12" },
    mistakes: [
      "port has no effect: Apache Kafka 4 has no such key; set the address in listeners",
      "advertised.host.name has no effect",
      "zookeeper.connect has no effect: ZooKeeper is not supported",
      "zookeeper.connection.timeout.ms",
      "inter.broker.protocol.version",
      "log.message.format.version",
    ],
  },
  "secured.properties": {
    values: {
      "listener.name.client.ssl.keystore.location": "/etc/kafka/keystore.p12",
      "listener.name.client.sasl.enabled.mechanisms": "SCRAM-SHA-512",
      "super.users": "User:admin",
    },
    warnings: [],
  },
  "vendor.properties": {
    mistakes: [
      "unknown key confluent.balancer.enable (file",
      "unknown key confluent.license.topic.replication.factor",
      "unknown key cruise.control.metrics.reporter.bootstrap.servers",
    ],
    warnings: ["metric.reporters has no effect: metrics are at /metrics"],
  },
  "edited.properties": {
    values: { "num.partitions": "3", listeners: "PLAINTEXT://:9092,LOCAL://127.0.0.1:9192" },
    mistakes: ["num.partitions is set twice: line 8 overrides line 2"],
  },
  "chart.properties": {
    values: { "log.dirs": "/bitnami/kafka/data", "node.id": "0", "inter.broker.listener.name": "INTERNAL" },
    mistakes: ["logs.dir has no effect"],
  },
  "operator.properties": {
    refused: ["listener REPLICATION-9091: SSL needs ssl.keystore", "ssl.client.auth=required needs ssl.truststore"],
  },
  "old-image.env": {
    values: { "node.id": "1", "moldau.cluster.id": "ciWo7IWazngRchmPES6q5A" },
    mistakes: ["advertised.host.name has no effect", "zookeeper.connect has no effect"],
    warnings: ["KAFKA_CUSTOM_INIT_SCRIPT: no effect"],
  },
  "apache-image.env": {
    values: {
      "num.partitions": "7",
      "moldau.cluster.id": "4L6g3nShT-eMCtK--X86sw",
      "inter.broker.listener.name": "PLAINTEXT",
    },
    warnings: ["KAFKA_HEAP_OPTS: no effect, Moldau does not run on Java"],
  },
  "confluent-image.env": {
    values: { "node.id": "2", "log.dirs": "/tmp/kraft-combined-logs", "group.initial.rebalance.delay.ms": "0" },
    warnings: [
      "KAFKA_JMX_PORT, KAFKA_JMX_HOSTNAME, KAFKA_LOG4J_ROOT_LOGLEVEL: no effect",
      "KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR: no effect, Kafka has no such keys",
    ],
  },
  "bitnami-image.env": {
    values: { "auto.create.topics.enable": "false", "node.id": "0", "moldau.cluster.id": "abcdefghijklmnopqrstuv" },
  },
  "kubernetes.env": { values: { "num.partitions": "1" }, warnings: [] },
  "application.env": {
    warnings: ["KAFKA_BOOTSTRAP_SERVERS, KAFKA_TOPIC, KAFKA_USERNAME: no effect, Kafka has no such keys"],
  },
};

function load(name: string): LoadedConfig {
  const file = join(folder, name);
  if (!name.endsWith(".env")) return loadConfig({ file });
  const variables = parseProperties(readFileSync(file, "utf8")).map(({ key, value }) => [key, value] as const);
  return loadConfig({ env: Object.fromEntries(variables) });
}

it.each(readdirSync(folder))("%s", (name) => {
  const { values = {}, mistakes = [], warnings = [], refused } = cases[name]!;
  if (refused !== undefined) {
    const failure = (() => {
      try {
        return load(name);
      } catch (error) {
        return error;
      }
    })();
    expect(failure).toBeInstanceOf(ConfigError);
    const lines = (failure as Error).message.split("\n");
    expect(lines).toEqual(refused.map((part) => expect.stringContaining(part)));
    return;
  }
  const config = load(name);
  expect(Object.fromEntries(Object.keys(values).map((key) => [key, config.text(key)]))).toEqual(values);
  expect(config.mistakes()).toEqual(mistakes.map((part) => expect.stringContaining(part)));
  expect(config.warnings()).toEqual(expect.arrayContaining(warnings.map((part) => expect.stringContaining(part))));
  if (cases[name]!.warnings?.length === 0) expect(config.warnings()).toEqual([]);
});
