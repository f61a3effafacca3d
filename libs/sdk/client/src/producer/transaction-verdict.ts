// What an error means for a transaction. Sources: KIP-98, KIP-360, KIP-588, KIP-691, KIP-890, KIP-1050; TransactionManager of
// kafka-clients 4.1.
import { isRetriable, KafkaError } from "@moldau/base";

export type AskKind = "initProducerId" | "addPartitions" | "addOffsets" | "commitOffsets" | "endTxn";

/**
 * - retry: send the same request again.
 * - abort: the transaction has to be aborted; the producer can continue.
 * - bump: like abort, but the broker has lost the producer's state, so a new epoch is needed as well.
 * - refuse: nothing has changed; a later attempt may succeed.
 * - fatal: the producer cannot be used any more.
 */
export type Verdict = "retry" | "abort" | "bump" | "refuse" | "fatal";

const fenced: readonly number[] = [KafkaError.INVALID_PRODUCER_EPOCH, KafkaError.PRODUCER_FENCED];

/** The verdict for an error from a coordinator. `commit`: whether an EndTxn was to commit. */
export function verdictOfAnswer(kind: AskKind, code: number, commit = false): Verdict {
  if (isRetriable(code)) return "retry";
  if (fenced.includes(code)) return "fatal";
  switch (code) {
    case KafkaError.UNKNOWN_PRODUCER_ID:
      return kind === "initProducerId" ? "fatal" : "bump";
    case KafkaError.TRANSACTION_ABORTABLE:
      if (kind === "initProducerId") return "refuse";
      // The remedy is an abort; if the abort itself fails like this, there is none.
      return kind === "endTxn" && !commit ? "fatal" : "abort";
    case KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    case KafkaError.CLUSTER_AUTHORIZATION_FAILED:
      return kind === "initProducerId" ? "refuse" : "fatal";
    case KafkaError.GROUP_AUTHORIZATION_FAILED:
    case KafkaError.FENCED_INSTANCE_ID:
    case KafkaError.UNKNOWN_MEMBER_ID:
    case KafkaError.ILLEGAL_GENERATION:
    case KafkaError.STALE_MEMBER_EPOCH:
      return kind === "addOffsets" || kind === "commitOffsets" ? "abort" : "fatal";
    case KafkaError.INVALID_TXN_STATE:
    case KafkaError.INVALID_PRODUCER_ID_MAPPING:
    case KafkaError.UNSUPPORTED_VERSION:
      return "fatal";
    default:
      // One partition that cannot be added does not make the producer unusable.
      return kind === "addPartitions" ? "abort" : "fatal";
  }
}

/** The verdict for a record that could not be written, after all retries. */
export function verdictOfRecord(code: number): Verdict {
  switch (code) {
    case KafkaError.PRODUCER_FENCED:
    case KafkaError.CLUSTER_AUTHORIZATION_FAILED:
    case KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    case KafkaError.INVALID_PRODUCER_ID_MAPPING:
    case KafkaError.UNSUPPORTED_VERSION:
      return "fatal";
    default:
      // Includes INVALID_PRODUCER_EPOCH: the following abort finds out from the coordinator whether another producer has taken over
      // (KIP-588).
      return "abort";
  }
}

/** Advice for the user of a producer that cannot continue. */
export function adviceOnFatal(code: number, transactionalId: string): string {
  if (fenced.includes(code)) {
    return (
      `another producer has taken transactional id ${transactionalId}, or the transaction timed out; ` +
      "close this producer, and create a new one unless the other producer is meant to continue"
    );
  }
  switch (code) {
    case KafkaError.INVALID_TXN_STATE:
      return (
        "the coordinator has no such transaction; it may have aborted it after a timeout. " +
        "Close this producer and create a new one; the transaction's records have to be sent again"
      );
    case KafkaError.INVALID_PRODUCER_ID_MAPPING:
      return (
        `transactional id ${transactionalId} has expired, which happens to ids that are not used for transactional.id.expiration.ms; ` +
        "close this producer and create a new one"
      );
    case KafkaError.INVALID_TRANSACTION_TIMEOUT:
      return "transactionTimeoutMs is more than the brokers' transaction.max.timeout.ms allows; lower it";
    case KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
      return `this user is not authorized to use transactional id ${transactionalId}`;
    default:
      return "close this producer and create a new one";
  }
}
