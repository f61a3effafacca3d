import { KafkaError } from "@moldau/base";

export function isSequenceGap(error: number): boolean {
  return error === KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER || error === KafkaError.UNKNOWN_PRODUCER_ID;
}

/**
 * Whether the leader's message says that records before `baseSequence` are missing. Otherwise the leader already has the batch: after
 * a restart it remembers only one batch per producer, since Kafka's snapshot has no room for more, and reports older ones as a gap.
 */
export function lacksEarlierRecords(errorMessage: string, baseSequence: number): boolean {
  return Number(/after (\d+)$/.exec(errorMessage)?.[1] ?? -1) < baseSequence;
}
