import type { IncomingRecord } from "@moldau/client";
import type { Memory } from "@moldau/sql";
import { MemoryStore } from "@moldau/state-store";
import {
  FUTURE_MS_MAX,
  type InputRecord,
  jumpMsMaxOf,
  type OutputRecord,
  SingleTaskTime,
  type StoreKey,
  type Task,
  type TaskOptions,
  toBytes,
  type Topology,
} from "@moldau/topology";
import type { QueryRun } from "../running/query-run";
import type { QuerySettings } from "../settings";

type Handlers = Pick<TaskOptions, "onFailure" | "onLate" | "onAhead" | "onSkipped">;

/** An estimate of the objects around a key and a value. */
const ENTRY_BYTES = 192;
const RECORDS_PER_STEP = 16;

/**
 * Runs a whole topology as one task with its state on the heap. It has no group, no topics and no files, so nothing
 * remains when it is closed.
 */
export class MemoryTask {
  /** A longer jump of time may come from a wrong clock; undefined if every timestamp is trusted. */
  readonly jumpMsMax: number | undefined;
  private readonly task: Task;
  private readonly time: SingleTaskTime;
  private hasWrongClock = false;
  private readonly stores = new Map<string, MemoryStore>();
  private readonly inputs: ReadonlySet<string>;
  /** Records that the task has written to its own repartition topics. */
  private readonly looped: InputRecord[] = [];
  private loopedCount = 0;
  private wake: (() => void) | undefined;
  /**
   * The growth of the stores since the last `charge`. The memory limit is applied between records, because the task would report
   * an exception from a store as its own failure.
   */
  private readonly uncharged = { bytes: 0 };

  static async start(
    topology: Topology,
    memory: Memory,
    settings: QuerySettings,
    handlers: Handlers,
  ): Promise<MemoryTask> {
    const plan = topology.plan("transient", { singleTask: true });
    await Promise.all(plan.prepareSerdes());
    return new MemoryTask(plan.subtopologies[0]!, memory, settings, handlers);
  }

  private constructor(
    plan: ReturnType<Topology["plan"]>["subtopologies"][number],
    private readonly memory: Memory,
    settings: QuerySettings,
    handlers: Handlers,
  ) {
    const { usesWatermarks, futureMsMax = FUTURE_MS_MAX, closeWindowsAfterIdleMs } = settings;
    if (futureMsMax < Infinity) this.jumpMsMax = jumpMsMaxOf({ futureMsMax, graceMsMax: plan.graceMsMax });
    this.inputs = new Set(plan.sourceTopics);
    this.task = plan.createTask(
      0,
      {
        store: (name) => this.stores.get(name) ?? this.stores.set(name, new MeasuredStore(this.uncharged)).get(name)!,
        send: (record) => this.loop(record),
        partitionCount: () => 1,
        wake: () => this.wake?.(),
      },
      {
        cacheBytesMax: 0,
        idleMsMax: -1,
        usesWatermarks,
        futureMsMax,
        hasWrongClock: () => this.hasWrongClock,
        ...handlers,
      },
    );
    this.time = new SingleTaskTime(this.task, plan, { startMs: Date.now(), closeWindowsAfterIdleMs });
  }

  /** When `onCaughtUp` should be called again, in wall-clock time. */
  get deadlineMs(): number {
    return this.time.deadlineMs(Date.now());
  }

  /** Processes a record and all that follows from it. Returns a promise if it has to wait, for example for a schema. */
  process(record: IncomingRecord, run: QueryRun, hasWrongClock: boolean): Promise<void> | undefined {
    this.hasWrongClock = hasWrongClock;
    this.time.onInput(record.topic, Date.now());
    this.task.add(record.topic, [record], true);
    return this.step() ? undefined : this.finish(run);
  }

  /** Closes the windows that the clock has passed. */
  onCaughtUp(run: QueryRun): Promise<void> | undefined {
    this.time.onIdle(Date.now());
    return this.step() ? undefined : this.finish(run);
  }

  close(): void {
    this.task.close();
  }

  /** Repeats `step` until nothing is left, and pauses for other queries and for asynchronous operators. */
  private async finish(run: QueryRun): Promise<void> {
    for (;;) {
      if (run.isDue) await run.pause();
      const woken = new Promise<void>((resolve) => (this.wake = resolve));
      if (this.step()) return;
      if (this.looped.length === 0 && this.task.process(1, Date.now()) === 0 && this.isWaiting()) await woken;
    }
  }

  /** Processes a bounded number of records. Returns whether nothing is left. */
  private step(): boolean {
    const { task, uncharged } = this;
    let isDone = false;
    for (let count = 0; count < RECORDS_PER_STEP && !isDone; count++) {
      for (const record of this.looped.splice(0)) task.add(record.topic, [record]);
      if (task.process(1, Date.now()) > 0 || this.looped.length > 0) continue;
      if (this.isWaiting()) break;
      // Advancing the watermarks can close windows, whose results may be looped back, so `looped` is checked again.
      isDone = this.looped.length === 0 && !task.passWatermarks!() && this.looped.length === 0;
    }
    const { bytes } = uncharged;
    uncharged.bytes = 0;
    this.memory.charge(bytes);
    return isDone;
  }

  private isWaiting(): boolean {
    for (const topic of this.inputs) if (this.task.queuedBytes(topic) > 0) return true;
    return !this.task.drain(Date.now());
  }

  /** Feeds a record for one of the task's repartition topics back to the task. Records for other topics are discarded. */
  private loop({ topic, key, value, timestampMs, headers }: OutputRecord): void {
    if (!this.inputs.has(topic)) return;
    const [keyBytes, valueBytes] = [key, value].map((data) => (data === null ? null : new Uint8Array(toBytes(data))));
    const position = { topic, partition: 0, offset: this.loopedCount++, timestampMs };
    this.looped.push({ key: keyBytes!, value: valueBytes!, headers: [...headers], ...position });
  }
}

class MeasuredStore extends MemoryStore {
  constructor(private readonly total: { bytes: number }) {
    super();
  }

  override put(key: StoreKey, value: Uint8Array): void {
    this.total.bytes += bytesOf(key, value) - bytesOf(key, this.get(key));
    // A view would keep its whole fetch, or its whole pool of buffers, alive.
    super.put(key, value.length < value.buffer.byteLength ? Buffer.from(new Uint8Array(value).buffer) : value);
  }

  override delete(key: StoreKey): void {
    this.total.bytes -= bytesOf(key, this.get(key));
    super.delete(key);
  }
}

function bytesOf(key: StoreKey, value: Uint8Array | undefined): number {
  return value === undefined ? 0 : ENTRY_BYTES + key.length + value.length;
}
