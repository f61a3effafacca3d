// The files in testdata are the topics of a Kafka Connect 4.4 worker with exactly-once sources, in which a connector was
// created, restarted, stopped and deleted. Only the session key is replaced.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { StoredRecord } from "@moldau/services-kit";
import * as records from "./config-records";
import { ConfigState } from "./config-state";
import { StatusState } from "./status-state";

function recordsOf(file: string): StoredRecord[] {
  const lines = readFileSync(join(__dirname, "../../testdata", file), "utf8")
    .trim()
    .split(/\r?\n/);
  return lines
    .map((line) => line.split("\t"))
    .map(([key, value]) => ({ key: key!, value: value === "null" ? null : value! }));
}

function stateOf(written: readonly StoredRecord[]): ConfigState {
  const state = new ConfigState();
  written.forEach((record, offset) => state.apply(record, offset));
  return state;
}

const name = "my-lines";
const kafkas = recordsOf("kafka-configs.txt");
const config = { "connector.class": "FileStreamSource", file: "in.txt", topic: "lines", name };

it("writes the same records as Kafka's worker", () => {
  const task = (JSON.parse(kafkas[2]!.value!) as { properties: Record<string, string> }).properties;
  expect([
    records.connectorRecord(name, config),
    ...records.taskRecords(name, [task], 0),
    records.taskCountRecord(name, 1),
    records.restartRecord({ connector: name, includeTasks: true, onlyFailed: true }),
    ...records.taskRecords(name, [], 0),
    records.targetStateRecord(name, "STOPPED"),
    ...records.deletionRecords(name, 0),
  ]).toEqual(kafkas.slice(1));
});

it("reads Kafka's config topic", () => {
  const after = (count: number) => stateOf(kafkas.slice(0, count)).connectors.get(name);
  expect(after(3)).toMatchObject({ config, targetState: "STARTED", tasks: [] });
  expect(after(4)).toMatchObject({ tasks: [config], taskGeneration: 3, needsFencing: true });
  expect(after(5)).toMatchObject({ needsFencing: false });
  expect(after(8)).toMatchObject({ targetState: "STOPPED", tasks: [] });
  expect(after(10)).toBeUndefined();
  expect(stateOf(kafkas).unfencedTaskCount(name)).toBe(1);
});

it("reads Kafka's status topic", () => {
  const state = new StatusState();
  const written = recordsOf("kafka-statuses.txt");
  for (const record of written.slice(0, 6)) state.apply(record);
  expect([state.connectors.get(name)?.state, state.tasks.get(`${name}-0`)?.state]).toEqual(["STOPPED", "RUNNING"]);
  expect(state.topics.get(name)).toEqual(new Set(["lines"]));
  for (const record of written.slice(6)) state.apply(record);
  expect([state.connectors.size, state.tasks.size, state.topics.size]).toEqual([0, 0, 0]);
});

it("uses no incomplete set of tasks, and none of a deleted connector", () => {
  const connector = records.connectorRecord(name, config);
  const tasks = records.taskRecords(name, [config, config], 0);
  expect(stateOf([connector, ...tasks]).taskIds()).toEqual([`${name}-0`, `${name}-1`]);
  expect(stateOf([connector, ...tasks.slice(1)]).taskIds()).toEqual([]);
  expect(stateOf([...tasks, connector]).taskIds()).toEqual([]);
});

it("does not quote a malformed record", () => {
  expect(() => stateOf([{ key: "connector-c", value: '{"password": s3cret' }])).toThrow(/^the value is not JSON$/);
});

it("a group is exactly-once by default only if its first write had the mark", () => {
  const isExactlyOnceAfter = (...keys: string[]) => {
    const state = new ConfigState();
    for (const key of keys) state.apply({ key, value: '{"task-count":0,"properties":{}}' }, 0);
    return state.isExactlyOnceByDefault;
  };
  expect([isExactlyOnceAfter(), isExactlyOnceAfter("tasks-fencing-", "connector-a")]).toEqual([true, true]);
  expect([isExactlyOnceAfter("session-key"), isExactlyOnceAfter("connector-a", "tasks-fencing-a")]).toEqual([
    false,
    false,
  ]);
});
