import { buildBatch, crc32c } from "@moldau/record-batch";
import { decodeManifest, decodePage, encodeManifest } from "./documents";
import { isOrphan, manifestKey, objectKey, objectName, partitionOfKey, topicKeyOf } from "./keys";
import { claimed, extentAt, segmentCountOf, withPage, withSegment } from "./manifest";
import { SegmentIndexer } from "./segment-index";

const claimant = { generation: 0, leaderEpoch: 2, metadataOffset: 9, logStartOffset: 0, nowMs: 5 };
const empty = claimed(undefined, { topic: "t", partition: 0, mode: "tiered", ...claimant });

it("encodes a manifest in format 1, which must not change", () => {
  const json =
    '{"format":1,"kind":"manifest","topic":"t","partition":0,"mode":"tiered","claim":{"generation":0,"leaderEpoch":2,' +
    '"metadataOffset":9,"number":1},"revision":1,"uploadedMs":5,"cleanOffset":0,"logStartOffset":0,"endOffset":0,' +
    '"epochs":[],"pages":[],"segments":[]}';
  const document = (text: string) => Buffer.from(`${text}\n${crc32c(Buffer.from(text))}\n`);
  expect(Buffer.from(encodeManifest(empty))).toEqual(document(json));
  expect(decodeManifest(document(json))).toEqual({ ok: true, value: empty });
  expect(decodeManifest(document(json.replace(":1,", ":2,")))).toMatchObject({
    defect: expect.stringMatching(/newer/),
  });
  expect(decodePage(document(json)).ok).toBe(false);
});

it("rejects a document with any byte changed or cut off", () => {
  const bytes = encodeManifest(empty);
  for (let at = 0; at < bytes.length; at++) {
    expect(decodeManifest(bytes.subarray(0, at)).ok).toBe(false);
    expect(decodeManifest(bytes.map((byte, i) => (i === at ? byte ^ 1 : byte))).ok).toBe(false);
  }
});

it("keeps the manifest of 100,000 segments small", () => {
  let manifest = empty;
  for (let baseOffset = 0; baseOffset < 100_000; baseOffset++) {
    const name = objectName({ baseOffset, claimNumber: 1, random: 0.5 });
    if (manifest.segments.length === 256) manifest = withPage(manifest, name);
    const segment = {
      name,
      baseOffset,
      endOffset: baseOffset + 1,
      sizeBytes: 2 ** 30,
      maxTimestamp: 2e12,
      uploadedMs: 2e12,
    };
    manifest = withSegment(manifest, { segment, epochs: [] });
  }
  expect(segmentCountOf(manifest)).toBe(100_000);
  expect(encodeManifest(manifest).length).toBeLessThan(100_000);
  expect(extentAt(manifest.pages, 70_000)).toMatchObject({ baseOffset: 69_888, endOffset: 70_144 });
});

it("names objects in lower case, and never treats one of a later claim as an orphan", () => {
  const topicId = "_-8BI0VniavN7wEjRWeJqw";
  const partition = { topicKey: topicKeyOf(topicId), partition: 12 };
  expect(partition.topicKey).toBe(Buffer.from(topicId, "base64url").toString("hex"));
  const key = objectKey(partition, objectName({ baseOffset: 7, claimNumber: 3, random: 0.5 }), "log");
  expect(key).toBe(`segments/${partition.topicKey}/12/00000000000000000007-3-80000000.log`);
  expect([partitionOfKey(key), partitionOfKey(manifestKey(partition))]).toEqual([partition, partition]);
  const referenced = new Set<string>();
  expect([2, 3].map((claimNumber) => isOrphan(key, { claimNumber, referenced }))).toEqual([false, true]);
  expect(isOrphan(key, { claimNumber: 3, referenced: new Set([key]) })).toBe(false);
});

it("cuts a segment into chunks of whole batches, however its bytes arrive, and stops at a corrupt batch", () => {
  const batches = [0, 1, 2, 3, 4].map((baseOffset) => buildBatch({ baseOffset, records: [{ timestamp: baseOffset }] }));
  const chunkBytes = 2 * batches[0]!.length;
  const indexer = () => new SegmentIndexer({ name: "s", baseOffset: 0, producers: [], chunkBytes, nowMs: 0 });
  for (let cut = 0; cut <= batches.length; cut++) {
    const parts = indexer();
    for (const part of [batches.slice(0, cut), batches.slice(cut)]) parts.add(Buffer.concat(part));
    const { chunks } = parts.finish({ endOffset: 5, aborted: [] }).index;
    expect(chunks.map(({ baseOffset, crc32c: checksum }) => [baseOffset, checksum])).toEqual(
      [0, 2, 4].map((from) => [from, crc32c(Buffer.concat(batches.slice(from, from + 2)))]),
    );
  }
  expect(indexer().add(Buffer.concat(batches).fill(9, chunkBytes - 1, chunkBytes))).toBe(1);
  expect(indexer().add(Buffer.concat(batches).subarray(0, -1))).toBe(4);
});
