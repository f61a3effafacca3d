import { bucketClaimRecords } from "./bucket-claim";
import { bucketTermRecord, isBucketAhead, outdatedAtRecord } from "./bucket-lineage";
import { applyRecords, imageOf } from "./builder";
import type { MetadataImage } from "./image";

/** Term N has the id `tN`, and ends at offset 10 * N. */
function afterTerms(count: number): MetadataImage {
  let image: MetadataImage = imageOf(bucketClaimRecords({ generation: 1, id: "a" }), { offset: 0, epoch: 0 });
  for (let term = 1; term <= count; term++) {
    image = applyRecords(image, [bucketTermRecord(image, `t${term}`)], { offset: 10 * term, epoch: term }).image;
  }
  return image;
}

it.each([
  ["the current term", { term: "t3", offset: 30 }, false],
  ["an earlier term", { term: "t1", offset: 10 }, false],
  ["a later offset", { term: "t3", offset: 31 }, true],
  ["a term that continued after the disks were copied", { term: "t1", offset: 11 }, true],
  ["an unknown term, even if the log has outgrown it", { term: "other", offset: 15 }, true],
  ["an earlier release", { offset: 15 }, false],
  ["the cluster before a restore", { generation: 0, term: "other", offset: 99 }, false],
])("compares the metadata with a state of %s", (_, state, isAhead) => {
  expect(isBucketAhead({ generation: 1, ...state }, afterTerms(3))).toBe(isAhead);
});

it("accepts a state whose term is too old to be remembered", () => {
  expect(isBucketAhead({ generation: 1, term: "t2", offset: 20 }, afterTerms(40))).toBe(false);
});

it("does not let failed starts outgrow a state without a term", () => {
  const { image } = applyRecords(afterTerms(1), [outdatedAtRecord(10)], { offset: 50, epoch: 9 });
  expect(isBucketAhead({ generation: 1, offset: 15 }, image)).toBe(true);
});
