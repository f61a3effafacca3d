// A transactional producer as a state machine without clock, I/O or promises. A driver sends the request that `next` returns, one at
// a time, and reports the outcome with `answered`, `refused` or `gaveUp`.
//
// Transitions:
// - uninitialized → initializing (init) → ready. A temporary rejection by the coordinator leads back.
// - ready → open (begin).
// - open → committing (commit) → ready; open, abortable → aborting (abort) → ready. If nothing was written, no request is sent.
//   Transactions v2: EndTxn's response has the next epoch. v1: after a "bump" an InitProducerId raises it (KIP-360), also if the
//   cluster was upgraded to v2 meanwhile.
// - open, committing → abortable: a record or a request has failed, and the transaction has to be aborted.
// - any → lost: fenced by another producer, or an error that cannot be recovered from.
//
// "v1" and "v2" are the versions of the transaction protocol (KIP-890). With v1, the producer adds each partition and group to the
// transaction with a request. With v2, the brokers do that. To "bump" is to raise the producer epoch, which restarts the sequence numbers.
//
// Each error is classified as a `Verdict`:
// - retry: the error is temporary. It arrives here only when the driver's retries have run out.
// - abort: the transaction becomes abortable.
// - bump: the same, and the epoch must be raised before the next transaction.
// - refuse: initialization has failed without any effect, and may be repeated.
// - fatal: the producer is lost.
//
// The next request follows from the state alone, unlike Java's queue of requests with priorities.
// Source: KIP-98, 360, 447, 890; org.apache.kafka.clients.producer.internals.TransactionManager of kafka-clients 4.1.
import { KafkaError } from "@moldau/base";
import type { ConsumerGroupMetadata, OffsetToCommit } from "../api";
import { KafkaClientError } from "../client-error";
import { partitionName, type TopicPartition } from "../topic-partition";
import type { ProducerIdentity } from "./accumulator";
import { adviceOnFatal, type Verdict, verdictOfAnswer, verdictOfRecord } from "./transaction-verdict";

/** A request to a coordinator. */
export type TransactionRequest =
  | { kind: "initProducerId"; producer: ProducerIdentity | undefined }
  | { kind: "addPartitions"; producer: ProducerIdentity; partitions: TopicPartition[] }
  | { kind: "addOffsets"; producer: ProducerIdentity; groupId: string }
  | {
      kind: "commitOffsets";
      producer: ProducerIdentity;
      v2: boolean;
      group: ConsumerGroupMetadata;
      offsets: readonly OffsetToCommit[];
    }
  | { kind: "endTxn"; producer: ProducerIdentity; v2: boolean; commit: boolean };

/** A call of the application; it has ended when `outcome` is set. */
export interface Operation {
  outcome?: { error?: KafkaClientError };
}

type State =
  | { name: "uninitialized" | "ready" | "open" }
  | { name: "initializing" | "committing" | "aborting"; operation: Operation }
  | { name: "abortable" | "lost"; error: KafkaClientError };

interface PendingOffsets {
  operation: Operation;
  group: ConsumerGroupMetadata;
  offsets: readonly OffsetToCommit[];
  /** Whether the group has been added to the transaction at the coordinator (v1). */
  announced: boolean;
}

export interface Capabilities {
  /** The cluster's transaction.version is 2 or more. */
  v2: boolean;
  /** InitProducerId accepts the current epoch (v3+, Kafka 2.5). */
  bumps: boolean;
}

export class TransactionCore {
  private state: State = { name: "uninitialized" };
  private producer: ProducerIdentity | undefined;
  private capabilities: Capabilities = { v2: false, bumps: false };
  /** Fixed for the duration of a transaction. */
  private v2 = false;
  /** Partitions still to be added at the coordinator, and those already added (v1). */
  private readonly toAdd = new Map<string, TopicPartition>();
  private readonly added = new Set<string>();
  private offsets: PendingOffsets[] = [];
  /** Whether the coordinator may have an open transaction of this producer. */
  private isStarted = false;
  /** Whether the epoch must be raised when this transaction ends. */
  private bumpNeeded = false;
  /** EndTxn is done, and the epoch is being raised. */
  private bumping = false;
  /** Whether every record of the transaction is written or has failed, which EndTxn waits for. */
  private areRecordsSettled = false;
  /** Whether an outcome is unknown, so that no request is sent until the application repeats its call. */
  private awaitsRepeatedCall = false;

