import type { MetadataUpdate, WatchMetadataRequest } from "@moldau/contracts";
import { defaultTimeoutMs, until } from "@moldau/e2e-support";
import { type MetadataRecord, record, writeMetadataRecord } from "@moldau/metadata";
import type { CallContext, Peers } from "@moldau/rpc";
import { systemClock } from "@moldau/timers";
import { startMetadataObserver } from "./start-metadata-observer";

const ORDERS = "AAAAAAAAAAAAAAAAAAAAAQ";
const BILLS = "AAAAAAAAAAAAAAAAAAAAAg";
const clock = systemClock;

function topic(name: string, topicId: string): MetadataRecord {
  return record("TopicRecord", { name, topicId });
}

function update(lastOffset: number, records: MetadataRecord[], more: Partial<MetadataUpdate> = {}): MetadataUpdate {
  return {
    snapshotBegin: false,
    snapshotEnd: false,
    records: records.map(writeMetadataRecord),
    lastOffset,
    epoch: 1,
    leaderId: 201,
    clusterId: "c",
    highWatermark: lastOffset,
    ...more,
  };
}

const whole = { snapshotBegin: true, snapshotEnd: true };

/** A controller whose streams the test defines, one script per connection; the last one stays open. */
function scripted(scripts: (MetadataUpdate | Error)[][]) {
  const requests: WatchMetadataRequest[] = [];
  const logged: string[] = [];
  async function* watchMetadata(request: WatchMetadataRequest, call: CallContext): AsyncGenerator<MetadataUpdate> {
    const script = scripts[requests.length];
    requests.push(request);
    for (const each of script ?? []) {
      if (each instanceof Error) throw each;
      yield each;
    }
    if (requests.length < scripts.length) return;
    await new Promise<void>((resolve) => call.signal?.addEventListener("abort", () => resolve()));
  }
  const controller = { watchMetadata } as unknown as ReturnType<Peers["controller"]>;
  const note = (_fields: object, message: string) => void logged.push(message);
  const observer = startMetadataObserver({
    peers: { controller: () => controller },
    nodeId: 1,
    log: { info: note, warn: note, error: note, debug: () => undefined } as never,
    clock,
    retryMs: 1,
    paused: true,
  });
  return { observer, requests, logged };
}

it("applies a snapshot only when its last part has arrived", async () => {
  const { observer } = scripted([
    [
      update(7, [topic("orders", ORDERS)], { snapshotBegin: true }),
      update(7, [topic("bills", BILLS)], { snapshotEnd: true }),
    ],
  ]);
  const seen: string[][] = [];
  observer.subscribe((delta, image) => {
    expect(observer.image).toBe(image);
    seen.push([...delta.topics.values()].map(({ name, kind }) => `${kind} ${name}`));
  });
  expect([observer.image.offset, observer.caughtUp]).toEqual([-1, false]);
  observer.resume();
  await observer.waitFor(7, defaultTimeoutMs());
  expect(seen).toEqual([["created orders", "created bills"]]);
  expect([observer.image.offset, observer.caughtUp, observer.leaderId]).toEqual([7, true, 201]);
  await observer.stop();
});

it("continues at its offset when a stream ends, and gets each change once", async () => {
  const { observer, requests } = scripted([
    [update(6, [], whole), update(7, [topic("orders", ORDERS)])],
    [new Error("connection reset")],
    [update(9, [topic("bills", BILLS)])],
  ]);
  const offsets: number[] = [];
  observer.subscribe((_, image) => offsets.push(image.offset));
  observer.resume();
  await observer.waitFor(9, defaultTimeoutMs());
  expect(requests.map((each) => each.fromOffset)).toEqual([0, 8, 8]);
  expect(offsets).toEqual([6, 7, 9]);
  await observer.stop();
});

it("does not continue a snapshot on another stream, whose log may be a different one", async () => {
  const { observer, requests, logged } = scripted([
    [update(7, [topic("orders", ORDERS)], whole)],
    [update(7, []), update(8, [topic("bills", BILLS)])],
    [update(8, [topic("bills", BILLS)], whole)],
  ]);
  observer.resume();
  await observer.waitFor(8, defaultTimeoutMs());
  expect(requests.map((each) => each.fromOffset)).toEqual([0, 8, 0]);
  expect([...observer.image.topicsById.keys()]).toEqual([BILLS]);
  expect(logged).toEqual([]);
  await observer.stop();
});

