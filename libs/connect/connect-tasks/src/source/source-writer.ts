// The path of one source record: transforms, converters, producer. A record that fails in one of them is skipped, becomes a
// dead letter or fails the task, as `errors.tolerance` says.
import { hasCode, KafkaError, topicNameProblem } from "@moldau/base";
import type { DeliveryListener, Header, Producer, ProducerQueue, RecordPlace } from "@moldau/client";
import { ConfigError, type ConnectRecord, isStruct, type Position, type SourceRecord } from "@moldau/connect";
import { setPlace, type Span } from "@moldau/telemetry";
import type { CommitCuts, Stretch } from "../capture/commit-cuts";
import { BadRecord, placeOfSource, type Step } from "../connector/failures";
import { isPromise, type SerializedRecord } from "../connector/record-codec";
import type { Task } from "../connector/task";
import { ensureTopic } from "../connector/topics";
import { ConvertedRecord } from "./converted-record";
import { isTimestamp, letterOf } from "./source-letters";

const PRODUCE: Step = {
  stage: "KAFKA_PRODUCE",
  className: "org.apache.kafka.clients.producer.KafkaProducer",
  label: "Kafka",
};
const RECORD_ERRORS = [
  KafkaError.MESSAGE_TOO_LARGE,
  KafkaError.RECORD_LIST_TOO_LARGE,
  KafkaError.INVALID_RECORD,
  KafkaError.INVALID_TIMESTAMP,
];
/** After this time, a record that seems too large causes the topic's limit to be read again. */
const LIMIT_VALID_MS = 10_000;
const NO_HEADERS: readonly Header[] = [];

interface Topic {
  readonly bytesMax: number;
  readonly checkedMs: number;
}

/** A record on its way to Kafka. It does not keep the connector's objects alive. */
class Delivery implements DeliveryListener {
  readonly topic: string;
  readonly partition: number | undefined;
  readonly timestampMs: number;
  readonly bytes: number;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: readonly Header[];
  span: Span | undefined;
  /**
   * For a capture, the records between the same two commits of the database. Their acknowledgements give that commit's end
   * offsets.
   */
  stretch: Stretch | undefined;

  constructor(
    private readonly writer: SourceWriter,
    record: Pick<ConnectRecord, "topic" | "partition" | "timestampMs">,
    serialized: SerializedRecord,
    readonly sourceOffset: Position | undefined,
  ) {
    this.topic = record.topic;
    this.partition = record.partition ?? undefined;
    // Only a record with a timestamp and a list of headers is written into its batch at once.
    this.timestampMs = record.timestampMs ?? Date.now();
    this.headers = serialized.headers ?? NO_HEADERS;
    this.key = serialized.key;
    this.value = serialized.value;
    this.bytes = (this.key?.length ?? 0) + (this.value?.length ?? 0);
  }

  onAcknowledged(place: RecordPlace): void {
    if (this.span) setPlace(this.span, place);
    this.span?.end();
    this.stretch?.acknowledged(this.topic, place);
    this.writer.acknowledged(this);
  }

  onFailed(error: Error, _topic: string, _bytes?: number, value: Uint8Array | null = null): void {
    this.value = value;
    this.span?.end(error.message);
    this.writer.failed(this, error);
  }
}

/**
 * Writes a source's records to Kafka. Its methods return a promise only if they must wait, for a new topic or for a
 * registry. The caller must await it.
 */
export class SourceWriter {
  /** Whether Kafka has acknowledged a record. */
  hasWritten = false;
  /** Set for a capture. */
  capture: { readonly cuts: CommitCuts; onAcknowledged(): void } | undefined;
  private readonly topics = new Map<string, Topic>();
  /** Set once a record is neither in Kafka nor among the dead letters. No later offset may then be stored. */
  private loss: { readonly error: unknown } | undefined;

  constructor(
    private readonly task: Task,
    private readonly producer: Producer & ProducerQueue,
    private readonly isTransactional: boolean,
  ) {}

  get isFull(): boolean {
    const { deadLetters, connector } = this.task;
    return this.producer.pendingBytes + (deadLetters?.pendingBytes ?? 0) > connector.clients.pendingBytesMax;
  }

  write(given: SourceRecord): Promise<void> | undefined {
    const { task } = this;
    if (given instanceof ConvertedRecord) return this.send(given, given.serialized);
    try {
      const record = task.connector.transform(given);
      if (record === null) return void task.counters.filtered++;
      if (!this.topics.has(record.topic)) checkTopic(record.topic);
      if (record.timestampMs !== undefined) checkTimestamp(record.timestampMs);
      const serialized = task.connector.codec.serialize(record);
      if (isPromise(serialized)) return this.writeLater(given, record, serialized);
      return this.send(record, serialized, given.sourceOffset);
    } catch (error) {
      return this.skip(given, error);
    }
  }

  /** Sends a record that has been converted. */
  send(record: ConnectRecord, serialized: SerializedRecord, sourceOffset?: Position): Promise<void> | undefined {
    if (serialized.key === null && isTruncation(record)) return this.sendTruncation(record, serialized, sourceOffset);
    return this.deliver(record, serialized, sourceOffset);
  }

  /** A truncate event has no key, so it is in order only with the records of one partition. */
  private async sendTruncation(
    record: ConnectRecord,
    serialized: SerializedRecord,
    sourceOffset?: Position,
  ): Promise<void> {
    await this.deliver(record, serialized, sourceOffset);
    const partitions = await this.producer.partitionCount(record.topic);
    if (partitions === 1) return;
    this.task.connector.scope.log.warn(
      `The table of ${record.topic} was truncated, and that topic has ${partitions} partitions. ` +
        "A sink can apply the truncation before older rows or after newer ones. " +
        "When the sink has caught up, empty its copy and run moldau connect snapshot. " +
        "Use one partition for a table that is truncated.",
    );
  }

