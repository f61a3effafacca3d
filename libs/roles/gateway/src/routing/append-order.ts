/**
 * Keeps the batches that an idempotent producer pipelines on one connection in order while leaders move (KIP-98).
 *
 * A Kafka broker appends a connection's batches to its own log. A gateway may send one batch to the old leader and the next one to
 * the new leader, which has two consequences. If the new leader knows the producer, it reports a sequence gap; librdkafka then bumps
 * its epoch and duplicates what the old leader has written. If it does not, it accepts any sequence number; librdkafka takes that as
 * the acknowledgement of the earlier batch too, which is lost. Source: rd_kafka_handle_idempotent_Produce_error and …_success.
 *
 * So a batch follows its predecessor only to the same leader, waits while the predecessor is elsewhere, and is rejected if the
 * client has to send the predecessor again.
 *
 * - entered → sent: it need not wait. Calls to one leader keep their order, so it cannot overtake a predecessor that
 *   went there.
 * - sent → sent: the leader has changed, and the gateway sends it again under the same rule.
 * - entered, sent → complete: the client's response is decided. This happens once, and after any resend, because
 *   successors rely on it.
 */
import { assert, isRetriable, KafkaError } from "@moldau/base";
import { HEADER_BYTES, Layout, readInt32, readInt64 } from "@moldau/record-batch";

/** A connection that has written to more partitions forgets its completed batches, the failed ones last. */
const BATCHES_MAX = 2_048;
/** Longer names belong to no topic, and are not kept. */
const TOPIC_NAME_MAX = 249;
const SEQUENCE_MASK = 0x7fff_ffff;

/** A batch with a producer id and a sequence number. It holds no reference to the request's memory. */
export class SequencedBatch {
  readonly #producerId: number;
  readonly #producerEpoch: number;
  readonly #baseSequence: number;
  readonly #nextSequence: number;
  /** The leader may not know the producer before this batch, and would accept the next one in its place. */
  readonly #introducesProducer: boolean;
  /** The batch before it in the producer's sequence, unless that one had succeeded when this one arrived. */
  #predecessor: SequencedBatch | undefined;
  /** The leader epoch under which it was last sent; undefined before that. */
  sentInEpoch: number | undefined;
  /** The error code in the client's response; undefined until that is decided. */
  #outcome: number | undefined;

  /** `request` numbers the requests of the connection. The batches of one request complete together, so none waits for another. */
  constructor(
    private readonly request: number,
    records: Uint8Array,
    latest: SequencedBatch | undefined,
    leaderChecksStart: boolean,
  ) {
    this.#producerId = readInt64(records, Layout.producerId);
    // The epoch is an int16, which is the upper half of these four bytes.
    this.#producerEpoch = readInt32(records, Layout.producerEpoch) >> 16;
    this.#baseSequence = readInt32(records, Layout.baseSequence);
    this.#nextSequence = (this.#baseSequence + readInt32(records, Layout.lastOffsetDelta) + 1) & SEQUENCE_MASK;
    this.#introducesProducer = this.#baseSequence === 0 && !leaderChecksStart;
    if (latest !== undefined && latest.#outcome !== KafkaError.NONE && this.#follows(latest)) {
      this.#predecessor = latest;
    }
  }

  get isComplete(): boolean {
    return this.#outcome !== undefined;
  }

  /** The error for which the client will send this batch again; undefined if there is none, or none yet. */
  get retriableError(): number | undefined {
    return this.#outcome !== undefined && isRetriable(this.#outcome) ? this.#outcome : undefined;
  }

  get predecessor(): SequencedBatch | undefined {
    return this.#predecessor;
  }

  /** Whether the batch could overtake its predecessor if it went to the leader of this epoch now. */
  mustWait(leaderEpoch: number): boolean {
    const predecessor = this.#predecessor;
    if (predecessor === undefined || predecessor.isComplete) return false;
    if (predecessor.#introducesProducer) return true;
    return predecessor.sentInEpoch !== leaderEpoch;
  }

  /**
   * Whether a sequence gap that the leader has reported may come from the path that the predecessor took. Call it when the predecessor
   * is complete. After a predecessor that was rejected for good, the gap is real.
   */
  get mayHaveOvertaken(): boolean {
    const predecessor = this.#predecessor;
    return (
      predecessor !== undefined &&
      (predecessor.#outcome === KafkaError.NONE || predecessor.retriableError !== undefined)
    );
  }

  noteSent(leaderEpoch: number): void {
    assert(!this.isComplete, "a batch is sent after its response was decided");
    assert(!this.mustWait(leaderEpoch), "a batch may overtake its predecessor");
    this.sentInEpoch = leaderEpoch;
  }

  complete(errorCode: number): void {
    assert(!this.isComplete, "the response for a batch is decided twice");
    this.#outcome = errorCode;
    this.#predecessor = undefined;
  }

  #follows(earlier: SequencedBatch): boolean {
    return (
      this.request !== earlier.request &&
      this.#baseSequence === earlier.#nextSequence &&
      this.#producerId === earlier.#producerId &&
      this.#producerEpoch === earlier.#producerEpoch
    );
  }
}

/** The latest batch that a connection has sent for each partition. */
export class AppendOrder {
  /** The latest batches, by the topic's name or id, whichever the client uses: the gateway may not know the topic yet. */
  readonly #latest = new Map<string, Map<number, SequencedBatch>>();
  #size = 0;
  #requests = 0;
  #waiting: (() => void)[] | undefined;

  /** Call it before the batches of a request enter. */
  beginRequest(): void {
    this.#requests++;
  }

  /**
   * Registers a batch; call it in the order of arrival. Undefined if the batch has no sequence number. `leaderChecksStart`: the leader
   * requires an unknown producer to start at sequence 0.
   */
  enter(topic: string, partition: number, records: Uint8Array, leaderChecksStart: boolean): SequencedBatch | undefined {
    if (!hasSequence(records) || topic.length > TOPIC_NAME_MAX) return undefined;
    let partitions = this.#latest.get(topic);
    if (partitions === undefined) {
      partitions = new Map();
      this.#latest.set(topic, partitions);
    }
    const latest = partitions.get(partition);
    if (latest === undefined) this.#size++;
    const batch = new SequencedBatch(this.#requests, records, latest, leaderChecksStart);
    partitions.set(partition, batch);
    return batch;
  }

  /** Resolves when a batch of this connection was sent or has completed. */
  nextProgress(): Promise<void> {
    return new Promise((resolve) => (this.#waiting ??= []).push(resolve));
  }

  /** Call it after batches were sent or have completed. */
  progress(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    waiting?.forEach((resume) => resume());
  }

  /** Bounds the memory of the connection; call it after a request has completed. */
  trim(): void {
    if (this.#size > BATCHES_MAX) this.#forget((batch) => batch.isComplete && batch.retriableError === undefined);
    if (this.#size > BATCHES_MAX) this.#forget((batch) => batch.isComplete);
  }

  #forget(isDispensable: (batch: SequencedBatch) => boolean): void {
    for (const [topic, partitions] of this.#latest) {
      for (const [partition, batch] of partitions) {
        if (isDispensable(batch) && partitions.delete(partition)) this.#size--;
      }
      if (partitions.size === 0) this.#latest.delete(topic);
    }
  }
}

/** Whether a client's records claim to have a producer id and a sequence number: neither is negative. */
function hasSequence(records: Uint8Array): boolean {
  // The first byte of each big-endian field has its sign bit.
  return records.length >= HEADER_BYTES && (records[Layout.producerId]! | records[Layout.baseSequence]!) < 0x80;
}