  constructor(private readonly transactionalId: string) {}

  get stateName(): State["name"] {
    return this.state.name;
  }

  /** Producer id and epoch of new records. */
  get identity(): ProducerIdentity | undefined {
    return this.producer;
  }

  get isV2(): boolean {
    return this.v2;
  }

  /**
   * The error with which all unsent records fail, once the transaction has failed or is being aborted. Otherwise it is
   * undefined.
   */
  get terminalError(): KafkaClientError | undefined {
    const { state } = this;
    if (state.name === "abortable" || state.name === "lost") return state.error;
    return state.name === "aborting" ? this.abortedError() : undefined;
  }

  /** Why no record is accepted now. */
  get refusal(): KafkaClientError | undefined {
    return this.state.name === "open" ? undefined : this.wrongStateError("send");
  }

  init(): Operation {
    const { state } = this;
    if (state.name === "initializing") return this.resume(state.operation);
    if (state.name === "ready") return { outcome: {} };
    if (state.name !== "uninitialized") return failed(this.wrongStateError("initTransactions"));
    const operation: Operation = {};
    this.awaitsRepeatedCall = false;
    this.state = { name: "initializing", operation };
    return operation;
  }

  begin(): Operation {
    if (this.state.name !== "ready") return failed(this.wrongStateError("beginTransaction"));
    this.v2 = this.capabilities.v2;
    this.state = { name: "open" };
    return { outcome: {} };
  }

  /** Whether records may be sent to this partition; if not yet, it is added to the transaction. */
  mayProduce(at: TopicPartition): boolean {
    const { name } = this.state;
    if (name !== "open" && name !== "committing") return false;
    const key = partitionName(at);
    if (this.v2) this.isStarted = true;
    if (this.v2 || this.added.has(key)) return true;
    this.toAdd.set(key, { topic: at.topic, partition: at.partition });
    return false;
  }

  sendOffsets(offsets: readonly OffsetToCommit[], group: ConsumerGroupMetadata): Operation {
    if (this.state.name !== "open") return failed(this.wrongStateError("sendOffsetsToTransaction"));
    if (offsets.length === 0) return { outcome: {} };
    const operation: Operation = {};
    this.offsets.push({ operation, group, offsets, announced: false });
    // Set even if the response gets lost: the coordinator may have the transaction by then.
    if (this.v2) this.isStarted = true;
    return operation;
  }

  commit(): Operation {
    const { state } = this;
    if (state.name === "committing") return this.resume(state.operation);
    if (state.name !== "open") return failed(this.wrongStateError("commitTransaction"));
    const operation: Operation = {};
    this.areRecordsSettled = false;
    this.awaitsRepeatedCall = false;
    this.state = { name: "committing", operation };
    return operation;
  }

  abort(): Operation {
    const { state } = this;
    if (state.name === "aborting") return this.resume(state.operation);
    if (state.name !== "open" && state.name !== "abortable") return failed(this.wrongStateError("abortTransaction"));
    const operation: Operation = {};
    this.areRecordsSettled = false;
    this.awaitsRepeatedCall = false;
    this.state = { name: "aborting", operation };
    this.toAdd.clear();
    for (const entry of this.offsets.splice(0)) entry.operation.outcome = { error: this.abortedError() };
    return operation;
  }

  /** Notes that every record of the transaction is written or has failed, so the transaction may end. */
  recordsSettled(): void {
    this.areRecordsSettled = true;
  }

  /** Handles a failed record. `inDoubt` means that it may have been written nevertheless. */
  recordFailed(error: Error, inDoubt = false): void {
    const code = codeOf(error);
    // Its sequence number may or may not be used up, so the next batch needs a new epoch.
    const needsNewEpoch = inDoubt || sequenceErrors.includes(code);
    const verdict = needsNewEpoch ? "bump" : verdictOfRecord(code);
    const { name } = this.state;
    if (name === "open" || name === "committing") {
      if (verdict === "fatal") this.failProducer(error, code);
      else this.failTransaction(error, code, verdict);
    } else if ((name === "abortable" || name === "aborting") && verdict === "bump") {
      if (this.canBump) this.bumpNeeded = true;
      else this.failProducer(error, code);
    }
  }

