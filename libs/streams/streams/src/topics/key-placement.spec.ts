import { crc32 } from "node:zlib";
import { partitionOfKey } from "@moldau/base";
import { KeyPlacement } from "./key-placement";

const PARTITIONS = 3;
const murmur2 = (key: Buffer) => partitionOfKey(key, PARTITIONS);
const crc = (key: Buffer) => crc32(key) % PARTITIONS;
const custom = (key: Buffer) => key.at(-1)! % PARTITIONS;

function joined({ isRepartitioned = false, checksKeyPlacement = true } = {}) {
  const repartition = {
    name: "a",
    configs: {},
    partitions: undefined,
    subtracts: false,
    hasPartitioner: false,
    isOrdered: true,
  };
  const repartitionTopics = isRepartitioned ? [repartition] : [];
  const plan = { applicationId: "app", checksKeyPlacement, copartitionGroups: [["a", "b"]], repartitionTopics };
  const placement = new KeyPlacement(plan, new Map(["a", "b"].map((topic) => [topic, PARTITIONS])));
  /** Returns how many of the records call for a sample of the other partitions. */
  const write = (topic: string, partitionOf: (key: Buffer) => number, count: number, prefix = "k") =>
    Array.from({ length: count }, (_, offset) => {
      const key = Buffer.from(prefix + offset);
      return placement.inspect([{ topic, partition: partitionOf(key), offset, key }]);
    }).filter(Boolean).length;
  return { placement, write };
}

it.each([murmur2, crc, custom])(
  "accepts topics that share a partitioner, and soon needs no samples (%#)",
  (partitioner) => {
    const { placement, write } = joined();
    const samples = write("a", partitioner, 5000) + write("b", partitioner, 5000);
    expect([placement.error, samples]).toEqual([undefined, 48]);
  },
);

it.each([
  ["few keys that are in both topics", [murmur2, 5], [crc, 5, "k"], "have the same key"],
  ["a large topic of Java", [murmur2, 100], [custom, 5, "other"], "a is partitioned by murmur2"],
  ["a large topic of librdkafka", [murmur2, 5], [crc, 100, "other"], "b is partitioned by CRC-32"],
] as const)("rejects different partitioners, given %s", (_name, [ofA, countA], [ofB, countB, prefix], evidence) => {
  const { placement, write } = joined();
  write("a", ofA, countA);
  write("b", ofB, countB, prefix);
  expect(placement.error?.message).toMatch(new RegExp(`${evidence}.* Repartition b: `));
});

it("rejects one misplaced key among many", () => {
  const { placement, write } = joined();
  for (const topic of ["a", "b"]) write(topic, murmur2, 5000);
  write("b", (key) => (murmur2(key) + 1) % PARTITIONS, 1, "stray");
  expect(placement.error?.code).toBe("NOT_COPARTITIONED");
});

it.each([true, false])(
  "the partner of a repartition topic needs murmur2, if the plan asks for it: %s",
  (checksKeyPlacement) => {
    const { placement, write } = joined({ isRepartitioned: true, checksKeyPlacement });
    expect(write("b", crc, 5)).toBe(0);
    expect(placement.error !== undefined).toBe(checksKeyPlacement);
  },
);
