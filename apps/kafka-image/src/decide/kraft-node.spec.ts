import { loadConfig } from "@moldau/config";
import { givenOf } from "../testing/given";
import type { Environment } from "./given";
import { kraftSettings, modeOf } from "./kraft-node";

/** The server must accept the result. */
function settingsOf(env: Environment): Record<string, string> {
  const overrides = kraftSettings(givenOf(env));
  return Object.fromEntries(loadConfig({ env, overrides }).given());
}

const combined = {
  KAFKA_NODE_ID: "2",
  KAFKA_PROCESS_ROLES: "broker,controller",
  KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
  KAFKA_CONTROLLER_QUORUM_VOTERS: "2@kafka:29093",
};

test.each([
  [{}, "KRaft"],
  [{ KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181" }, "ZooKeeper"],
  [{ KAFKA_CFG_ZOOKEEPER_CONNECT: "zookeeper:2181", ...combined }, "KRaft"],
  [{ MOLDAU_PROCESS_ROLES: "gateway" }, "Moldau"],
  [{ KAFKA_LISTENERS: "${env:ADDRESSES}" }, "Moldau"],
])("%j is for %s", (env, mode) => {
  expect(modeOf(givenOf(env))).toBe(mode);
});

test("without variables, a node is a whole cluster whose controller listens on loopback", () => {
  expect(settingsOf({})).toMatchObject({
    "process.roles": "broker,controller",
    listeners: "PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093",
    "advertised.listeners": "PLAINTEXT://localhost:9092",
    "controller.quorum.voters": "1@127.0.0.1:9093",
  });
  expect(settingsOf({ KAFKA_LISTENERS: "PLAINTEXT://:9093" }).listeners).toContain("CONTROLLER://127.0.0.1:9094");
});

test("the listeners follow from the advertised ones and the voters", () => {
  const env = { ...combined, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://kafka:29092" };
  expect(settingsOf(env).listeners).toBe("PLAINTEXT://:29092,CONTROLLER://:29093");
  expect(settingsOf({ ...env, ALLOW_PLAINTEXT_LISTENER: "yes" }).listeners).toBe(
    "PLAINTEXT://:9092,CONTROLLER://:29093",
  );
});

test("a controller listener is taken as PLAINTEXT only if no other listener is secured", () => {
  const mapOf = (listener: string) =>
    kraftSettings(givenOf({ ...combined, KAFKA_LISTENERS: `${listener}://:9092,CONTROLLER://:29093` })).get(
      "listener.security.protocol.map",
    );
  expect(mapOf("PLAINTEXT")).toContain("CONTROLLER:PLAINTEXT");
  expect(mapOf("SASL_PLAINTEXT")).toBeUndefined();
});

test.each([{ KAFKA_BROKER_ID: "2" }, { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "3" }])(
  "%j without controllers does not become a separate cluster, and starts with the printed line",
  (env) => {
    expect(() => settingsOf(env)).toThrow("KAFKA_CONTROLLER_QUORUM_VOTERS: ");
    expect(settingsOf({ ...env, KAFKA_CONTROLLER_QUORUM_VOTERS: "1@a:19093,2@b:19093" })).toMatchObject({
      "process.roles": "broker,controller",
      listeners: "PLAINTEXT://:9092,CONTROLLER://:19093",
    });
  },
);
