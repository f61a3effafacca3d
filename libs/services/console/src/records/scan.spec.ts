import type { IncomingRecord } from "@moldau/client";
import type { Range } from "@moldau/console-api";
import * as fc from "fast-check";
import { Scan, type ScanOptions } from "./scan";

const recordAt = (partition: number, offset: number, timestampMs: number, matches: boolean): IncomingRecord => ({
  topic: "t",
  partition,
  offset,
  timestampMs,
  key: null,
  value: matches ? Buffer.alloc(1) : null,
  headers: [],
});
const rowOf = (record: IncomingRecord) => (record.value === null ? undefined : Promise.resolve(record));

it("finds each match once and in order, whatever the gaps, page sizes and interruptions", async () => {
  const writes = fc.array(
    fc.record({ partition: fc.nat(3), gap: fc.constantFrom(0, 0, 0, 1, 900), matches: fc.boolean() }),
    { maxLength: 120, size: "max" },
  );
  const small = fc.integer({ min: 1, max: 12 });
  const property = fc.property(
    writes,
    fc.boolean(),
    small,
    small,
    fc.array(small),
    async (written, newestFirst, limit, perFetch, stops) => {
      const ends = [0, 0, 0, 0];
      const all = written.map(({ partition, gap, matches }, i) =>
        recordAt(partition, (ends[partition]! += gap + 1) - 1, i, matches),
      );
      const found: IncomingRecord[] = [];
      let ranges = ends.map((end, partition): Range => [partition, 0, end + 2]);
      for (let round = 0; ranges.length > 0; round++) {
        const stop = new AbortController();
        let fetches = 0;
        const read: ScanOptions<IncomingRecord>["read"] = ({ partition, offset }) => {
          if (++fetches === stops[round]) stop.abort();
          const records = all
            .filter((each) => each.partition === partition && each.offset >= offset)
            .slice(0, perFetch);
          return Promise.resolve({ records, nextOffset: (records.at(-1)?.offset ?? offset - 1) + 1 });
        };
        const scan = new Scan({ ranges, newestFirst, limit, read, rowOf, signal: stop.signal });
        for (let i = 0; i < limit; i++) {
          const row = await scan.next();
          if (row !== undefined) found.push(row);
        }
        ranges = scan.rest();
      }
      const expected = all.filter(({ value }) => value !== null).map(({ timestampMs }) => timestampMs);
      expect(found.map(({ timestampMs }) => timestampMs)).toEqual(newestFirst ? expected.reverse() : expected);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

it("reads only the end of a long log for the first page", async () => {
  const asked: number[] = [];
  const read: ScanOptions<IncomingRecord>["read"] = ({ offset }) => {
    asked.push(offset);
    return Promise.resolve({
      records: Array.from({ length: 50 }, (_, i) => recordAt(0, offset + i, i, true)),
      nextOffset: offset + 50,
    });
  };
  const scan = new Scan({
    ranges: [[0, 0, 1e9]],
    newestFirst: true,
    limit: 50,
    read,
    rowOf,
    signal: new AbortController().signal,
  });
  for (let i = 1; i <= 50; i++) expect((await scan.next())?.offset).toBe(1e9 - i);
  expect(asked).toEqual([1e9 - 50]);
});
