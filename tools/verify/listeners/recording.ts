// What Apache Kafka gives each caller, as `--record` has measured it. The brief form needs no JVM because of this file.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { referenceVersion } from "../../support/apache-kafka/reference.mjs";
import type { Recorded } from "./comparison";
import { configurations } from "./configurations";
import { filesOf, formatOptionsOf, listenersOf } from "./files";

const FILE = join(__dirname, "apache-kafka.json");

type Recording = Record<string, Recorded & { readonly version: string; readonly files: string }>;

// Each list is stored as one text, so that the file reads like a table.
const joinLists = (_: string, value: unknown) => (Array.isArray(value) ? value.join(", ") : value);
const splitLists = (key: string, value: unknown) =>
  typeof value === "string" && key !== "version" && key !== "files" ? value.split(", ").filter(Boolean) : value;

const load = () => JSON.parse(readFileSync(FILE, "utf8"), splitLists) as Recording;

/** @throws if the result belongs to other files, or to another version of Kafka */
export function recordedResult(name: string): Recorded {
  const entry = load()[name];
  assert(
    entry?.version === referenceVersion && entry.files === digestOf(name),
    `Kafka's result is missing or outdated. Run: npm run verify -- listeners ${name} --record`,
  );
  return { callers: entry.callers, inClear: entry.inClear };
}

export function record(name: string, result: Recorded): void {
  const all = { ...load(), [name]: { version: referenceVersion, files: digestOf(name), ...result } };
  const current = Object.fromEntries(Object.keys(configurations).map((each) => [each, all[each]]));
  writeFileSync(FILE, `${JSON.stringify(current, joinLists, 2)}\n`);
}

function digestOf(name: string): string {
  const configuration = configurations[name]!;
  const endpoints = listenersOf(configuration).map((each) => ({ ...each, port: 0, advertisedPort: 0 }));
  const inputs = [filesOf(configuration, { folder: "", endpoints }), formatOptionsOf(configuration)];
  return hash("sha256", JSON.stringify(inputs)).slice(0, 16);
}
