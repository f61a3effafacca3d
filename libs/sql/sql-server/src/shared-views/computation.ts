// The shared graph is one graph of operators in which the leader computes the views of captured tables together. A computation
// is one instance of that graph, with its views ("members") and the "feeds" that read topics into its tables. All of it can be
// discarded, and computed again from the topics. A "cut" is the end offsets of the source topics at one database commit. When
// the inputs of a view have reached a cut, its changes are "staged": collected for the next Kafka transaction.
import { isNativeError } from "node:util/types";
import { createPartitionReaders, type IncomingRecord, type PartitionReaders } from "@moldau/client";
import { type Cut, type GraphTable, type TableEvent, type TableProgress, ViewGraph } from "@moldau/sql";
import { keyErrorOf } from "@moldau/sql-engine";
import type { ScratchStore } from "@moldau/state-store";
import { SILENCE_MS_MAX } from "../captures/capture-watch";
import type { CommitMarks } from "../captures/commit-marks";
import type { NodeSettings } from "../options";
import { Member } from "./member";
import type { Pace } from "./pace";
import { bytesOf, type ViewRecord } from "./published-rows";
import type { SharedView } from "./shared-view";
import { TopicFeed } from "./topic-feed";
import type { InputTopic } from "./topic-watch";
import type { Stage, ViewOutput } from "./view-output";

/** The changes of one view beyond this take several transactions. */
const STAGE_MAX = { records: 128 * 1024, bytes: 32 << 20 };
const FETCH_WAIT_MS = 500;

/** The state has outgrown its budget on the heap. */
export class OverBudget extends Error {}

export interface ComputationServices {
  readonly settings: Pick<NodeSettings, "client" | "viewBudgetPercent">;
  readonly marks: CommitMarks;
  readonly outputs: ReadonlyMap<string, ViewOutput>;
  readonly pace: Pace;
  /** Whether the view has neither failed nor been removed. */
  isRunning(view: SharedView): boolean;
  fail(view: SharedView, error: Error): void;
  publish(): Promise<void>;
  /** A temporary store that the caller closes. */
  scratch(this: void): ScratchStore;
  wake(this: void): void;
}

export class Computation {
  readonly members = new Map<SharedView, Member>();
  readonly feeds = new Map<GraphTable, TopicFeed>();
  /** The tables that have the rows of a shared view, including those that are staged. */
  private readonly derived = new Map<GraphTable, ViewOutput>();
  private readonly graph: ViewGraph;
  /** A group of readers has each partition only once. */
  private readonly readers: { readonly group: PartitionReaders; readonly topics: Set<string> }[] = [];
  /** The members whose faults have yet to be confirmed by a transaction. */
  private readonly staged = new Set<Member>();
  private nowMs = 0;

  /** Without `store`, the state is on the heap, up to `bytesMax`. */
  constructor(
    private readonly state: { readonly store?: ScratchStore | undefined; readonly bytesMax: number },
    private readonly services: ComputationServices,
  ) {
    this.graph = new ViewGraph({
      store: state.store,
      budgetScale: (services.settings.viewBudgetPercent ?? 100) / 100,
      keyErrorOf,
    });
  }

  /** `topics` has the sources that are not shared views. Call `connect` after the last one. @throws SqlError */
  add(view: SharedView, topics: ReadonlyMap<string, InputTopic>): void {
    const { outputs } = this.services;
    const { query, options } = view;
    const output = outputs.get(query.sink.topic)!;
    const computed = this.graph.add(options.plan(output.stored.positions), query.sink, options);
    for (const table of computed.tables) {
      const { topic } = table.source;
      if (!topics.has(topic)) this.derived.set(table, outputs.get(topic)!);
      else if (!this.feeds.has(table)) this.feeds.set(table, this.feedOf(table, topics.get(topic)!));
    }
    const feeds = computed.tables.flatMap((table) => this.feeds.get(table) ?? []);
    const upstream = computed.tables.flatMap((table) => this.derived.get(table) ?? []);
    this.members.set(view, new Member(view, computed, output, { feeds, upstream }));
  }

  /** Gives the tables the columns that new views need. */
  async connect(): Promise<void> {
    for (const feed of this.feeds.values()) feed.onFields();
    for (const [table, output] of this.derived) {
      if (table.isComplete) continue;
      const use = (event: TableEvent) => (table.isRead ? table.fill(event) : table.apply(event));
      await this.guarded(table, async () => {
        await this.derive(table, output.rows.all(), use);
        await this.derive(table, output.held?.records ?? [], use);
        table.complete();
      });
    }
  }

