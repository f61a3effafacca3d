// The step that writes records to a topic.
import { partitionOfKey } from "@moldau/base";
import { toBytes } from "../bytes/text";
import { abandon, isPromise, synchronous } from "../errors";
import type { Operator, OrderedQueue, Receiver, Step } from "../graph/step";
import type { Header } from "../ports";
import type { Codec, Formats } from "../serdes/codec";
import { type BuiltInSerde, defined, kept, type SerdeContext } from "../serdes/serde";
import { AHEAD_CODE, codeOfDistance } from "../time/writer-header";

/** Chooses the topic of each record. The topic must exist. */
export type TopicNameExtractor<K, V> = (
  key: K,
  value: V,
  record: { readonly timestampMs: number; readonly headers: readonly Header[] },
) => string;

/** Chooses one partition, several (the record is sent to each), or none. Undefined leaves the choice to the key's hash. */
export type StreamPartitioner<K, V> = (
  key: K,
  value: V,
  destination: { readonly topic: string; readonly partitionCount: number },
) => number | readonly number[] | undefined;

export interface SinkOptions {
  readonly formats: Formats;
  readonly topicOf?: TopicNameExtractor<unknown, unknown> | undefined;
  readonly partitioner?: StreamPartitioner<unknown, unknown> | undefined;
}

type Data = Uint8Array | string | null;

/** A record that has waited for space in the queue is written with this watermark, because the task's may be a later record's. */
const NO_WATERMARK_MS = -1;

/** What a second attempt to serialize a record needs. */
interface Unserialized {
  readonly key: unknown;
  readonly value: unknown;
  readonly topic: string;
  /** The serializers may change this copy of `shared`. */
  readonly headers: Header[];
  readonly shared: readonly Header[];
}

function serialize(serde: BuiltInSerde<unknown>, value: unknown, context: SerdeContext): Data | Promise<Data> {
  if (value === null) return null;
  const data = serde.serialize(defined(value, context), context);
  return isPromise(data) ? keptLater(serde, data) : data;
}

/**
 * Works like `kept`, for a result that is still pending. This is a function of its own, because a closure in `serialize`
 * would cost every record an allocation.
 */
function keptLater(serde: BuiltInSerde<unknown>, data: PromiseLike<Data>): Promise<Data> {
  return Promise.resolve(data).then((bytes) => kept(serde, bytes));
}

function contextOf({ context, ignoresHeaders }: Codec, topic: string, headers: Header[]): SerdeContext {
  return ignoresHeaders && topic === context.topic ? context : { topic, isKey: context.isKey, headers };
}

function checkedData(data: Data): Data {
  if (typeof data === "string" || data === null || ArrayBuffer.isView(data)) return data;
  throw new TypeError(`its serde returned ${typeof data} instead of bytes, a string or null`);
}

/**
 * Serializes records and sends them to their topic, in their order. It sends at once until a serializer returns a promise. From then on,
 * records pass through a queue whenever an earlier one is still being serialized.
 */
class Sink {
  private readonly topic: string;
  private readonly keyCodec: Codec;
  private readonly valueCodec: Codec;
  private readonly keys: BuiltInSerde<unknown>;
  private readonly values: BuiltInSerde<unknown>;
  /** Makes the header by which the topic's readers merge its writers by time. Other topics get no such header. */
  private readonly writerHeaders: ((code: number) => Header) | undefined;
  /** The queue is created when a serializer first returns a promise. */
  private queue: OrderedQueue | undefined;
  /** Calls `write` at once if the queue has space, and otherwise later. It is created with the queue. */
  private writeWhenQueueHasSpace: Receiver | undefined;
  /** The task's watermark, but only during the call of `receive`. */
  private currentWatermarkMs: number | undefined;

  constructor(
    private readonly step: Step,
    private readonly options: SinkOptions,
  ) {
    this.topic = step.task.topicName(options.formats.key.topic);
    this.keyCodec = step.task.codec(options.formats.key);
    this.valueCodec = step.task.codec(options.formats.value);
    this.keys = this.keyCodec.serde;
    this.values = this.valueCodec.serde;
    this.writerHeaders = options.topicOf ? undefined : step.task.writerHeaders(options.formats.key.topic);
  }

  receive(key: unknown, value: unknown, timestampMs: number, headers: readonly Header[]): void {
    const { horizonMs } = this.step.task;
    if (!this.writeWhenQueueHasSpace) return this.write(key, value, timestampMs, headers, horizonMs);
    this.currentWatermarkMs = horizonMs;
    this.writeWhenQueueHasSpace(key, value, timestampMs, headers);
    this.currentWatermarkMs = undefined;
  }

