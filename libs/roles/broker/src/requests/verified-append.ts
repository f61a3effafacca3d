import { KafkaError, kafkaErrorName, type KafkaErrorCode, NO_NODE } from "@moldau/base";
import type { BrokerCore } from "../broker-core";
import type { QueuedBatch, HostedPartition, Refusal, TimedVerification } from "../partitions/hosted-partition";
import type { BatchAppend, ValidBatch } from "./batch-append";
import { addsPartitions, errorForProducer } from "./transaction-verification";

/** A verification is identified by a number from `beginVerification`. This value stands for a batch that has none. */
const NO_VERIFICATION = 0;

/**
 * Appends a client's transactional batch after verifying that it belongs to its transaction: at once if the transaction is open in this
 * partition, else when the coordinator has confirmed it. Later batches of the same producer wait behind it to keep their order, and share
 * its rejection. Kafka verifies each of them; either way the producer sends all of them again.
 *
 * The first batch of a transaction may arrive while the coordinator is still finishing the previous one, which takes
 * milliseconds. If the producer adds partitions by writing to them, the broker asks the coordinator again, which is quicker than
 * a retry by the producer.
 *
 * The confirmation is void if the leader epoch changed, or a marker of the producer was written, in the meantime. After a new epoch the
 * client gets NOT_LEADER_OR_FOLLOWER and retries, even if this broker leads again; after a marker INVALID_TXN_STATE, as in Kafka.
 * Source: KIP-890; ReplicaManager.maybeStartTransactionVerificationForPartitions, UnifiedLog.analyzeAndValidateProducerState.
 */
export function appendVerified(
  core: BrokerCore,
  hosted: HostedPartition,
  append: BatchAppend,
  transactional: { batch: ValidBatch; transactionalId: string; produceVersion: number | undefined },
): void {
  const { batch, transactionalId, produceVersion } = transactional;
  const { header } = batch;
  const { producerId, producerEpoch } = header;
  const { replica, verifying } = hosted;

  const write = (verification: number): void => {
    if (hosted.isBusy) append.reject(leaderChanged);
    else if (!append.isOver) append.write(hosted, { ...batch, verification, nowMs: core.clock.nowMs() });
  };
  const adds = addsPartitions(produceVersion);
  const begin = () => replica.beginVerification(header, { beginsAtZero: adds, nowMs: core.clock.nowMs() });
  const verify = async (first: number, waiting: QueuedBatch[]): Promise<void> => {
    const { leaderEpoch } = replica;
    const { topicId, partition } = hosted;
    const transaction = { transactionalId, producerId, producerEpoch, add: adds };
    const retryDeadlineMs = core.verification.retryDeadlineMs();
    let verification = first;
    const startMs = core.clock.monotonicMs();
    const timed: TimedVerification = { startMs, endMs: Infinity, coordinatorId: NO_NODE, phases: undefined };
    append.verified = timed;
    const ask = () => core.verification.ask(transaction, { topicId, partition }, timed);
    let error = await ask();
    while (error === KafkaError.CONCURRENT_TRANSACTIONS && adds && (await core.verification.pause(retryDeadlineMs))) {
      // The previous transaction's marker invalidates a verification that began before it, so a new one begins if it is needed.
      verification = begin() ?? NO_VERIFICATION;
      error = verification === NO_VERIFICATION ? KafkaError.NONE : await ask();
    }
    timed.endMs = core.clock.monotonicMs();
    verifying.delete(producerId);
    let refusal: Refusal | undefined;
    if (error !== KafkaError.NONE) refusal = notVerified(error, produceVersion);
    else if (replica.leaderEpoch !== leaderEpoch) refusal = leaderChanged;
    if (!refusal) write(verification);
    else append.reject(refusal);
    for (const next of waiting) {
      if (refusal && next.producerEpoch === producerEpoch) next.refuse(refusal);
      else next.proceed(timed);
    }
  };
  const proceed = (after?: TimedVerification): void => {
    if (append.isOver) return;
    append.verified = after;
    const waiting = verifying.get(producerId);
    if (waiting) {
      waiting.push({ producerEpoch, proceed, refuse: (refusal) => append.reject(refusal) });
      return;
    }
    const verification = begin();
    // Without a transactional id there is no coordinator to ask: the batch is rejected unless its transaction is open.
    if (verification === undefined || transactionalId === "") return write(NO_VERIFICATION);
    const behind: QueuedBatch[] = [];
    verifying.set(producerId, behind);
    void verify(verification, behind);
  };
  proceed();
}

const leaderChanged: Refusal = {
  error: KafkaError.NOT_LEADER_OR_FOLLOWER,
  message: "the partition's leader changed while the transaction was verified",
};

function notVerified(error: KafkaErrorCode, produceVersion: number | undefined): Refusal {
  return {
    error: errorForProducer(error, produceVersion),
    message: `the coordinator did not confirm that the partition is part of the transaction: ${kafkaErrorName(error)}`,
  };
}
