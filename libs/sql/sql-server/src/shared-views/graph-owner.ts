// Runs the shared graph, in which the leader (its "owner") computes the views of captured tables together. A "cut" is the end
// offsets of the source topics at one database commit, which a capture publishes as a commit mark. A "feed" applies a topic to a
// table up to its target cut, and an "output" is the topic of a view. After it has fenced the former owner, it repeats these steps:
//
//   reconcile   open the topics of new views, and add and remove views
//   round       perform the steps that `CommitScheduler` decides on, which end with one transaction for all views
//   rest        wait for records, and keep the distance between two transactions
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import { timerMs } from "@moldau/base";
import { Condition } from "@moldau/services-kit";
import { CommitScheduler, Gathering, type Outcome, type Step, TICK_MS } from "@moldau/sql";
import type { RegistryPort } from "@moldau/sql-engine";
import { ScratchStore } from "@moldau/state-store";
import { CommitCuts } from "../captures/commit-cuts";
import type { CommitMarks } from "../captures/commit-marks";
import type { CommandStore } from "../commands/command-store";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import { OutdatedView } from "../persistent/outdated-views";
import { noteBuilding } from "../tune-heap";
import { Computation, OverBudget } from "./computation";
import type { Member } from "./member";
import { Pace } from "./pace";
import { PublishedRows } from "./published-rows";
import { Publisher } from "./publisher";
import type { SharedView, ViewProgress } from "./shared-view";
import {
  inputsOf,
  objectionTo,
  offsetsOf,
  requireCompaction,
  requireSharedSources,
  shapesOf,
  topicsOf,
} from "./topic-watch";
import { ViewOutput } from "./view-output";

/** The default minimum time between transactions, because a transaction costs more than a few changes do. */
const COMMIT_INTERVAL_MS = 200;
/** Fetching resumes this long before the next cut. */
const FETCH_LEAD_MS = 15;
const TOPIC_CHECK_MS = 3_000;
const POLICY_CHECK_MS = 60_000;
const HEAP_SHARE = 0.5;
/** How the memory budget is divided among the graph's state, the published rows, and the keys of a view's first result. */
const SHARES = { graph: 0.75, published: 0.2, keys: 0.05 };

export interface OwnerServices {
  readonly settings: NodeSettings;
  readonly store: CommandStore;
  readonly marks: CommitMarks;
  readonly registry: RegistryPort | undefined;
  /** The views that have neither failed nor been removed. */
  readonly views: ReadonlySet<SharedView>;
  fail(this: void, view: SharedView, error: Error): void;
  beforeCommit(this: void): Promise<void>;
  onPublished(): void;
}

export class GraphOwner {
  /** The outputs by their topics. */
  readonly outputs = new Map<string, ViewOutput>();
  /** Resolves with the error that has stopped the graph, or with undefined after `close`. */
  readonly ended: Promise<Error | undefined>;
  readonly publisher: Publisher;
  readonly startMs = performance.now();
  private readonly stopping = new AbortController();
  private readonly pace = new Pace(this.stopping.signal);
  private readonly cuts: CommitCuts;
  private readonly directory: string;
  private readonly budgetBytes: number;
  private readonly published: ScratchStore;
  private computation: Computation | undefined;
  private isOnDisk = false;
  private readonly scheduler = new CommitScheduler<Member>();
  private readonly gathering = new Gathering();
  private readonly opening = new Set<ViewOutput>();
  /** The outputs whose rows cannot be trusted. */
  private readonly discarded = new WeakSet<ViewOutput>();
  /** The last stable offsets of the sources, as of the last check. */
  private ends = new Map<string, number>();
  private readonly news = new Condition();
  /** `wake` sets both flags. `hasNews` is cleared at the start of each round, and `hasRecords` before each step. */
  private hasNews = false;
  private hasRecords = false;
  private outputCount = 0;

