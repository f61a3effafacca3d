// A capture is a connector that keeps one compacted topic for each table equal to a database (docs/connect/captures.md).
// This file turns the configuration of a change capture connector into that of a capture. The worker enforces these keys,
// and the commands use them to create and adopt captures.

import { isTrue } from "@moldau/base";

type Keys = Readonly<Record<string, string>>;

/** The values that every capture has. With other values, a topic would not equal its table. */
const FIXED_KEYS: Keys = {
  capture: "true",
  "tombstones.on.delete": "true",
  "skipped.operations": "t",
  "skip.tables.without.key": "true",
  // Only release 0.7 has another value. It expects the key in stored captures, during an upgrade and after a rollback.
  "stale.rows.handling.mode": "snapshot",
  "snapshot.mode": "initial",
};

/** These keys leave rows out, change their keys, or give up the position in the log. An entry `KEY=VALUE` rejects only that value. */
const REJECTED = [
  "message.key.columns",
  "snapshot.select.statement.overrides",
  "snapshot.include.collection.list",
  "slot.drop.on.stop=true",
];

/** The key of a JDBC sink that names the capture from which the worker repairs the sink's tables. */
export const SOURCE_CONNECTOR_KEY = "source.connector";

export function isCapture(config: Keys): boolean {
  return isTrue(config.capture);
}

/** Replaces the keys that a capture fixes. */
export function asCapture<C extends Keys>(config: C): C {
  return { "incompatible.schema.handling.mode": "relax", ...config, ...FIXED_KEYS };
}

/** The keys that `asCapture` would replace. */
export function replacedByCapture(config: Keys): string[] {
  return Object.keys(FIXED_KEYS).filter(
    (key) => (config[key]?.trim().toLowerCase() || FIXED_KEYS[key]) !== FIXED_KEYS[key],
  );
}

/** The keys that no capture can have. Of the transforms, it accepts only those that rename topics. */
export function rejectedByCapture(config: Keys): string[] {
  const transforms = config.transforms?.match(/[^,\s]+/g) ?? [];
  return [
    ...REJECTED.flatMap((entry) => {
      const [key, value] = entry.split("=") as [string, string?];
      const given = config[key]?.trim().toLowerCase();
      return given && given === (value ?? given) ? key : [];
    }),
    ...transforms
      .map((name) => `transforms.${name}.type`)
      .filter((key) => !config[key]?.trim().endsWith("RegexRouter")),
  ];
}

/** This header is on the events with which a capture deletes the rows under a primary key that their table no longer has. */
export const REPLACED_KEY_HEADER = "__moldau.replaced.key";

export type CaptureFormat = "avro" | "json";

export function convertersOf(format: CaptureFormat): Keys {
  const keysOf = (key: string): Keys =>
    format === "avro"
      ? { [key]: "io.confluent.connect.avro.AvroConverter", [`${key}.exact.names`]: "true" }
      : { [key]: "org.apache.kafka.connect.json.JsonConverter" };
  return { ...keysOf("key.converter"), ...keysOf("value.converter") };
}

export function isConverterKey(key: string): boolean {
  return /^(key|value)\.converter/.test(key);
}

/** Returns the warning for a connector that is deleted. Undefined if it has no replication slot. */
export function remainingSlotWarning(config: Keys): string | undefined {
  const keepsSlot = config["snapshot.mode"] !== "initial_only" && !isTrue(config["slot.drop.on.stop"]);
  if (!/PostgresConnector$/.test(config["connector.class"]?.trim() ?? "") || !keepsSlot) return undefined;
  const slot = config["slot.name"]?.trim() || "debezium";
  return `its replication slot ${slot} remains, and keeps the database's log until the disk is full; unless a connector will continue from it, run SELECT pg_drop_replication_slot('${slot}')`;
}
