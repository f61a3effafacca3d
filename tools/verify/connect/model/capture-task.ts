// Plays the worker and Kafka for one source: it takes records when the seed says so, stores offsets, and crashes.
import {
  errorKindOf,
  type Log,
  type SourceConnector,
  type SourceHarness,
  type SourceRecord,
  type SourceState,
  type StoredOffset,
  type Struct,
  type TableStatus,
  type TableTopics,
  testSource,
} from "@moldau/connect";
import { asCapture, isCapture } from "@moldau/extensions";
import type { Config } from "./schema";
import { MemoryTopics } from "./table-topics";

const CHECKPOINT = "checkpoint";
const STALL_MS = 30_000;

const tableOf = ({ topic }: SourceRecord): string | undefined => topic.split(".")[2]?.replace(/_p\d+$/, "");

export class CaptureTask {
  /** All topics, in one order. */
  readonly records: SourceRecord[] = [];
  /** The positions in `records` from which earlier records may repeat. */
  readonly replays: number[] = [];
  readonly warnings: string[] = [];
  tables = (): readonly TableStatus[] => [];
  /** The open incidents that health would show, by key. */
  readonly incidents = new Map<string, string>();
  /** The keys of all incidents that have ever been open. */
  readonly reported = new Set<string>();
  /** The server has ended the task's connections, which justifies one failure. */
  isDisconnected = false;
  /** Without repairs, the topics are those that Debezium would write. */
  repairs = true;
  isInSnapshot = true;
  /** The last offset ended the snapshot, whose transaction stays open until the next step. */
  holdsSnapshot = false;
  private harness: SourceHarness | undefined;
  private topics: MemoryTopics | undefined;
  private stored = { offsets: [] as StoredOffset[], records: 0, isInSnapshot: true };

  constructor(
    public source: SourceConnector,
    private readonly config: Config,
    readonly isExactlyOnce: boolean,
  ) {}

  get isRunning(): boolean {
    return this.harness !== undefined;
  }

  /** Whether a table is being read, compared or repaired. */
  get isBusy(): boolean {
    return this.tables().some(({ state }) => ["SNAPSHOTTING", "CHECKING", "REPAIRING"].includes(state));
  }

  hasMark(id: number): boolean {
    return this.records.some((record) => tableOf(record) === "marks" && (record.key as Struct).id === id);
  }

  /** Takes the items up to the next offset. */
  async step({ stores }: { stores: boolean }): Promise<void> {
    const harness = await this.start();
    const timer = setTimeout(() => void harness.close(), STALL_MS);
    try {
      for (;;) {
        const [record] = await harness.take(1);
        if (record === undefined) throw new Error("The task has stalled.");
        if (record.topic !== CHECKPOINT) this.records.push(record);
        if (record.sourceOffset === undefined) continue;
        this.holdsSnapshot = this.isInSnapshot;
        this.isInSnapshot = Boolean(record.sourceOffset.snapshot);
        if (stores || (!this.isExactlyOnce && "isBarrier" in record && record.isBarrier))
          this.stored = { offsets: harness.commit(), records: this.records.length, isInSnapshot: this.isInSnapshot };
        await this.topics?.comparing;
        return;
      }
    } catch (error) {
      if (!this.isDisconnected || errorKindOf(error) !== undefined) throw error;
      await this.crash();
    } finally {
      clearTimeout(timer);
    }
  }

  async signal(signal: object): Promise<void> {
    (await this.start()).signal(signal);
  }

  async crash(): Promise<void> {
    await this.harness?.close();
    this.harness = undefined;
    this.isDisconnected = false;
    this.isInSnapshot = this.stored.isInSnapshot;
    if (this.isExactlyOnce) this.records.length = this.stored.records;
    else if (this.records.length > this.stored.records) this.replays.push(this.records.length);
  }

  private async start(): Promise<SourceHarness> {
    const { source, isExactlyOnce } = this;
    const given = Object.fromEntries(Object.entries(this.config).map(([key, value]) => [key, String(value)]));
    const config = isCapture(given) ? asCapture(given) : given;
    const incidents: Log["incidents"] = {
      open: ({ key, message, repair }) => {
        this.incidents.set(key, `${message} ${repair}`);
        this.reported.add(key);
      },
      resolve: (key) => void this.incidents.delete(key),
    };
    const extend = (context: Parameters<SourceConnector["read"]>[0]) => {
      const { connectorName, config, properties, signal, access } = context;
      const quiet = { connectorName, config, properties, signal, access, log: { debug() {}, info() {}, warn() {} } };
      const topics = new MemoryTopics(this.records, (name) => source.openTable!(quiet, name));
      this.topics = topics;
      const ofConnector: TableTopics = { compare: (name, options) => topics.compare(name, options) };
      return {
        ...context,
        log: { ...context.log, incidents },
        reportTables: (current: () => readonly TableStatus[]) => void (this.tables = current),
        ...(this.repairs && { tableTopics: isCapture(given) ? topics : ofConnector }),
      };
    };
    const review = (state: SourceState): void => this.topics!.review(state);
    const withCheckpoints: SourceConnector = {
      ...source,
      validate: undefined,
      async *read(context) {
        for await (const items of source.read(extend(context))) {
          if (isCapture(given)) review(context.state!);
          yield [items]
            .flat()
            .map((item) => (item.topic === undefined ? { ...item, topic: CHECKPOINT, value: null } : item));
        }
      },
    };
    const onLog = (level: string, message: string): void => void (level === "warn" && this.warnings.push(message));
    return (this.harness ??= await testSource(withCheckpoints, {
      config,
      isExactlyOnce,
      offsets: this.stored.offsets,
      onLog,
    }));
  }
}
