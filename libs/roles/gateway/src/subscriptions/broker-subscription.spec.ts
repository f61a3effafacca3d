import { newReadResult, type ReadResult, type SubscribeReply, type SubscribeRequest } from "@moldau/contracts";
import type { MetadataImage } from "@moldau/metadata";
import { FetchContext } from "../fetch-sessions";
import type { Broker } from "../routing/ask-leader";
import { BrokerSubscription } from "./broker-subscription";
import { FetchMarks } from "./fetch-marks";
import { TAIL_AGE_MS } from "./partition-tail";
import { TailingConsumer } from "./tailing-consumer";

function resultAt(endOffset: number, ...firstAborted: number[]): ReadResult {
  return Object.assign(newReadResult({ topicId: "t", partition: 0 }), {
    highWatermark: endOffset,
    lastStableOffset: endOffset,
    records: [Buffer.of(endOffset)],
    aborted: firstAborted.map((firstOffset) => ({ producerId: 7, firstOffset })),
  });
}

function subscribed() {
  const calls: { request: SubscribeRequest; resolve(reply: SubscribeReply): void; reject(error: Error): void }[] = [];
  const subscribe: Broker["subscribe"] = (request) =>
    new Promise((resolve, reject) => calls.push({ request, resolve, reject }));
  const memory = { bytes: 0 };
  const marks = new FetchMarks(0);
  const subscription = new BrokerSubscription({
    subscriptionId: 1,
    isolationLevel: 1,
    rackId: "",
    callerNodeId: 301,
    broker: () => ({ subscribe }) as Broker,
    clock: { monotonicMs: () => 0 },
    memory,
    marks,
    onReceived: () => undefined,
  });
  subscription.follow([{ result: resultAt(0), leaderEpoch: 0 }]);
  const update = (call: number, result: ReadResult, fetchMark = 0) =>
    Promise.resolve(calls[call]!.resolve({ updates: [{ handle: 1, result }], hasEnded: false, fetchMark }));
  return { subscription, tail: subscription.tailOf("t", 0)!, calls, memory, marks, update };
}

it("applies updates in the order of the calls, and lists an aborted transaction once", async () => {
  const { tail, update } = subscribed();
  await update(1, resultAt(6, 1, 4));
  expect(tail.endOffset).toBe(0);
  await update(0, resultAt(2, 1));
  const { aborted } = resultAt(6, 1, 4);
  expect(tail.read(0, 0)).toMatchObject({ records: [Buffer.of(2), Buffer.of(6)], aborted });
  expect(tail.read(2, 0)).toMatchObject({ records: [Buffer.of(6)], aborted });
  expect([tail.read(1, 0), tail.read(7, 0), tail.read(2, TAIL_AGE_MS + 1)]).toEqual([undefined, undefined, undefined]);
});

it("adds the time in the gateway to the age of a sampled record, for each consumer", async () => {
  const { tail, update } = subscribed();
  const record = { offset: 0, traceparent: "t", appendParent: "", ageUs: 700 };
  await update(0, { ...resultAt(1), sampled: { records: [record] } });
  expect([0, 100, 400].map((nowMs) => tail.read(0, nowMs)!.sampled!.records)).toEqual(
    [700, 100_700, 400_700].map((ageUs) => [{ ...record, ageUs }]),
  );
});

it("serves nothing after a lost update, and frees its memory", async () => {
  const { tail, calls, memory, update } = subscribed();
  await update(0, resultAt(1));
  calls[1]!.reject(new Error("lost"));
  await update(2, resultAt(3));
  expect([tail.read(0, 0), tail.read(1, 0), memory.bytes, calls.at(-1)!.request.ends]).toEqual([
    undefined,
    undefined,
    0,
    true,
  ]);
});

it("ignores a late update of an earlier leader epoch", async () => {
  const { subscription, update } = subscribed();
  subscription.follow([{ result: resultAt(0), leaderEpoch: 1 }]);
  await update(0, resultAt(1));
  expect(subscription.tailOf("t", 0)!.endOffset).toBe(0);
});

it("sends calls once for 24 updates", async () => {
  const { calls, update } = subscribed();
  const sent = new Set<number>();
  for (let i = 0; i < 48; i++) sent.add(await update(i, resultAt(i + 1)).then(() => calls.length));
  expect([...sent]).toEqual([32, 56, 80]);
});

it("ends when no consumer wants its partitions", () => {
  const { subscription } = subscribed();
  subscription.sweep();
  expect(subscription.hasEnded).toBe(false);
  subscription.sweep();
  expect(subscription.hasEnded).toBe(true);
});

describe("the age of a response", () => {
  const topic = { id: "t", name: "t", partitions: [{ leader: 1, leaderEpoch: 0 }] };
  const topics = new Map([["t", topic]]);
  const image = { topicsById: topics, topicsByName: topics, partition: () => topic.partitions[0] };

  function consuming() {
    const parts = subscribed();
    const { subscription, marks } = parts;
    const consumer = { replicaId: -1, rackId: "", usesTopicIds: true, target: -1 };
    const terms = { subscription, nodeId: 1, image: image as unknown as MetadataImage, consumer, isolationLevel: 1 };
    const tailing = new TailingConsumer(terms, { monotonicMs: () => 0 });
    const fetch = (fetchOffset: number) => {
      const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1 };
      const wanted = [{ topicId: "t", topicName: "t", partition: 0, fetchOffset, partitionMaxBytes: 100, ...epochs }];
      const request = { sessionId: 0, sessionEpoch: -1, wanted, forgotten: [], usesTopicIds: true };
      expect(tailing.seek(new FetchContext(request, undefined), marks.next())).toBe(true);
      void tailing.wait(60_000);
    };
    const highWatermark = () => (tailing.isWaiting ? "waits" : tailing.read(100)?.[0]?.result?.highWatermark);
    return { ...parts, fetch, highWatermark, [Symbol.dispose]: () => tailing.close() };
  }

  it("does not serve a copy that arrived before the request until the broker confirms it", async () => {
    using test = consuming();
    await test.update(0, resultAt(1));
    test.fetch(0);
    expect(test.calls.at(-1)!.request).toMatchObject({ confirms: true, fetchMark: 1 });
    await test.update(1, resultAt(2), 0);
    expect(test.highWatermark()).toBe("waits");
    await test.update(2, resultAt(3), 1);
    expect(test.highWatermark()).toBe(3);
  });

  it("needs no call if an append has brought the mark to the broker", async () => {
    using test = consuming();
    test.fetch(0);
    await test.update(0, resultAt(1), 1);
    expect([test.highWatermark(), test.calls.length]).toEqual([1, 32]);
  });

  it("announces waiting fetches once the records keep coming through other gateways", async () => {
    using test = consuming();
    let next = 0;
    for (let offset = 0; offset < 4; offset++) {
      test.fetch(offset);
      await test.update(next++, resultAt(offset + 1), offset);
      expect(test.highWatermark()).toBe("waits");
      await test.update(next++, resultAt(offset + 1), offset + 1);
      expect(test.highWatermark()).toBe(offset + 1);
    }
    test.fetch(4);
    expect(test.calls.at(-1)!.request).toMatchObject({ confirms: undefined, fetchMark: 5 });
  });

  it("ends a subscription at a broker that sends no marks", async () => {
    using test = consuming();
    test.fetch(0);
    await Promise.resolve(test.calls[0]!.resolve({ updates: [{ handle: 1, result: resultAt(1) }], hasEnded: false }));
    expect([test.subscription.isUnsupported, test.highWatermark()]).toEqual([true, undefined]);
  });
});
