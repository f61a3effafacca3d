import { addTo } from "@moldau/base";
import { MemoryStore } from "@moldau/state-store";
import {
  type Bytes,
  deadLetterRecord,
  failureOfLate,
  isPromise,
  type OutputRecord,
  type KeyValueStore,
  type RecordFailure,
  type SessionStore,
  SingleTaskTime,
  type StoreView,
  type Task,
  type TaskCounters,
  toBytes,
  type Topology,
  type TopologyPlan,
  rejectUnknownOptions,
  type VersionedStore,
  type WindowStore,
} from "@moldau/topology";
import { type RawRecord, type TestInputOptions, TestInputTopic, TestOutputTopic, type TestSerdes } from "./test-topics";

/** Options of a test driver. */
export interface TestDriverOptions {
  /** The first part of the names of internal topics; "test" by default. */
  readonly applicationId?: string;
  /** The initial wall clock, which only `advanceWallClockTime` changes; the current time by default. */
  readonly wallClockMs?: number;
  /** 10 MiB by default. Caches are flushed after each record in any case. */
  readonly cacheBytesMax?: number;
  /** With "watermarks", windows close as they do in an application. The default is "java", the behavior of Java's driver. */
  readonly streamTime?: "watermarks" | "java";
  /** Works like the option of an application, by the driver's wall clock. It needs `streamTime: "watermarks"`. */
  readonly closeWindowsAfterIdleMs?: number;
  /** Works like the option of an application. There is no limit by default, so that a test can close windows with any timestamp. */
  readonly futureMsMax?: number;
  /**
   * This option is for comparisons with Java's driver. It keeps three of its faults: the aggregate of a suppressed table
   * subtracts values that it never received, an expired session that a late record extends is not deleted, and a late record
   * extends a session after its final result.
   */
  readonly retractsAsJava?: boolean;
  /** Receives the records that are too late. */
  readonly lateRecordTopic?: string;
  /** Decides about a record that cannot be decoded or processed. By default it fails the test, unless there is a dead-letter topic. */
  readonly onFailure?: (failure: RecordFailure) => "fail" | "continue";
  /** Receives the records that are skipped. */
  readonly deadLetterTopic?: string;
}

const OPTION_NAMES: Record<keyof TestDriverOptions, 1> = {
  applicationId: 1,
  wallClockMs: 1,
  cacheBytesMax: 1,
  retractsAsJava: 1,
  streamTime: 1,
  closeWindowsAfterIdleMs: 1,
  futureMsMax: 1,
  lateRecordTopic: 1,
  onFailure: 1,
  deadLetterTopic: 1,
};

/** Hands a plan with prepared serdes from `create` to the constructor. */
const preparedPlans = new WeakMap<TestDriverOptions, TopologyPlan>();

function planOf(topology: Topology, { applicationId = "test" }: TestDriverOptions): TopologyPlan {
  return topology.plan(applicationId, { singleTask: true });
}

/**
 * Runs a topology without a broker or a disk, in any test runner. As in Java, every topic has one partition, one task runs all
 * subtopologies, and each record is committed before the next, so that a test sees every update.
 */
export class TopologyTestDriver {
  private readonly plan: TopologyPlan;
  private readonly task: Task;
  private readonly time: SingleTaskTime | undefined;
  private readonly stores = new Map<string, MemoryStore>();
  /** The next offset of each topic that the task reads. */
  private readonly offsets: Map<string, number>;
  private readonly outputs = new Map<string, RawRecord[]>();
  /** Records that the topology has written to its own input topics since the last commit. */
  private readonly looped: (readonly [topic: string, record: RawRecord])[] = [];
  /** Input that waits for an asynchronous step or serde. */
  private readonly waiting: { readonly topic: string; record: RawRecord | undefined }[] = [];
  private readonly observers: (() => void)[] = [];
  private nowMs: number;
  private isBusy = false;
  private isRunning = false;
  private failure: { readonly error: unknown } | undefined;

  /** Use this method for topologies whose serdes must be prepared, such as those of a schema registry. */
  static async create(topology: Topology, options: TestDriverOptions = {}): Promise<TopologyTestDriver> {
    const own = { ...options };
    const plan = planOf(topology, own);
    await Promise.all(plan.prepareSerdes());
    preparedPlans.set(own, plan);
    return new TopologyTestDriver(topology, own);
  }

