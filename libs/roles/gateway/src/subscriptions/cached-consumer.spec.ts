import { KafkaError } from "@moldau/base";
import { batchAt, SubscribedBroker } from "../testing/subscribed-broker";
import { BRIEF_MS } from "./cache-memory";
import type { CachedResponse } from "./cached-consumer";

const recordsOf = ({ reads }: CachedResponse) => Buffer.concat(reads[0]!.result!.records);
const batches = (...offsets: number[]) => Buffer.concat(offsets.map((offset) => batchAt(offset)));

describe("shared reads", () => {
  it("reads a range once for concurrent fetches, and counts the saved bytes", async () => {
    using broker = new SubscribedBroker();
    const fetches = [broker.fetch(0), broker.fetch(0), broker.fetch(0)];
    await broker.update(2);
    expect(broker.reads.map(({ request }) => request.partitions)).toMatchObject([[{ fetchOffset: 0, endOffset: 2 }]]);
    await broker.respondToRead(0, [batches(0, 1)]);
    const responses = fetches.map(({ read }) => read());
    const { length } = batches(0, 1);
    expect(responses.map(recordsOf)).toEqual(fetches.map(() => batches(0, 1)));
    expect(responses.map(({ savedBytes }) => savedBytes)).toEqual([0, length, length]);
  });

  it("reads only up to the first batch of the next cached range", async () => {
    using broker = new SubscribedBroker();
    await broker.update(4, { records: [batches(2, 3)] });
    const fetch = broker.fetch(0);
    expect(broker.reads[0]!.request.partitions).toMatchObject([{ fetchOffset: 0, endOffset: 3 }]);
    await Promise.all([broker.respondToRead(0, [batches(0, 1, 2)]), broker.update(4)]);
    expect(recordsOf(fetch.read())).toEqual(batches(0, 1, 2, 3));
  });

  it.each([[[]], [[1]]])(
    "passes the offsets that compaction has emptied before a cached range (%j remain)",
    async (kept) => {
      using broker = new SubscribedBroker();
      await broker.update(6, { records: [batchAt(5)] });
      const fetch = broker.fetch(0);
      expect(broker.reads[0]!.request.partitions).toMatchObject([{ fetchOffset: 0, endOffset: 6 }]);
      await Promise.all([broker.respondToRead(0, [batches(...kept, 5)]), broker.update(6)]);
      expect([recordsOf(fetch.read()), broker.reads.length]).toEqual([batches(...kept, 5), 1]);
    },
  );

  it("leaves a range that no other consumer needs, and an error, to the consumer's own read", async () => {
    using broker = new SubscribedBroker();
    const [alone, failing] = [broker.fetch(0, { isShared: false }), broker.fetch(1)];
    await broker.update(2);
    await broker.respondToRead(0, [], KafkaError.CORRUPT_MESSAGE);
    expect([alone.outcome, failing.outcome, broker.reads.length]).toEqual(["uncached", "uncached", 1]);
  });

  it("serves no batch with a wrong CRC", async () => {
    using broker = new SubscribedBroker();
    const fetch = broker.fetch(0);
    await broker.update(1);
    const corrupt = batchAt(0).fill(7, -3);
    for (let read = 0; read < broker.reads.length; read++) await broker.respondToRead(read, [corrupt]);
    expect([fetch.outcome, broker.memory.usedBytes]).toEqual(["uncached", 0]);
  });

  it("pauses after a read whose batches have found no memory", async () => {
    using broker = new SubscribedBroker();
    const first = broker.fetch(0);
    await broker.update(1);
    await broker.respondToRead(0, [batchAt(0, broker.memory.limitBytes)]);
    const second = broker.fetch(0);
    await broker.update(1);
    expect([first.outcome, second.outcome, broker.reads.length]).toEqual(["uncached", "uncached", 1]);
    broker.nowMs = 60_000;
    broker.fetch(0);
    expect(broker.reads.length).toBe(2);
  });

  it("waits for the fetch's minimum of bytes", async () => {
    using broker = new SubscribedBroker();
    const fetch = broker.fetch(0, { minBytes: batchAt(0).length + 1 });
    await broker.update(1, { records: [batchAt(0)] });
    expect(fetch.outcome).toBeUndefined();
    await broker.update(2, { records: [batchAt(1)] });
    expect([fetch.outcome, recordsOf(fetch.read())]).toEqual(["ready", batches(0, 1)]);
  });

  it("adds the time in the gateway to the age of a sampled record", async () => {
    using broker = new SubscribedBroker();
    const sampled = [0, 1].map((offset) => ({ offset, traceparent: "t", appendParent: "", ageUs: 700 }));
    const fetch = broker.fetch(1);
    await broker.update(2, { records: [batches(0, 1)], sampled: { records: sampled } });
    broker.nowMs = 100;
    expect(fetch.read().reads[0]!.result!.sampled).toEqual({ records: [{ ...sampled[1], ageUs: 100_700 }] });
  });
});

