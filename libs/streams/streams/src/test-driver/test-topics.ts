import { type Header, type InputRecord, isPromise, type Serde, type SerdeContext, toBytes } from "@moldau/topology";

/** A record of a test. */
export interface TestRecord<K, V> {
  readonly key: K;
  readonly value: V;
  readonly timestampMs: number;
  readonly headers: readonly Header[];
}

/** The serdes of a test topic. Keys and values without one are bytes. */
export interface TestSerdes<K, V> {
  readonly key?: Serde<K>;
  readonly value?: Serde<V>;
}

/** Options of a test's input topic. */
export interface TestInputOptions<K, V> extends TestSerdes<K, V> {
  /** The timestamp of the first record that has none; the driver's wall clock by default. */
  readonly startMs?: number;
  /** Added to that timestamp after each such record; 0 by default. */
  readonly autoAdvanceMs?: number;
}

export type RawRecord = Pick<InputRecord, "key" | "value" | "timestampMs" | "headers">;

/** Applies `next` at once unless a part is a promise, so that tests with synchronous serdes need no `await`. */
function whenReady<A, B, R>(a: A | Promise<A>, b: B | Promise<B>, next: (a: A, b: B) => R): R | Promise<R> {
  return isPromise(a) || isPromise(b) ? Promise.all([a, b]).then((parts) => next(...parts)) : next(a, b);
}

function serialize<T>(serde: Serde<T> | undefined, value: T | null, context: SerdeContext) {
  if (value === null) return null;
  if (serde) {
    // The serde may reuse its buffer.
    const data = serde.serialize(value, context);
    return ArrayBuffer.isView(data) ? Uint8Array.prototype.slice.call(data) : data;
  }
  if (typeof value === "string" || ArrayBuffer.isView(value)) return value as Uint8Array | string;
  throw new TypeError(`The test topic ${context.topic} needs a serde for its ${context.isKey ? "keys" : "values"}.`);
}

/** Feeds records to a topology. Each is processed completely before the call returns, unless a step or serde is asynchronous. */
export class TestInputTopic<K, V> {
  private timeMs: number;

  /** Use `TopologyTestDriver.createInputTopic`. */
  constructor(
    readonly topic: string,
    private readonly options: TestInputOptions<K, V> & { readonly startMs: number },
    private readonly pipe: (record: RawRecord | Promise<RawRecord>) => void,
  ) {
    this.timeMs = options.startMs;
  }

  pipeInput(key: K | null, value: V | null, timestampMs?: number): void {
    this.pipeRecord({ key, value, timestampMs });
  }

  pipeRecord(record: Partial<TestRecord<K | null, V | null>> & { readonly value: V | null }): void {
    const { topic, options } = this;
    const timestampMs = record.timestampMs ?? this.timeMs;
    if (record.timestampMs === undefined) this.advanceTime(options.autoAdvanceMs ?? 0);
    const headers = [...(record.headers ?? [])];
    const bytesOf = (data: Uint8Array | string | null) => (data === null ? null : toBytes(data));
    this.pipe(
      whenReady(
        serialize(options.key, record.key ?? null, { topic, isKey: true, headers }),
        serialize(options.value, record.value, { topic, isKey: false, headers }),
        (key, value) => ({ key: bytesOf(key), value: bytesOf(value), timestampMs, headers }),
      ),
    );
  }

  pipeValueList(values: Iterable<V | null>): void {
    for (const value of values) this.pipeRecord({ value });
  }

  pipeKeyValueList(pairs: Iterable<readonly [key: K | null, value: V | null]>): void {
    for (const [key, value] of pairs) this.pipeRecord({ key, value });
  }

  pipeRecordList(records: Iterable<Parameters<this["pipeRecord"]>[0]>): void {
    for (const record of records) this.pipeRecord(record);
  }

  /** Advances the timestamp of records that have none. It changes neither stream time nor the wall clock. */
  advanceTime(ms: number): void {
    this.timeMs += ms;
  }
}

/** Reads what a topology has written to a topic. Reading removes the records. */
export class TestOutputTopic<K, V> {
  /** Use `TopologyTestDriver.createOutputTopic`. */
  constructor(
    readonly topic: string,
    private readonly serdes: TestSerdes<K, V>,
    private readonly queue: () => RawRecord[],
  ) {}

  isEmpty(): boolean {
    return this.getQueueSize() === 0;
  }

  getQueueSize(): number {
    return this.queue().length;
  }

  /** Throws if there is no record. */
  readRecord(): TestRecord<K, V> {
    const [first] = this.queue();
    if (!first) throw new Error(`Topic ${this.topic} has no more records.`);
    const record = this.decodeNow(first);
    this.queue().shift();
    return record;
  }

  readKeyValue(): [key: K, value: V] {
    const { key, value } = this.readRecord();
    return [key, value];
  }

  readValue(): V {
    return this.readRecord().value;
  }

  readRecordsToList(): TestRecord<K, V>[] {
    const records = this.queue().map((record) => this.decodeNow(record));
    this.queue().length = 0;
    return records;
  }

  /** Use this method for serdes that return promises. */
  async readRecordsToListAsync(): Promise<TestRecord<K, V>[]> {
    const records = this.queue().splice(0);
    return Promise.all(records.map(async (record) => this.decode(record)));
  }

  readKeyValuesToList(): [key: K, value: V][] {
    return this.readRecordsToList().map(({ key, value }) => [key, value]);
  }

  readValuesToList(): V[] {
    return this.readRecordsToList().map(({ value }) => value);
  }

  /** The last value of each key, which is null for a deleted key. */
  readKeyValuesToMap(): Map<K, V> {
    return new Map(this.readKeyValuesToList());
  }

  private decode({ key, value, timestampMs, headers }: RawRecord): TestRecord<K, V> | Promise<TestRecord<K, V>> {
    const deserialize = <T>(serde: Serde<T> | undefined, bytes: Uint8Array | null, isKey: boolean) =>
      serde && bytes ? serde.deserialize(bytes, { topic: this.topic, isKey, headers }) : (bytes as T);
    const parts = [deserialize(this.serdes.key, key, true), deserialize(this.serdes.value, value, false)] as const;
    return whenReady<K, V, TestRecord<K, V>>(...parts, (key, value) => ({ key, value, timestampMs, headers }));
  }

  private decodeNow(raw: RawRecord): TestRecord<K, V> {
    const record = this.decode(raw);
    if (!isPromise(record)) return record;
    record.then(undefined, () => {});
    throw new Error(`A serde of topic ${this.topic} is asynchronous. Use readRecordsToListAsync.`);
  }
}
