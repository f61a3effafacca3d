import { asCapture, rejectedByCapture, remainingSlotWarning, replacedByCapture } from "./capture-keys";
import { commitsTopicsFor, parseCommitMark } from "./commit-marks";

test("an adoption replaces the keys that would leave rows in a topic, and keeps the others", () => {
  const config = {
    "skipped.operations": "none",
    "tombstones.on.delete": "TRUE",
    "incompatible.schema.handling.mode": "fail",
  };
  expect(replacedByCapture(config)).toEqual(["skipped.operations"]);
  expect(asCapture(config)).toMatchObject({ "skipped.operations": "t", "incompatible.schema.handling.mode": "fail" });
  expect(replacedByCapture(asCapture(config))).toEqual([]);
});

test("a capture may rename its topics, but not change its events or keys", () => {
  const config = {
    transforms: "route, unwrap",
    "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.unwrap.type": "io.debezium.transforms.ExtractNewRecordState",
    "message.key.columns": "public.a:b",
    "slot.drop.on.stop": "false",
  };
  expect(rejectedByCapture(config)).toEqual(["message.key.columns", "transforms.unwrap.type"]);
});

test("only a PostgreSQL connector that streams leaves a slot", () => {
  const postgres = { "connector.class": "PostgresConnector" };
  expect(remainingSlotWarning(postgres)).toContain("pg_drop_replication_slot('debezium')");
  expect(remainingSlotWarning({ ...postgres, "snapshot.mode": "initial_only" })).toBeUndefined();
  expect(remainingSlotWarning({ ...postgres, "slot.drop.on.stop": "True" })).toBeUndefined();
  expect(remainingSlotWarning({ "connector.class": "MySqlConnector" })).toBeUndefined();
});

test("marks are found for a prefix with dots, and other records are not taken for them", () => {
  expect(commitsTopicsFor("eu.shop.public.orders")).toContain("eu.shop-commits");
  for (const text of ["", "null", "{}", '{"capture":"a","offsets":{"t":["1"]},"stale":{}}'])
    expect(parseCommitMark(text)).toBeUndefined();
});
