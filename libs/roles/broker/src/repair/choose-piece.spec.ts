import { buildBatch } from "@moldau/record-batch";
import { lastResort, offeredPiece } from "./choose-piece";

const batch = (baseOffset: number, partitionLeaderEpoch = 1) =>
  Buffer.from(buildBatch({ baseOffset, partitionLeaderEpoch, records: [{ value: Buffer.from("v"), timestamp: 1 }] }));
const history = { epochs: [{ epoch: 1, startOffset: 0 }], logEndOffset: 20, purgedOffset: 0 };
const own = { ...history, isCompacted: false };
const range = { from: 5, to: 8 };

it("takes no batches from where the logs diverge", () => {
  const epochs = [...history.epochs, { epoch: 2, startOffset: 6 }];
  const reply = { ...history, epochs, to: 7, records: Buffer.concat([batch(5), batch(6, 2)]) };
  expect(offeredPiece(own, range, reply)).toEqual({ to: 6, records: batch(5), isLastResort: false });
  expect(offeredPiece(own, { from: 6, to: 8 }, { ...reply, records: batch(6, 2) }).records).toBeUndefined();
});

it.each([
  ["epoch", batch(5, 9)],
  ["CRC", batch(5).fill(9, 65)],
])("rejects a batch with a wrong %s", (_, records) => {
  expect(() => offeredPiece(own, range, { ...history, to: 6, records })).toThrow("corrupt");
});

it("copies a gap into a topic without compaction only when all replicas have responded", () => {
  const reply = { ...history, to: 8, records: batch(7) };
  expect(offeredPiece({ ...own, isCompacted: true }, range, reply)).toMatchObject({ to: 8, isLastResort: false });
  const offer = offeredPiece(own, range, reply);
  expect(offer).toMatchObject({ to: 7, isLastResort: true });
  expect(lastResort(range, [offer], { hasAllResponses: false, accepted: [] }).records).toBeUndefined();
  expect(lastResort(range, [offer], { hasAllResponses: true, accepted: [] }).records).toHaveLength(0);
});
