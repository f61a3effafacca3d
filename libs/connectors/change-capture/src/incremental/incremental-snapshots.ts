// Reads tables while the stream goes on. It follows DBLog (Andreakis and Papapanagiotou, 2020), with positions of the log
// as watermarks, so it writes nothing to the database. Requests form a queue, and the first table is read in chunks.
//
// The connector also requests snapshots itself, to repair a topic. Its
// comparison yields a *difference*: only the rows that differ are written, and then the keys that the table lacks are deleted.
//
//   idle → catching-up       a table is requested
//   catching-up → ready      the stream has passed the time of the request, and with it the events of older schemas
//   ready → holding          a chunk has been read
//   holding → ready, idle    the stream has passed the time of the reading; the rows without an event are written
//   any → idle               the current table is stopped, requested again, or locked while another one waits
import {
  type Checkpoint,
  errorKindOf,
  isStruct,
  type SourceContext,
  type SourceItem,
  type Struct,
  type TableTopics,
  type TopicDifference,
} from "@moldau/connect";
import type { ChangeCapture } from "../change-capture";
import type { ChangeCaptureConfig } from "../config";
import { TableChecks } from "../states/table-checks";
import { qualifiedName, type TableId } from "../table";
import { ChunkWindow } from "./chunk-window";
import { type ChunkRequest, type ChunkSource, rowsAfter } from "./chunks";
import { parseSignal, type Signal } from "./signal";

type Phase<P> =
  | { readonly name: "idle" | "ready" }
  | { readonly name: "catching-up"; readonly until: P }
  | { readonly name: "holding"; readonly until: P; readonly window: ChunkWindow };

type Progress = Partial<Pick<ChunkRequest, "after" | "rowsMax">> & { readonly rows: number };
/** A requested snapshot of one table. `resumesAt` is the progress with which it starts when it reaches the head of the queue. */
type Request = Pick<ChunkRequest, "table" | "filter" | "kind"> & { readonly resumesAt?: Progress | undefined };
type SnapshotContext = Pick<
  SourceContext<ChangeCaptureConfig>,
  "connectorName" | "config" | "log" | "state" | "openSignals" | "tableTopics"
> &
  Partial<Pick<SourceContext<ChangeCaptureConfig>, "offset" | "properties">>;

const STATE = "incremental-snapshots";
/** Attempts to read locked tables take at most a quarter of the time of the stream. */
const REST_PER_ATTEMPT = 3;
/** Each chunk costs several queries of the catalog, so those of a repair grow while they are read this quickly. */
const GROWING_CHUNKS = { rowsMax: 4096, readMsMax: 100 };
const PROGRESS_EVERY_MS = 10_000;
/** The worker reviews a capture's topics between batches, so an idle capture must also yield batches. */
const IDLE_CHECKPOINT_MS = 2_000;

export class IncrementalSnapshots<P> {
  /** A stream that waits for its server sets this, so that a signal takes effect at once. */
  onSignal = (): void => undefined;
  readonly checks: TableChecks<P>;
  private takeSignals = (): string[] => [];
  private phase: Phase<P> = { name: "idle" };
  /** `progress` belongs to the first request. */
  private readonly work: { requests: Request[]; progress: Progress; isPaused: boolean };
  private reportedMs = Date.now();
  private checkpointDueMs = 0;
  private readDueMs = 0;
  /** How long the stream has waited for the last chunk. */
  private lastReadMs = 0;
  /**
   * What the comparisons have found and the snapshots have yet to repair, by table. With `needsExampleRow`, one row is
   * written even if it does not differ, so that sinks learn of new columns.
   */
  private readonly differences = new Map<string, TopicDifference & { needsExampleRow: boolean }>();
  /**
   * Set after a restart, which can repeat events or continue within a transaction. No commit is marked until the stream has
   * passed `until`.
   */
  private replay: { until?: P } | undefined;

  constructor(
    private readonly context: SnapshotContext,
    private readonly capture: ChangeCapture,
    private readonly source: ChunkSource<P>,
  ) {
    const stored = context.state?.get(STATE);
    this.work = stored
      ? (JSON.parse(stored) as typeof this.work)
      : { requests: [], progress: { rows: 0 }, isPaused: false };
    this.checks = new TableChecks(context, capture.states, source, {
      onResult: () => this.onSignal(),
      onRepair: ({ table, kind }, difference) => {
        if (difference)
          this.differences.set(qualifiedName(table), {
            ...difference,
            needsExampleRow: capture.states.repairs.lacksColumns(table),
          });
        this.request(table, { kind });
      },
    });
    // A comparison is not stored, so an interrupted repair begins again. Release 0.7 also stored the kind `replacement`.
    const isRepair = ({ kind }: Request) => ["difference", "replacement"].includes(kind ?? "");
    for (const { table } of this.work.requests.filter(isRepair))
      capture.states.suspect(table, { cause: `A repair of ${qualifiedName(table)} was interrupted`, reach: "removed" });
    this.remove(isRepair);
    capture.states.repairs.suspectUnrepaired();
    if (context.tableTopics?.watch) this.startCapture(context.tableTopics);
    this.showProgress();
  }