  /** Removes these views, and those whose input has changes that will not be published. */
  async remove(isUnwanted: (member: Member) => boolean): Promise<void> {
    const isGone = (member: Member): boolean =>
      this.isLost(member) || isUnwanted(member) || this.writersOf(member).some((each) => each.pending && isGone(each));
    for (const member of [...this.members.values()].filter(isGone)) {
      member.end();
      member.computed.cancel();
      this.members.delete(member.view);
      await this.services.pace.exhaust(this.graph.remove(member.computed));
    }
    const tables = new Set(this.graph.tables);
    for (const table of this.derived.keys()) if (!tables.has(table)) this.derived.delete(table);
    for (const [table, feed] of this.feeds) {
      if (tables.has(table)) continue;
      feed.close();
      this.feeds.delete(table);
    }
  }

  /** Ends the work of the views that have been removed, also in the middle of a step. */
  cancelRemoved(): void {
    for (const { view, computed } of this.members.values()) if (!this.services.isRunning(view)) computed.cancel();
  }

  /** The tables and the views for a round of the scheduler. */
  outline() {
    const views = new Set<Member>();
    const visit = (member: Member): void => {
      if (views.has(member)) return;
      this.writersOf(member).forEach(visit);
      views.add(member);
    };
    this.members.forEach(visit);
    this.nowMs = Math.max(this.nowMs, Date.now());
    const tables = [...this.feeds.values()].map(({ progress }) => progress);
    return { tables, views: [...views], isLost: (member: Member) => this.isLost(member) };
  }

  /** Applies some records of the first table that has any. Returns whether there were any. @throws OverBudget */
  async apply(tables: readonly TableProgress[]): Promise<boolean> {
    this.checkState();
    const feeds = [...this.feeds.values()].sort((a, b) => tables.indexOf(a.progress) - tables.indexOf(b.progress));
    for (const feed of feeds) if (await this.guarded(feed.table, () => feed.step())) return true;
    for (const feed of feeds) if (await this.guarded(feed.table, () => feed.fill())) return true;
    return false;
  }

  /** The topics that have records after their targets, or have no target yet. */
  async changedTopics(): Promise<string[]> {
    const topics = [];
    for (const feed of this.feeds.values())
      if (await this.guarded(feed.table, () => feed.needsCut)) topics.push(feed.topic);
    return topics;
  }

  /** Builds a view until the next pause is due. Returns whether it is built. @throws OverBudget */
  build({ view, computed }: Member): boolean {
    let isBuilt = false;
    try {
      do isBuilt = computed.build(this.nowMs);
      while (!isBuilt && !this.services.pace.isDue);
    } catch (error) {
      this.services.fail(view, error as Error);
      return false;
    }
    this.checkState();
    return isBuilt;
  }

  /**
   * Stages the changes of a view, and passes them to the views that read it. A stage that grows too large is published early,
   * without a cut. Returns false if it has stopped at `untilMs`. @throws OverBudget
   */
  async stage(member: Member, cut: Cut, untilMs: number): Promise<boolean> {
    const { services } = this;
    const { view, output, computed } = member;
    if (!member.pending) this.begin(member);
    [output.stage, output.held] = [output.held ?? this.newStage(member), undefined];
    while (await this.stageNext(member)) {
      this.checkState();
      if (exceedLimit([output.stage])) await services.publish().then(() => (output.stage = this.newStage(member)));
      if (services.pace.isDue) await services.pace.pause();
      if (!member.isDetached || performance.now() < untilMs) continue;
      [output.stage, output.held] = [undefined, output.stage];
      return false;
    }
    member.end();
    if (this.isLost(member)) return true;
    output.stage.cut = cut;
    member.headers = [];
    view.options.onFaults(computed.faults, false);
    this.staged.add(member);
    if (exceedLimit([...services.outputs.values()].flatMap(({ stage }) => stage ?? []))) await services.publish();
    return true;
  }

  async publish(): Promise<void> {
    await this.services.publish();
    for (const member of this.staged)
      if (!this.isLost(member)) member.view.options.onFaults(member.computed.faults, true);
    this.staged.clear();
  }

  async close(): Promise<void> {
    for (const member of this.members.values()) member.end();
    this.state.store?.close();
    await Promise.all(this.readers.map(({ group }) => group.close()));
  }

  private begin(member: Member): void {
    // The views of one transaction have the same NOW().
    if (this.staged.size === 0) this.nowMs = Math.max(this.nowMs, Date.now());
    // A first result that was given up still has the scratch store.
    if (member.phase !== "published") for (const other of this.members.values()) other.end();
    member.begin(this.nowMs, this.services.scratch);
  }

  private newStage(member: Member): Stage {
    return {
      records: [],
      bytes: 0,
      headers: member.headers,
      positions: member.pendingPositions,
      cut: undefined,
      isWithdrawn: () => this.isLost(member),
      onRejected: (error) => this.reject(member.view, error),
    };
  }

