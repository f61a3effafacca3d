import { newReadResult, type ReadResult, type SubscribeReply, type SubscribeRequest } from "@moldau/contracts";
import type { Broker } from "../routing/ask-leader";
import { BrokerSubscription } from "./broker-subscription";
import { TAIL_AGE_MS } from "./partition-tail";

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
  const subscription = new BrokerSubscription({
    subscriptionId: 1,
    isolationLevel: 1,
    rackId: "",
    callerNodeId: 301,
    broker: () => ({ subscribe }) as Broker,
    clock: { monotonicMs: () => 0 },
    memory,
    onReceived: () => undefined,
  });
  subscription.follow([{ result: resultAt(0), leaderEpoch: 0 }]);
  const update = (call: number, result: ReadResult) =>
    Promise.resolve(calls[call]!.resolve({ updates: [{ handle: 1, result }], hasEnded: false }));
  return { subscription, tail: subscription.tailOf("t", 0)!, calls, memory, update };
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
