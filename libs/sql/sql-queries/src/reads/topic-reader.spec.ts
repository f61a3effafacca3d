import { setImmediate as nextIteration } from "node:timers/promises";
import type { IncomingRecord, PartitionReaders } from "@moldau/client";
import { MemoryAccount } from "../running/memory-account";
import { QueryRun } from "../running/query-run";
import { TimeSlices } from "../running/time-slices";
import { limitsOf } from "../settings";
import { SharedReads } from "./shared-reads";
import { TopicReader } from "./topic-reader";

/** A topic in memory. A fetch returns at most two records. */
function setUp(timestamps: number[][], valueBytes = 0, writerAt?: (offset: number) => number) {
  const value = new Uint8Array(valueBytes);
  // The header of a subtopology with two tasks.
  const headersAt = (offset: number) =>
    writerAt ? [{ name: "__writer", value: Uint8Array.of(0, writerAt(offset), 0, 2, 0, 1) }] : [];
  const recordsOf = (partition: number, from: number, count: number): IncomingRecord[] =>
    timestamps[partition]!.slice(from, from + count).map((timestampMs, index) => ({
      ...{ topic: "t", partition, offset: from + index },
      ...{ timestampMs, key: null, value, headers: headersAt(from + index) },
    }));
  let onReadable = (): void => undefined;
  let tailCount = 0;
  const topic = { id: "id" };
  const open = ({ partition, offset }: { partition: number; offset: number }) => {
    tailCount++;
    const tail = {
      position: offset,
      read() {
        const records = recordsOf(partition, tail.position, 2);
        tail.position += records.length;
        return records;
      },
      close: () => tailCount--,
    };
    return tail;
  };
  const unused = () => Promise.reject(new Error("not expected"));
  const reads = new SharedReads({
    admin: {
      listOffsets: unused,
      async readRecords({ partition, offset }) {
        await nextIteration();
        const records = recordsOf(partition, offset, 2);
        return { records, nextOffset: offset + records.length };
      },
    },
    createReaders(notify) {
      onReadable = notify;
      return { open } as unknown as PartitionReaders;
    },
    log: () => undefined,
  });
  const describeTopics = () => Promise.resolve([{ name: "t", topicId: topic.id, partitions: timestamps }] as never);
  const listOffsets = () =>
    Promise.resolve(new Map(timestamps.map(({ length }, partition) => [`t-${partition}`, length])));
  const admin = { describeTopics, listOffsets, committedOffsets: unused };
  const reader = new TopicReader({ admin, upstreamPlansOf: () => [] }, reads);
  const slices = new TimeSlices();
  /** Follows the topic from its start, and resolves with the first `limit` timestamps. */
  const query = async (limit: number, blocked?: Promise<void>, idleMs = 0) => {
    const seen: unknown[] = [];
    const sink = {
      warn() {},
      isFull: blocked !== undefined,
      add: ([time]: readonly unknown[]) => seen.push(time),
      flush: () => blocked,
    };
    const memory = new MemoryAccount({ bytes: 0 }, limitsOf({}));
    const run = new QueryRun(sink, limit, memory, new AbortController().signal, slices);
    const spans = timestamps.map(({ length }, partition) => ({
      topic: "t",
      topicId: "id",
      partition,
      from: 0,
      to: length,
    }));
    const order = idleMs > 0 ? { idleMs, timeOf: ({ timestampMs }: IncomingRecord) => timestampMs } : undefined;
    await reader.follow(spans, run, ({ timestampMs }) => run.emit([timestampMs]), { order });
    return seen;
  };
  const append = (...times: number[]): void => {
    timestamps[0]!.push(...times);
    onReadable();
  };
  return { topic, reads, query, append, tailCount: () => tailCount };
}

it("merges partitions by timestamp", async () => {
  const { query } = setUp([[1, 2, 3, 7], [4, 5, 6], []]);
  expect(await query(7)).toEqual([1, 2, 3, 4, 5, 6, 7]);
});

describe("in the order of time", () => {
  beforeEach(() => jest.useFakeTimers({ doNotFake: ["setImmediate", "nextTick", "queueMicrotask"] }));
  afterEach(() => jest.useRealTimers());

  /** Lets the readers find new records every 100 ms. */
  async function pass(durationMs: number, notify: () => void): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
      notify();
      for (let count = 0; count < 10; count++) await nextIteration();
      await jest.advanceTimersByTimeAsync(100);
    }
  }

  it("holds a new record until the other partitions have reached its time, or stay idle", async () => {
    const timestamps: number[][] = [[], []];
    const { query, append } = setUp(timestamps);
    const result = query(3, undefined, 1000);
    append(5);
    await pass(800, append);
    timestamps[1]!.push(1, 9);
    await pass(1500, append);
    expect(await result).toEqual([1, 5, 9]);
  });

  it("finds a new partition before it passes a later record", async () => {
    const timestamps = [[1]];
    const { query, append } = setUp(timestamps);
    const result = query(3, undefined, 1000);
    await pass(200, append);
    timestamps.push([2]);
    append(3);
    await pass(1600, append);
    expect(await result).toEqual([1, 2, 3]);
  });

  it("merges the tasks that have written one partition", async () => {
    const { query, append } = setUp([[2, 4, 6, 1, 3, 5]], 0, (offset) => (offset < 3 ? 0 : 1));
    const result = query(6, undefined, 1000);
    await pass(1500, append);
    expect(await result).toEqual([1, 2, 3, 4, 5, 6]);
  });
});

it("fetches each record once for all queries, and stops reading after the last one", async () => {
  const { reads, query, append, tailCount } = setUp([[1, 2, 3]]);
  const results = Array.from({ length: 100 }, () => query(6));
  expect(tailCount()).toBe(1);
  append(4, 5, 6);
  expect(new Set((await Promise.all(results)).map(String))).toEqual(new Set(["1,2,3,4,5,6"]));
  // A fetch before the end can also return the first record after it.
  expect(reads.recordCount).toBeLessThanOrEqual(7);
  expect(tailCount()).toBe(0);
});

it("does not wait for a slow client, which later fetches what has left the cache", async () => {
  const { reads, query, append } = setUp([[]], 1024 * 1024);
  const times = Array.from({ length: 40 }, (_, index) => index);
  let unblock!: () => void;
  const slow = query(times.length, new Promise((resolve) => (unblock = resolve)));
  const fast = query(times.length);
  append(...times);
  expect(await fast).toEqual(times);
  unblock();
  expect(await slow).toEqual(times);
  expect(reads.recordCount).toBeGreaterThan(times.length);
});

it("reads a partition that is added, and fails when the topic is replaced", async () => {
  jest.useFakeTimers({ doNotFake: ["setImmediate", "performance", "nextTick", "queueMicrotask"] });
  try {
    const timestamps = [[1]];
    const { topic, query, append } = setUp(timestamps);
    const [short, endless] = [query(2), query(Infinity).catch(({ message }: Error) => message)];
    timestamps.push([2]);
    await jest.advanceTimersToNextTimerAsync();
    append();
    expect(await short).toEqual([1, 2]);
    topic.id = "other";
    await jest.advanceTimersToNextTimerAsync();
    expect(await endless).toBe("Topic t was deleted.");
  } finally {
    jest.useRealTimers();
  }
});
