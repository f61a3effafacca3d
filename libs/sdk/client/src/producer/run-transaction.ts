import { setImmediate as nextIteration } from "node:timers/promises";
import { KafkaError } from "@moldau/base";
import type { Consumer, RecordToSend, Transaction, TransactionalProducer } from "../api";
import { isClientError, KafkaClientError } from "../client-error";
import { looping } from "../handling/looping";

/** The maximum number of attempts of a commit whose outcome is unknown. Each attempt may last until the client's timeout. */
const COMMITS_MAX = 3;
const INVALID_CODES: readonly number[] = [KafkaError.INVALID_RECORD, KafkaError.INVALID_REQUEST];

/**
 * Implements `TransactionalProducer.transaction`.
 * @param sources the consumers whose positions this producer last committed. The producer keeps this set between transactions,
 *   and each commit updates it. They are also rewound if this transaction fails before it calls `commitPositionsOf`.
 */
export async function runTransaction<T>(
  producer: TransactionalProducer,
  work: (transaction: Transaction) => Promise<T>,
  sources: Set<Consumer>,
): Promise<T> {
  const consumers = new Set<Consumer>();
  let invalid: KafkaClientError | undefined;
  /** The program need not await each record. The commit reports failures, except of records that the producer never accepted. */
  const handled = <S>(sent: Promise<S>): Promise<S> => {
    sent.catch((error: unknown) => {
      if (isClientError(error) && INVALID_CODES.includes(error.code)) invalid ??= error;
    });
    return sent;
  };
  await producer.beginTransaction();
  try {
    const result = await work({
      send: ((...given: [RecordToSend]) => handled(producer.send(...given))) as Transaction["send"],
      sendAll: (...given) => handled(producer.sendAll(...given)),
      commitPositionsOf: async (consumer) => {
        const isInEachOrForAwait = looping.has(consumer);
        if (isInEachOrForAwait) {
          throw new KafkaClientError(
            "commitPositionsOf needs records from poll: each and for await fetch ahead of what has been handled",
            KafkaError.INVALID_REQUEST,
          );
        }
        consumers.add(consumer);
        const offsets = consumer
          .assignment()
          .filter(({ position }) => position >= 0)
          .map(({ topic, partition, position }) => ({ topic, partition, offset: position }));
        await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
      },
    });
    // The rejection of an invalid record takes some microtasks.
    await nextIteration();
    if (invalid) throw invalid;
    await commit(producer);
    if (consumers.size > 0) sources.clear();
    for (const consumer of consumers) sources.add(consumer);
    return result;
  } catch (error) {
    // After "close" another producer has the transactional id, and has ended the transaction.
    if (!isClientError(error) || error.remedy !== "close") await producer.abortTransaction().catch(() => undefined);
    for (const consumer of new Set([...sources, ...consumers])) consumer.seekToCommitted();
    throw error;
  }
}

async function commit(producer: TransactionalProducer): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await producer.commitTransaction();
    } catch (error) {
      if (!isClientError(error) || error.remedy !== "again" || attempt === COMMITS_MAX) throw error;
    }
  }
}
