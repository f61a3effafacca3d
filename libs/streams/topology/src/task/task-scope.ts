import { recordKeyOf } from "../bytes/text";
import { errorOf, messageOf, StreamsError, UsageError } from "../errors";
import type { Step, TaskContext } from "../graph/step";
import type { Header, InputRecord, OutputRecord, StoreKey, RecordFailure, TaskHost, TaskOptions } from "../ports";
import type { Codec, Format, TopicRef } from "../serdes/codec";
import {
  type CacheBudget,
  type Changelog,
  type Mark,
  NO_HEADERS,
  type OpenStore,
  type StoreDefinition,
} from "../stores/definition";
import { changelogOf } from "../stores/definitions";
import { HostStore } from "../stores/host-store";
import type { Watermark } from "../time/watermark";
import { firstWriterIdOf, writerHeader } from "../time/writer-header";

/** What all tasks of a planned topology share. */
export interface Application {
  readonly applicationId: string;
  readonly globalStores: ReadonlyMap<string, StoreDefinition>;
  codec(format: Format): Codec;
  topicName(topic: TopicRef): string;
}

/** The stores, clocks and counters of a task, and its way to the host. */
export class TaskScope implements TaskContext {
  record: InputRecord | undefined = undefined;
  timestampMs = 0;
  headers = NO_HEADERS;
  nowMs = 0;
  streamTimeMs = -1;
  /** The highest timestamp that is known to come from a correct clock, or Infinity if the task doubts no timestamps. */
  trustedMs: number;
  /** The watermark of the current step; undefined if the task has no watermarks. */
  watermark: Watermark | undefined = undefined;
  readonly crowded = new Set<Step>();
  /** The lane whose stream time applies. */
  lane = 0;
  readonly taskId: string;
  readonly applicationId: string;
  readonly cache: CacheBudget;
  readonly counters = { processed: 0, droppedLate: 0, droppedInvalid: 0 };
  /** The named numbers, such as the stream time of a step, that the task commits with its offsets. */
  readonly marks = new Map<string, Mark>();
  /** The marks of the last commit. */
  readonly committedMarks = new Map<string, number>();
  private readonly futureMsMax: number;
  private readonly laneTimes: number[] = [];
  private lastLate: InputRecord | undefined;
  private readonly stores = new Map<StoreDefinition, OpenStore>();
  private lastLoggedId: StoreKey = "";
  private lastLoggedKey: OutputRecord["key"] = "";
  private readonly sharedState = new Map<unknown, unknown>();

  constructor(
    private readonly application: Application,
    private readonly subtopology: number,
    readonly partition: number,
    private readonly host: TaskHost,
    private readonly options: TaskOptions,
    readonly usesWatermarks: boolean,
  ) {
    this.taskId = `${subtopology}_${partition}`;
    this.applicationId = application.applicationId;
    this.cache = { bytes: 0, bytesMax: options.cacheBytesMax };
    this.futureMsMax = options.futureMsMax ?? Infinity;
    this.trustedMs = this.futureMsMax === Infinity ? Infinity : -1;
  }

  /** Makes a lane the current one. Each lane has its own stream time. */
  enter(lane: number): void {
    if (lane === this.lane) return;
    this.laneTimes[this.lane] = this.streamTimeMs;
    this.lane = lane;
    this.streamTimeMs = this.laneTimes[lane] ?? -1;
  }

  /** The time up to which windows may close and entries may expire. */
  get horizonMs(): number {
    return this.watermark === undefined ? this.trustedMs : this.watermark.timeMs;
  }

  advanceTo(timeMs: number): void {
    if (timeMs > this.streamTimeMs) this.streamTimeMs = timeMs;
  }

  trust(timeMs: number): void {
    if (timeMs > this.trustedMs) this.trustedMs = timeMs;
  }

  isFuture(timestampMs: number): boolean {
    return timestampMs > Math.max(this.nowMs, this.trustedMs, this.streamTimeMs) + this.futureMsMax;
  }

  /** Trusts a timestamp unless it lies too far in the future. Only processors call this, and each has a watermark of its own. */
  acceptTime(timestampMs: number): void {
    if (this.isFuture(timestampMs)) return;
    this.trust(timestampMs);
    this.watermark?.set(timestampMs, -1);
  }

  writerHeaders(topic: TopicRef): ((code: number) => Header) | undefined {
    const { writers, outputWriters: tasks } = this.options;
    if (topic.isInternal ? !writers?.has(this.topicName(topic)) : tasks === undefined) return undefined;
    const output = topic.isInternal
      ? undefined
      : { tasks: tasks!, firstId: firstWriterIdOf(this.applicationId, this.subtopology) };
    const headers: Header[] = [];
    return (code) => (headers[code] ??= writerHeader(this.partition, code, output));
  }