  constructor(private readonly services: OwnerServices) {
    const { settings, store, marks, beforeCommit } = services;
    this.cuts = new CommitCuts(marks, store.admin);
    this.directory = join(settings.stateDir, `${settings.prefix}views`);
    this.budgetBytes = settings.viewMemoryBytes ?? HEAP_SHARE * getHeapStatistics().heap_size_limit;
    this.published = this.scratch("published");
    const { outputs, pace } = this;
    const untilLeader = async (): Promise<void> => {
      while (!store.election.isLeader) await this.sleep(settings.heartbeatIntervalMs);
    };
    this.publisher = new Publisher({
      settings,
      outputs,
      pace,
      untilLeader,
      beforeCommit,
      checkTopics: () => this.checkTopics(),
    });
    this.ended = this.run()
      .catch((error: Error) => (pace.signal.aborted ? undefined : error))
      .finally(() => this.release());
  }

  readonly wake = (): void => {
    this.hasNews = this.hasRecords = true;
    this.news.notify();
  };

  /** Call it when views have been added, paused or removed. */
  onChanged(): void {
    this.computation?.cancelRemoved();
    this.wake();
  }

  progressOf(view: SharedView): ViewProgress {
    const member = this.computation?.members.get(view);
    const outage = member?.inputs.feeds.find((feed) => feed.outage)?.outage;
    return { lag: this.lagOf(view.query), hasCaughtUp: member?.phase === "published", outage };
  }

  /** The records after the published positions of a view, and of the views that it reads. */
  private lagOf({ sink, sources }: StoredQuery, visited = new Set<string>()): number {
    const positions = this.outputs.get(sink.topic)?.positions;
    const feeds = [...(this.computation?.feeds.values() ?? [])];
    let lag = 0;
    visited.add(sink.topic);
    for (const { topic } of sources.filter((each) => !visited.has(each.topic))) {
      const writer = this.outputs.get(topic);
      const ends = writer
        ? [writer.end]
        : [
            this.ends.get(topic),
            this.services.marks.markOf(topic)?.ends[0],
            feeds.find((each) => each.topic === topic)?.endOffset,
          ];
      lag += Math.max(0, ...ends.map((end = 0) => end - (positions?.get(topic) ?? 0)));
      if (writer?.current && !visited.has(topic)) lag += this.lagOf(writer.current.query, visited);
    }
    return lag;
  }

  async close(): Promise<void> {
    this.stopping.abort();
    this.wake();
    await this.publisher.close();
    await this.ended;
  }

  private async run(): Promise<never> {
    rmSync(this.directory, { recursive: true, force: true });
    await this.publisher.fence();
    void this.watchTopics().catch(() => undefined);
    for (;;) {
      this.hasNews = false;
      try {
        const computation = await this.reconcile();
        noteBuilding(!this.isOnDisk && !!computation?.members.values().some(({ phase }) => phase !== "published"));
        await (computation ? this.runRound(computation) : this.publisher.publish());
        this.services.onPublished();
        await this.rest();
      } catch (error) {
        if (!(error instanceof OverBudget)) throw error;
        await this.moveToDisk();
      }
    }
  }

  private async release(): Promise<void> {
    this.stopping.abort();
    noteBuilding(false);
    for (const { rows } of this.outputs.values()) rows.isClosed = true;
    this.outputs.clear();
    this.published.close();
    await Promise.all([this.publisher.close(), this.computation?.close()]);
    this.computation = undefined;
  }

  private async moveToDisk(): Promise<void> {
    const mebibytes = Math.round(this.budgetBytes / 2 ** 20);
    this.services.settings.log(
      "info",
      `the state of the views exceeds ${mebibytes} MiB (moldau.views.memory.bytes), so it is built again on disk`,
    );
    for (const output of this.outputs.values()) output.stage = undefined;
    await this.computation!.close();
    this.computation = undefined;
    this.isOnDisk = true;
  }