  /** Adds the next records of the pending result to the stage. Returns false at its end, and if the view is lost. */
  private async stageNext(member: Member): Promise<boolean> {
    const { view, output } = member;
    if (this.isLost(member)) return false;
    const next = await attempt(async () => {
      const result = member.pending!.next();
      if (!result.done && result.value.length > 0)
        await output.current!.codec.learn(result.value.find(({ value }) => value) ?? result.value[0]!);
      return result;
    });
    if (isNativeError(next)) this.services.fail(view, next);
    if (isNativeError(next) || next.done) return false;
    const stage = output.stage!;
    for (const record of next.value) {
      stage.records.push(record);
      stage.bytes += record.key.length + (record.value?.length ?? 0);
    }
    for (const [table, writer] of next.value.length > 0 ? this.derived : []) {
      if (writer !== output) continue;
      await this.guarded(table, () => this.derive(table, next.value, (event) => table.apply(event)));
      for (const reader of this.readersOf(table))
        reader.onRecords([{ headers: [...stage.headers] }], next.value.length);
    }
    return true;
  }

  private reject(view: SharedView, cause: Error): void {
    const error = new Error(`The view cannot be written to topic ${view.query.sink.topic}: ${cause.message}`, {
      cause,
    });
    this.services.fail(view, error);
  }

  /** Passes the records of a shared view to a table that reads it, as if they came from its topic. */
  private async derive(
    table: GraphTable,
    records: Iterable<ViewRecord>,
    use: (event: TableEvent) => Iterable<void> | undefined,
  ): Promise<void> {
    const { pace } = this.services;
    const { topic, end: offset } = this.derived.get(table)!;
    let count = 0;
    for (const { key, value, timestampMs } of records) {
      const bytes = { key: bytesOf(key), value: value === null ? null : bytesOf(value) };
      const event = table.decode({ topic, partition: 0, offset, timestampMs, headers: [], ...bytes });
      const work = use(event instanceof Promise ? await event : event);
      if (work) await pace.exhaust(work);
      if (++count % 256 === 0 && pace.isDue) await pace.pause();
    }
  }

  /** An error of a table stops only the views that read it. */
  private async guarded<T>(table: GraphTable, work: () => T | Promise<T>): Promise<T | undefined> {
    const readers = this.readersOf(table);
    if (!readers.some(({ view }) => this.services.isRunning(view))) return undefined;
    const result = await attempt(work);
    if (!isNativeError(result)) return result;
    this.services.pace.signal.throwIfAborted();
    for (const { view } of readers) this.services.fail(view, result);
    return undefined;
  }

  private checkState(): void {
    const { store, bytesMax } = this.state;
    if (store?.failure) throw store.failure;
    if (store === undefined && this.graph.bytes > bytesMax) throw new OverBudget();
  }

  /** Whether the view, or a shared view that it reads, has failed or been removed. */
  private isLost(member: Member): boolean {
    return !this.services.isRunning(member.view) || this.writersOf(member).some((writer) => this.isLost(writer));
  }

  private writersOf({ inputs: { upstream } }: Member): Member[] {
    return upstream.length === 0 ? [] : [...this.members.values()].filter(({ output }) => upstream.includes(output));
  }

  private readersOf(table: GraphTable): Member[] {
    return [...this.members.values()].filter(({ computed }) => computed.tables.includes(table));
  }

  private feedOf(table: GraphTable, described: InputTopic): TopicFeed {
    const { marks, pace, wake } = this.services;
    const { topic } = table.source;
    return new TopicFeed(table, described, {
      pace,
      wake,
      open: () => this.open(topic, described),
      onRecords: (records: readonly IncomingRecord[]) => {
        for (const member of this.readersOf(table)) member.onRecords(records);
      },
      isSilent: () => (marks.markOf(topic)?.ageMs ?? 0) > SILENCE_MS_MAX,
    });
  }

  private open(topic: string, { topicId, start }: InputTopic) {
    const { settings, wake } = this.services;
    const options = {
      ...settings.client,
      isolation: "read_committed",
      maxWaitMs: FETCH_WAIT_MS,
      onReadable: wake,
    } as const;
    if (this.readers.every(({ topics }) => topics.has(topic)))
      this.readers.push({ group: createPartitionReaders(options), topics: new Set() });
    const { group, topics } = this.readers.find((each) => !each.topics.has(topic))!;
    const reader = group.open({ topic, partition: 0, offset: start, topicId });
    topics.add(topic);
    const close = (): void => {
      reader.close();
      topics.delete(topic);
    };
    return { reader, close };
  }
}

function exceedLimit(stages: readonly Stage[]): boolean {
  const sum = (of: (stage: Stage) => number) => stages.reduce((total, stage) => total + of(stage), 0);
  return sum(({ records }) => records.length) > STAGE_MAX.records || sum(({ bytes }) => bytes) > STAGE_MAX.bytes;
}

/** Returns an error instead of throwing it. */
async function attempt<T>(work: () => T | Promise<T>): Promise<T | Error> {
  try {
    return await work();
  } catch (error) {
    return isNativeError(error) ? error : new Error(String(error));
  }
}