  /** The next request to send, if any. */
  next(): TransactionRequest | undefined {
    const { state, producer } = this;
    if (this.awaitsRepeatedCall) return undefined;
    if (state.name === "initializing") return { kind: "initProducerId", producer: undefined };
    if (producer === undefined) return undefined;
    if (state.name === "open" || state.name === "committing") {
      if (this.toAdd.size > 0) return { kind: "addPartitions", producer, partitions: [...this.toAdd.values()] };
      const [first] = this.offsets;
      if (first !== undefined) {
        if (!this.v2 && !first.announced) return { kind: "addOffsets", producer, groupId: first.group.groupId };
        return { kind: "commitOffsets", producer, v2: this.v2, group: first.group, offsets: first.offsets };
      }
    }
    if (state.name !== "committing" && state.name !== "aborting") return undefined;
    if (this.bumping) return { kind: "initProducerId", producer };
    if (!this.areRecordsSettled) return undefined;
    if (this.isStarted) return { kind: "endTxn", producer, v2: this.v2, commit: state.name === "committing" };
    this.afterEndTxn(state.operation);
    return this.next();
  }

  /** Whether a failed request should still be retried. */
  wants(request: TransactionRequest): boolean {
    return this.state.name !== "aborting" || request.kind === "endTxn" || request.kind === "initProducerId";
  }

  /** Handles a successful response. Those to InitProducerId, and to EndTxn with v2, carry the producer's next id and epoch. */
  answered(request: TransactionRequest, producer?: ProducerIdentity): void {
    switch (request.kind) {
      case "initProducerId":
        this.producer = producer;
        this.bumpNeeded = false;
        this.bumping = false;
        if (this.state.name === "initializing" || this.state.name === "committing" || this.state.name === "aborting") {
          this.becomeReady(this.state.operation);
        }
        return;
      case "addPartitions":
        this.isStarted = true;
        for (const at of request.partitions) {
          this.added.add(partitionName(at));
          this.toAdd.delete(partitionName(at));
        }
        return;
      case "addOffsets":
        this.isStarted = true;
        if (this.offsets[0] !== undefined) this.offsets[0].announced = true;
        return;
      case "commitOffsets": {
        this.isStarted = true;
        const [done] = this.offsets;
        // An abort may have removed the entry meanwhile.
        if (done?.offsets !== request.offsets) return;
        this.offsets.shift();
        done.operation.outcome = {};
        return;
      }
      case "endTxn":
        if (producer !== undefined) this.producer = producer;
        if (this.state.name === "committing" || this.state.name === "aborting") this.afterEndTxn(this.state.operation);
    }
  }

  /** Handles a request that the coordinator has rejected, after all retries. */
  refused(request: TransactionRequest, error: KafkaClientError): void {
    const { state } = this;
    const { code } = error;
    const verdict = verdictOfAnswer(request.kind, code, request.kind === "endTxn" && request.commit);
    if (verdict === "retry") return this.gaveUp(request, error);
    if (state.name === "aborting" && !this.wants(request)) return;

    if (verdict === "refuse" && state.name === "initializing") {
      state.operation.outcome = { error };
      this.state = { name: "uninitialized" };
      return;
    }
    // An epoch bump that is refused leaves no state to return to.
    if (verdict === "fatal" || verdict === "refuse") return this.failProducer(error, code);
    this.failTransaction(error, code, verdict);
  }

  /** Handles a request that has not succeeded within the time limit. */
  gaveUp(request: TransactionRequest, error: KafkaClientError): void {
    const { state } = this;
    if (request.kind !== "initProducerId" && request.kind !== "endTxn") {
      if (state.name !== "aborting") this.failTransaction(error, error.code, "abort");
      return;
    }
    if (state.name !== "initializing" && state.name !== "committing" && state.name !== "aborting") return;
    // The outcome is unknown. The application repeats the same call to continue.
    this.awaitsRepeatedCall = true;
    const call = { initializing: "initTransactions", committing: "commitTransaction", aborting: "abortTransaction" }[
      state.name
    ];
    const what = `${call} of ${this.transactionalId}: outcome unknown (${error.message}); call ${call} again, or close`;
    const { operation } = state;
    operation.outcome = {
      error: new KafkaClientError(what, error.code, { cause: error, detail: error.detail, remedy: "again" }),
    };
    this.state = { name: state.name, operation: {} };
  }