  /** Whether `advance` waits for the stream to reach a position, which an idle server reports only on request. */
  get needsPosition(): boolean {
    return this.checks.isRunning || this.replay !== undefined;
  }

  /** Notes that a stream starts before the state that a snapshot has read. It marks no commit until it has passed that state. */
  noteReplay(): void {
    this.replay = {};
  }

  private startCapture(topics: TableTopics): void {
    const { states } = this.capture;
    if (this.context.offset?.(this.capture.sourcePartition)) this.replay = {};
    topics.watch!({
      topics: () => states.topicsOfTables(),
      stale: () => (this.replay ? undefined : states.repairs.staleTables()),
      suspect: (name, cause) => states.suspect(name, { cause, reach: "removed" }),
      heirs: () => states.heirs,
      partitioned: () => states.partitioned,
      noteBadRow: (name, message) => states.repairs.noteBadRow(name, message),
    });
  }

  async listen(): Promise<void> {
    const { config } = this.context;
    const key = config["topic.prefix"];
    const kafka = config["signal.enabled.channels"].includes("kafka")
      ? { topic: config["signal.kafka.topic"] ?? `${key}-signal`, key }
      : undefined;
    this.takeSignals =
      (await this.context.openSignals?.({ kafka, onSignal: () => this.onSignal() })) ?? this.takeSignals;
  }

  /** Requests a snapshot of the table. If `after` is given, the rows up to that key have already been written. */
  request(
    { namespace, name }: TableId,
    { filter, kind, after }: Pick<ChunkRequest, "filter" | "kind" | "after"> = {},
  ): void {
    const table = { namespace, name };
    const isSame = (each: Request) => qualifiedName(each.table) === qualifiedName(table) && each.filter === filter;
    const earlier = this.work.requests.find(isSame)?.kind;
    this.remove(isSame);
    this.enqueue({
      table,
      filter,
      kind: earlier === "initial" ? earlier : kind,
      resumesAt: after && { rows: 0, after },
    });
    this.save();
    this.context.log.info(`An incremental snapshot of ${qualifiedName(table)} is requested.`);
  }

  /** Whether the first snapshot has left the table to an incremental one that has not ended. */
  hasInitialRequest(table: TableId): boolean {
    return this.work.requests.some(
      (each) => each.kind === "initial" && qualifiedName(each.table) === qualifiedName(table),
    );
  }

  /** Call it with each batch of the stream, before the batch is yielded. It may insert the rows of a chunk. */
  async observe(batch: SourceItem[]): Promise<void> {
    const hasSignalTable = this.context.config["signal.data.collection"] !== undefined;
    if (this.phase.name !== "holding" && !hasSignalTable) return;
    for (const item of batch.splice(0)) {
      if (item.topic !== undefined && this.phase.name === "holding")
        for (const row of this.phase.window.takeBefore(item)) batch.push(row);
      batch.push(item);
      if (item.topic === undefined) continue;
      if (this.phase.name === "holding") this.phase.window.observe(item);
      if (!hasSignalTable || !isStruct(item.value) || item.value.op !== "c") continue;
      const { schema, db, table } = item.value.source as Record<string, string>;
      if (!this.capture.isSignalTable({ namespace: schema ?? db!, name: table! })) continue;
      const [, type, data] = Object.values(item.value.after as Struct);
      await this.handle(JSON.stringify({ type, data }));
    }
  }