  /** Makes the outputs and the computation match the stored views. Returns the computation, if it has any views. */
  private async reconcile(): Promise<Computation | undefined> {
    const { store, views } = this.services;
    if (this.published.failure) throw this.published.failure;
    const shared = new Map<string, StoredQuery>();
    for (const query of store.state.queries.values())
      if (query.sink.view?.isShared) shared.set(query.sink.topic, query);
    // An output stays valid for its first query, and for one that has replaced it (which has a generation), but not after a
    // drop.
    const isCurrent = (output: ViewOutput): boolean => {
      const query = shared.get(output.topic);
      return (
        !this.discarded.has(output) &&
        (query?.id === output.firstQuery.id || query?.sink.view!.generation !== undefined)
      );
    };
    const hasOtherInputs = ({ inputs, output }: Member): boolean =>
      ![output, ...inputs.upstream].every(isCurrent) || inputs.feeds.some(({ topic }) => shared.has(topic));
    await this.computation?.remove((member) => member.view.isPaused || hasOtherInputs(member));
    if (this.computation?.members.size === 0) {
      await this.computation.close();
      [this.computation, this.isOnDisk] = [undefined, false];
    }
    for (const output of this.outputs.values())
      if (!isCurrent(output) && !this.opening.has(output)) await this.drop(output);
    for (const view of views) if (shared.get(view.query.sink.topic)?.id === view.query.id) this.open(view);
    const isOpen = (topic: string): boolean => this.outputs.get(topic)?.current?.query.id === shared.get(topic)?.id;
    const startable = [...views].filter(
      (view) =>
        !view.isPaused &&
        !this.computation?.members.has(view) &&
        shared.get(view.query.sink.topic)?.id === view.query.id &&
        topicsOf(view.query).every(isOpen),
    );
    // A statement that creates a view can take longer than the pause that ends a gathering.
    const waiting = { count: startable.length, expectsMore: this.opening.size > 0 || store.isChanging };
    if (this.gathering.isComplete(waiting, performance.now())) await this.start(startable);
    return this.computation;
  }

  /** Loads the view's topic beside the work of the other views. */
  private open(view: SharedView): void {
    const { store, registry, fail } = this.services;
    const { query } = view;
    const created = () =>
      new ViewOutput(query, new PublishedRows(this.published, this.outputCount++), {
        admin: store.admin,
        registry,
        pace: this.pace,
      });
    const output = this.outputs.get(query.sink.topic) ?? created();
    if (output.current?.query.id === query.id || this.opening.has(output)) return;
    this.outputs.set(output.topic, output);
    this.opening.add(output);
    void output
      .open(query)
      .catch((error: Error) => {
        this.discarded.add(output);
        if (!this.pace.signal.aborted) fail(view, error);
      })
      .finally(() => {
        this.opening.delete(output);
        this.wake();
      });
  }

  private async drop({ topic, rows }: ViewOutput): Promise<void> {
    this.outputs.delete(topic);
    rows.isClosed = true;
    await this.pace.exhaust(rows.clear());
  }

  private async start(views: readonly SharedView[]): Promise<void> {
    const { settings, store, marks, fail } = this.services;
    const { outputs, pace, wake } = this;
    const inputs = await Promise.allSettled(
      views.map(({ query }) =>
        inputsOf(
          store.admin,
          query,
          query.sources.flatMap(({ topic }) => (outputs.has(topic) ? [] : topic)),
        ),
      ),
    );
    pace.signal.throwIfAborted();
    const computation = (this.computation ??= new Computation(
      { store: this.isOnDisk ? this.scratch("graph") : undefined, bytesMax: SHARES.graph * this.budgetBytes },
      {
        ...{ settings, marks, outputs, pace, wake, fail },
        isRunning: (view) => this.services.views.has(view),
        publish: () => this.publisher.publish(),
        scratch: () => this.scratch("keys"),
      },
    ));
    for (const [index, view] of views.entries()) {
      const found = inputs[index]!;
      try {
        if (found.status === "rejected") throw found.reason;
        requireSharedSources(view.query, store.state.catalog);
        computation.add(view, found.value);
      } catch (error) {
        fail(view, error as Error);
      }
    }
    await computation.connect();
  }

  private async runRound(computation: Computation): Promise<void> {
    const round = this.scheduler.round(computation.outline(), performance.now());
    for (let next = round.next(); !next.done;) {
      const outcome = await this.perform(next.value, computation);
      if (this.pace.isDue) await this.pace.pause();
      next = round.next({ ...outcome, nowMs: performance.now() });
    }
  }

  private async perform(step: Step<Member>, computation: Computation): Promise<Omit<Outcome, "nowMs">> {
    switch (step.kind) {
      case "findEnds":
        return { isDone: true, ends: await this.findEnds(step.topics, computation) };
      case "apply":
        this.hasRecords = false;
        return { isDone: !(await computation.apply(step.tables)) };
      case "awaitRecords":
        await this.news.until(() => this.hasRecords, step.waitMs);
        return { isDone: this.hasRecords };
      case "build":
        return { isDone: computation.build(step.view) };
      case "stage":
        return { isDone: await computation.stage(step.view, step.cut, step.untilMs) };
      case "publish":
        await computation.publish();
        return { isDone: true };
    }
  }

