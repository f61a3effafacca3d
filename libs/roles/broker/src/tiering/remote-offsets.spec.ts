import type * as Compression from "@moldau/compression";
import { compress } from "@moldau/compression";
import { buildBatch, patchBatch } from "@moldau/record-batch";
import { FIRST_MS, tiered, TieredCluster } from "../testing/tiered-cluster";
import { appendTo } from "../testing/transactional";

// The broker stores headers as they arrive, like one that does not validate compressed batches.
jest.mock("@moldau/compression", () => {
  const actual = jest.requireActual<typeof Compression>("@moldau/compression");
  const prepareForAppend = async (work: Compression.AppendWork) => ({
    ...(await actual.prepareForAppend(work)),
    maxTimestamp: undefined,
  });
  return { ...actual, prepareForAppend };
});

const cluster = new TieredCluster();
afterAll(() => cluster.stop());

it("finds the records of batches without a maximum timestamp in both tiers", async () => {
  await cluster.startBroker(1);
  const topicId = cluster.createTopic("t", 1, [1], tiered);
  const offsets = Array.from({ length: 50 }, (_, offset) => offset);
  for (const offset of offsets) {
    const bytes = buildBatch({ records: [{ value: null, timestamp: FIRST_MS + offset }], codec: 1, compress });
    // Whole pages, segments and chunks lack their timestamps, and others have some.
    if (offset < 18 || offset > 33 || offset % 3 === 0)
      patchBatch(bytes, 0, { baseOffset: 0, partitionLeaderEpoch: -1, maxTimestamp: -1 });
    await appendTo(cluster, 1, topicId, bytes);
  }
  await cluster.untilLocalStart(1, topicId, 44);
  expect((await cluster.manifest(topicId))!.pages[0]!.maxTimestamp).toBe(-1);
  const found = [];
  for (const offset of [...offsets, 50]) found.push(await cluster.offset(1, topicId, FIRST_MS + offset));
  expect(found).toEqual([...offsets, -1]);
});
