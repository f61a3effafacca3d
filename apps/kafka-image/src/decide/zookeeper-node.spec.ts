import { givenOf } from "../testing/given";
import type { Membership } from "./cluster-record";
import type { Environment } from "./given";
import { isReachedById, openAddress, zooKeeperSettings } from "./zookeeper-node";

const alone: Membership = { kind: "create", nodeId: 1, clusterId: "id", others: [] };
const brokerOf = (env: Environment) => givenOf({ KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181", ...env });
const settingsOf = (env: Environment, membership?: Membership) =>
  Object.fromEntries(zooKeeperSettings(brokerOf(env), membership));

const confluent = {
  KAFKA_ADVERTISED_LISTENERS: "HOST://localhost:9092,INSIDE://kafka:29092",
  KAFKA_INTER_BROKER_LISTENER_NAME: "INSIDE",
};

test("the first broker is the only voter, at its inter-broker listener", () => {
  expect(settingsOf(confluent, alone)).toMatchObject({
    listeners: "HOST://:9092,INSIDE://:29092,RPC://:29092",
    "advertised.listeners": "HOST://localhost:9092,INSIDE://kafka:29092,RPC://kafka:29092",
    "moldau.controller.initial.voters": "1@kafka:29092",
  });
});

test.each(["join", "resume"] as const)("a broker that is to %s can create no cluster", (kind) => {
  const settings = settingsOf(confluent, { ...alone, kind, others: [{ nodeId: 2, address: "other:29092" }] });
  expect(settings["moldau.controller.initial.voters"]).toBe(kind === "join" ? "2@other:29092" : undefined);
  expect(settings["controller.quorum.bootstrap.servers"]).toContain("other:29092");
});

test.each([
  [{}, "3fa9c1d07b42", true],
  [{}, "kafka", false],
  [confluent, "3fa9c1d07b42", false],
])("%j on the host %s is reached by its container's id: %s", (env, hostName, expected) => {
  expect(isReachedById({ ...brokerOf(env), hostName })).toBe(expected);
});

test("listed voters take the place of the search", () => {
  const settings = settingsOf({ ...confluent, KAFKA_CONTROLLER_QUORUM_VOTERS: "1@kafka:29092,2@other:29092" });
  expect(settings["controller.quorum.bootstrap.servers"]).toBeUndefined();
});

test("the host name and port of Kafka 2 become listeners", () => {
  expect(settingsOf({ KAFKA_ADVERTISED_HOST_NAME: "kafka", KAFKA_ADVERTISED_PORT: "19092" }, alone)).toMatchObject({
    listeners: "PLAINTEXT://:9092,RPC://:9092",
    "advertised.listeners": "PLAINTEXT://kafka:19092,RPC://kafka:19092",
  });
});

test("tools get the address of a listener without authentication, preferably the inter-broker one", () => {
  const withMap = (map: string) => openAddress(brokerOf({ ...confluent, KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map }));
  const maps = ["HOST:PLAINTEXT,INSIDE:PLAINTEXT", "HOST:PLAINTEXT,INSIDE:SSL", "HOST:SASL_SSL,INSIDE:SSL"];
  expect(maps.map(withMap)).toEqual(["kafka:29092", "localhost:9092", undefined]);
});
