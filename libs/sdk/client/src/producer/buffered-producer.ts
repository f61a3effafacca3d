// The producer. A record waits for its topic's metadata (`accept`), then for room in the buffer (`admit`), and is then added to
// a batch of its partition (`place`), which `Sender` sends. Small records without a trace take a shortcut, and are encoded
// directly into their batch (`pack`).
import { KafkaError, partitionOfKey, timerMs } from "@moldau/base";
import { compressionId } from "@moldau/compression";
import { withinOrThrow } from "@moldau/timers";
import type {
  ClientMetric,
  DeliveryListener,
  EncodedSender,
  Producer,
  ProducerHooks,
  ProducerOptions,
  ProducerQueue,
  RecordPlace,
  RecordToSend,
  TopicPartitionName,
} from "../api";
import { trailingOptionsError } from "../check-options";
import { activeTraceparent, isTracingEnabled } from "../opentelemetry";
import { closedError, KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { mayTopicAppear, timedOut } from "../retry";
import { SendSpan, withTrace } from "../spans";
import type { TopicInfo } from "../topic-info";
import { Accumulator, packedOf } from "./accumulator";
import { BatchMemory } from "./batch-memory";
import { EncodedBatch } from "./encoded-batch";
import { ForwardedTraces } from "./forwarded-traces";
import { deduplicationProblem, isDeduplicated } from "./job-id";
import { Outstanding } from "./outstanding";
import {
  asPlain,
  isPlain,
  type PackedLedger,
  PackedRecords,
  partitionOfPlainKey,
  type PlainRecord,
} from "./packed-records";
import { mayShareBatch } from "./pending-record";
import { ProducerRecord, type RecordLedger } from "./producer-record";
import { checkFields, type ReadRecord, readRecord, severalOf } from "./read-record";
import { type SendEnd, SendListener } from "./send-listener";
import { Sender, type SenderTransaction } from "./sender";
import { StickyPartition } from "./sticky-partition";

const LINGER_MS = 5;
const BATCH_BYTES_MAX = 128 * 1024;
/** About half of the default `max.message.bytes`. */
const LARGE_BATCH_BYTES_MAX = 512 * 1024;
const BUFFER_BYTES_MAX = 32 * 1024 * 1024;
/** The heap that the objects of a pending record occupy, which for small records is far more than their bytes. */
const RECORD_OBJECTS_BYTES = 400;
/** The heap of a packed record that shares its listener with the one before it. */
const PACKED_RECORD_BYTES = 32;
/** The share of `batchBytesMax` from which a batch of single records is left for a packed one. */
const NEARLY_FULL = 15 / 16;
/** How often the partition counts of the topics in use are refreshed. */
const METADATA_AGE_MS = 2_000;

interface TopicState {
  sticky: StickyPartition;
  /** Records that wait for the topic's metadata; undefined once it is there. */
  waiting: ProducerRecord[] | undefined;
}

export class BufferedProducer implements Producer, ProducerQueue, EncodedSender {
  /** An estimate of the memory of all unacknowledged records, including their objects. */
  pendingBytes = 0;
  private readonly accumulator: Accumulator;
  private readonly sender: Sender;
  private readonly memory = new BatchMemory();
  private readonly outstanding = new Outstanding();
  private readonly topics = new Map<string, TopicState>();
  /** Topics that got records since the last refresh. */
  private readonly topicsInUse = new Set<string>();
  private refreshedMs = performance.now();
  /** Records that wait for room in the buffer, in order. */
  private readonly queued: ProducerRecord[] = [];
  /** Fires at the deadline of the first record in `queued`. */
  private queueTimer: NodeJS.Timeout | undefined;
  private readonly traceparent: () => string | undefined;
  private readonly forwarded = new ForwardedTraces();
  private readonly autoCreate: boolean;
  private readonly acks: number;
  private readonly batchBytesMax: number;
  private readonly bufferBytesMax: number;
  /** Number of running flushes: records placed meanwhile do not linger. */
  private flushes = 0;
  private closed: Promise<void> | undefined;
  private acknowledged = 0;
  private failed = 0;
  /** Updates the counters when a record ends. Its `epoch` is the flush period of `Outstanding`, not a producer epoch. */
  private readonly ledger: RecordLedger = {
    acknowledged: ({ bytes, epoch, draft: { value } }) => {
      // Only the values that were copied into `memory` are not Buffers.
      if (value && !(value instanceof Buffer)) this.memory.giveBack(value);
      this.acknowledged++;
      this.pendingBytes -= bytes + RECORD_OBJECTS_BYTES;
      this.outstanding.end(epoch);
    },
    failed: ({ bytes, epoch }, error) => {
      this.failed++;
      this.pendingBytes -= bytes + RECORD_OBJECTS_BYTES;
      this.transaction?.recordFailed(error);
      this.outstanding.end(epoch, error);
    },
  };
  /** Does the same for packed batches, and converts them to single records when an error requires that. */
  private readonly packedLedger: PackedLedger = {
    acknowledged: ({ listeners, pendingBytes, epoch }) => {
      this.acknowledged += listeners.length;
      this.pendingBytes -= pendingBytes;
      this.outstanding.end(epoch);
    },
    unpacked: ({ topic, listeners, pendingBytes, deadlineMs, epoch }, drafts) => {
      this.outstanding.split(epoch, drafts.length);
      this.pendingBytes -= pendingBytes;
      return drafts.map((draft, i) => {
        const record = new ProducerRecord(
          { topic, partition: undefined, draft },
          deadlineMs,
          epoch,
          listeners[i]!,
          this.ledger,
        );
        record.call = this.hooks?.callOf?.(listeners[i]!);
        this.pendingBytes += record.bytes + RECORD_OBJECTS_BYTES;
        return record;
      });
    },
  };

  constructor(
    private readonly cluster: Cluster,
    options: ProducerOptions,
    /** The transaction that all records belong to. */
    private readonly transaction?: SenderTransaction,
    private readonly hooks?: ProducerHooks,
  ) {
    const { acks = -1, compression = "none" } = options;
    this.traceparent = options.traceparent ?? activeTraceparent;
    const idempotent = options.idempotent ?? acks === -1;
    if (idempotent && acks !== -1) {
      const what = "an idempotent producer needs acks=-1; set idempotent to false for other acks";
      throw new KafkaClientError(what, KafkaError.INVALID_REQUEST);
    }
    this.acks = acks;
    this.autoCreate = options.allowAutoTopicCreation ?? true;
    this.batchBytesMax = options.batchBytesMax ?? BATCH_BYTES_MAX;
    this.bufferBytesMax = options.bufferBytesMax ?? BUFFER_BYTES_MAX;
    this.accumulator = new Accumulator({
      lingerMs: options.lingerMs ?? LINGER_MS,
      lingersAlone: options.lingerMs !== undefined,
      batchBytesMax: this.batchBytesMax,
      largeBatchBytesMax: options.batchBytesMax ?? LARGE_BATCH_BYTES_MAX,
    });
    const codec = compressionId(compression) ?? 0;
    const settings = { acks, codec, idempotent, transaction, hooks, mayRetry: cluster.hooks.mayRetry };
    this.sender = new Sender(this.cluster, this.accumulator, settings, () => this.admitQueued());
  }

  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  send(record: RecordToSend): Promise<RecordPlace>;
  send(given: RecordToSend | readonly RecordToSend[], trailing?: unknown): Promise<RecordPlace | RecordPlace[]> {
    const error = trailingOptionsError("send", trailing);
    if (error) return Promise.reject(error);
    const records = severalOf(given);
    return records === undefined ? this.sendOne(given as RecordToSend) : this.sendAll(records);
  }

  sendAll(records: readonly RecordToSend[], trailing?: unknown): Promise<RecordPlace[]> {
    return new Promise((resolve, reject) => {
      const error = trailingOptionsError("send", trailing);
      if (error) throw error;
      if (records.length === 0) return resolve([]);
      const places = new Array<RecordPlace>(records.length);
      let pending = records.length;
      let first: { index: number; error: Error } | undefined;
      const end: SendEnd = (index, at, error) => {
        if (at) places[index] = at;
        else if (first === undefined || index < first.index) first = { index, error: error! };
        if (--pending > 0) return;
        if (first) reject(first.error);
        else resolve(places);
      };
      const isTraced = isTracingEnabled();
      for (let index = 0; index < places.length; index++) this.submit(records[index]!, index, end, isTraced);
    });
  }

  private sendOne(record: RecordToSend): Promise<RecordPlace> {
    return new Promise((resolve, reject) => {
      const end: SendEnd = (_, at, error) => (at ? resolve(at) : reject(error!));
      this.submit(record, 0, end, isTracingEnabled());
    });
  }

  /** Calls `end` exactly once, also for an invalid record. */
  private submit(record: RecordToSend, index: number, end: SendEnd, isTraced: boolean): void {
    try {
      if (this.closed !== undefined) throw closedError();
      if (typeof record === "object") checkFields(record);
      const listener = new SendListener(index, end, this.transaction);
      const traceparent = this.traceparent();
      const plain = isTraced || traceparent !== undefined ? undefined : asPlain(record);
      if (plain && this.pack(plain, listener)) return;
      const read = readRecord(record, this.memory);
      const span = (listener.span = isTraced ? SendSpan.open(read.topic, read.draft.headers) : undefined);
      if (span?.traceparent !== undefined) read.draft.headers = withTrace(read.draft.headers, span.traceparent);
      this.accept(read, listener, span?.traceparent ?? traceparent);
    } catch (error) {
      end(index, undefined, error as Error);
    }
  }

  enqueue(record: RecordToSend, listener: DeliveryListener): void {
    if (this.closed !== undefined) throw closedError();
    const plain = isPlain(record) ? record : asPlain(record);
    if (plain && this.pack(plain, listener)) return;
    this.accept(readRecord(record, this.memory), listener, undefined);
  }

  sendEncoded({ topic, partition }: TopicPartitionName, batch: Uint8Array): Promise<RecordPlace> {
    return new Promise((onAcknowledged, onFailed) => {
      if (this.closed !== undefined) throw closedError();
      const read = { topic, partition, draft: {}, encoded: new EncodedBatch(batch) };
      this.accept(read, { onAcknowledged, onFailed }, undefined);
    });
  }

  guard(objection: () => Error | undefined): void {
    this.sender.objection = objection;
  }

  identifyWith(...source: Parameters<ProducerQueue["identifyWith"]>): void {
    this.sender.identifyWith(...source);
  }

  async partitionCount(topic: string): Promise<number> {
    return (await this.findTopic(topic, performance.now() + this.cluster.timeoutMs)).partitions.length;
  }

  flush(): Promise<void> {
    const settled = this.outstanding.settled();
    this.accumulator.flush(performance.now());
    this.sender.wake();
    this.flushes++;
    const done = (): void => void this.flushes--;
    settled.then(done, done);
    return settled;
  }

  metrics(): ClientMetric[] {
    const group = "producer-metrics";
    return [
      ...this.cluster.traffic.metrics(group),
      { group, name: "buffer-total-bytes", value: this.bufferBytesMax },
      { group, name: "record-error-total", value: this.failed },
      { group, name: "record-send-total", value: this.acknowledged },
    ];
  }

  /** Handles a change of the transaction's state, after which records may be sent or have to fail. */
  wake(): void {
    const error = this.transaction?.terminalError;
    if (error !== undefined) {
      for (const state of this.topics.values())
        for (const record of state.waiting?.splice(0) ?? []) record.reject(error);
      for (const record of this.queued.splice(0)) record.reject(error);
    }
    this.sender.wake();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  close(): Promise<void> {
    return this.detach().finally(() => this.cluster.close());
  }

  /** Closes the producer, and leaves the connections open for their other users. */
  detach(): Promise<void> {
    return (this.closed ??= this.flush().finally(() => this.sender.stop(closedError())));
  }

  /**
   * Encodes a record directly into its batch. Returns false instead if the record must wait for anything, or can join a batch
   * that is not packed.
   */
  private pack(record: PlainRecord, listener: DeliveryListener): boolean {
    const { accumulator, batchBytesMax } = this;
    const { topic, key, value } = record;
    const state = this.topics.get(topic);
    const info = this.cluster.topic(topic);
    if (state === undefined || state.waiting !== undefined || !info?.partitions.length) return false;
    if (this.queued.length > 0 || accumulator.bytes + batchBytesMax > this.bufferBytesMax) return false;
    const partition =
      record.partition ??
      (key === null
        ? state.sticky.next(info, PACKED_RECORD_BYTES + (value?.length ?? 0), batchBytesMax)
        : partitionOfPlainKey(key, info.partitions.length));
    if (partition < 0 || partition >= info.partitions.length) return false;
    const batch = accumulator.openBatch(topic, partition);
    let packed = batch && packedOf(batch);
    // The record that no longer fits would begin another batch of single records, and so on for as long as there is a backlog.
    if (batch !== undefined && packed === undefined && batch.bytes < NEARLY_FULL * batchBytesMax) return false;
    const sharesListener = packed?.listeners[packed.listeners.length - 1] === listener;
    const mayJoin = sharesListener || mayShareBatch(packed?.call, this.hooks?.callOf?.(listener));
    // Zero means that the record was not added to the open batch, and so begins a new one.
    let bytes = (mayJoin && packed?.add(record, listener, batchBytesMax)) || 0;
    if (packed === undefined || bytes === 0) {
      const nowMs = performance.now();
      packed = new PackedRecords(
        topic,
        nowMs + this.cluster.timeoutMs,
        this.outstanding.begin(),
        this.memory,
        this.packedLedger,
      );
      packed.call = this.hooks?.callOf?.(listener);
      bytes = packed.add(record, listener, batchBytesMax);
      this.append(packed, partition, nowMs);
    } else if (accumulator.grow(batch!, bytes)) this.sender.wake();
    if (record.headers.length > 0) packed.traceparent ??= this.forwarded.traceparentOf(record.headers);
    bytes += sharesListener ? PACKED_RECORD_BYTES : RECORD_OBJECTS_BYTES;
    packed.pendingBytes += bytes;
    this.pendingBytes += bytes;
    return true;
  }

  private accept(read: ReadRecord, listener: DeliveryListener, traceparent: string | undefined): void {
    const nowMs = performance.now();
    const deadlineMs = nowMs + this.cluster.timeoutMs;
    const record = new ProducerRecord(read, deadlineMs, this.outstanding.begin(), listener, this.ledger);
    record.call = this.hooks?.callOf?.(listener);
    record.traceparent = traceparent ?? this.forwarded.traceparentOf(read.draft.headers);
    this.pendingBytes += record.bytes + RECORD_OBJECTS_BYTES;
    const state = this.topicState(record.topic);
    if (state.waiting !== undefined) state.waiting.push(record);
    else this.admit(record, nowMs);
  }

  private admit(record: ProducerRecord, nowMs = performance.now()): void {
    if (this.queued.length === 0 && this.hasRoom(record)) return this.place(record, nowMs);
    this.queued.push(record);
    if (this.queued.length === 1) this.expireQueued();
  }

  /** Rejects the records that have waited for room for too long, and sets a timer for the next deadline. */
  private expireQueued(): void {
    clearTimeout(this.queueTimer);
    const nowMs = performance.now();
    let expired = 0;
    while (expired < this.queued.length && this.queued[expired]!.deadlineMs <= nowMs) expired++;
    for (const record of this.queued.splice(0, expired)) {
      const what = `produce to ${record.topic}: no space in the buffer (bufferBytesMax) within ${this.cluster.timeoutMs} ms`;
      record.reject(new KafkaClientError(what, KafkaError.REQUEST_TIMED_OUT));
    }
    const next = this.queued[0];
    if (next === undefined) return;
    this.queueTimer = setTimeout(() => this.expireQueued(), timerMs(Math.ceil(next.deadlineMs - nowMs)));
  }

  private admitQueued(): void {
    let admitted = 0;
    while (admitted < this.queued.length && this.hasRoom(this.queued[admitted]!)) this.place(this.queued[admitted++]!);
    if (admitted > 0) this.queued.splice(0, admitted);
    if (this.queued.length === 0) clearTimeout(this.queueTimer);
  }

  /** Whether a record fits into the buffer. A record larger than the whole buffer is sent alone. */
  private hasRoom({ bytes }: ProducerRecord): boolean {
    return this.accumulator.bytes === 0 || this.accumulator.bytes + bytes <= this.bufferBytesMax;
  }

  private place(record: ProducerRecord, nowMs = performance.now()): void {
    const topic = this.cluster.topic(record.topic);
    // A topic that was deleted meanwhile, or may have got more partitions or a longer deduplication period, is looked up again.
    if (topic === undefined || needsLookUp(record, topic)) {
      const state = this.topicState(record.topic);
      if (state.waiting === undefined) this.lookUp(record.topic, state, record.deadlineMs);
      state.waiting!.push(record);
      return;
    }
    if (record.isDelayed && !this.cluster.delaysJobs) {
      const what = "delayMs requires Moldau; Apache Kafka would deliver the job at once";
      return record.reject(new KafkaClientError(what, KafkaError.UNSUPPORTED_VERSION));
    }
    const problem = record.job && deduplicationProblem(record.job, topic, { acks: this.acks });
    if (problem !== undefined) return record.reject(problem);
    const partition = this.partitionOf(record, topic);
    if (partition >= topic.partitions.length || partition < 0) {
      const what = `${record.topic} has no partition ${partition}; it has 0 to ${topic.partitions.length - 1}`;
      record.reject(refused(what, KafkaError.UNKNOWN_TOPIC_OR_PARTITION));
      return;
    }
    this.append(record, partition, nowMs);
  }

  private append(record: ProducerRecord | PackedRecords, partition: number, nowMs: number): void {
    this.topicsInUse.add(record.topic);
    if (nowMs - this.refreshedMs > METADATA_AGE_MS) this.refresh(nowMs);
    if (this.accumulator.append(record.topic, partition, record, nowMs)) this.sender.wake();
    if (this.flushes > 0) {
      // The record may have waited for metadata or for room when the flush began.
      this.accumulator.flush(nowMs);
      this.sender.wake();
    }
  }

  /** Refreshes the metadata of all topics in use with one request. If it fails, records continue to go to the known partitions. */
  private refresh(nowMs: number): void {
    this.refreshedMs = nowMs;
    this.cluster.metadata([...this.topicsInUse]).catch(() => undefined);
    this.topicsInUse.clear();
  }

  private partitionOf({ partition, draft, topic, bytes, job }: ProducerRecord, info: TopicInfo): number {
    if (partition !== undefined) return partition;
    if (draft.key) return partitionOfKey(draft.key, info.partitions.length);
    if (job !== undefined && isDeduplicated(job, info)) return partitionOfKey(job.id, info.partitions.length);
    return this.topicState(topic).sticky.next(info, bytes, this.accumulator.batchBytesMaxFor(bytes));
  }

  private topicState(topic: string): TopicState {
    let state = this.topics.get(topic);
    if (state === undefined) {
      state = { sticky: new StickyPartition(this.batchBytesMax), waiting: undefined };
      this.topics.set(topic, state);
      this.lookUp(topic, state, performance.now() + this.cluster.timeoutMs);
    }
    return state;
  }

  /** Fetches the topic's metadata, then places the waiting records in order. */
  private lookUp(topic: string, state: TopicState, deadlineMs: number): void {
    state.waiting = [];
    const take = (): ProducerRecord[] => {
      const waiting = state.waiting ?? [];
      state.waiting = undefined;
      return waiting;
    };
    this.findTopic(topic, deadlineMs).then(
      () => {
        for (const record of take()) {
          record.isLookedUp = true;
          this.admit(record);
        }
      },
      (error: Error) => {
        const waiting = take();
        // The next record tries again.
        this.topics.delete(topic);
        for (const record of waiting) record.reject(error);
      },
    );
  }

  private findTopic(topic: string, deadlineMs: number): Promise<TopicInfo> {
    const found = this.cluster.retry(() => this.cluster.topicMetadata(topic, { autoCreate: this.autoCreate }), {
      deadlineMs,
      again: mayTopicAppear,
    });
    return withinOrThrow(deadlineMs - performance.now(), found, () =>
      timedOut(`produce to ${topic}: the cluster reported no leader`),
    );
  }
}

/** Whether the cached metadata is insufficient for the record. A record causes at most one lookup with its expectations. */
function needsLookUp(record: ProducerRecord, topic: TopicInfo): boolean {
  return topic.partitions.length === 0 || (!record.isLookedUp && expectsMore(record, topic));
}

/** Whether the record needs more partitions or a longer deduplication period than the cached metadata shows. */
function expectsMore({ partition = 0, job }: ProducerRecord, { partitions, deduplicationMs }: TopicInfo): boolean {
  if (partition >= partitions.length) return true;
  if (job === undefined) return false;
  return job.deduplicationMs === undefined
    ? deduplicationMs === undefined
    : job.deduplicationMs > (deduplicationMs ?? 0);
}
