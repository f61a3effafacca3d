import { KafkaError, type NodeId } from "@moldau/base";
import { type AppendPartition, type AppendRequest, type AppendResult, newAppendResult } from "@moldau/contracts";
import type { ProduceRequest } from "@moldau/protocol";
import { Layout } from "@moldau/record-batch";
import type { Gateway } from "../gateway";
import { type Call, callContext } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { Hop } from "../requests/hop";
import { visibleError } from "../requests/visible-error";
import type { AppendOrder, SequencedBatch } from "./append-order";
import { codeOf, deadlineFor, unavailabilityOf } from "./forward";
import { groupByNode, leaderAfter } from "./routes";
import { waitForMirror } from "../requests/waits";

/** How long a rejection waits for the metadata by which the broker is no longer the leader. */
const METADATA_WAIT_MS = 250;

/**
 * The stand-in leader epoch of a batch that is forwarded to a mirror's source. It keeps batches in order when forwarding begins
 * or ends.
 */
const FORWARDED = -2;
/** The shortest timeout of a forwarded write, because a client with acks=1 may send a timeout of 0. */
const FORWARD_MS_MIN = 5_000;

/** The records of a Produce request for one partition. */
export interface PartitionAppend {
  readonly append: AppendPartition;
  readonly recordCount: number;
  /** Undefined unless the producer is idempotent. */
  readonly sequenced: SequencedBatch | undefined;
  leaderId: NodeId;
  leaderEpoch: number;
  /** Set from the start if the gateway rejects the records itself. */
  result: AppendResult | undefined;
}

/** The partitions of a request, and what follows their appends. */
export interface Delivery<T> {
  readonly items: readonly PartitionAppend[];
  /** Every item has a result. `failed` is the first with an error. */
  onDelivered(failed: PartitionAppend | undefined): T | Promise<T>;
}

function hasFailed({ result }: PartitionAppend): boolean {
  return result!.errorCode !== KafkaError.NONE;
}

/**
 * Sends the batches of one Produce request to their partition leaders. A batch of an idempotent producer first waits while
 * it could overtake its *predecessor*, the previous batch of its connection and partition (`AppendOrder`). After a failure,
 * such batches are sent once more if their leader has moved, and sequence errors that the gateway may have caused become
 * retriable. During a mirror's cut-over, batches are *forwarded* to the source cluster instead.
 */
export class PartitionAppends<T> {
  constructor(
    private readonly call: Call,
    private readonly gateway: Gateway,
    private readonly request: Pick<ProduceRequest, "acks" | "timeoutMs" | "transactionalId">,
    private readonly order: AppendOrder,
    private readonly delivery: Delivery<T>,
  ) {}

  /**
   * Gives every item a result, and continues with `onDelivered`. Items that need not wait for an earlier request are sent before this
   * function returns. Rejects with CloseConnection if the client has disconnected.
   */
  deliver(): Promise<T> {
    const { items } = this.delivery;
    if (this.gateway.mirrors.areFollowing) for (const item of items) this.#routeToSource(item);
    // The usual request is for one leader, and continues directly from its reply.
    if (!items.some(mustWait) && this.#admit(items))
      return this.#append(items[0]!.leaderId, items, PartitionAppends.#afterAttempt);
    return this.#sendInOrder(items).then(
      () => PartitionAppends.#afterAttempt(this),
      (error: unknown) => {
        this.#complete();
        throw error;
      },
    );
  }

