import { createHash } from "node:crypto";
import type { Result, ResultRecord } from "../scenario/scenario";

export interface Difference {
  /** A topic, "description" or "error". */
  readonly subject: string;
  /** The first event whose results differ. */
  readonly event: number;
  readonly java: readonly string[];
  readonly moldau: readonly string[];
}

/** Everything that is compared, as lines by subject. Only events before `end` count. */
function linesOf({ description, topics }: Result, end = Infinity): Map<string, [event: number, line: string][]> {
  const subjects = new Map<string, [number, string][]>([
    ["description", description.split("\n").map((line) => [Infinity, sortNeighbors(line)])],
  ]);
  for (const topic of Object.keys(topics).sort()) {
    const records = topics[topic]!.filter(([event]) => event < end);
    // Java writes the changes of a suppression buffer in the order of a hash set.
    if (/-suppress\d+-store-changelog$/.test(topic))
      records.sort((a, b) => a[0] - b[0] || Number(a[2]! > b[2]!) - Number(a[2]! < b[2]!));
    if (records.length > 0)
      subjects.set(
        topic,
        records.map((record) => [record[0], lineOf(topic, record)]),
      );
  }
  return subjects;
}

/** Java sorts the neighbors of a step by sizes that it is still calculating, so their order depends on a hash map. */
function sortNeighbors(line: string): string {
  return line.replace(/(?<=--> |<-- ).*/, (names) => names.split(", ").sort().join(", "));
}

function lineOf(topic: string, [event, timestampMs, key, value, headers]: ResultRecord): string {
  // Java leaves the timestamps of buffers to the producer, which takes the wall clock.
  const time = /-(suppress\d+-store|Buffer)-changelog$/.test(topic) ? "" : ` at ${timestampMs}`;
  return `event ${event}: ${printable(key)} -> ${printable(value)}${time} ${printable(headers)}`;
}

function printable(bytes: string | null): string {
  const escape = (byte: string) => `\\${byte.charCodeAt(0).toString(16).padStart(2, "0")}`;
  return bytes === null ? "null" : `"${bytes.replace(/[^ -[\]-~]/g, escape)}"`;
}

/** The earliest difference. If Java fails on a record, the events before it are compared. */
export function compare(java: Result, moldau: Result): Difference | undefined {
  const end = java.error?.event ?? Infinity;
  if (end < 0 ? moldau.error?.event !== end : moldau.error && moldau.error.event < end) {
    const lines = ({ error }: Result) => [error ? `event ${error.event}: ${error.message}` : "no error"];
    return { subject: "error", event: moldau.error?.event ?? end, java: lines(java), moldau: lines(moldau) };
  }
  if (end < 0) return undefined;
  const [expected, actual] = [linesOf(java, end), linesOf(moldau, end)];
  let first: Difference | undefined;
  for (const subject of new Set([...expected.keys(), ...actual.keys()])) {
    const [a, b] = [expected.get(subject) ?? [], actual.get(subject) ?? []];
    const index = (a.length > b.length ? a : b).findIndex((_, i) => a[i]?.[1] !== b[i]?.[1]);
    if (index < 0) continue;
    const event = Math.min(a[index]?.[0] ?? Infinity, b[index]?.[0] ?? Infinity);
    const around = (lines: typeof a) => lines.slice(Math.max(0, index - 2), index + 3).map(([, line]) => line);
    if (!first || event < first.event) first = { subject, event, java: around(a), moldau: around(b) };
  }
  return first;
}

/** Equal for two results without errors if `compare` finds no difference. */
export function digestOf(result: Result): string {
  return createHash("sha256")
    .update(JSON.stringify([...linesOf(result)]))
    .digest("hex")
    .slice(0, 16);
}
