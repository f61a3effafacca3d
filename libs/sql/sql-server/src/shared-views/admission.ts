// The shared graph is one graph of operators in which the leader computes the views of captured tables together. It has no
// changelogs, so it must be able to compute a view again from the topics alone. This file decides whether a new view can run in
// it, and periodically moves the existing views that qualify.
import { hasCode, KafkaError, readCleanupPolicy, timerMs } from "@moldau/base";
import { commandOf, quoteName, type Source, type ViewPlan } from "@moldau/sql";
import { type TopologyOptions, viewPlanOf } from "@moldau/sql-engine";
import type { CommitMarks } from "../captures/commit-marks";
import type { CommandStore } from "../commands/command-store";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import type { Incidents } from "../persistent/incidents";
import { describeExisting } from "../persistent/start-offsets";

const CHECK_MS = 10_000;
/** In the graph, a view gets the rows of another view before they are written to a topic, so these columns are not known yet. */
const RECORD_COLUMNS = ["ROWTIME", "ROWPARTITION", "ROWOFFSET"];

interface Candidate {
  readonly plan: Pick<ViewPlan, "uses">;
  readonly sources: readonly Source[];
  /** The view's own topic, if it exists. */
  readonly topic?: string | undefined;
}

export class Admission {
  private readonly timer = setInterval(() => this.startMove(), timerMs(CHECK_MS)).unref();
  private moving: Promise<void> | undefined;
  /** Whether `startMove` was called while it was at work. */
  private isRequested = false;

  constructor(
    private readonly store: CommandStore,
    private readonly marks: CommitMarks,
    private readonly incidents: Incidents,
    private readonly settings: Pick<NodeSettings, "sharesViews" | "log"> &
      Pick<TopologyOptions, "functions" | "registry">,
    /** Called on the leader after each search for views that can move. */
    private readonly afterMove: () => Promise<void>,
  ) {}

  /** Why a new view cannot run in the shared graph, as a clause. */
  readonly obstacleToSharing = async (view: Candidate): Promise<string | undefined> => {
    if (this.settings.sharesViews === false) return "moldau.views.shared is false";
    return this.obstacleInSources(view, new Set()) ?? this.obstacleInTopics(view);
  };

  /** On the leader, moves the stored views that can move. */
  startMove(): void {
    if (!this.store.election.isLeader) return;
    this.isRequested = this.moving !== undefined;
    this.moving ??= this.move()
      .then(this.afterMove)
      .catch(({ message }: Error) => this.settings.log("debug", `cannot move views yet, and will retry: ${message}`))
      .finally(() => {
        this.moving = undefined;
        if (this.isRequested) this.startMove();
      });
  }

  close(): void {
    clearInterval(this.timer);
    this.isRequested = false;
  }

  /**
   * Starts with all views outside the graph, removes those that cannot move until none is left to remove, and stores one
   * command for the rest.
   */
  private async move(): Promise<void> {
    if (this.settings.sharesViews === false) return;
    const { store } = this;
    const { sequence, queries } = store.state;
    const unshared = [...queries.values()].filter(({ sink }) => sink.view && !sink.view.isShared);
    const names = new Set(unshared.map(({ sink }) => sink.name));
    const hasFittingSources = (query: StoredQuery): boolean =>
      this.obstacleInSources({ ...query, plan: this.planOf(query) }, names) === undefined;
    const candidates = unshared.filter((query) => query.sink.partitions === 1 && hasFittingSources(query));
    if (candidates.length === 0) return;
    for (const query of unshared)
      if (!candidates.includes(query) || !(await this.keepsItsRows(query))) names.delete(query.sink.name);
    // A view moves only with the views that it reads.
    const staysBehind = (query: StoredQuery): boolean => !hasFittingSources(query);
    const remaining = () => unshared.filter(({ sink }) => names.has(sink.name));
    for (let query = remaining().find(staysBehind); query; query = remaining().find(staysBehind))
      names.delete(query.sink.name);
    const queryIds = remaining().map(({ id }) => id);
    if (queryIds.length === 0) return;
    await store.change(async (append) => {
      if (store.state.sequence !== sequence) return;
      await append({ commandId: "share/views/execute", command: commandOf({ kind: "shareViews", queryIds }, "") });
      this.settings.log("info", `these views move to the shared graph: ${[...names].join(", ")}`);
    });
  }

  /** Plans the query only if it is asked. A query that cannot be planned has failed, and counts as using every column. */
  private planOf(query: StoredQuery): Candidate["plan"] {
    const { functions, registry } = this.settings;
    let plan: ViewPlan | undefined;
    return {
      uses: (source, column) => {
        try {
          return (plan ??= viewPlanOf(query, { functions, registry })).uses(source, column);
        } catch {
          return true;
        }
      },
    };
  }

  /** The view must read a captured table, a view or nothing, and only tables without windows and shared views. `moving` count as shared. */
  private obstacleInSources({ plan, sources }: Candidate, moving: ReadonlySet<string>): string | undefined {
    const readsCapture = sources.some(({ changeFormat, view }) => changeFormat?.name === "DEBEZIUM" || view);
    if (sources.length > 0 && !readsCapture) return "it reads no captured table";
    for (const source of sources) {
      const name = quoteName(source.name);
      if (source.kind !== "TABLE" || source.window) return `${name} is a stream or has windows`;
      if (!source.view) continue;
      if (!moving.has(source.name) && !this.store.state.catalog.sources.get(source.name)?.view?.isShared)
        return `the view ${name} does not follow the database's commits`;
      const column = RECORD_COLUMNS.find((each) => plan.uses(source, each));
      if (column !== undefined) return `it reads ${column} of the view ${name}`;
    }
    return undefined;
  }

  private async obstacleInTopics({ sources, topic }: Omit<Candidate, "plan">): Promise<string | undefined> {
    const { admin } = this.store;
    const names = [...sources.map((source) => source.topic), ...(topic === undefined ? [] : [topic])];
    const topics = await describeExisting(admin, names);
    const unfit = names.find((name) => topics.find((each) => each.topic === name)?.partitions !== 1);
    if (unfit !== undefined) return `topic ${unfit} does not exist, or has several partitions`;
    const policies = await admin.topicConfigValues(names, "cleanup.policy").catch((error: unknown) => {
      if (!hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) throw error;
    });
    if (!policies) return "the server may not read the configurations of its topics";
    const expiring = names.find((name) => !readCleanupPolicy(policies.get(name)).onlyCompacts);
    return expiring && `the cleanup.policy of topic ${expiring} is not compact`;
  }

  /**
   * Whether computing the view again would give all its rows. A view with changelogs can have rows whose input records are gone,
   * from a time before their topic was compacted or recreated.
   */
  private async keepsItsRows(query: StoredQuery): Promise<boolean> {
    if (query.pauseReason !== undefined || this.incidents.find(query, "lost_input")) return false;
    if (await this.obstacleInTopics({ ...query, topic: query.sink.topic })) return false;
    const topics = query.sources.flatMap(({ topic, view }) => (view ? [] : topic));
    await this.marks.search(topics);
    const unmarked = topics.filter((topic) => !this.marks.markOf(topic)).map((topic) => ({ topic, partition: 0 }));
    if (unmarked.length === 0) return true;
    return [...(await this.store.admin.listOffsets(unmarked, "earliest")).values()].every((start) => start === 0);
  }
}
