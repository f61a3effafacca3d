import { CorruptBatchError, findRecord, rewriteBatch, type Compress, type Decompress } from "@moldau/record-batch";
import type { BatchCodecs } from "./environment";

/** Synchronous codecs, for tests and for logs without compressed batches. */
export function batchCodecs(codecs: { compress?: Compress; decompress?: Decompress }): BatchCodecs {
  const { compress, decompress } = codecs;
  return {
    findInBatch: (search) => findRecord(search, decompress),
    withUnpacked: ({ codec, bytes, maxBytes }, read) => {
      if (decompress) return read(decompress(codec, bytes, maxBytes));
      throw new CorruptBatchError(`the batch is compressed (codec ${codec}) and no decompressor was given`);
    },
    rewrite: (records, stays, deleteHorizonMs) => rewriteBatch(records, stays, { compress, deleteHorizonMs }),
  };
}