  private async findEnds(topics: readonly string[], computation: Computation): Promise<Outcome["ends"]> {
    return this.cuts.endsOf(topics, await computation.changedTopics()).catch(async ({ message }: Error) => {
      this.services.settings.log("warn", `the next commit of the views is unknown: ${message}`);
      await this.sleep(TICK_MS);
      return undefined;
    });
  }

  private async rest(): Promise<void> {
    const { settings } = this.services;
    const { hasWork, needsRound } = this.computation ? this.scheduler : { hasWork: false, needsRound: false };
    const isIdle = !hasWork && !needsRound && ((await this.computation?.changedTopics()) ?? []).length === 0;
    if (isIdle) await this.news.until(() => this.hasNews, this.gathering.checkMs ?? TICK_MS);
    const intervalMs = settings.runtime?.commitIntervalMs ?? COMMIT_INTERVAL_MS;
    const waitMs = hasWork ? 0 : this.publisher.beganMs + intervalMs - performance.now();
    if (waitMs > 2 * FETCH_LEAD_MS)
      await this.sleepWithoutFetching(waitMs - FETCH_LEAD_MS).then(() => this.sleep(FETCH_LEAD_MS));
    else await (waitMs > 0 ? this.sleep(waitMs) : this.pace.pause());
  }

  /** A fetch for each commit of a database would cost more than its changes do. */
  private async sleepWithoutFetching(ms: number): Promise<void> {
    const readers = [...(this.computation?.feeds.values() ?? []), this.services.marks];
    for (const reader of readers) reader.setPaused(true);
    await this.sleep(ms).finally(() => readers.forEach((reader) => reader.setPaused(false)));
  }

  private async watchTopics(): Promise<never> {
    const { store, views, settings, fail } = this.services;
    for (let sincePolicyMs = 0; ; sincePolicyMs = (sincePolicyMs + TOPIC_CHECK_MS) % POLICY_CHECK_MS) {
      await this.sleep(TOPIC_CHECK_MS);
      const onError = ({ message }: Error) =>
        settings.log("debug", `cannot check the topics of the views, and will retry: ${message}`);
      await this.checkTopics().catch(onError);
      for (const view of sincePolicyMs === 0 ? [...views] : [])
        await requireCompaction(store.admin, view.query).catch((error: Error) =>
          error instanceof OutdatedView ? fail(view, error) : onError(error),
        );
    }
  }

  private async checkTopics(): Promise<void> {
    const { store, fail } = this.services;
    const views = [...this.services.views];
    const outputs = [...this.outputs.values()].filter(({ current }) => current);
    const knownIds = new Map([
      ...[...(this.computation?.feeds.values() ?? [])].map(
        ({ topic, described }) => [topic, described.topicId] as const,
      ),
      ...outputs.map(({ topic, topicId }) => [topic, topicId] as const),
    ]);
    if (views.length === 0) return;
    const shapes = await shapesOf(
      store.admin,
      views.flatMap(({ query }) => topicsOf(query)),
    );
    for (const view of views) {
      const objection = objectionTo(view.query, shapes, knownIds);
      const output = outputs.find(({ topic }) => topic === view.query.sink.topic);
      if (output && shapes.get(output.topic)?.topicId !== output.topicId) this.discarded.add(output);
      if (objection) fail(view, objection);
    }
    const sources = views.flatMap(({ query }) =>
      query.sources.flatMap(({ topic }) => (shapes.has(topic) ? topic : [])),
    );
    this.ends = await offsetsOf(store.admin, sources, "latest");
  }

  private scratch(name: keyof typeof SHARES): ScratchStore {
    // On disk, the graph's share is only a cache of writes.
    return new ScratchStore({
      path: join(this.directory, `${name}.sqlite`),
      bytesMax: (SHARES[name] * this.budgetBytes) / (name === "graph" ? 2 : 1),
    });
  }

  private sleep(ms: number): Promise<void> {
    return delay(timerMs(ms), undefined, { signal: this.pace.signal });
  }
}
