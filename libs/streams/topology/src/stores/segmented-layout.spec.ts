import * as fc from "fast-check";
import { delimited, int32Key, int64Key, undelimited } from "../bytes/binary";
import { MapStore } from "../testing/harness";
import { SegmentedLayout } from "./segmented-layout";

const open = (bytes = new MapStore()) =>
  new SegmentedLayout(bytes, { retentionMs: 120_000, suffixLength: 4, isIndexed: false });
const idOf = (key: string, timeMs: number) => key + int64Key(timeMs) + int32Key(0);

describe("SegmentedLayout.search", () => {
  it("finds what fetch finds, across writes, deletions and expiry", async () => {
    const timeMs = fc.nat(20).map((n) => n * 15_000);
    const step = fc.record({
      action: fc.constantFrom("put", "put", "put", "put", "put large", "delete", "search", "search", "checkpoint"),
      key: fc.constantFrom("a", "a", "a\0"),
      timeMs,
      toMs: timeMs,
    });
    const large = new Uint8Array(300_000);
    const summary = (entries: ReturnType<SegmentedLayout["fetch"]>) => entries.map(([id, { length }]) => [id, length]);
    const property = fc.property(fc.array(step, { maxLength: 80, size: "max" }), (steps) => {
      const layout = open();
      for (const [index, { action, key, timeMs, toMs }] of steps.entries()) {
        const id = idOf(key, timeMs);
        if (action === "checkpoint") layout.checkpoint();
        else if (action === "search") {
          expect(summary(layout.search(key, timeMs, toMs))).toEqual(summary(layout.fetch(key, timeMs, toMs)));
        } else {
          layout.observe(id);
          layout.write(id, action === "delete" ? undefined : action === "put" ? new Uint8Array(index) : large);
        }
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });

  it("scans the store once for a key", () => {
    const bytes = new MapStore();
    const range = jest.spyOn(bytes, "range");
    const layout = open(bytes);
    layout.write(idOf("a", 5), new Uint8Array(1));
    expect(layout.search("a", 4, 10)).toHaveLength(1);
    layout.write(idOf("a", 3), new Uint8Array(1));
    expect(layout.search("a", 2, 10)).toHaveLength(2);
    expect(range).toHaveBeenCalledTimes(1);
  });
});

it.each([1, 20])("delimits a key with %i zeros", (count) => {
  const key = `a${"\0".repeat(count)}\xff`;
  expect(delimited(key)).toBe(`a${"\0\xff".repeat(count)}\xff\0\0`);
  expect(undelimited(delimited(key))).toBe(key);
});