  /**
   * Handles signals, and advances the checks and the first request until they need the stream. Call it between transactions,
   * when all batches so far have been yielded. A `checkpoint` carries only the stream's offset, with which the progress is
   * stored.
   */
  async *advance(checkpoint: Checkpoint, hasReached: (position: P) => boolean): AsyncGenerator<SourceItem[]> {
    const { work, source, replay } = this;
    if (replay && hasReached((replay.until ??= await source.endOfLog()))) {
      this.replay = undefined;
      this.checkpointDueMs = 0;
    }
    if (this.context.tableTopics?.watch && Date.now() >= this.checkpointDueMs) {
      this.checkpointDueMs = Date.now() + IDLE_CHECKPOINT_MS;
      yield [checkpoint];
    }
    for (;;) {
      const signals = this.takeSignals();
      for (const json of signals) await this.handle(json);
      if ((await this.checks.advance(hasReached)) || signals.length > 0) yield [checkpoint];
      const { phase } = this;
      const [request] = work.requests;
      if (request === undefined || work.isPaused) return;
      const awaitsStream = "until" in phase && !hasReached(phase.until);
      if (awaitsStream) return;
      switch (phase.name) {
        case "idle":
          this.phase = { name: "catching-up", until: await source.endOfLog() };
          yield [checkpoint];
          if (this.differenceOf(request)?.hasNewKey) {
            yield [{ ...checkpoint, isBarrier: true }];
            for await (const records of this.differenceOf(request)!.outdatedKeys()) yield [...records, checkpoint];
          }
          break;
        case "catching-up":
          this.phase = { name: "ready" };
          break;
        case "ready":
          if (performance.now() < this.readDueMs || !(await this.readChunk(request))) return;
          // The end of a failed snapshot is stored with an offset, and an idle database would cause no other offset.
          if (work.requests[0] !== request) yield [checkpoint];
          break;
        case "holding":
          this.phase = { name: "ready" };
          if (phase.window.isOutdated) break;
          yield* this.writeChunk(request, phase.window, checkpoint);
      }
    }
  }

  private differenceOf(request: Request) {
    return isWhole(request) ? this.differences.get(qualifiedName(request.table)) : undefined;
  }

  private async *writeChunk(
    request: Request,
    window: ChunkWindow,
    checkpoint: Checkpoint,
  ): AsyncGenerator<SourceItem[]> {
    const [name, difference] = [qualifiedName(request.table), this.differenceOf(request)];
    const records: SourceItem[] = [];
    for (const record of window.records)
      if (request.kind !== "difference" || difference!.needsExampleRow || (await difference!.includes(record))) {
        if (difference) difference.needsExampleRow = false;
        records.push(record);
      }
    this.recordProgress(request, window);
    // A user's snapshot of a capture also removes surplus rows.
    const endsTable = window.chunk.next === undefined && isWhole(request);
    if (this.context.config.capture && !difference && endsTable && request.kind !== "initial")
      this.capture.states.suspect(name, { cause: `${name} was read again`, reach: "removed" });
    yield [...records, checkpoint];
    if (difference === undefined || window.chunk.next !== undefined) return;
    for await (const removals of difference.surplusRows()) {
      // A row that could not be written looks like one that the table no longer has.
      if (this.capture.states.repairs.hasBadRow(name)) break;
      yield [...removals, checkpoint];
    }
    this.differences.delete(name);
    this.showProgress();
    this.capture.states.repairs.noteRepaired(name);
    yield [checkpoint];
  }

  /** Reads the next chunk. Returns false if the read must be tried again later. */
  private async readChunk(request: Request): Promise<boolean> {
    const { source, context, work } = this;
    if (work.progress.after === undefined && isWhole(request)) this.capture.states.noteSnapshotStart(request.table);
    const startedMs = performance.now();
    try {
      const chunk = await source.read({
        rowsMax: context.config["incremental.snapshot.chunk.size"],
        keys: request.kind === "difference" ? this.differenceOf(request)?.keys : undefined,
        ...request,
        ...work.progress,
      });
      if (chunk === undefined) {
        this.readDueMs = performance.now() + REST_PER_ATTEMPT * (performance.now() - startedMs);
        this.postpone(request);
        return false;
      }
      this.lastReadMs = performance.now() - startedMs;
      this.capture.states.repairs.noteChunkRead(qualifiedName(request.table));
      this.phase = { name: "holding", window: new ChunkWindow(chunk), until: await source.endOfLog() };
    } catch (error) {
      // A table that cannot be read must not stop the stream of the others.
      if (errorKindOf(error) !== "config" && errorKindOf(error) !== "data") throw error;
      const exists = (await source.tables()).some((table) => qualifiedName(table) === qualifiedName(request.table));
      context.log[exists && request.kind !== "sample" ? "warn" : "info"](
        `The incremental snapshot of ${qualifiedName(request.table)} has failed after ${work.progress.rows} rows. ${(error as Error).message}`,
      );
      this.abandon((each) => each === request);
      this.differences.delete(qualifiedName(request.table));
      this.save();
    }
    return true;
  }

  private rowsMaxOf({ kind }: Request): number {
    const { config, properties } = this.context;
    const mayGrow =
      kind === "difference" &&
      this.source.locksNoRows === true &&
      properties?.["incremental.snapshot.chunk.size"] === undefined &&
      this.lastReadMs <= GROWING_CHUNKS.readMsMax;
    return mayGrow ? GROWING_CHUNKS.rowsMax : config["incremental.snapshot.chunk.size"];
  }

