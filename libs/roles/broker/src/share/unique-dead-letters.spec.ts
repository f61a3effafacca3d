import { kafkaErrorName, type NodeId, type Uuid } from "@moldau/base";
import { eventually, useStallFreeTime } from "@moldau/e2e-support";
import { buildBatch, type RecordDraft } from "@moldau/record-batch";
import { appendOf, noContext, TestCluster } from "../testing/test-cluster";
import { requestsTo } from "../testing/text-records";
import { HEADER_PREFIX } from "./unique-dead-letters";

useStallFreeTime();

const FAILURE = { "failure.id": "0-1000", group: "workers", "topic.id": "jobs", partition: "0", offset: "7" };

let cluster: TestCluster;
let topicId: Uuid;
const { read } = requestsTo(() => cluster);

beforeEach(async () => {
  cluster = new TestCluster();
  await Promise.all([1, 2].map((nodeId) => cluster.startBroker(nodeId)));
  topicId = cluster.createTopic("failed-jobs", 1, [1, 2], { "errors.deadletterqueue.group.enable": "true" });
});
afterEach(() => cluster.stop());

/** The value is no part of a letter's identity, so it shows which of two equal letters was kept. */
function letter(value: string, differences: Partial<typeof FAILURE> = {}): RecordDraft {
  const headers = Object.entries({ ...FAILURE, ...differences }).map(([name, text]) => ({
    key: HEADER_PREFIX + name,
    value: Buffer.from(text),
  }));
  return { value: Buffer.from(value), headers, timestamp: Date.now() };
}

async function send(records: RecordDraft[], { to = 1, timeoutMs = 15_000 }: { to?: NodeId; timeoutMs?: number } = {}) {
  const request = appendOf(topicId, buildBatch({ records }), { timeoutMs });
  const { partitions } = await cluster.broker(to).appendDeadLetters(request, noContext);
  return kafkaErrorName(partitions[0]!.errorCode);
}

it("acknowledges a repeated letter, and appends only the new ones of its batch", async () => {
  expect(await send([letter("first")])).toBe("NONE");
  expect(await send([letter("repeated")])).toBe("NONE");
  expect(await send([letter("repeated"), letter("next", { offset: "8" })])).toBe("NONE");
  expect(await read(1, topicId)).toEqual(["first", "next"]);
});

it("drops a repetition that arrives while the letter is being appended", async () => {
  expect(await Promise.all([send([letter("first")]), send([letter("repeated")])])).toEqual(["NONE", "NONE"]);
  expect(await read(1, topicId)).toEqual(["first"]);
});

it("keeps letters that differ in any one header, and records without these headers", async () => {
  const names = Object.keys(FAILURE);
  const plain = { value: Buffer.from("plain"), timestamp: Date.now() };
  await send([letter("first"), plain]);
  await send([...names.map((name) => letter(name, { [name]: "9" })), plain]);
  expect(await read(1, topicId)).toEqual(["first", "plain", ...names, "plain"]);
});

it("drops the repetition of a letter that an earlier leader has appended", async () => {
  await send([letter("first")]);
  cluster.elect(topicId, 0, 2);
  await eventually(async () => expect(await send([letter("repeated")], { to: 2 })).toBe("NONE"));
  expect(await read(2, topicId)).toEqual(["first"]);
});

it("acknowledges a repetition only after the letter is committed", async () => {
  await cluster.stopBroker(2);
  cluster.acceptsIsrChanges = false;
  expect(await send([letter("first")], { timeoutMs: 200 })).toBe("REQUEST_TIMED_OUT");
  expect(await send([letter("repeated")], { timeoutMs: 200 })).toBe("REQUEST_TIMED_OUT");
  await cluster.startBroker(2);
  expect(await send([letter("repeated")])).toBe("NONE");
  expect(await read(1, topicId)).toEqual(["first"]);
});