  static #afterAttempt<T>(this: void, appends: PartitionAppends<T>): T | Promise<T> {
    if (appends.delivery.items.some(hasFailed)) return appends.#recover();
    // The frame is freed only if all appends have succeeded: after a timeout, an append may still be in the log's queue and read
    // this memory.
    appends.call.memory.frameIsFree();
    appends.#complete();
    return appends.delivery.onDelivered(undefined);
  }

  async #recover(): Promise<T> {
    const { items } = this.delivery;
    try {
      await this.#resendToNewLeaders(items);
      await this.#hideSequenceGaps(items);
    } finally {
      this.#complete();
    }
    return this.delivery.onDelivered(items.find(hasFailed));
  }

  #complete(): void {
    for (const { sequenced, result } of this.delivery.items)
      sequenced?.complete(result?.errorCode ?? KafkaError.REQUEST_TIMED_OUT);
    this.order.progress();
    this.order.trim();
  }

  #sendInOrder(items: readonly PartitionAppend[]): Promise<unknown> {
    if (!items.some(mustWait)) return this.#send(items);
    const held = items.filter(mustWait);
    return Promise.all([this.#send(items.filter((item) => !mustWait(item))), this.#sendAfterPredecessors(held)]);
  }

  async #sendAfterPredecessors(held: readonly PartitionAppend[]): Promise<unknown> {
    do {
      await this.order.nextProgress();
      if (this.call.signal.aborted) throw new CloseConnection("the client has disconnected");
      for (const item of held) this.#reroute(item);
    } while (held.some(mustWait));
    return this.#send(held);
  }

  #reroute(item: PartitionAppend): void {
    const state = this.gateway.image.partition(item.append.topicId, item.append.partition);
    item.leaderId = state?.leader ?? -1;
    item.leaderEpoch = state?.leaderEpoch ?? -1;
    this.#routeToSource(item);
  }

  #routeToSource(item: PartitionAppend): void {
    if (this.gateway.mirrors.forwards(item.append.topicId)) item.leaderEpoch = FORWARDED;
  }

  /**
   * Rejects the items that have no leader or whose predecessor has failed, and notes that the others are sent now. Returns whether all
   * items go to one leader.
   */
  #admit(items: readonly PartitionAppend[]): boolean {
    let haveOneLeader = items.length > 0;
    for (const item of items) {
      if (item.result === undefined) {
        const earlierError = item.sequenced?.predecessor?.retriableError;
        if (earlierError !== undefined || item.leaderId < 0) item.result = this.#retryLater(item, earlierError);
        else item.sequenced?.noteSent(item.leaderEpoch);
      }
      haveOneLeader &&= item.result === undefined && item.leaderId === items[0]!.leaderId && !isForwarded(item);
    }
    // The requests that wait resume after the caller has started its calls.
    this.order.progress();
    return haveOneLeader;
  }

  /** Sends the items that `#admit` leaves without a result to their leaders. */
  #send(items: readonly PartitionAppend[]): Promise<unknown> {
    this.#admit(items);
    const open = items.filter((item) => item.result === undefined);
    const byLeader = groupByNode(open, (item) => (isForwarded(item) ? FORWARDED : item.leaderId));
    return Promise.all(
      [...byLeader].map(([nodeId, own]) =>
        nodeId === FORWARDED ? this.#forward(own) : this.#append(nodeId, own, () => undefined),
      ),
    );
  }

  async #forward(items: readonly PartitionAppend[]): Promise<void> {
    const options = { channel: this.call.channel.id ?? 0, timeoutMs: Math.max(FORWARD_MS_MIN, this.request.timeoutMs) };
    const forwarding = this.gateway.mirrors.forward(
      items.map(({ append }) => append),
      options,
    );
    const results = await waitForMirror(this.call, this.gateway.context, forwarding);
    for (const [i, item] of items.entries()) item.result = results[i];
  }

  /**
   * Spares idempotent producers their back-off: the new leader recognises a batch that the old one has written (KIP-98). If the new
   * leader does not accept the batch, the client gets the first error and retries by itself.
   */
  async #resendToNewLeaders(items: readonly PartitionAppend[]): Promise<void> {
    const moved = items.filter(
      ({ append, sequenced, leaderId, result }) =>
        sequenced !== undefined &&
        result!.errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER &&
        (leaderAfter(this.gateway.image, append, leaderId)?.currentLeaderId ?? -1) >= 0,
    );
    const resends = moved.map((item): PartitionAppend => {
      // A leader in this process sets the offset in place, and the old one may still be writing these bytes.
      const records = Buffer.from(item.append.records).fill(0, Layout.baseOffset, Layout.batchLength);
      return { ...item, append: { ...item.append, records }, result: undefined };
    });
    for (const resend of resends) this.#reroute(resend);
    await this.#sendInOrder(resends);
    resends.forEach((resend, i) => {
      if (!hasFailed(resend)) moved[i]!.result = resend.result;
    });
  }

  /**
   * Replaces a sequence gap by a retriable error if the batch may have overtaken its predecessor, or if the client has addressed a node
   * that is not the leader, which Kafka would have told it first. A real gap shows again when the client retries.
   */
  async #hideSequenceGaps(items: readonly PartitionAppend[]): Promise<void> {
    for (const item of items.filter(hasSequenceGap)) {
      const { sequenced } = item;
      while (sequenced?.predecessor?.isComplete === false) await this.order.nextProgress();
      if (sequenced?.mayHaveOvertaken === true || this.#leaderHint(item) !== undefined) {
        item.result = this.#retryLater(item, sequenced?.predecessor?.retriableError);
      }
    }
  }

  /** The result of a batch that the client has to send again. If its predecessor failed for a reason that lasts, it names that reason. */
  #retryLater(item: PartitionAppend, earlierError: number | undefined): AppendResult {
    if (earlierError === KafkaError.NOT_ENOUGH_REPLICAS) return newAppendResult(item.append, earlierError);
    // If the partition has a leader, the error only keeps the batches in order. The predecessor's error is the failure, if any.
    if (item.leaderId >= 0) this.call.routineError = KafkaError.NOT_LEADER_OR_FOLLOWER;
    return { ...newAppendResult(item.append, KafkaError.NOT_LEADER_OR_FOLLOWER), ...this.#leaderHint(item) };
  }

  /** Returns undefined if the client has addressed the partition's leader, or no node in particular. */
  #leaderHint({ append }: PartitionAppend): ReturnType<typeof leaderAfter> {
    const addressed = this.gateway.addressedNode(this.call);
    return addressed === undefined ? undefined : leaderAfter(this.gateway.image, append, addressed);
  }

  /** Calls one leader. Afterwards each item has a result with a code that the client's version knows, and `next` is called. */
  #append<R>(
    leaderId: NodeId,
    items: readonly PartitionAppend[],
    next: (appends: PartitionAppends<T>) => R | Promise<R>,
  ): Promise<R> {
    const { call, gateway } = this;
    const { acks, timeoutMs, transactionalId } = this.request;
    const partitions: AppendPartition[] = [];
    const sent = gateway.rackTraffic.with(leaderId).produce;
    for (const { append } of items) {
      partitions.push(append);
      sent.value += append.records.length;
    }
    const metadataOffset = gateway.image.offset;
    const request: AppendRequest = {
      acks,
      timeoutMs,
      transactionalId: transactionalId ?? "",
      partitions,
      produceVersion: call.version,
      internal: false,
      metadataOffset,
      fetchMark: gateway.subscriptions.fetchMark,
    };
    const hop = new Hop(call, gateway.clock, "append", leaderId);
    hop.batches = items;
    const lingerMs = gateway.appendLinger?.lingerMsOf(leaderId, call.client, call.startedMs);
    const context = callContext(call, gateway, deadlineFor(timeoutMs), lingerMs);
    return gateway.context.peers
      .broker(leaderId)
      .append(request, context)
      .then(
        (reply) => {
          hop.end(reply.phases);
          this.#takeResults(items, reply.partitions);
          if (reply.metadataOffset === undefined || reply.metadataOffset <= metadataOffset) return next(this);
          return this.#awaitMetadata(reply.metadataOffset).then(() => next(this));
        },
        (error: unknown) => {
          hop.fail(error);
          this.#takeFailure(leaderId, items, error);
          return next(this);
        },
      );
  }

  #takeResults(items: readonly PartitionAppend[], results: readonly AppendResult[]): void {
    for (let i = 0; i < items.length; i++) {
      const item = items[i]!;
      const result = results[i] ?? newAppendResult(item.append, KafkaError.UNKNOWN_SERVER_ERROR);
      item.result = result;
      if (result.errorCode !== KafkaError.NONE) result.errorCode = visibleError(this.call, result.errorCode);
    }
  }

  /**
   * Waits for the metadata that names the new leader. A client retries without a backoff only once, so that retry has to
   * reach it.
   */
  async #awaitMetadata(offset: number): Promise<void> {
    await this.gateway.context.observer.waitFor(offset, METADATA_WAIT_MS).catch(() => undefined);
  }

  #takeFailure(leaderId: NodeId, items: readonly PartitionAppend[], error: unknown): void {
    const unavailable = unavailabilityOf(this.call, this.gateway, error, `broker ${leaderId}`);
    // The records may have been written.
    const lost = unavailable?.mayHaveBeenSent ? KafkaError.REQUEST_TIMED_OUT : KafkaError.NOT_LEADER_OR_FOLLOWER;
    for (const item of items) {
      const moved = unavailable && leaderAfter(this.gateway.image, item.append, leaderId);
      if (moved) item.result = { ...newAppendResult(item.append, KafkaError.NOT_LEADER_OR_FOLLOWER), ...moved };
      else item.result = newAppendResult(item.append, unavailable ? lost : codeOf(error));
    }
  }
}

function isForwarded({ leaderEpoch }: PartitionAppend): boolean {
  return leaderEpoch === FORWARDED;
}

function mustWait({ sequenced, leaderEpoch, result }: PartitionAppend): boolean {
  return result === undefined && sequenced !== undefined && sequenced.mustWait(leaderEpoch);
}

function hasSequenceGap({ result }: PartitionAppend): boolean {
  const { errorCode } = result!;
  return errorCode === KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER || errorCode === KafkaError.UNKNOWN_PRODUCER_ID;
}
