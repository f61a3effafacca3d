// More waiting records than fit into the unpacked blocks of a window.
import { AcknowledgeType } from "./acknowledgements";
import type { ShareSettings } from "./settings";
import { SharePartition } from "./share-partition";
import { anyRequest, defaultSettings, ModelCoordinator, ModelLog } from "./testing/model-log";

const COUNT = 24_000;
const { accept, release } = AcknowledgeType;

function queueOf(keyOf: (offset: number) => number, own: Partial<ShareSettings>) {
  const [log, coordinator, now] = [new ModelLog(), new ModelCoordinator(), { monotonicMs: 0, wallMs: 0 }];
  while (log.endOffset < COUNT) log.append(Array.from({ length: 500 }, (_, i) => keyOf(log.endOffset + i)));
  const settings = { ...defaultSettings, ...own };
  let records = new SharePartition(coordinator.state, settings, now);
  return {
    log,
    records: () => records,
    changeLeader: () => (records = new SharePartition(coordinator.state, settings, now)),
    waitUntil(ms: number) {
      now.monotonicMs = now.wallMs = ms;
      while (records.dueMs <= ms) records.expire(now);
    },
    /** Fetches and acknowledges until nothing is left or `max` is reached. Returns the delivered offsets. */
    work(typeOf: (offset: number) => number = () => accept, max = Infinity): number[] {
      const delivered: number[] = [];
      for (;;) {
        const write = records.takeWrite(now);
        if (write !== undefined) {
          coordinator.write(write);
          records.onWritten(write);
        }
        const fromOffset = records.firstOffset(log.endOffset);
        const next = records.nextOffset(fromOffset) ?? Infinity;
        if (next >= log.endOffset || delivered.length >= max) return delivered;
        const request = { ...anyRequest, fromOffset, holder: "a", readableOffset: log.endOffset };
        for (const range of records.acquire(request, log.page(next, 1), now).ranges) {
          const offsets = Array.from(
            { length: range.lastOffset - range.firstOffset + 1 },
            (_, i) => range.firstOffset + i,
          );
          delivered.push(...offsets);
          records.acknowledge("a", [{ ...range, types: offsets.map(typeOf) }], now);
        }
      }
    },
  };
}

const offsetsWhere = (test: (offset: number) => boolean) => [...Array(COUNT).keys()].filter(test).join();

it("records in backoff stop no others, survive their leader, and then take turns with new records", () => {
  const queue = queueOf(() => NaN, { retryBackoffMs: 1_000 });
  expect(queue.work((offset) => (offset % 2 === 0 ? release : accept))).toHaveLength(COUNT);
  queue.changeLeader();
  queue.waitUntil(999);
  expect(queue.work()).toEqual([]);
  queue.waitUntil(1_000);
  queue.log.append([NaN]);
  const delivered = queue.work();
  expect(delivered.splice(250, 1)).toEqual([COUNT]);
  expect(delivered.join()).toBe(offsetsWhere((offset) => offset % 2 === 0));
});

it("each delayed record is delivered at its own time, and retention counts the rest", () => {
  const queue = queueOf(() => NaN, { retryBackoffMaxMs: 0 });
  const dueMs = (offset: number) => 1 + ((offset * 7_919) % 1_000);
  for (let offset = 0; offset < COUNT; offset++) {
    queue.log.delays.push({ firstOffset: offset, lastOffset: offset, notBeforeMs: dueMs(offset) });
  }
  expect(queue.work()).toEqual([]);
  expect(queue.changeLeader().counts.delayed).toBe(COUNT);
  queue.waitUntil(100);
  expect(queue.work().join()).toBe(offsetsWhere((offset) => dueMs(offset) <= 100));
  let lost = 0;
  for (; queue.records().startOffset < COUNT; queue.work()) lost += queue.records().onLogStartOffset(COUNT);
  expect(lost).toBe(0.9 * COUNT);
});

it("the records of a hot key stop no other key, and stay in order", () => {
  const queue = queueOf((offset) => (offset === COUNT - 1 ? 2 : -1), { ordersByKey: true, retryBackoffMs: 1_000 });
  expect(queue.work((offset) => (offset === 0 ? release : accept))).toEqual([0, COUNT - 1]);
  queue.waitUntil(1_000);
  expect(queue.work(undefined, 600).join()).toBe(offsetsWhere((offset) => offset < 600));
});
