import { batchAt } from "../testing/batches";
import { CacheMemory } from "./cache-memory";
import { sampledIn } from "./cached-range";
import { PartitionRanges } from "./partition-ranges";

it("adds the time in the gateway to the age of a sampled record", () => {
  const ranges = new PartitionRanges(new CacheMemory(1024 * 1024, { nowMs: 0 }));
  const sampled = [0, 1].map((offset) => ({ offset, traceparent: "t", appendParent: "", ageUs: 700 }));
  const received = { records: [batchAt(0, 100), batchAt(1, 100)], aborted: [], sampled: { records: sampled } };
  ranges.add(received, { fetchOffset: undefined, isStable: true, retention: "tail", isDelivered: false, nowMs: 0 });
  const { slices } = ranges.select({
    fetchOffset: 1,
    endOffset: 2,
    maxBytes: 100,
    atLeastOne: true,
    isCommitted: false,
  });
  expect(sampledIn(slices, 100)).toEqual({ records: [{ ...sampled[1], ageUs: 100_700 }] });
});
