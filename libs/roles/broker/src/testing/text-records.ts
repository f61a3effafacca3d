import { KafkaError, kafkaErrorName } from "@moldau/base";
import { compress, decompress } from "@moldau/compression";
import { batchesOf, buildBatch, readRecords, type BatchDraft } from "@moldau/record-batch";
import { appendOf, noContext, readOf, type TestCluster } from "./test-cluster";

const text = new TextEncoder();
const plain = new TextDecoder();

export function batch(values: string[], draft: Partial<BatchDraft> = {}): Uint8Array {
  const records = values.map((value) => ({ key: text.encode("k"), value: text.encode(value), timestamp: Date.now() }));
  return buildBatch({ records, compress, ...draft });
}

export function valuesOf(chunks: readonly Uint8Array[]): string[] {
  const bytes = Buffer.concat(chunks);
  const values: string[] = [];
  for (const { position } of batchesOf(bytes)) {
    for (const { value } of readRecords(bytes, position, decompress)) values.push(plain.decode(value ?? undefined));
  }
  return values;
}

/** Appends and reads that return their result, or the name of their error. */
export function requestsTo(cluster: () => TestCluster) {
  async function append(nodeId: number, ...args: Parameters<typeof appendOf>) {
    const reply = await cluster()
      .broker(nodeId)
      .append(appendOf(...args), noContext);
    const { errorCode, baseOffset, errorMessage } = reply.partitions[0]!;
    return errorCode === KafkaError.NONE ? baseOffset : `${kafkaErrorName(errorCode)} ${errorMessage}`.trim();
  }

  async function read(nodeId: number, ...args: Parameters<typeof readOf>) {
    const result = (
      await cluster()
        .broker(nodeId)
        .read(readOf(...args), noContext)
    ).partitions[0]!;
    return result.errorCode === KafkaError.NONE ? valuesOf(result.records) : kafkaErrorName(result.errorCode);
  }

  return { append, read };
}