  constructor(
    topology: Topology,
    private readonly options: TestDriverOptions = {},
  ) {
    this.plan = preparedPlans.get(options) ?? planOf(topology, options);
    if (!preparedPlans.has(options)) {
      const preparations = this.plan.prepareSerdes();
      void Promise.allSettled(preparations);
      if (preparations.length > 0)
        throw new Error("The topology has serdes to prepare. Use await TopologyTestDriver.create(…).");
    }
    rejectUnknownOptions("TopologyTestDriver", options, OPTION_NAMES);
    const { streamTime = "java", closeWindowsAfterIdleMs } = options;
    const usesWatermarks = streamTime === "watermarks";
    if (!usesWatermarks && streamTime !== "java")
      throw new TypeError(`streamTime must be "watermarks" or "java", not ${String(streamTime)}.`);
    if (!usesWatermarks && closeWindowsAfterIdleMs !== undefined)
      throw new TypeError('closeWindowsAfterIdleMs needs streamTime: "watermarks".');
    this.nowMs = options.wallClockMs ?? Date.now();
    const subtopology = this.plan.subtopologies[0]!;
    this.offsets = new Map(subtopology.sourceTopics.map((topic) => [topic, 0]));
    this.task = subtopology.createTask(
      0,
      {
        store: (name) => this.store(name),
        send: (record) => this.capture(record),
        partitionCount: () => 1,
        wake: () => this.continueLater(),
      },
      {
        cacheBytesMax: options.cacheBytesMax ?? 10 * 1024 * 1024,
        retractsAsJava: options.retractsAsJava,
        idleMsMax: -1,
        usesWatermarks,
        futureMsMax: options.futureMsMax,
        onLate: (late) => {
          const topic = options.lateRecordTopic;
          if (topic !== undefined) this.capture(deadLetterRecord(topic, failureOfLate(late), this.nowMs));
        },
        onFailure: (failure) => this.decide(failure),
      },
    );
    if (usesWatermarks)
      this.time = new SingleTaskTime(this.task, subtopology, { startMs: this.nowMs, closeWindowsAfterIdleMs });
    this.run();
  }

  /** The numbers of processed and dropped records, including those of repartition topics. */
  get counters(): TaskCounters {
    return this.task.counters;
  }

  createInputTopic<K = Bytes, V = Bytes>(topic: string, options: TestInputOptions<K, V> = {}): TestInputTopic<K, V> {
    if (!this.reads(topic)) {
      const known = [...this.offsets.keys(), ...this.plan.globalStores.map((store) => store.topic)];
      throw new Error(`The topology does not read topic ${topic}. It reads ${known.join(", ")}.`);
    }
    return new TestInputTopic(topic, { ...options, startMs: options.startMs ?? this.nowMs }, (record) =>
      this.pipe(topic, record),
    );
  }

  /** This method also reads changelog, repartition and dead-letter topics. */
  createOutputTopic<K = Bytes, V = Bytes>(topic: string, serdes: TestSerdes<K, V> = {}): TestOutputTopic<K, V> {
    return new TestOutputTopic(topic, serdes, () => {
      this.checkSettled();
      return this.outputs.get(topic) ?? [];
    });
  }

  /** The topics to which the topology has written so far. */
  producedTopicNames(): Set<string> {
    return new Set(this.outputs.keys());
  }

  /** Runs the wall-clock punctuators that are due, closes the windows of idle input, and times out asynchronous calls. */
  advanceWallClockTime(ms: number): void {
    if (!(ms >= 0)) throw new RangeError(`The wall clock cannot advance by ${ms} ms.`);
    this.nowMs += ms;
    if (this.waiting.length === 0) this.time?.onIdle(this.nowMs);
    this.run();
  }

  /** Resolves when asynchronous steps and serdes have processed all input. Rejects if a record has failed. */
  async settled(): Promise<void> {
    while (this.isBusy && !this.failure) await new Promise<void>((resolve) => this.observers.push(resolve));
    this.checkSettled();
  }

  /** The store of a table or processor, which a test may also fill. A global store is read-only. */
  getKeyValueStore<K, V>(name: string): KeyValueStore<K, V> {
    return this.view(name, "keyValue") as KeyValueStore<K, V>;
  }

  getWindowStore<K, V>(name: string): WindowStore<K, V> {
    return this.view(name, "window") as WindowStore<K, V>;
  }

  getSessionStore<K, V>(name: string): SessionStore<K, V> {
    return this.view(name, "session") as SessionStore<K, V>;
  }

  getVersionedKeyValueStore<K, V>(name: string): VersionedStore<K, V> {
    return this.view(name, "versioned") as VersionedStore<K, V>;
  }

  /** Closes the processors, and aborts the calls in flight. The output can still be read. */
  close(): void {
    this.task.close();
    this.offsets.clear();
    this.isBusy = false;
    this.isRunning = true;
    this.notify();
  }

  private reads(topic: string): boolean {
    return this.offsets.has(topic) || this.plan.globalStores.some((store) => store.topic === topic);
  }

