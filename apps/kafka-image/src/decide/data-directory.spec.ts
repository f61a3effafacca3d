import { givenOf } from "../testing/given";
import { checkDirectory, defaultDirectory, directoryInVolume, type DirectoryFacts } from "./data-directory";

const empty: DirectoryFacts = { kafkaMode: undefined, hasData: false, isInMemory: false, unwritable: undefined };
const ofRoot = { ...empty, unwritable: { path: "/var/lib/kafka", owner: 0 } };
const bitnami = { KAFKA_CFG_NODE_ID: "0" };

test.each([
  [{}, ["/", "/tmp"], { "/tmp": { ...empty, isInMemory: true } }, "/var/lib/moldau/data"],
  [{}, ["/", "/tmp"], {}, "/tmp/kafka-logs"],
  [{}, ["/tmp", "/var/lib/kafka"], {}, "/var/lib/kafka/data"],
  [bitnami, ["/tmp"], {}, "/var/lib/moldau/data"],
  [{}, ["/var/lib/kafka"], {}, "/var/lib/kafka/data"],
  [{}, ["/bitnami"], {}, "/bitnami/kafka/data"],
  [bitnami, ["/var/lib/kafka/data", "/bitnami/kafka"], {}, "/bitnami/kafka/data"],
  [bitnami, ["/var/lib/kafka"], { "/var/lib/kafka/data": ofRoot }, "/var/lib/moldau/data"],
  [{}, ["/var/lib/kafka", "/tmp/kafka-logs"], { "/tmp/kafka-logs": { ...empty, hasData: true } }, "/tmp/kafka-logs"],
])("%j with volumes at %j and %j uses %s", (env, mounted, facts: Record<string, DirectoryFacts>, expected) => {
  expect(defaultDirectory(givenOf(env), new Set(mounted), (path) => facts[path] ?? empty)).toBe(expected);
});

test.each([
  ["/var/lib/kafka/data", ["/"], empty, "/var/lib/moldau/var/lib/kafka/data"],
  ["/kafka/logs", ["/", "/kafka/log"], empty, "/var/lib/moldau/kafka/logs"],
  ["/var/lib/kafka/data", ["/", "/var/lib"], empty, "/var/lib/kafka/data"],
  ["/var/lib/kafka/data", ["/"], { ...empty, hasData: true }, "/var/lib/kafka/data"],
  ["/kafka-logs", ["/"], empty, "/kafka-logs"],
])("log.dirs=%s with volumes at %j and %j uses %s", (directory, mounted, facts, expected) => {
  expect(directoryInVolume(directory, new Set(mounted), () => facts)).toBe(expected);
});

test("Kafka's data and another user's directory are rejected with the remedy", () => {
  checkDirectory("/data", empty);
  expect(() => checkDirectory("/data", { ...ofRoot, kafkaMode: "KRaft" })).toThrow("moldau import --kafka-data /data ");
  expect(() => checkDirectory("/data", { ...empty, kafkaMode: "ZooKeeper" })).toThrow("from ZooKeeper to KRaft");
  expect(() => checkDirectory("/data", ofRoot)).toThrow('user: "0"');
});
