import { toBytes } from "../bytes/text";
import type { StreamsBuilder } from "../dsl/streams-builder";
import type {
  ByteStore,
  Header,
  InputRecord,
  KeyRange,
  SubtopologyPlan,
  Task,
  TaskOptions,
  TaskPosition,
} from "../ports";
import { Serdes } from "../serdes/serdes";

export const strings = { key: Serdes.string, value: Serdes.string };

export class MapStore implements ByteStore {
  private readonly entries = new Map<string, Uint8Array>();
  get = (key: string) => this.entries.get(key);
  put = (key: string, value: Uint8Array) => void this.entries.set(key, value);
  delete = (key: string) => void this.entries.delete(key);
  approximateCount = () => this.entries.size;

  range({ from = "", to, reverse }: KeyRange) {
    const found = [...this.entries].filter(([key]) => key >= from && (to === undefined || key < to));
    return found.sort(([a], [b]) => (a < b === !reverse ? -1 : 1));
  }
}

const textOf = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString();

/** One task with all subtopologies, whose topics hold text. */
export class Harness {
  readonly topics = new Map<string, InputRecord[]>();
  readonly stores = new Map<string, MapStore>();
  task: Task;
  nowMs = 0;
  /** The values that the task has handed over, and has not taken back. */
  spilled = 0;
  private readonly plan: SubtopologyPlan;

  constructor(
    builder: StreamsBuilder,
    private readonly options: Partial<TaskOptions> = {},
  ) {
    this.plan = builder.build().plan("app", { singleTask: true }).subtopologies[0]!;
    this.task = this.createTask([]);
  }

  add(
    topic: string,
    key: string | Uint8Array | null,
    value: string | Uint8Array | null,
    timestampMs: number,
    headers: readonly Header[] = [],
  ): void {
    const log = this.topics.get(topic) ?? this.topics.set(topic, []).get(topic)!;
    const [keyBytes = null, valueBytes = null] = [key, value].map((data) =>
      data === null ? null : new Uint8Array(toBytes(data)),
    );
    log.push({
      topic,
      partition: 0,
      offset: log.length,
      timestampMs,
      key: keyBytes,
      value: valueBytes,
      headers: [...headers],
    });
    if (this.plan.sourceTopics.includes(topic)) this.task.add(topic, log.slice(-1));
  }

  /** Adds a record, and commits. */
  pipe(...record: Parameters<Harness["add"]>): void {
    this.add(...record);
    this.commit();
  }

  commit(): void {
    do this.task.flush(this.nowMs);
    while (this.task.process(Infinity, this.nowMs) > 0);
  }

  /** Continues with a new task. By default, it has the committed offsets, and its stores are restored from the changelogs. */
  restart({ keepsOffsets = true, keepsStores = false, positions = this.task.positions() } = {}): void {
    if (!keepsStores) {
      this.stores.clear();
      for (const { name, changelog, restore } of this.plan.stores)
        restore(this.store(name), this.topics.get(changelog!.name) ?? []);
    }
    this.task = this.createTask(keepsOffsets ? positions : []);
  }

  /** As `key=value@timestamp`. */
  output(topic = "out"): string[] {
    return (this.topics.get(topic) ?? []).map(
      ({ key, value, timestampMs }) => `${textOf(key)}=${textOf(value)}@${timestampMs}`,
    );
  }

  /** The table that the output describes. */
  table(): Record<string, string> {
    const latest = new Map((this.topics.get("out") ?? []).map(({ key, value }) => [textOf(key), textOf(value)]));
    return Object.fromEntries([...latest].filter(([, value]) => value !== null));
  }

  private store(name: string): MapStore {
    return this.stores.get(name) ?? this.stores.set(name, new MapStore()).get(name)!;
  }

  private createTask(committed: readonly TaskPosition[]): Task {
    return this.plan.createTask(
      0,
      {
        store: (name) => this.store(name),
        send: ({ topic, key, value, timestampMs, headers }) => this.add(topic, key, value, timestampMs, headers),
        partitionCount: () => 1,
        wake() {},
        spill: (values) => {
          const discard = () => void (this.spilled -= values.length);
          this.spilled += values.length;
          return { take: () => (discard(), [...values]), discard };
        },
      },
      { cacheBytesMax: 1 << 20, idleMsMax: -1, committed, onFailure: () => "fail", ...this.options },
    );
  }
}