  private store(name: string): MemoryStore {
    if (!this.stores.has(name)) this.stores.set(name, new MemoryStore());
    return this.stores.get(name)!;
  }

  private view(name: string, kind: StoreView["kind"]): StoreView {
    this.checkSettled();
    const { globalStores, subtopologies } = this.plan;
    const view = this.task.view(name) ?? globalStores.find((store) => store.name === name)?.view(this.store(name));
    if (view?.kind === kind) return view;
    const known = [...subtopologies[0]!.stores, ...globalStores].map((store) => `${store.name} (${store.kind})`);
    throw new Error(`The topology has no ${kind} store named ${name}. Its stores are: ${known.join(", ") || "none"}.`);
  }

  private decide(failure: RecordFailure): "fail" | "continue" {
    const { onFailure, deadLetterTopic } = this.options;
    const decision = onFailure?.(failure) ?? (deadLetterTopic === undefined ? "fail" : "continue");
    if (decision === "continue" && deadLetterTopic !== undefined)
      this.capture(deadLetterRecord(deadLetterTopic, failure, this.nowMs));
    return decision;
  }

  private capture({ topic, key, value, timestampMs, headers }: OutputRecord): void {
    const bytesOf = (data: Uint8Array | string | null) => (data === null ? null : new Uint8Array(toBytes(data)));
    const record = {
      key: bytesOf(key),
      value: bytesOf(value),
      timestampMs,
      headers: headers.map(({ name, value }) => ({ name, value: value && Uint8Array.prototype.slice.call(value) })),
    };
    addTo(this.outputs, topic, record);
    if (this.reads(topic)) this.looped.push([topic, record]);
  }

  private pipe(topic: string, given: RawRecord | Promise<RawRecord>): void {
    if (!this.reads(topic)) throw new Error("The test driver is closed.");
    const loaded = (raw: RawRecord) => this.withSchemasLoaded(topic, raw);
    const record = isPromise(given) ? given.then(loaded) : loaded(given);
    const input = { topic, record: isPromise(record) ? undefined : record };
    this.waiting.push(input);
    if (isPromise(record)) {
      record.then(
        (serialized) => {
          input.record = serialized;
          this.continueLater();
        },
        (error: unknown) => {
          this.failure ??= { error };
          this.notify();
        },
      );
    }
    this.run();
  }

  private withSchemasLoaded(topic: string, record: RawRecord): RawRecord | Promise<RawRecord> {
    const store = this.plan.globalStores.find((each) => each.topic === topic);
    const loading = store?.load([{ topic, partition: 0, offset: 0, ...record }]);
    return loading ? Promise.resolve(loading).then(() => this.withSchemasLoaded(topic, record)) : record;
  }

  private deliver(topic: string, record: RawRecord): void {
    const offset = this.offsets.get(topic);
    const input = { topic, partition: 0, offset: offset ?? 0, ...record };
    if (offset === undefined) {
      const store = this.plan.globalStores.find((each) => each.topic === topic)!;
      return store.restore(this.store(store.name), [input]);
    }
    this.offsets.set(topic, offset + 1);
    this.time?.onInput(topic, this.nowMs);
    this.task.add(topic, [input]);
  }

  /** Does all work that need not wait. A failure ends the driver, as it would end an application. */
  private run(): void {
    if (this.failure) throw this.failure.error;
    if (this.isRunning) return;
    this.isRunning = true;
    try {
      this.isBusy = !this.work();
    } catch (error) {
      this.failure = { error };
      throw error;
    } finally {
      this.isRunning = false;
      this.notify();
    }
  }

  /** Returns whether all input has been processed. */
  private work(): boolean {
    const { task, nowMs, waiting } = this;
    task.process(0, nowMs);
    for (;;) {
      if (!task.drain(nowMs)) return false;
      task.flush(nowMs);
      if (!task.drain(nowMs)) return false;
      for (const [topic, record] of this.looped.splice(0)) this.deliver(topic, record);
      if (task.process(1, nowMs) > 0 || this.looped.length > 0) continue;
      for (const topic of this.offsets.keys()) if (task.queuedBytes(topic) > 0) return false;
      if (task.passWatermarks!() || this.looped.length > 0) continue;
      const next = waiting[0];
      if (!next?.record) return waiting.length === 0;
      waiting.shift();
      this.deliver(next.topic, next.record);
    }
  }

  private continueLater(): void {
    queueMicrotask(() => {
      try {
        this.run();
      } catch {
        // `run` has kept the error for the test's next call.
      }
    });
  }

  private notify(): void {
    for (const observer of this.observers.splice(0)) observer();
  }

  private checkSettled(): void {
    if (this.failure) throw this.failure.error;
    if (this.isBusy) throw new Error("An asynchronous step or serde has not finished. First await driver.settled().");
  }
}
