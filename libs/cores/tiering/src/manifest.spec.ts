import { claimed, extentAt, type RemoteSegment, truncated, withLogStart, withPage, withSegment } from "./manifest";

const claimant = {
  topic: "t",
  partition: 0,
  mode: "tiered",
  generation: 0,
  leaderEpoch: 9,
  metadataOffset: 0,
  logStartOffset: 0,
  nowMs: 0,
} as const;

// Five segments of ten offsets and one epoch each, with two in each page. The log starts within the second segment.
test.each([
  { offset: 50, endOffset: 50, names: "page1 page3 segment4", epochs: [1, 2, 3, 4] },
  { offset: 45, endOffset: 40, names: "page1 page3", epochs: [1, 2, 3] },
  { offset: 30, endOffset: 30, names: "page1 segment2", epochs: [1, 2] },
  { offset: 29, endOffset: 20, names: "page1", epochs: [1] },
  { offset: 17, endOffset: 15, names: "", epochs: [] },
])("a truncation at $offset keeps the whole segments before it", ({ offset, endOffset, names, epochs }) => {
  const pages = new Map<string | undefined, readonly RemoteSegment[]>();
  let manifest = claimed(undefined, claimant);
  for (let i = 0; i < 5; i++) {
    const segment = {
      name: `segment${i}`,
      baseOffset: 10 * i,
      endOffset: 10 * i + 10,
      sizeBytes: 1,
      maxTimestamp: 0,
      uploadedMs: 0,
    };
    manifest = withSegment(manifest, { segment, epochs: [{ epoch: i, startOffset: 10 * i }] });
    if (i % 2 === 0) continue;
    pages.set(`page${i}`, manifest.segments);
    manifest = withPage(manifest, `page${i}`);
  }
  manifest = withLogStart(manifest, 15, pages.get("page1")!);

  const after = truncated(manifest, offset, pages.get(extentAt(manifest.pages, offset)?.name) ?? manifest.segments);
  expect(after).toMatchObject({ logStartOffset: 15, endOffset, epochs: epochs.map((epoch) => ({ epoch })) });
  expect([...after.pages, ...after.segments].map(({ name }) => name).join(" ")).toBe(names);
});
