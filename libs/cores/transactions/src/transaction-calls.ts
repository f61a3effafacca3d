import type { KafkaErrorCode } from "@moldau/base";
import type {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
  AddPartitionsToTxnResponse,
  DescribeTransactionsResponse,
  Draft,
  EndTxnRequest,
  EndTxnResponse,
  InitProducerIdRequest,
  InitProducerIdResponse,
  ListTransactionsRequest,
  ListTransactionsResponse,
} from "@moldau/protocol";
import type { TopicPartitions } from "./transaction-record";

/** What a response depends on besides the request's body. */
export interface Caller {
  readonly apiVersion: number;
}

/**
 * The call needs an unused producer id, but none was given. It had no effect: call again with `newProducerId`. Only a new transactional
 * id and an exhausted epoch need one, so drivers should first call without.
 */
export interface NeedsProducerId {
  readonly needsProducerId: true;
}

export type DescribedTransaction = Draft<DescribeTransactionsResponse["transactionStates"][number]>;

/** Result of `verify`: an error code per partition, in the order of the request. */
export interface VerifiedPartitions {
  readonly topic: string;
  readonly partitions: readonly { readonly partition: number; readonly errorCode: KafkaErrorCode }[];
}

/**
 * Requests to a shard of transactions, and their replies. Each call is about one transactional id of the shard, or about all of them.
 * The coordinator role splits requests about several ids. Authorization is done before.
 */
export interface TransactionCalls {
  /** InitProducerId v0–5 with a transactional id. */
  initProducerId: {
    ask: { caller: Caller; body: InitProducerIdRequest; newProducerId?: number | undefined };
    reply: Draft<InitProducerIdResponse> | NeedsProducerId;
  };
  /** AddPartitionsToTxn v0–3, which clients send; the reply has `resultsByTopicV3AndBelow`. Later versions are handled by `verify`. */
  addPartitions: {
    ask: {
      caller: Caller;
      transactionalId: string;
      producerId: number;
      producerEpoch: number;
      topics: readonly { readonly name: string; readonly partitions: readonly number[] }[];
    };
    reply: Draft<AddPartitionsToTxnResponse>;
  };
  /** AddOffsetsToTxn v0–4. `offsetsPartition` is the partition of `__consumer_offsets` with the group's offsets. */
  addOffsets: {
    ask: { caller: Caller; body: AddOffsetsToTxnRequest; offsetsPartition: number };
    reply: Draft<AddOffsetsToTxnResponse>;
  };
  /** EndTxn v0–5. */
  endTxn: {
    ask: { caller: Caller; body: EndTxnRequest; newProducerId?: number | undefined };
    reply: Draft<EndTxnResponse> | NeedsProducerId;
  };
  /**
   * The leader of partitions checks that they are part of the open transaction (`add` false, for clients that add them with
   * AddPartitionsToTxn) or adds them (`add` true, transactions v2). Also AddPartitionsToTxn v4–5, one transaction per call.
   * Errors: INVALID_REQUEST, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED (a producing client gets INVALID_PRODUCER_EPOCH instead),
   * CONCURRENT_TRANSACTIONS (retriable), TRANSACTION_ABORTABLE (the partition is not part of the transaction; clients that do not
   * know this error get INVALID_TXN_STATE).
   */
  verify: {
    ask: {
      transactionalId: string;
      producerId: number;
      producerEpoch: number;
      partitions: readonly TopicPartitions[];
      add: boolean;
    };
    reply: readonly VerifiedPartitions[];
  };
  describe: { ask: { transactionalId: string }; reply: DescribedTransaction };
  /** ListTransactions v0–2, without the id pattern of v2: matching can take long, so the driver does it. */
  list: {
    ask: { body: ListTransactionsRequest };
    reply: Draft<ListTransactionsResponse>;
  };
  /**
   * These partitions have their marker, or need none because the topic was deleted or a newer epoch writes there. Id, epoch and
   * `decidedMs` are those of the "end transaction" event; reports for another transaction are ignored. `unmarked` is the number of
   * partitions that still lack the marker, 0 once the transaction is complete. If the call is rejected, call again: it is idempotent,
   * even if it is late.
   */
  markersWritten: {
    ask: {
      transactionalId: string;
      producerId: number;
      producerEpoch: number;
      decidedMs: number;
      partitions: readonly TopicPartitions[];
    };
    reply: { unmarked: number };
  };
}

export type TransactionCallName = keyof TransactionCalls;
export type TransactionRequest = {
  [K in TransactionCallName]: { readonly call: K } & TransactionCalls[K]["ask"];
}[TransactionCallName];
export type TransactionReply = TransactionCalls[TransactionCallName]["reply"];