  private deliver(
    record: ConnectRecord,
    serialized: SerializedRecord,
    sourceOffset?: Position,
  ): Promise<void> | undefined {
    const delivery = new Delivery(this, record, serialized, sourceOffset);
    const topic = this.topics.get(record.topic);
    const hasUsableLimit =
      topic && (delivery.bytes <= topic.bytesMax || performance.now() - topic.checkedMs < LIMIT_VALID_MS);
    if (hasUsableLimit) return void this.enqueue(delivery, topic);
    return this.prepare(record.topic).then((prepared) => this.enqueue(delivery, prepared));
  }

  /** Resolves when each record so far is in Kafka or has been skipped. */
  async flush(): Promise<void> {
    await this.producer.flush().catch(() => undefined);
    await this.task.deadLetters?.flush();
    if (this.loss) throw this.loss.error;
  }

  acknowledged(delivery: Delivery): void {
    const { counters, connector } = this.task;
    this.hasWritten = true;
    counters.records++;
    counters.bytes += delivery.bytes;
    if (delivery.stretch?.pending === 0) this.capture!.onAcknowledged();
    connector.scope.wake();
  }

  failed(delivery: Delivery, cause: Error): void {
    const { scope } = this.task.connector;
    try {
      // A transaction that contains a rejected record cannot be committed.
      if (this.isTransactional || !hasCode(cause, ...RECORD_ERRORS)) throw cause;
      this.skipConverted(delivery, cause);
      if (delivery.stretch) delivery.stretch.pending--;
      scope.wake();
    } catch (error) {
      this.loss ??= { error };
      scope.fail(error);
    }
  }

  /** Waits for a converter's registry, and repeats the conversion during an outage. */
  private async writeLater(
    given: SourceRecord,
    record: ConnectRecord,
    first: Promise<SerializedRecord>,
  ): Promise<void> {
    let attempts = 0;
    let serialized: SerializedRecord;
    try {
      serialized = await this.task.retrying(() =>
        attempts++ === 0 ? first : this.task.connector.codec.serialize(record),
      );
    } catch (error) {
      return this.skip(given, error);
    }
    await this.send(record, serialized, given.sourceOffset);
  }

  private enqueue(delivery: Delivery, { bytesMax }: Topic): void {
    const { tracer, connector } = this.task;
    if (delivery.bytes > bytesMax) {
      const message = `It has ${delivery.bytes} bytes, but the topic's max.message.bytes is ${bytesMax}.`;
      return this.skipConverted(delivery, new Error(message));
    }
    const traced = tracer?.startSource(delivery.topic, delivery.headers);
    if (traced) ({ span: delivery.span, headers: delivery.headers } = traced);
    connector.scope.usesTopic(delivery.topic);
    if (this.capture) {
      delivery.stretch = this.capture.cuts.current;
      delivery.stretch.pending++;
    }
    this.producer.enqueue(delivery, delivery);
    // The producer has copied the bytes, so the views are released to spare the garbage collector. A dead letter needs the key.
    delivery.value = null;
    if (!this.task.isTolerant) delivery.key = null;
  }

  private skip(given: SourceRecord, error: unknown): undefined {
    if (!(error instanceof BadRecord)) throw error;
    this.task.skip(error.at(placeOfSource(given)), () => letterOf(given));
  }

  private skipConverted(delivery: Delivery, cause: Error): void {
    const { topic, partition, timestampMs, key, value, headers } = delivery;
    const letter = { topic, partition, timestampMs, key, value, headers, encoding: "bytes" } as const;
    this.task.skip(new BadRecord(PRODUCE, cause, placeOfSource(delivery)), () => letter);
  }

  /**
   * Creates a topic if needed, and looks up its limits. The size limit is checked here, because Kafka rejects a record only
   * when its successors have been sent.
   */
  private async prepare(name: string): Promise<Topic> {
    const { admin, topicGroups, scope, clients } = this.task.connector;
    const group = scope.worker.config["topic.creation.enable"] && topicGroups.find((each) => each.matches(name));
    if (group) {
      const { partitions, replicationFactor, configs } = group;
      await ensureTopic(admin, { name, partitions, replicationFactor, configs });
    }
    await this.producer.partitionCount(name).catch((cause: unknown) => {
      if (!hasCode(cause, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw cause;
      const remedy = "Create it, or set the connector's topic.creation.default.partitions.";
      throw new ConfigError(`The topic ${name} does not exist. ${remedy}`, { cause });
    });
    const isCompressed = (clients.producer.compression ?? "none") !== "none";
    const limits = isCompressed
      ? undefined
      : await admin.topicConfigValues([name], "max.message.bytes").catch(() => undefined);
    const topic = { bytesMax: Number(limits?.get(name) ?? Infinity), checkedMs: performance.now() };
    this.topics.set(name, topic);
    return topic;
  }
}

function isTruncation({ value }: ConnectRecord): boolean {
  return isStruct(value) && value.op === "t" && isStruct(value.source);
}

function checkTopic(topic: string): void {
  const problem = topicNameProblem(topic);
  if (problem !== undefined) throw new BadRecord(PRODUCE, new Error(problem));
}

function checkTimestamp(timestampMs: unknown): void {
  if (timestampMs === null || isTimestamp(timestampMs)) return;
  throw new BadRecord(PRODUCE, new Error("Its timestampMs is not a whole number of milliseconds since 1970."));
}
