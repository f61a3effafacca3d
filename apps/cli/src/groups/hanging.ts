// Hanging transactions: no coordinator will end them, so they block read_committed consumers. Source: KIP-664.
import type { ActiveProducer, TransactionDescription } from "@moldau/client";

/** Producers with a transaction that is open for longer than any transaction may be. */
export function openForLong(
  producers: readonly ActiveProducer[],
  olderThanMs: number,
  nowMs: number,
): ActiveProducer[] {
  return producers.filter(
    ({ transactionStartOffset, lastTimestampMs }) =>
      transactionStartOffset >= 0 && nowMs - lastTimestampMs > olderThanMs,
  );
}

/** Returns the producers whose coordinator knows no transaction of theirs with this partition. */
export function hangingOf(
  candidates: readonly ActiveProducer[],
  known: readonly TransactionDescription[],
): ActiveProducer[] {
  return candidates.filter(({ topic, partition, producerId }) => {
    const transaction = known.find((each) => each.producerId === producerId);
    return !transaction?.partitions.some((at) => at.topic === topic && at.partition === partition);
  });
}