  private write(
    key: unknown,
    value: unknown,
    timestampMs: number,
    shared: readonly Header[],
    watermarkMs: number,
  ): void {
    const { topicOf, partitioner } = this.options;
    const topic = topicOf ? synchronous(topicOf(key, value, { timestampMs, headers: shared })) : this.topic;
    if (typeof topic !== "string") throw new TypeError(`its function returned ${topic} instead of a topic name`);
    const partitions = partitioner && this.partitionsOf(key, value, topic);
    // A serializer may change the headers, which other branches share.
    const headers = shared.length === 0 ? [] : shared.slice();
    const { task } = this.step;
    const writer = this.writerHeaders?.(
      timestampMs > task.trustedMs ? AHEAD_CODE : codeOfDistance(timestampMs - watermarkMs),
    );
    let keyData: Data | Promise<Data>;
    let valueData: Data | Promise<Data>;
    try {
      // Both serializers may use the same buffer.
      keyData = kept(this.keys, serialize(this.keys, key, contextOf(this.keyCodec, topic, headers)));
      if (isPromise(keyData)) abandon(keyData);
      valueData = serialize(this.values, value, contextOf(this.valueCodec, topic, headers));
    } catch (error) {
      const data = this.serializeAfterOutage(error, { key, value, topic, headers, shared });
      return this.sendLater(topic, partitions, data, timestampMs, headers, writer);
    }
    const followsQueuedRecord = this.queue !== undefined && !this.queue.isIdle;
    if (isPromise(keyData) || isPromise(valueData) || followsQueuedRecord) {
      const data = this.despiteOutages(Promise.all([keyData, kept(this.values, valueData)]), {
        key,
        value,
        topic,
        headers,
        shared,
      });
      this.sendLater(topic, partitions, data, timestampMs, headers, writer);
    } else {
      this.send(topic, partitions, keyData, valueData, timestampMs, headers, writer);
    }
  }

  private partitionsOf(key: unknown, value: unknown, topic: string): readonly number[] | undefined {
    const partitionCount = this.step.task.partitionCount(topic);
    const chosen = synchronous(this.options.partitioner!(key, value, { topic, partitionCount }));
    const partitions = typeof chosen === "number" ? [chosen] : chosen;
    if (partitions?.some((each) => !Number.isInteger(each) || each < 0 || each >= partitionCount)) {
      throw new RangeError(
        `its partitioner chose ${partitions.join(", ")}, but ${topic} has ${partitionCount} partitions`,
      );
    }
    if (partitions?.length === 0) this.step.task.counters.droppedInvalid++;
    return partitions;
  }

  private despiteOutages(attempt: Promise<[Data, Data]>, record: Unserialized): Promise<[Data, Data]> {
    return attempt.catch((error: unknown) => this.serializeAfterOutage(error, record));
  }

  /**
   * Serializes the record again once an outage, such as that of a schema registry, has ended.
   * @throws the error, unless it is an outage for which the task waits
   */
  private serializeAfterOutage(
    error: unknown,
    { key, value, topic, headers, shared }: Unserialized,
  ): Promise<[Data, Data]> {
    const part = (codec: Codec, data: unknown) =>
      new Promise<Data>((resolve) =>
        resolve(kept(codec.serde, serialize(codec.serde, data, contextOf(codec, topic, headers)))),
      );
    const data = this.step.task.outlast?.(error, () => {
      headers.splice(0, headers.length, ...shared);
      return Promise.all([part(this.keyCodec, key), part(this.valueCodec, value)]);
    });
    if (data === undefined) throw error;
    return data;
  }

  private sendLater(
    topic: string,
    partitions: readonly number[] | undefined,
    data: Promise<[Data, Data]>,
    timestampMs: number,
    headers: Header[],
    writer: Header | undefined,
  ): void {
    const { task, label } = this.step;
    const queue = (this.queue ??= this.step.queue());
    this.writeWhenQueueHasSpace ??= queue.limited(label, (...record) =>
      this.write(...record, this.currentWatermarkMs ?? NO_WATERMARK_MS),
    );
    const complete = queue.reserve();
    void Promise.allSettled([data]).then(([result]) => {
      complete(() => {
        try {
          if (result.status === "rejected") throw result.reason;
          this.send(topic, partitions, result.value[0], result.value[1], timestampMs, headers, writer);
        } catch (error) {
          task.fail("serialization", label, error);
        }
      });
      task.wake();
    });
  }

  private send(
    topic: string,
    partitions: readonly number[] | undefined,
    key: Data,
    value: Data,
    timestampMs: number,
    headers: Header[],
    writer: Header | undefined,
  ): void {
    const { task } = this.step;
    checkedData(key);
    checkedData(value);
    if (writer) headers.push(writer);
    if (partitions) {
      for (const partition of partitions) task.send({ topic, partition, timestampMs, key, value, headers });
      return;
    }
    task.send({ topic, partition: this.partitionBySerde(topic, key), timestampMs, key, value, headers });
  }

  /**
   * Returns the partition if the serde partitions by a part of the key. Undefined leaves the choice to the hash of the whole
   * key.
   */
  private partitionBySerde(topic: string, key: Data): number | undefined {
    if (!this.keys.partitionKey || key === null) return undefined;
    // As in Java, a repartition topic is partitioned by the whole key, even a windowed one.
    if (this.options.formats.key.topic.isInternal) return undefined;
    return partitionOfKey(this.keys.partitionKey(toBytes(key)), this.step.task.partitionCount(topic));
  }
}

export function sink(options: SinkOptions): Operator {
  return (step) => {
    const instance = new Sink(step, options);
    return (key, value, timestampMs, headers) => instance.receive(key, value, timestampMs, headers);
  };
}
