import { SeededRandom } from "@moldau/base";
import type { IncomingRecord, PartitionReader, PartitionReaders } from "@moldau/client";
import { type Cursor, SharedReader } from "./shared-reader";

/** Every seventh offset is a transaction marker. */
const isRecord = (offset: number): boolean => offset % 7 !== 6;

function sharedLog(end: number): { shared: SharedReader; offsetsRead: () => number } {
  let offsetsRead = 0;
  const open: PartitionReaders["open"] = ({ topic, partition, offset }) => {
    const reader = {
      position: offset,
      endOffset: end,
      isPaused: false,
      seek: (to: number) => void (reader.position = to),
      leaderEpochBefore: () => -1,
      close: () => undefined,
      read: () => {
        if (reader.position < 0) throw new Error("out of range");
        const records: IncomingRecord[] = [];
        for (
          const until = Math.min(end, reader.position + 10);
          reader.position < until;
          reader.position++, offsetsRead++
        ) {
          const { position: offset } = reader;
          if (isRecord(offset))
            records.push({ topic, partition, offset, timestampMs: 0, key: null, value: null, headers: [] });
        }
        return records;
      },
    } satisfies PartitionReader;
    return reader;
  };
  const close = () => Promise.resolve();
  return {
    shared: new SharedReader(() => ({ open, close, [Symbol.asyncDispose]: close })),
    offsetsRead: () => offsetsRead,
  };
}

class TestCursor implements Cursor {
  readonly topic = "t";
  readonly partition = 0;
  readonly seen: number[] = [];
  wish: ReturnType<Cursor["demand"]> = "more";
  error: Error | undefined;

  constructor(public position: number) {}

  demand() {
    return this.wish;
  }

  receive(records: readonly IncomingRecord[], position: number): void {
    this.seen.push(...records.map(({ offset }) => offset));
    this.position = position;
  }

  fail(error: Error): void {
    this.error = error;
  }
}

test("cursors at one position cost one read, and neither a full nor a failing cursor holds them up", () => {
  const { shared, offsetsRead } = sharedLog(100);
  const cursors = [0, 0, 0, -1].map((position) => new TestCursor(position));
  cursors[0]!.wish = "none";
  for (const cursor of cursors) shared.add(cursor);
  while (shared.deliver(0));
  expect(cursors.map(({ position }) => position)).toEqual([0, 100, 100, -1]);
  expect([offsetsRead(), cursors[3]!.error?.message]).toEqual([100, "out of range"]);
});

test("with any demands, each cursor gets every record from its position on, once and in order", () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new SeededRandom(seed);
    const { shared } = sharedLog(300);
    const starts = Array.from({ length: 1 + random.below(5) }, () => random.below(300));
    const cursors = starts.map((position) => new TestCursor(position));
    for (let step = 0; step < 250; step++) {
      cursors.slice(0, 1 + step / 10).forEach((cursor) => shared.add(cursor));
      for (const cursor of cursors) cursor.wish = step > 80 ? "more" : random.pick(["more", "enough", "none"] as const);
      shared.deliver(step * 300);
    }
    const expected = starts.map((start) => Array.from({ length: 300 - start }, (_, i) => start + i).filter(isRecord));
    expect({ seed, seen: cursors.map(({ seen }) => seen) }).toEqual({ seed, seen: expected });
  }
});