it("starts again with a snapshot if an update does not continue its image", async () => {
  const { observer, requests, logged } = scripted([
    [update(7, [topic("orders", ORDERS)], whole), update(8, [record("RemoveTopicRecord", { topicId: BILLS })])],
    [update(8, [topic("bills", BILLS)], whole)],
  ]);
  const kinds: string[] = [];
  observer.subscribe((delta) => kinds.push(...[...delta.topics.values()].map((each) => `${each.kind} ${each.name}`)));
  observer.resume();
  await observer.waitFor(8, defaultTimeoutMs());
  expect(requests.map((each) => each.fromOffset)).toEqual([0, 0]);
  expect(kinds).toEqual(["created orders", "deleted orders", "created bills"]);
  expect(logged).toHaveLength(1);
  await observer.stop();
});

it("gives a late subscriber the whole image at once, and continues if a listener throws", async () => {
  const { observer, logged } = scripted([[update(7, [topic("orders", ORDERS)], whole)]]);
  observer.subscribe(() => {
    throw new Error("a listener's bug");
  });
  observer.resume();
  await observer.waitFor(7, defaultTimeoutMs());
  const names: string[] = [];
  observer.subscribe((delta) => names.push(...[...delta.topics.values()].map((each) => each.name)));
  expect(names).toEqual(["orders"]);
  expect(logged).toEqual(["a metadata listener failed"]);
  await observer.stop();
});

it("is not caught up while the controller has more records, and waits no longer than the timeout", async () => {
  const { observer } = scripted([[update(7, [topic("orders", ORDERS)], { ...whole, highWatermark: 9 })]]);
  observer.resume();
  await observer.waitFor(7, defaultTimeoutMs());
  expect(observer.caughtUp).toBe(false);
  await expect(observer.waitFor(8, 5)).rejects.toThrow(/offset 8 did not arrive within 5 ms; the latest offset is 7/);
  const waiting = observer.waitFor(8, 60_000);
  const settled = expect(waiting).rejects.toThrow(/is stopping/);
  await observer.stop();
  await settled;
});

it("lets others have their turns while it applies a long update, and shows nothing of it before the end", async () => {
  const topics = Array.from({ length: 5_000 }, (_, i) => topic(`t-${i}`, `${10_000 + i}`.padStart(21, "A") + "A"));
  const { observer } = scripted([[update(7, [topic("orders", ORDERS)], whole), update(8, topics), update(9, [])]]);
  const sizes: number[] = [];
  const look = () => {
    sizes.push(observer.image.topicsById.size);
    if (observer.image.offset < 8) setImmediate(look);
  };
  observer.resume();
  await observer.waitFor(7, defaultTimeoutMs());
  look();
  await observer.waitFor(8, defaultTimeoutMs());
  expect(sizes.length).toBeGreaterThan(3);
  expect(new Set(sizes.slice(0, -1))).toEqual(new Set([1]));
  expect(observer.image.topicsById.size).toBe(5_001);
  await observer.stop();
});

it("refuses a controller of another cluster", async () => {
  const { observer, requests, logged } = scripted([
    [update(7, [record("ClusterIdRecord", { clusterId: "c" })], whole)],
    [update(8, [], { clusterId: "d" })],
    [],
  ]);
  observer.resume();
  await until("it has connected again after the other cluster's update", () => requests.length === 3);
  expect([observer.image.offset, observer.image.clusterId]).toEqual([7, "c"]);
  expect(logged).toHaveLength(1);
  await observer.stop();
});

describe("a silent stream", () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());
  const silent = () => scripted([[update(7, [topic("orders", ORDERS)], whole)]]);

  it("is closed and continued at the same offset", async () => {
    const { observer, requests } = silent();
    observer.resume();
    await jest.advanceTimersByTimeAsync(1_400);
    expect(requests).toHaveLength(1);
    await jest.advanceTimersByTimeAsync(300);
    expect(requests.map((each) => each.fromOffset)).toEqual([0, 8]);
    await observer.stop();
  });

  it("is not assumed after a pause of the process itself: a single late timer proves nothing", async () => {
    const { observer, requests } = silent();
    observer.resume();
    await jest.advanceTimersByTimeAsync(100);
    // However late the next timer is, it is only one.
    jest.advanceTimersToNextTimer();
    await jest.advanceTimersByTimeAsync(100);
    expect(requests).toHaveLength(1);
    await observer.stop();
  });
});