describe("the age of a response", () => {
  it("waits for an update that is newer than the request, and requests one for all waiting fetches", async () => {
    using broker = new SubscribedBroker();
    await broker.update(1, { records: [batchAt(0)] });
    const fetches = [broker.fetch(0), broker.fetch(0), broker.fetch(0)];
    const requested = () => broker.calls.flatMap(({ request }) => (request.confirms ? [request.fetchMark] : []));
    expect(requested()).toEqual([1]);
    await broker.update(1, { fetchMark: 1 });
    expect(fetches.map(({ outcome }) => outcome)).toEqual(["ready", undefined, undefined]);
    expect(requested()).toEqual([1, 3]);
    await broker.update(1, { fetchMark: 3 });
    expect(fetches.map(({ outcome }) => outcome)).toEqual(["ready", "ready", "ready"]);
  });

  it("needs no call if an append has brought the mark to the broker", async () => {
    using broker = new SubscribedBroker();
    await broker.update(0);
    const fetch = broker.fetch(0);
    await broker.update(1, { records: [batchAt(0)] });
    expect([fetch.outcome, broker.calls.some(({ request }) => request.confirms)]).toEqual(["ready", false]);
  });

  it("announces waiting fetches together, once the records keep coming through other gateways", async () => {
    using broker = new SubscribedBroker();
    await broker.update(0);
    for (let offset = 0; offset < 4; offset++) {
      const fetch = broker.fetch(offset);
      await broker.update(offset + 1, { records: [batchAt(offset)], fetchMark: offset });
      expect(fetch.outcome).toBeUndefined();
      await broker.update(offset + 1);
      expect(fetch.outcome).toBe("ready");
    }
    const before = broker.calls.length;
    for (let i = 0; i < 32; i++) broker.fetch(4);
    const announced = () => broker.calls.slice(before).map(({ request }) => [request.confirms, request.fetchMark]);
    while (broker.calls.at(-1)!.request.fetchMark !== 36) await new Promise((resolve) => setImmediate(resolve));
    expect(announced()).toEqual([
      [undefined, 5],
      [undefined, 36],
    ]);
  });
});

describe("a broker in the same process", () => {
  it("gets no shared reads, and its records are served only briefly", async () => {
    using broker = new SubscribedBroker({ sharesReads: false });
    const early = broker.fetch(0);
    await broker.update(1, { records: [batchAt(0)] });
    broker.nowMs = BRIEF_MS + 1;
    const late = broker.fetch(0);
    await broker.update(1);
    expect([early.outcome, late.outcome, broker.reads]).toEqual(["ready", "uncached", []]);
  });

  it("has its records kept only briefly, even if consumers share them", async () => {
    using broker = new SubscribedBroker({ sharesReads: false });
    broker.subscription.partitionOf("t", 0)!.expectSharing("seen", 0);
    await broker.update(1, { records: [batchAt(0)] });
    broker.nowMs = BRIEF_MS + 1;
    broker.memory.sweep();
    expect(broker.memory.usedBytes).toBe(0);
  });
});
