// Runs the shared graph, in which the leader (its "owner") computes the views of captured tables together. A "cut" is the end
// offsets of the source topics at one database commit, which a capture publishes as a commit mark. A "feed" applies a topic to a
// table up to its target cut, and an "output" is the topic of a view. After it has fenced the former owner, it repeats these steps:
//
//   reconcile   open the topics of new views, and add and remove views
//   cut         take the latest commit marks
//   advance     apply records up to that cut; a table that takes too long is left behind with its target
//   commit      publish the views whose tables are all at one cut, in one transaction
//   rest        wait for records, and keep the distance between two transactions
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import { timerMs } from "@moldau/base";
import { Condition } from "@moldau/services-kit";
import type { RegistryPort } from "@moldau/sql-engine";
import { ScratchStore } from "@moldau/state-store";
import { CommitCuts } from "../captures/commit-cuts";
import type { CommitMarks } from "../captures/commit-marks";
import type { CommandStore } from "../commands/command-store";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import { OutdatedView } from "../persistent/outdated-views";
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
import { type Cut, ViewOutput } from "./view-output";

/** The default minimum time between transactions, because a transaction costs more than a few changes do. */
const COMMIT_INTERVAL_MS = 200;
/** Fetching resumes this long before the next cut. */
const FETCH_LEAD_MS = 15;
/** How long the views of other tables wait for a table that has not reached the cut. */
const PATIENCE_MS = 500;
/** Conditions on NOW() are evaluated this often. */
const TICK_MS = 1_000;
/** Views that are created together start together, so that their tables are read once. */
const GATHER = { quietMs: 200, msMax: 2_000 };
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
  private readonly stopping = new AbortController();
  private readonly pace = new Pace(this.stopping.signal);
  private readonly cuts: CommitCuts;
  private readonly directory: string;
  private readonly budgetBytes: number;
  private readonly published: ScratchStore;
  private computation: Computation | undefined;
  private isOnDisk = false;
  private cut: Cut = { number: 0, ends: new Map() };
  private readonly opening = new Set<ViewOutput>();
  /** The outputs whose rows cannot be trusted. */
  private readonly discarded = new WeakSet<ViewOutput>();
  /** The last stable offsets of the sources, as of the last check. */
  private ends = new Map<string, number>();
  private readonly news = new Condition();
  /** `wake` sets both flags. `hasNews` is cleared at the start of each round, and `hasRecords` before each step. */
  private hasNews = false;
  private hasRecords = false;
  /** The views that wait to start together: when the first and the last one arrived, and their number. */
  private gathering: { firstMs: number; lastMs: number; count: number } | undefined;
  /** The time since which a table has been behind its target. It is undefined if no table is behind. */
  private behindSinceMs: number | undefined;
  private patienceMs = PATIENCE_MS;
  private outputCount = 0;

  constructor(private readonly services: OwnerServices) {
    const { settings, store, marks, beforeCommit } = services;
    this.cuts = new CommitCuts(marks, () => store);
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

  progressOf(view: SharedView): ViewProgress {
    const member = this.computation?.members.get(view);
    const feeds = member?.inputs.feeds ?? [];
    const positions = member?.positions() ?? this.outputs.get(view.query.sink.topic)?.positions;
    let lag = 0;
    for (const { topic } of view.query.sources) {
      if (member?.inputs.upstream.some((output) => output.topic === topic)) continue;
      const end = Math.max(this.ends.get(topic) ?? 0, feeds.find((feed) => feed.topic === topic)?.endOffset ?? 0);
      lag += Math.max(0, end - (positions?.get(topic) ?? 0));
    }
    return { lag, hasCaughtUp: member?.phase === "published", outage: feeds.find(({ outage }) => outage)?.outage };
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
        if (computation) {
          await this.takeCut(computation);
          await this.advance(computation);
          await computation.commit(this.cut);
        } else await this.publisher.publish();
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
    if (this.hasGathered(startable.length)) await this.start(startable);
    return this.computation;
  }

  /** Whether the waiting views should start now, because no more have arrived for a while, or the first has waited long enough. */
  private hasGathered(count: number): boolean {
    const nowMs = performance.now();
    const gathering = (this.gathering ??= { firstMs: nowMs, lastMs: nowMs, count });
    if (count > gathering.count || this.opening.size > 0) Object.assign(gathering, { lastMs: nowMs, count });
    const isDue = nowMs >= Math.min(gathering.lastMs + GATHER.quietMs, gathering.firstMs + GATHER.msMax);
    if (isDue || count === 0) this.gathering = undefined;
    return isDue && count > 0;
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

  private async takeCut(computation: Computation): Promise<void> {
    const feeds = [...computation.feeds.values()];
    const topics = [...new Set(feeds.map(({ topic }) => topic))];
    const found = await this.cuts
      .endsOf(topics, await computation.changedTopics())
      .catch(async ({ message }: Error) => {
        this.services.settings.log("warn", `the next commit of the views is unknown: ${message}`);
        await this.sleep(TICK_MS);
        return new Map<string, number | undefined>();
      });
    const before = this.cut;
    const ends = new Map<string, number>();
    for (const topic of topics) {
      const end = (found.has(topic) ? found : before.ends).get(topic);
      if (end !== undefined) ends.set(topic, end);
    }
    if ([...ends].some(([topic, end]) => before.ends.get(topic) !== end))
      this.cut = { number: before.number + 1, ends };
    for (const feed of feeds) feed.aimAt(this.cut);
  }

  /** Applies records until all tables have reached their targets, none arrive, or the time of this round is up. */
  private async advance(computation: Computation): Promise<void> {
    const startMs = performance.now();
    const deadlineMs = startMs + this.patienceMs;
    while (performance.now() < deadlineMs) {
      this.hasRecords = false;
      const hasStepped = await computation.step();
      if (!hasStepped && !this.isBehind) break;
      if (!hasStepped)
        await this.news.until(() => this.hasRecords, Math.min(PATIENCE_MS, deadlineMs - performance.now()));
      if (!hasStepped && !this.hasRecords) break;
      if (this.pace.isDue) await this.pace.pause();
    }
    // While a table was behind, the others have moved on. After it catches up, the next round therefore waits longer. Otherwise a
    // view that reads a slow and a fast table would never find both at one cut.
    const behindMs = this.isBehind ? 0 : performance.now() - (this.behindSinceMs ?? Infinity);
    this.patienceMs = Math.max(PATIENCE_MS, 4 * behindMs);
    this.behindSinceMs = this.isBehind ? (this.behindSinceMs ?? startMs) : undefined;
    this.hasNews ||= this.patienceMs > PATIENCE_MS || performance.now() >= deadlineMs;
  }

  private get isBehind(): boolean {
    return [...(this.computation?.feeds.values() ?? [])].some(({ remaining }) => remaining > 0);
  }

  private async rest(): Promise<void> {
    const { settings } = this.services;
    const isIdle = !this.isBehind && ((await this.computation?.changedTopics()) ?? []).length === 0;
    if (isIdle) await this.news.until(() => this.hasNews, this.gathering ? GATHER.quietMs / 4 : TICK_MS);
    const intervalMs = settings.runtime?.commitIntervalMs ?? COMMIT_INTERVAL_MS;
    const waitMs = this.isBehind ? 0 : this.publisher.beganMs + intervalMs - performance.now();
    if (waitMs > 2 * FETCH_LEAD_MS)
      await this.sleepWithoutFetching(waitMs - FETCH_LEAD_MS).then(() => this.sleep(FETCH_LEAD_MS));
    else await (waitMs > 0 ? this.sleep(waitMs) : this.pace.pause());
  }

  /** A fetch for each commit of a database would cost more than its changes do. Views with changelogs need each mark at once. */
  private async sleepWithoutFetching(ms: number): Promise<void> {
    const { store, marks } = this.services;
    const hasLockstep = [...store.state.queries.values()].some(
      ({ sink: { view } }) => view?.followsCommits && !view.isShared,
    );
    const readers = [...(this.computation?.feeds.values() ?? []), ...(hasLockstep ? [] : [marks])];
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