  /** The capabilities of the cluster and the coordinator, as reported on the connections so far. */
  setCapabilities(capabilities: Capabilities): void {
    const raised = capabilities.v2 && !this.capabilities.v2 && this.producer !== undefined;
    this.capabilities = capabilities;
    // Otherwise partitions of the last v1 transaction could be taken for parts of the first v2 one.
    if (raised) this.bumpNeeded = true;
  }

  /** Transactions v2 raise the epoch with each end. */
  private get canBump(): boolean {
    return this.v2 || this.capabilities.bumps;
  }

  private resume(operation: Operation): Operation {
    this.awaitsRepeatedCall = false;
    return operation;
  }

  /**
   * Continues after the response to EndTxn, or when there was nothing to end. If the epoch must still be raised, `next`
   * returns an InitProducerId. Otherwise the operation is complete.
   */
  private afterEndTxn(operation: Operation): void {
    // The response carried a new epoch.
    if (this.v2) this.bumpNeeded = false;
    this.isStarted = false;
    this.added.clear();
    this.toAdd.clear();
    if (this.bumpNeeded && this.capabilities.bumps) this.bumping = true;
    else this.becomeReady(operation);
  }

  /** Completes an init, commit or abort successfully. */
  private becomeReady(operation: Operation): void {
    this.bumpNeeded = false;
    this.areRecordsSettled = false;
    this.state = { name: "ready" };
    operation.outcome = {};
  }

  /**
   * Makes the transaction abortable. If the verdict demands an epoch bump that the cluster does not support, the producer is
   * lost.
   */
  private failTransaction(error: Error, code: number, verdict: Verdict): void {
    if (verdict === "bump") {
      if (!this.canBump) return this.failProducer(error, code);
      this.bumpNeeded = true;
    }
    const what = `transaction of ${this.transactionalId}: ${error.message}; call abortTransaction, then begin another one`;
    this.enterErrorState({
      name: "abortable",
      error: new KafkaClientError(what, code, { cause: error, detail: detailOf(error), remedy: "abort" }),
    });
  }

  private failProducer(error: Error, code: number): void {
    const what = `producer of ${this.transactionalId}: ${error.message}; ${adviceOnFatal(code, this.transactionalId)}`;
    this.enterErrorState({
      name: "lost",
      error: new KafkaClientError(what, code, { cause: error, detail: detailOf(error), remedy: "close" }),
    });
  }

  /** Enters "abortable" or "lost", and fails all pending operations with the error of that state. */
  private enterErrorState(state: Extract<State, { error: KafkaClientError }>): void {
    const { error } = state;
    if ("operation" in this.state) this.state.operation.outcome = { error };
    for (const entry of this.offsets.splice(0)) entry.operation.outcome = { error };
    this.toAdd.clear();
    this.state = state;
  }

  private abortedError(): KafkaClientError {
    return new KafkaClientError(
      `transaction of ${this.transactionalId}: it has been aborted`,
      KafkaError.TRANSACTION_ABORTABLE,
    );
  }

  private wrongStateError(call: string): KafkaClientError {
    const { state } = this;
    if ("error" in state) return state.error;
    const why = {
      uninitialized: "initTransactions or beginTransaction has not been called yet",
      initializing: "initTransactions has not finished; wait for it, or call it again if its error said so",
      ready: "no transaction is open; call beginTransaction first",
      open: "a transaction is open; end it with commitTransaction or abortTransaction",
      committing:
        "the transaction is being committed; wait for it, or call commitTransaction again if its error said so",
      aborting: "the transaction is being aborted; wait for it, or call abortTransaction again if its error said so",
    }[state.name];
    return new KafkaClientError(`${call} of ${this.transactionalId}: ${why}`, KafkaError.INVALID_TXN_STATE);
  }
}

/** After these errors the broker rejects further batches of this epoch, or takes them for duplicates. */
const sequenceErrors: readonly number[] = [
  KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER,
  KafkaError.UNKNOWN_PRODUCER_ID,
  KafkaError.INVALID_PRODUCER_EPOCH,
];

function failed(error: KafkaClientError): Operation {
  return { outcome: { error } };
}

function codeOf(error: Error): number {
  return error instanceof KafkaClientError ? error.code : KafkaError.UNKNOWN_SERVER_ERROR;
}

function detailOf(error: Error): string | null {
  return error instanceof KafkaClientError ? error.detail : null;
}
