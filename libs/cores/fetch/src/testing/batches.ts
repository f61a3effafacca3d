import { buildBatch, patchBatch } from "@moldau/record-batch";

/** A batch of exactly this size, with one record. */
export function batchAt(baseOffset: number, sizeBytes: number): Uint8Array {
  const build = (valueBytes: number) =>
    buildBatch({ records: [{ key: null, value: new Uint8Array(valueBytes).fill(baseOffset), timestamp: 0 }] });
  // The lengths of the record and of its value are varints.
  let valueBytes = sizeBytes;
  while (build(valueBytes).length > sizeBytes) valueBytes -= build(valueBytes).length - sizeBytes;
  while (build(valueBytes).length < sizeBytes) valueBytes++;
  const batch = build(valueBytes);
  patchBatch(batch, 0, { baseOffset, partitionLeaderEpoch: 0 });
  return batch;
}