  private recordProgress(request: Request, { chunk }: ChunkWindow): void {
    const { log } = this.context;
    const rows = this.work.progress.rows + chunk.records.length;
    this.work.progress = {
      rows,
      after: chunk.next,
      rowsMax: rowsAfter(chunk, this.rowsMaxOf(request)),
    };
    if (chunk.next === undefined && isWhole(request) && request.kind !== "difference")
      this.capture.states.noteSnapshotEnd(request.table);
    if (chunk.next === undefined || request.kind === "sample") this.remove((each) => each === request);
    this.save();
    if (chunk.next && Date.now() - this.reportedMs < PROGRESS_EVERY_MS) return;
    this.reportedMs = Date.now();
    log.info(
      `The incremental snapshot of ${qualifiedName(request.table)} ${chunk.next ? "has read" : "is complete, with"} ${rows} rows.`,
    );
  }

  private async handle(json: string): Promise<void> {
    const { log } = this.context;
    let signal: Signal;
    try {
      signal = parseSignal(json);
    } catch (error) {
      return log.warn(`A signal is ignored. ${(error as Error).message}`);
    }
    switch (signal.type) {
      case "execute-snapshot": {
        const tables = (await this.source.tables()).filter((table) => signal.matches(qualifiedName(table)));
        if (tables.length === 0) log.warn("A signal is ignored. Its data-collections match no captured table.");
        for (const table of tables) this.request(table, { filter: signal.filterOf(qualifiedName(table)) });
        return;
      }
      case "stop-snapshot":
        this.abandon(({ table }) => signal.matches(qualifiedName(table)));
        for (const name of this.differences.keys()) if (signal.matches(name)) this.differences.delete(name);
        break;
      case "pause-snapshot":
      case "resume-snapshot":
        this.work.isPaused = signal.type === "pause-snapshot";
        break;
      case "log":
        return log.info(`A signal has the message ${signal.message}.`);
      // Debezium writes its watermarks to the signal table.
      case "snapshot-window-open":
      case "snapshot-window-close":
        return;
    }
    this.save();
    log.info(`After the signal ${signal.type}, ${this.work.requests.length} incremental snapshots remain.`);
  }

  private enqueue(request: Request): void {
    if (this.work.requests.length === 0) this.work.progress = request.resumesAt ?? { rows: 0 };
    this.work.requests.push(request);
  }

  /** Lets the other tables go first. */
  private postpone(request: Request): void {
    if (this.work.requests.length === 1) return;
    // The next start deletes the rows with outdated keys again, and in a copy those can be rows that have been written.
    const resumesAt = this.differenceOf(request)?.hasNewKey ? undefined : this.work.progress;
    this.remove((each) => each === request);
    this.enqueue({ ...request, resumesAt });
    this.save();
  }

  /** A table whose first snapshot has not ended must not count as in sync. */
  private abandon(isAbandoned: (request: Request) => boolean): void {
    for (const { table } of this.work.requests.filter((each) => each.kind === "initial" && isAbandoned(each))) {
      const cause = `The first snapshot of ${qualifiedName(table)} has not been completed`;
      this.capture.states.suspect(table, { cause, reach: "added" });
    }
    this.remove(isAbandoned);
  }

  private remove(isRemoved: (request: Request) => boolean): void {
    const [first] = this.work.requests;
    this.work.requests = this.work.requests.filter((each) => !isRemoved(each));
    if (this.work.requests[0] === first) return;
    this.work.progress = this.work.requests[0]?.resumesAt ?? { rows: 0 };
    this.phase = { name: "idle" };
  }

  private save(): void {
    this.context.state?.set(STATE, JSON.stringify(this.work));
    this.showProgress();
  }

  private showProgress(): void {
    const { requests, progress } = this.work;
    const rows = requests.map(
      ({ table, resumesAt }, index) =>
        [qualifiedName(table), index === 0 ? progress.rows : (resumesAt?.rows ?? 0)] as const,
    );
    // A repair goes on after its snapshot.
    const repairs = [...this.differences.keys()].map((name) => [name, 0] as const);
    const initial = requests.flatMap(({ table, kind }) => (kind === "initial" ? qualifiedName(table) : []));
    this.capture.states.noteRequested(new Map([...repairs, ...rows.reverse()]), initial);
  }
}

/** Whether the request reads all rows of its table. */
function isWhole({ filter, kind }: Request): boolean {
  return filter === undefined && kind !== "sample";
}
