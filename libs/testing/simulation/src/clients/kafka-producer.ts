import { isRetriable, KafkaError, type KafkaErrorCode, kafkaErrorName } from "@moldau/base";
import { ApiKey, type ProduceResponse, readProduceResponse, writeProduceRequest } from "@moldau/protocol";
import { buildBatch, NO_PRODUCER_ID } from "@moldau/record-batch";
import { Client, nameOf, type TopicPartition } from "./client";
import type { KafkaChannel } from "./kafka-channel";
import { type Bootstrap, KafkaCluster } from "./kafka-cluster";
import type { ProducerOptions } from "./producer";
import { isSequenceGap, lacksEarlierRecords } from "./sequence-gap";

const produce = { apiKey: ApiKey.Produce, version: 11, write: writeProduceRequest, read: readProduceResponse };
type PartitionResponse = ProduceResponse["responses"][number]["partitionResponses"][number];

/** For each connection and for each partition (KIP-98). */
const IN_FLIGHT_MAX = 5;
const DELIVERY_TIMEOUT_MS = 12_000;
const APPEND_TIMEOUT_MS = 2_000;
const RETRY_MS = 60;
/** After a burst: the first batches of a producer id are a case of their own, since no leader knows the id yet. */
const NEW_SESSION_CHANCE = 0.25;
const IDEMPOTENT_CHANCE = 0.85;

const encoder = new TextEncoder();

interface Batch {
  readonly queue: Queue;
  readonly value: string;
  /** Counts all batches of the client. */
  readonly number: number;
  readonly sequence: number;
  readonly invokeMs: number;
  isInFlight: boolean;
}

/** The batches of one producer id for one partition that have no outcome yet, in the order of their sequence numbers. */
interface Queue {
  readonly partition: TopicPartition;
  readonly producerId: number;
  batches: Batch[];
  nextSequence: number;
  /** Where its requests in flight have gone. */
  channel: KafkaChannel | undefined;
  /** After an error, nothing is sent before all responses have arrived and the metadata were refreshed. */
  isRecovering: boolean;
}

/**
 * A producer that speaks the Kafka protocol with the gateways, and pipelines its requests. It treats responses as librdkafka does,
 * which depends on their order more than other clients (rd_kafka_handle_idempotent_Produce_error and …_success):
 *
 * - The success of a batch acknowledges all earlier batches of its partition.
 * - A sequence gap is fatal for the oldest batch. For a later one librdkafka bumps its epoch and sends the unacknowledged batches
 *   again, which duplicates those that were written. The gap itself is therefore the violation.
 *
 * Some of its sessions have no producer id. They never retry, so their records must not be duplicated either.
 */
export class KafkaProducer {
  readonly client: Client;
  /** The values that only the success of a later batch has acknowledged; their offsets are unknown. */
  readonly impliedAcks: string[] = [];
  readonly #cluster: KafkaCluster;
  #queues: Queue[] = [];
  #batches = 0;
  #isRefreshing = false;
  #isDone = false;

  constructor(private readonly options: ProducerOptions & Bootstrap) {
    this.client = new Client(options);
    this.#cluster = new KafkaCluster(this.client, options.partitions[0]!.topic, options);
  }

  start(): void {
    this.options.time.after(1, () => void this.#run(), this.client.process.owner);
  }

  get isIdle(): boolean {
    return this.#isDone || !this.client.process.alive;
  }

  async #run(): Promise<void> {
    const { client } = this;
    const { random, pauseMs } = this.options;
    await this.#cluster.refresh();
    while (!client.stopped || this.#hasBatches()) {
      if (!client.stopped) {
        const startsOver = this.#queues.length === 0 || (!this.#hasBatches() && random.chance(NEW_SESSION_CHANCE));
        if (startsOver) await this.#startSession();
        await this.#burst();
      }
      await client.sleep(pauseMs * (0.5 + random.next()));
    }
    this.#isDone = true;
  }

