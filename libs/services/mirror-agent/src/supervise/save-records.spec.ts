// A failback must not touch a frozen topic before the services that use it have noticed the freeze.
import { ZERO_UUID } from "@moldau/base";
import type { WorkloadRecord } from "@moldau/extensions";
import { emptyImage, imageOf, mirroredTopicRecord, storeWorkload } from "@moldau/metadata";
import type { Session } from "../session";
import { type FrozenTopic, saveRecords } from "./save-records";

const NOW_MS = 1_000_000;
const topic = { id: "AAAAAAAAAAAAAAAAAAAAAQ", name: "orders", partitions: [] };

type Usage = [kind: WorkloadRecord["kind"], list: "inputs" | "outputs" | "stateTopics", topic: string];

/** Returns the kinds of the changes that the next step makes to the mirror. */
async function changesAfter(frozenForMs: number, [kind, list, name]: Usage): Promise<string[]> {
  const workload: WorkloadRecord = {
    kind,
    name: "revenue",
    owner: "User:ada",
    target: "running",
    changedMs: 0,
    incidents: [],
    inputs: [],
    outputs: [],
    stateTopics: [],
    groups: [],
    [list]: [name],
  };
  const source = { mirror: "m", sourceClusterId: "c", sourceTopicId: ZERO_UUID, completeAtMs: 0 };
  const records = [
    mirroredTopicRecord(topic.id, { ...source, state: "saving", frozenMs: NOW_MS - frozenForMs }),
    ...storeWorkload(emptyImage(), workload, workload),
  ];
  const changes: string[] = [];
  const local = {
    image: imageOf(records, { offset: 1, epoch: 1 }),
    context: { clock: { nowMs: () => NOW_MS } },
    describe: () => Promise.resolve([]),
    atLeaders: () => Promise.resolve([]),
    change: (_mirror: string, change: { kind: string }) => Promise.resolve(changes.push(change.kind)),
  };
  await saveRecords({ name: "m", local } as unknown as Session, { topic, handovers: [] } as unknown as FrozenTopic);
  return changes;
}

it.each<Usage>([
  ["query", "inputs", "orders"],
  ["query", "outputs", "orders"],
  ["query", "stateTopics", "orders"],
  ["sql", "stateTopics", "orders"],
  ["connect", "stateTopics", "orders"],
])("waits for two checks of the service if a %s workload has the topic among its %s", async (...usage) => {
  expect(await changesAfter(10_000, usage)).toEqual([]);
  expect(await changesAfter(60_000, usage)).toEqual(["plan-truncation"]);
});

it("does not wait for a query on another topic", async () => {
  expect(await changesAfter(0, ["query", "inputs", "clicks"])).toEqual(["plan-truncation"]);
});
