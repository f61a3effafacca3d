import { type Clock, KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { VerifyTransactionReply, VerifyTransactionRequest } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import type { TopicPartitions, TransactionCalls } from "@moldau/transactions";
import type { TransactionCoordinator } from "./transaction-coordinator";

export interface VerificationContext {
  readonly transactions: TransactionCoordinator;
  readonly clock: Pick<Clock, "monotonicMs">;
  image(): MetadataImage;
}

/**
 * Called by the leader of partitions, or the owner of a group: checks that the partitions are part of the open transaction, or adds them.
 * Errors: those of `TransactionCalls.verify`, UNKNOWN_TOPIC_OR_PARTITION for partitions that this node does not know (yet), and those
 * of a coordinator that cannot respond.
 */
export async function verifyTransaction(
  request: VerifyTransactionRequest,
  { serves, ...context }: VerificationContext & { readonly serves: boolean },
  signal: AbortSignal | undefined,
): Promise<VerifyTransactionReply> {
  if (!serves) {
    const errorCode = KafkaError.NOT_COORDINATOR;
    return { partitions: request.partitions.map((partition) => ({ ...partition, errorCode })) };
  }
  const { topicsById } = context.image();
  const names = request.partitions.map(({ topicId }) => topicsById.get(topicId)?.name);
  const byTopic = new Map<string, number[]>();
  request.partitions.forEach(({ partition }, at) => {
    const name = names[at];
    if (name === undefined) return;
    const partitions = byTopic.get(name);
    if (partitions === undefined) byTopic.set(name, [partition]);
    else partitions.push(partition);
  });
  const partitions = [...byTopic].map(([topic, numbers]) => ({ topic, partitions: numbers }));
  const errorOf = await verifyPartitions({ ...request, partitions }, context, signal);
  return {
    partitions: request.partitions.map(({ topicId, partition }, at) => {
      const name = names[at];
      const errorCode = name === undefined ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION : errorOf(name, partition);
      return { topicId, partition, errorCode };
    }),
  };
}

/** Partitions that are checked per step. Added partitions belong in a single record, so they are not split. */
const VERIFIED_PER_STEP = 2_000;

/** Works like `verifyTransaction`, with partitions by topic name. */
export async function verifyPartitions(
  { transactionalId, producerId, producerEpoch, add, partitions }: TransactionCalls["verify"]["ask"],
  { transactions, image, clock }: VerificationContext,
  signal: AbortSignal | undefined,
): Promise<(topic: string, partition: number) => KafkaErrorCode> {
  const { topicsByName } = image();
  const codes = new Map<string, Map<number, KafkaErrorCode>>();
  const turn = new LoopTurn(clock);
  let batch: TopicPartitions[] = [];
  let count = 0;
  const verifyBatch = async (): Promise<void> => {
    const query = { transactionalId, producerId, producerEpoch, partitions: batch, add };
    const answer = await transactions.shards.ask(transactionalId, "verify", query, signal);
    if ("refused" in answer) {
      for (const { topic, partitions: numbers } of batch) {
        for (const partition of numbers) codes.get(topic)!.set(partition, answer.refused);
      }
    } else {
      for (const { topic, partitions: results } of answer.reply) {
        const ofTopic = codes.get(topic)!;
        for (const { partition, errorCode } of results) ofTopic.set(partition, errorCode);
      }
    }
    [batch, count] = [[], 0];
    if (turn.isOver()) await turn.next();
  };
  for (const { topic, partitions: numbers } of partitions) {
    const states = topicsByName.get(topic)?.partitions;
    if (states === undefined) continue;
    let ofTopic = codes.get(topic);
    if (ofTopic === undefined) {
      ofTopic = new Map();
      codes.set(topic, ofTopic);
    }
    let some: number[] = [];
    for (const [at, partition] of numbers.entries()) {
      if (states[partition] !== undefined && !ofTopic.has(partition)) {
        // This placeholder also keeps a repeated partition from being sent twice. The shard's result replaces it.
        ofTopic.set(partition, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        some.push(partition);
        if (++count === VERIFIED_PER_STEP && !add) {
          batch.push({ topic, partitions: some });
          some = [];
          await verifyBatch();
        }
      }
      if (at % VERIFIED_PER_STEP === 0 && turn.isOver()) await turn.next();
    }
    if (some.length > 0) batch.push({ topic, partitions: some });
  }
  if (count > 0) await verifyBatch();
  return (topic, partition) => codes.get(topic)?.get(partition) ?? KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
}
