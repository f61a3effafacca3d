// Holds the updates of a table back, and keeps only the latest of each key (KIP-328).
// Source: KTableSuppressProcessorSupplier, InMemoryTimeOrderedKeyValueChangeBuffer.
import { bytesOfKey } from "../bytes/text";
import { StreamsError } from "../errors";
import type { Operator, Step, Timer } from "../graph/step";
import type { Header, StoreKey } from "../ports";
import { type Change, change } from "../serdes/change";
import type { Windowed } from "../serdes/windowed";
import { advanceTime, type Mark, NO_HEADERS, type StoreDefinition } from "../stores/definition";
import type { InternalRecords } from "../stores/key-value-store";
import { stamp, valueOf } from "../stores/layout";
import { Heap } from "../task/collections";
import { type BufferedRecord, decodeBuffered, encodeBuffered, inputRecordOf, originOf } from "./buffered-record";
import type { TableView } from "./table-store";

export interface Suppression {
  readonly store: StoreDefinition<InternalRecords>;
  /** How long an update waits: from the end of its window if `isFinal`, and otherwise from the key's first buffered update. */
  readonly waitMs: number;
  readonly isFinal: boolean;
  /** Whether a record at the end of a window still changes it. Java emits such a window 1 ms too early, and then again. */
  readonly includesEnd: boolean;
  readonly recordsMax: number;
  readonly bytesMax: number;
  readonly emitsWhenFull: boolean;
}

/** The bytes that Java counts for the numbers of each buffered record, such as its timestamp, partition and offset. */
const RECORD_OVERHEAD_BYTES = 28;
/** The buffer logs its changes before the commit if the changed ids outnumber twice its records by more than this. */
const UNLOGGED_SURPLUS_MAX = 10_000;

/** The header with which a changelog record names the version of Java's format for buffered records. */
export const VERSION_3: readonly Header[] = [{ name: "v", value: Uint8Array.of(3) }];

/**
 * Estimates the size of a record as Java does, so that a limit has the same effect. With `sharesPrior`, the old value is the
 * prior value, and is counted once.
 */
function sizeOf(
  id: StoreKey,
  { origin, priorValue, oldValue, newValue }: BufferedRecord,
  sharesPrior: boolean,
): number {
  const headers = origin.headers.reduce((sum, { name, value }) => sum + name.length + (value?.length ?? 0), 0);
  const values = (priorValue?.length ?? 0) + (sharesPrior ? 0 : (oldValue?.length ?? 0)) + (newValue?.length ?? 0);
  return RECORD_OVERHEAD_BYTES + id.length + origin.topic.length + headers + values;
}

interface Slot {
  readonly id: StoreKey;
  readonly bufferMs: number;
  bytes: number;
}

/** Holds back the latest update of each key until it is due. The records are in the store, and their order is in memory. */
class SuppressionBuffer implements Timer {
  private readonly store: InternalRecords;
  readonly time: Mark;
  private readonly waitMs: number;
  private readonly slots = new Map<StoreKey, Slot>();
  private readonly order = new Heap<Slot>(
    (a, b) => a.bufferMs < b.bufferMs || (a.bufferMs === b.bufferMs && a.id < b.id),
  );
  /** The ids that have changed since the buffer last wrote to its changelog. */
  private readonly unlogged = new Set<StoreKey>();
  private bytes = 0;

  constructor(
    private readonly step: Step,
    private readonly options: Suppression,
  ) {
    this.store = step.task.store(options.store);
    this.store.onCommit = () => this.logChanges();
    this.waitMs = options.waitMs + Number(options.includesEnd && step.task.usesWatermarks);
    this.time = step.task.mark(`${options.store.name}#time`, -1);
    for (const [id, stored] of this.store.layout.bytes.range({})) {
      const buffered = decodeBuffered(valueOf(stored));
      this.account(id, buffered.bufferMs, sizeOf(id, buffered, buffered.oldValue === buffered.priorValue));
    }
    this.reportSpace();
  }

  process(key: unknown, changed: Change, timestampMs: number, headers: readonly Header[]): void {
    const { recordsMax, bytesMax, emitsWhenFull } = this.options;
    this.put(key, changed, timestampMs, headers);
    // A cache may be in the middle of a flush, so an earlier timestamp that was ahead must not carry the time up to the watermark.
    this.time.aheadMs = -1;
    this.advance(timestampMs);
    while (this.slots.size > recordsMax || this.bytes > bytesMax) {
      if (!emitsWhenFull) throw this.fullError();
      this.emitFirst();
    }
    if (this.unlogged.size > 2 * this.slots.size + UNLOGGED_SURPLUS_MAX) this.logChanges();
  }