  #hasBatches(): boolean {
    return this.#queues.some(({ batches }) => batches.length > 0);
  }

  async #startSession(): Promise<void> {
    const { random, partitions } = this.options;
    const producerId = random.chance(IDEMPOTENT_CHANCE) ? await this.#cluster.newProducerId() : NO_PRODUCER_ID;
    if (producerId === undefined) return;
    const empty = { producerId, nextSequence: 0, channel: undefined, isRecovering: false };
    this.#queues = partitions.map((partition) => ({ partition, batches: [], ...empty }));
  }

  /** The outcomes of the remaining batches stay unknown. */
  #abandonSession(): void {
    for (const queue of this.#queues) queue.batches = [];
    this.#queues = [];
  }

  /** Batches follow each other at about the network's latency, so that a leader can move between two of them. */
  async #burst(): Promise<void> {
    const { random, network, inFlightMax } = this.options;
    for (let left = 1 + inFlightMax; left > 0; left--) {
      for (const queue of this.#queues) {
        if (queue.batches.length < IN_FLIGHT_MAX && random.chance(0.8)) this.#enqueue(queue);
      }
      this.#sendReady();
      await this.client.sleep(random.next() * network.conditions.latencyMaxMs);
    }
  }

  #enqueue(queue: Queue): void {
    const number = this.#batches++;
    const value = `${this.client.name}.${number}`;
    const invokeMs = this.options.time.nowMs;
    const batch = { queue, value, number, sequence: queue.nextSequence++, invokeMs, isInFlight: false };
    queue.batches.push(batch);
    this.#record(batch, undefined);
  }

  /** Sends requests with at most one batch of each partition, until nothing is ready or the connections are full. */
  #sendReady(): void {
    for (;;) {
      const requests = new Map<KafkaChannel, Batch[]>();
      for (const queue of this.#queues) {
        const batch = queue.batches.find(({ isInFlight }) => !isInFlight);
        const channel = batch && this.#channelFor(queue);
        if (batch && channel) requests.set(channel, [...(requests.get(channel) ?? []), batch]);
      }
      if (requests.size === 0) return;
      for (const [channel, batches] of requests) void this.#send(channel, batches);
    }
  }

  /** Undefined if the partition has to wait. Its requests drain before it uses another connection. */
  #channelFor(queue: Queue): KafkaChannel | undefined {
    const channel = this.#cluster.leaderOf(queue.partition.partition);
    if (channel === undefined) queue.isRecovering = true;
    if (queue.isRecovering) void this.#recover();
    if (channel === undefined || queue.isRecovering || channel.inFlight >= IN_FLIGHT_MAX) return undefined;
    return channel === queue.channel || isDrained(queue) ? channel : undefined;
  }

  async #recover(): Promise<void> {
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    const { random, time } = this.options;
    await this.client.sleep(2 * RETRY_MS * random.next());
    await this.#cluster.refresh();
    this.#isRefreshing = false;
    const isOverdue = ({ batches: [oldest] }: Queue) => oldest && time.nowMs > oldest.invokeMs + DELIVERY_TIMEOUT_MS;
    if (this.#queues.some(isOverdue)) this.#abandonSession();
    for (const queue of this.#queues) if (isDrained(queue)) queue.isRecovering = false;
    this.#sendReady();
  }

  async #send(channel: KafkaChannel, batches: readonly Batch[]): Promise<void> {
    for (const batch of batches) {
      batch.isInFlight = true;
      batch.queue.channel = channel;
    }
    const partitionData = batches.map((batch) => ({
      index: batch.queue.partition.partition,
      records: encode(batch, this.client),
    }));
    const topicData = [{ name: batches[0]!.queue.partition.topic, partitionData }];
    const response = await channel.send(produce, { acks: -1, timeoutMs: APPEND_TIMEOUT_MS, topicData });
    // All requests of a lost connection fail together. No partition may send a later batch on the new connection in between.
    if (response === undefined) {
      for (const queue of this.#queues) if (queue.channel === channel && !isDrained(queue)) queue.isRecovering = true;
    }
    batches.forEach((batch, i) => this.#onResult(batch, response?.responses[0]!.partitionResponses[i]));
    this.#sendReady();
  }

  #onResult(batch: Batch, result: PartitionResponse | undefined): void {
    const { queue } = batch;
    const position = queue.batches.indexOf(batch);
    if (position < 0) return;
    batch.isInFlight = false;
    const error = (result?.errorCode ?? KafkaError.NETWORK_EXCEPTION) as KafkaErrorCode;
    if (error === KafkaError.NONE) {
      this.#record(batch, result!.baseOffset);
      const earlier = queue.batches.splice(0, position + 1).slice(0, -1);
      this.impliedAcks.push(...earlier.map(({ value }) => value));
    } else if (isRetriable(error)) {
      queue.isRecovering = true;
      if (queue.producerId === NO_PRODUCER_ID) queue.batches.splice(position, 1);
    } else {
      const reason = result!.errorMessage ?? "";
      const message = `${kafkaErrorName(error)} for ${batch.value} (sequence ${batch.sequence}); ${reason}`;
      if (!isSequenceGap(error)) this.options.violation("produce-failed", message);
      else if (lacksEarlierRecords(reason, batch.sequence)) this.options.violation("sequence-refused", message);
      this.#abandonSession();
    }
  }

  #record({ queue: { partition, producerId }, value, number, invokeMs }: Batch, offset: number | undefined): void {
    const { name } = this.client;
    this.options.record({
      type: "send",
      process: name,
      // Only the batches of one producer id have a guaranteed order.
      producer: producerId === NO_PRODUCER_ID ? value : `${name}/${producerId}/${nameOf(partition)}`,
      sequence: number,
      partition: nameOf(partition),
      value,
      idempotent: true,
      invokeMs,
      outcome: offset === undefined ? { kind: "unknown" } : { kind: "acked", offset, endMs: this.options.time.nowMs },
    });
  }
}

function isDrained({ batches }: Queue): boolean {
  return batches.every(({ isInFlight }) => !isInFlight);
}

function encode({ queue: { producerId }, value, sequence, invokeMs }: Batch, client: Client): Uint8Array {
  const records = [{ key: null, value: encoder.encode(value), timestamp: client.timestampAt(invokeMs) }];
  if (producerId === NO_PRODUCER_ID) return buildBatch({ records });
  return buildBatch({ records, producerId, producerEpoch: 0, baseSequence: sequence });
}
