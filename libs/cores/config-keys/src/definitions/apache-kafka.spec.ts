// Compares the definitions with those of Apache Kafka, which `npm run generate -- kafka-configs` has recorded.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  brokerConfigDefinitions,
  clientMetricsConfigDefinitions,
  type ConfigDefinition,
  type ConfigDefinitions,
  groupConfigDefinitions,
  topicConfigDefinitions,
} from "../index";
import { judgementOf } from "./refused-keys";
import { modeOfUndefined } from "./undefined-keys";

interface KafkaKey {
  resource: string;
  key: string;
  type: string;
  value: string | null;
  importance: string;
  mode: string;
  valid: string;
  isInternal: boolean;
}

interface Difference {
  keys: string[];
  of: string;
  reason: string;
}

const testdata = join(__dirname, "../../testdata");
const kafkaKeys: KafkaKey[] = readFileSync(join(testdata, "apache-kafka-keys.tsv"), "utf8")
  .trimEnd()
  .split("\n")
  .slice(2)
  .map((line) => line.split("\t").map((field) => (field === "-" ? "" : field)))
  .map(([resource, key, type, value, importance, mode, valid, internal]) => ({
    resource: resource!,
    key: key!,
    type: type!.toLowerCase(),
    value: value === "null" ? null : value!,
    importance: importance!.toLowerCase(),
    mode: mode === "" ? "read-only" : mode!,
    valid: valid!,
    isInternal: internal === "internal",
  }));
const differences = JSON.parse(readFileSync(join(testdata, "differences.json"), "utf8")) as Difference[];

const tables: Record<string, ConfigDefinitions> = {
  broker: brokerConfigDefinitions,
  topic: topicConfigDefinitions,
  group: groupConfigDefinitions,
  "client-metrics": clientMetricsConfigDefinitions,
};

/** The range in Kafka's text; undefined if Kafka has none, or one that is no list of values or numbers. */
function rangeOf(valid: string): string | undefined {
  const numbers = /^\[(-?[\d.]+),\.\.\.(?:,(-?[\d.]+))?\]$/.exec(valid);
  if (numbers) return `${Number(numbers[1])} to ${numbers[2] === undefined ? "" : Number(numbers[2])}`;
  const names = /^\[([\w, ]+)\]$/.exec(valid);
  return names?.[1]!.split(", ").sort().join(", ");
}

function ourRange({ allowed, min, max }: ConfigDefinition): string {
  return allowed ? [...allowed].sort().join(", ") : `${min ?? ""} to ${max ?? ""}`;
}

/** What differs for a key that both have. */
function differing(ours: ConfigDefinition, kafka: KafkaKey): string[] {
  const range = rangeOf(kafka.valid);
  const same: Record<string, boolean> = {
    type: ours.type === kafka.type,
    default: ours.default === kafka.value,
    importance: ours.importance === kafka.importance,
    mode: kafka.resource !== "broker" || ours.mode === kafka.mode,
    range: range === undefined || ours.check !== undefined || range === ourRange(ours),
  };
  return Object.keys(same).filter((field) => !same[field]);
}

it("every key is defined as in Apache Kafka, or differences.json has the reason", () => {
  const found: string[] = [];
  for (const kafka of kafkaKeys) {
    const ours = tables[kafka.resource]!.get(kafka.key);
    if (ours) found.push(...differing(ours, kafka).map((field) => `${kafka.key}: ${field}`));
    else if (!kafka.isInternal && !(kafka.resource === "broker" && judgementOf(kafka.key, "")))
      found.push(`${kafka.key}: key`);
  }
  const known = new Set(kafkaKeys.map(({ resource, key }) => `${resource} ${key}`));
  for (const [resource, definitions] of Object.entries(tables)) {
    const own = [...definitions.keys()].filter((key) => !key.startsWith("moldau.") && !known.has(`${resource} ${key}`));
    found.push(...own.map((key) => `${key}: key`));
  }
  expect(found.sort()).toEqual(differences.flatMap(({ keys, of }) => keys.map((key) => `${key}: ${of}`)).sort());
});

it("keys without a definition may change in a running cluster as in Apache Kafka", () => {
  const missing = kafkaKeys.filter((each) => each.resource === "broker" && !brokerConfigDefinitions.has(each.key));
  const refused = missing.filter(({ isInternal }) => !isInternal);
  expect(refused.length).toBeGreaterThan(10);
  for (const { key, mode } of refused) expect([key, modeOfUndefined(key)]).toEqual([key, mode]);
});

it.each([
  ["rsm.config.storage.s3.endpoint.url", "set moldau.remote.storage.endpoint"],
  ["rsm.config.storage.aws.secret.access.key", "set moldau.remote.storage.secret.access.key"],
  ["rsm.config.encryption.enabled", "records are uploaded unencrypted"],
  ["rsm.config.chunk.size", "has no such setting"],
])("explains %s, a key of a plugin for tiered storage", (key, reason) => {
  expect(judgementOf(key, "true")).toEqual({ kind: "idle", reason: expect.stringContaining(reason) });
});
