// When a failback may change a frozen topic, and whether it can keep the topic's logs.
import { KafkaError, ZERO_UUID } from "@moldau/base";
import type { WorkloadRecord } from "@moldau/extensions";
import { emptyImage, imageOf, mirroredTopicRecord, storeWorkload } from "@moldau/metadata";
import { buildBatch } from "@moldau/record-batch";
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

interface Fetch {
  maxWaitMs: number;
  topics: { partitions: { fetchOffset: number }[] }[];
}

it.each([
  ["replaces a topic whose empty log ends within a batch of the source", 0, { kind: "plan-truncation", offsets: [] }],
  ["keeps a topic whose empty log ends before a batch of the source", 2, { kind: "adopt-topic" }],
])("%s", async (_, baseOffset, change) => {
  // Both clusters have deleted the records before offset 2, and this one has lost the others.
  const end = { errorCode: 0, logStartOffset: 2, logEndOffset: 2, highWatermark: 2, lastStableOffset: 2, endOffset: 2 };
  const outOfRange = { errorCode: KafkaError.OFFSET_OUT_OF_RANGE };
  const batch = { errorCode: 0, records: buildBatch({ baseOffset, records: [{}, {}, {}] }) };
  const source = {
    topic: () => ({ partitions: [{ leaderId: 11 }] }),
    offsets: () => Promise.resolve([2]),
    client: {
      request(_target: unknown, _call: unknown, { topics, maxWaitMs }: Fetch) {
        expect(maxWaitMs).toBe(0);
        const result = topics[0]!.partitions[0]!.fetchOffset < 2 ? outOfRange : batch;
        return Promise.resolve({ responses: [{ partitions: [result] }] });
      },
    },
  };
  const broker = {
    read: () => Promise.resolve({ partitions: [outOfRange] }),
    describeLogDirs: () => Promise.resolve({ dirs: [] }),
  };
  const changes: unknown[] = [];
  const local = {
    image: emptyImage(),
    context: { clock: { nowMs: () => NOW_MS }, peers: { broker: () => broker } },
    call: () => undefined,
    describe: () => Promise.resolve([end]),
    atLeaders: () => Promise.resolve([end]),
    change: (_mirror: string, each: unknown) => Promise.resolve(changes.push(each)),
  };
  const frozen = {
    topic: { ...topic, partitions: [{ partition: 0, leader: 1 }] },
    atSource: { leaderEpochs: [0], configs: {} },
    handovers: [{ endOffset: 5, stableOffset: 5, lastEpoch: 0 }],
    copyIs: "at-source",
  };
  await saveRecords({ name: "m", local, source } as unknown as Session, frozen as unknown as FrozenTopic);
  expect(changes).toMatchObject([change]);
});