  advance(timeMs: number): void {
    const untilMs = advanceTime(this.time, timeMs, this.step.task) - this.waitMs;
    while ((this.order.peek()?.bufferMs ?? Infinity) <= untilMs) this.emitFirst();
    this.reportSpace();
  }

  holdsResults(): boolean {
    return this.slots.size > 0;
  }

  /**
   * Tells the task whether this step's buffer is short of space. A cache can deliver any number of records at once, so a
   * limit on their number leaves no reserve.
   */
  private reportSpace(): void {
    const { recordsMax, bytesMax, emitsWhenFull } = this.options;
    const { crowded, cache } = this.step.task;
    if (!emitsWhenFull && (recordsMax < Infinity || this.bytes + cache.bytesMax > bytesMax / 2)) crowded.add(this.step);
    else if (crowded.size > 0) crowded.delete(this.step);
  }

  private put(key: unknown, changed: Change, timestampMs: number, headers: readonly Header[]): void {
    const { store } = this;
    const id = store.idOf(key);
    const earlier = this.slots.has(id) ? this.read(id) : undefined;
    const oldValue = store.values.bytes(changed.oldValue);
    const buffered: BufferedRecord = {
      origin: originOf(this.step.task, timestampMs, headers),
      priorValue: earlier ? earlier.priorValue : oldValue,
      oldValue,
      newValue: store.values.bytes(changed.newValue),
      bufferMs: earlier?.bufferMs ?? (this.options.isFinal ? (key as Windowed<unknown>).window.endMs : timestampMs),
    };
    const data = encodeBuffered(buffered);
    store.admit?.(id, data, this.step.task.nowMs, VERSION_3);
    store.layout.write(id, stamp(timestampMs, data));
    this.account(id, buffered.bufferMs, sizeOf(id, buffered, !earlier));
    this.unlogged.add(id);
  }

  private account(id: StoreKey, bufferMs: number, bytes: number): void {
    let slot = this.slots.get(id);
    if (!slot) {
      slot = { id, bufferMs, bytes: 0 };
      this.slots.set(id, slot);
      this.order.push(slot);
    }
    this.bytes += bytes - slot.bytes;
    slot.bytes = bytes;
  }

  private read(id: StoreKey): BufferedRecord {
    return decodeBuffered(valueOf(this.store.layout.get(id)!));
  }

  private emitFirst(): void {
    const { store } = this;
    const { task, forward } = this.step;
    const { id, bytes } = this.order.peek()!;
    const buffered = this.read(id);
    const { origin, newValue } = buffered;
    // Later steps have last seen the value from before the first buffered update.
    const oldValue = task.retractsAsJava ? buffered.oldValue : buffered.priorValue;
    if (newValue !== null || !this.options.isFinal) {
      const { record } = task;
      const changed = change(store.values.decode(newValue), store.values.decode(oldValue));
      task.record = inputRecordOf(buffered, bytesOfKey(id), record);
      forward(store.keyOf(id), changed, origin.timestampMs, origin.headers);
      task.record = record;
    }
    this.order.pop();
    this.slots.delete(id);
    this.bytes -= bytes;
    store.layout.write(id, undefined);
    this.unlogged.add(id);
  }

  private logChanges(): void {
    for (const id of this.unlogged) {
      const stored = this.store.layout.get(id);
      this.store.changelog(id, stored ? valueOf(stored) : null, this.step.task.nowMs, stored ? VERSION_3 : NO_HEADERS);
    }
    this.unlogged.clear();
  }

  private fullError(): StreamsError {
    const { label: step, task } = this.step;
    const { recordsMax, bytesMax } = this.options;
    return new StreamsError(
      `The buffer of step ${step} is full: ` +
        `it holds ${this.slots.size} records (recordsMax is ${recordsMax}) and ${this.bytes} bytes (bytesMax is ${bytesMax}). ` +
        "Raise the limit, or shorten the wait.",
      { step, record: task.record },
    );
  }
}

export function suppress(options: Suppression): Operator {
  return (step) => {
    const buffer = new SuppressionBuffer(step, options);
    step.onWatermark(buffer);
    return (key, changed, timestampMs, headers) => buffer.process(key, changed as Change, timestampMs, headers);
  };
}

/** Returns the view of a suppressed table. A buffered key still has the value that was last emitted. */
export function suppressedView(parent: TableView, definition: StoreDefinition<InternalRecords>): TableView {
  return {
    stores: [definition, ...parent.stores],
    open(task, isFlushed) {
      const store = task.store(definition);
      const lookup = parent.open(task, isFlushed);
      return (key) => {
        const stored = store.layout.get(store.idOf(key));
        if (!stored) return lookup(key);
        const { priorValue } = decodeBuffered(valueOf(stored));
        return priorValue && { value: store.values.decode(priorValue), timestampMs: -1 };
      };
    },
  };
}