  /** Counts a late record. A record is counted for each of its windows, as in Java, but reported once. */
  dropLate(step: string, timestampMs: number): void {
    const { record } = this;
    const streamTimeMs = Math.max(this.streamTimeMs, this.watermark?.timeMs ?? -1);
    this.counters.droppedLate++;
    if (record !== undefined && record === this.lastLate) return;
    this.lastLate = record;
    this.options.onLate?.({ step, record, timestampMs, streamTimeMs });
  }

  dropNull(step: string, missing: "key" | "value"): void {
    this.counters.droppedInvalid++;
    this.options.onSkipped?.({ step, record: this.record, missing });
  }

  reportAhead(step: string, record: InputRecord | undefined, timestampMs: number, streamTimeMs: number): void {
    this.options.onAhead?.({ step, record, timestampMs, streamTimeMs });
  }

  codec(format: Format): Codec {
    return this.application.codec(format);
  }

  topicName(topic: TopicRef): string {
    return this.application.topicName(topic);
  }

  mark(name: string, initial: number): Mark {
    if (!this.marks.has(name)) this.marks.set(name, { value: this.committedMarks.get(name) ?? initial });
    return this.marks.get(name)!;
  }

  shared<T>(create: (task: TaskContext) => T): T {
    if (!this.sharedState.has(create)) this.sharedState.set(create, create(this));
    return this.sharedState.get(create) as T;
  }

  store<S extends OpenStore>(definition: StoreDefinition<S>): S {
    if (!this.stores.has(definition)) {
      const { name } = definition;
      const bytes = new HostStore(name, this.host.store(name), this.application.globalStores.has(name));
      const log = this.changelog(definition, (record) => this.write(record));
      const admit = this.host.objectionTo && this.changelog(definition, (record) => this.admit(record));
      this.stores.set(definition, definition.open({ scope: this, bytes, log, admit }));
    }
    return this.stores.get(definition) as S;
  }

  globalStore(name: string): OpenStore | undefined {
    const definition = this.application.globalStores.get(name);
    return definition && this.store(definition);
  }

  partitionCount(topic: string): number {
    try {
      return this.host.partitionCount(topic);
    } catch (cause) {
      throw new StreamsError(`The partitions of topic ${topic} are unknown: ${messageOf(cause)}`, { cause });
    }
  }

  send(record: OutputRecord): void {
    this.admit(record);
    this.write(record);
  }

  /** Throws a RangeError if the topic would reject the record. */
  private admit(record: OutputRecord): void {
    const objection = this.host.objectionTo?.(record, this.nowMs);
    if (objection !== undefined) throw new RangeError(objection);
  }

  private write(record: OutputRecord): void {
    try {
      this.host.send(record);
    } catch (cause) {
      const message = `A record could not be sent to topic ${record.topic}: ${messageOf(cause)}`;
      throw new StreamsError(message, { record: this.record, cause });
    }
  }

  get retractsAsJava(): boolean {
    return this.options.retractsAsJava === true;
  }

  get outlast(): TaskHost["outlast"] {
    return this.host.outlast;
  }

  get spill(): TaskHost["spill"] {
    return this.host.spill;
  }

  wake(): void {
    this.host.wake();
  }

  fail(stage: RecordFailure["stage"], step: string, error: unknown): void {
    if (error instanceof StreamsError) throw error;
    const failure = { stage, step, record: this.record, error };
    if (error instanceof UsageError || this.decide(failure) === "fail") throw errorOf(failure);
    this.counters.droppedInvalid++;
  }

  /** Calls the failure handler. An error of the handler must not reach the handler again as the failure of an earlier step. */
  private decide(failure: RecordFailure): "fail" | "continue" {
    try {
      return this.options.onFailure(failure);
    } catch (cause) {
      const message = `${errorOf(failure).message}. The failure handler then threw: ${messageOf(cause)}`;
      throw new StreamsError(message, { step: failure.step, record: failure.record, cause });
    }
  }

  private changelog({ name, changelogConfigs }: StoreDefinition, take: (record: OutputRecord) => void): Changelog {
    if (!changelogConfigs) return () => {};
    const topic = this.topicName(changelogOf(name));
    const { partition } = this;
    return (key, value, timestampMs, headers) =>
      take({ topic, partition, timestampMs, key: this.changelogKeyOf(key), value, headers });
  }

  /** Converts an id, and remembers the last result. A store admits each write before it logs it, so each id comes twice. */
  private changelogKeyOf(id: StoreKey): OutputRecord["key"] {
    if (id !== this.lastLoggedId) {
      this.lastLoggedId = id;
      this.lastLoggedKey = recordKeyOf(id);
    }
    return this.lastLoggedKey;
  }
}
