// The entries of a test's `inputs` and `outputs`.
import { type Json, type JsonObject, printJson } from "@moldau/schema-language";
import type { Source } from "@moldau/sql";
import type { RegistryPort } from "@moldau/sql-engine";
import { compareJson, Difference } from "./compare";
import { decodePayload, encodePayload, type Part } from "./payloads";
import { integerOf, objectOf, objectsOf, plainText, requiredTextOf, textOf } from "./test-file";

export interface TestRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestampMs: number;
  readonly headers: readonly { readonly name: string; readonly value: Uint8Array | null }[];
}

interface Bounds {
  readonly startMs: number;
  readonly endMs: number;
  readonly isSession: boolean;
}

/** The record of an entry, in the formats of `source`. Its timestamp is 0 unless the entry has one. */
export async function encodeRecord(entry: JsonObject, source: Source, registry: RegistryPort): Promise<TestRecord> {
  const key = await encodePayload(entry.get("key") ?? null, { source, role: "key", registry });
  const window = windowOf(entry);
  return {
    key: key && window ? Buffer.concat([key, windowBytes(window)]) : key,
    value: await encodePayload(entry.get("value") ?? null, { source, role: "value", registry }),
    timestampMs: integerOf(entry, "timestamp") ?? 0,
    headers: headersOf(entry),
  };
}

function windowOf(entry: JsonObject): Bounds | undefined {
  const window = objectOf(entry, "window");
  if (window.size === 0) return undefined;
  const isSession = requiredTextOf(window, "type").toUpperCase() === "SESSION";
  return { startMs: integerOf(window, "start") ?? 0, endMs: integerOf(window, "end") ?? 0, isSession };
}

/** The suffix of a windowed key, as Kafka Streams writes it. */
function windowBytes({ startMs, endMs, isSession }: Bounds): Buffer {
  const times = isSession ? [endMs, startMs] : [startMs];
  return Buffer.from(BigInt64Array.from(times, BigInt).buffer).swap64();
}

function headersOf(entry: JsonObject): TestRecord["headers"] {
  return objectsOf(entry, "headers").map((header) => {
    const value = textOf(header, "VALUE") ?? textOf(header, "value");
    return {
      name: textOf(header, "key") ?? requiredTextOf(header, "KEY"),
      value: value === undefined ? null : Buffer.from(value, "base64"),
    };
  });
}

/** Compares all records of one topic, in order. Timestamps and headers count where an entry has them. @throws Difference */
export async function checkRecords(
  expected: readonly JsonObject[],
  actual: readonly TestRecord[],
  source: Source,
  registry: RegistryPort,
): Promise<void> {
  for (const [index, record] of actual.entries()) {
    const entry = expected[index];
    const { key, window } = splitKey(record, source);
    const parts = {
      key: await decodePayload(key, { source, role: "key", registry }),
      value: await decodePayload(record.value && Buffer.from(record.value), { source, role: "value", registry }),
    };
    const comparePart = (role: Part["role"]) =>
      compareJson(expectedPart(entry!.get(role) ?? null, source, role), parts[role].json, parts[role].type, role);
    const difference = entry
      ? (comparePart("key") ?? comparePart("value") ?? compareMetadata(entry, record, window))
      : `only ${expected.length} were expected`;
    if (difference === undefined) continue;
    const shown = `key ${printJson(parts.key.json)}, value ${printJson(parts.value.json)}`;
    throw new Difference(`Record ${index + 1} of topic ${source.topic}: ${difference}.\nThe record has ${shown}.`);
  }
  const missing = expected[actual.length];
  if (!missing) return;
  throw new Difference(
    `Topic ${source.topic} has ${actual.length} records, but ${expected.length} were expected.\nThe first missing one is ${printJson(missing)}.`,
  );
}

/** A delimited payload with one number may be written without quotes. */
function expectedPart(json: Json, { keyFormat, valueFormat }: Source, role: Part["role"]): Json {
  return json !== null && (role === "key" ? keyFormat : valueFormat).name === "DELIMITED" ? plainText(json) : json;
}

/** Removes the suffix that `windowBytes` adds: two timestamps of 8 bytes for a session, and one for any other window. */
export function withoutWindow<Bytes extends Uint8Array>(key: Bytes, window: Source["window"]): Bytes {
  return window ? (key.subarray(0, window.type === "SESSION" ? -16 : -8) as Bytes) : key;
}

function splitKey(record: TestRecord, { window }: Source): { key: Buffer | null; window?: Bounds } {
  const key = record.key && Buffer.from(record.key);
  if (!key || !window) return { key };
  const timeAt = (fromEnd: number) => Number(key.readBigInt64BE(key.length - fromEnd));
  const isSession = window.type === "SESSION";
  const endMs = isSession ? timeAt(16) : timeAt(8) + window.sizeMs;
  return { key: withoutWindow(key, window), window: { startMs: timeAt(8), endMs, isSession } };
}

function compareMetadata(entry: JsonObject, record: TestRecord, window: Bounds | undefined): string | undefined {
  const describeWindow = (bounds: Bounds | undefined) =>
    bounds ? `${bounds.isSession ? "session " : ""}${bounds.startMs} to ${bounds.endMs}` : "none";
  const describeHeaders = (headers: TestRecord["headers"]) =>
    JSON.stringify(headers.map(({ name, value }) => [name, value && Buffer.from(value).toString("base64")]));
  const aspects = [
    ["window", describeWindow(windowOf(entry)), describeWindow(window)],
    ["timestamp", integerOf(entry, "timestamp"), record.timestampMs],
    [
      "list of headers",
      entry.has("headers") ? describeHeaders(headersOf(entry)) : undefined,
      describeHeaders(record.headers),
    ],
  ] as const;
  const [name, expected, actual] = aspects.find(([, a, b]) => a !== undefined && a !== b) ?? [];
  return name && `the ${name} is ${actual}, but ${expected} was expected`;
}
