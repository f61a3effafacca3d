// The shared graph is one graph of operators in which the leader computes the views of captured tables together. It has no
// changelogs, so it must be able to compute a view again from the topics alone. This file decides whether a new view can run in
// it, and periodically moves the existing views that qualify.
import { hasCode, KafkaError, timerMs } from "@moldau/base";
import { commandOf, type Source } from "@moldau/sql";
import type { CommitMarks } from "../captures/commit-marks";
import type { CommandStore } from "../commands/command-store";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import type { Incidents } from "../persistent/incidents";
import { describeExisting } from "../persistent/start-offsets";

const CHECK_MS = 10_000;
/** In the graph, a view gets the rows of another view before they are written to a topic, so these columns are not known yet. */
const RECORD_COLUMN = /\bROW(?:TIME|PARTITION|OFFSET)\b/;

interface Candidate {
  readonly select: string;
  readonly sources: readonly Source[];
  /** The view's own topic, if it exists. */
  readonly topic?: string | undefined;
}

export class Admission {
  private readonly timer = setInterval(() => this.startMove(), timerMs(CHECK_MS)).unref();
  private moving: Promise<void> | undefined;

  constructor(
    private readonly store: CommandStore,
    private readonly marks: CommitMarks,
    private readonly incidents: Incidents,
    private readonly settings: Pick<NodeSettings, "sharesViews" | "log">,
    /** Called on the leader after each search for views that can move. */
    private readonly afterMove: () => Promise<void>,
  ) {}

  /** Whether a new view that follows commits can run in the shared graph. */
  readonly canShare = async (view: Candidate): Promise<boolean> =>
    this.settings.sharesViews !== false && this.hasFittingSources(view, new Set()) && this.hasFittingTopics(view);

  /** On the leader, moves the stored views that can move. */
  startMove(): void {
    if (!this.store.election.isLeader || this.settings.sharesViews === false) return;
    this.moving ??= this.move()
      .then(this.afterMove)
      .catch(({ message }: Error) => this.settings.log("debug", `cannot move views yet, and will retry: ${message}`))
      .finally(() => (this.moving = undefined));
  }

  close(): void {
    clearInterval(this.timer);
  }

  /**
   * Starts with all views outside the graph, removes those that cannot move until none is left to remove, and stores one
   * command for the rest.
   */
  private async move(): Promise<void> {
    const { store } = this;
    const { sequence, queries } = store.state;
    const unshared = [...queries.values()].filter(({ sink }) => sink.view && !sink.view.isShared);
    const names = new Set(unshared.map(({ sink }) => sink.name));
    const candidates = unshared.filter((query) => query.sink.partitions === 1 && this.hasFittingSources(query, names));
    if (candidates.length === 0) return;
    for (const query of unshared)
      if (!candidates.includes(query) || !(await this.keepsItsRows(query))) names.delete(query.sink.name);
    // A view moves only with the views that it reads, and with those that follow its commits.
    const staysBehind = (query: StoredQuery): boolean =>
      !this.hasFittingSources(query, names) ||
      unshared.some(
        ({ sink, sources }) =>
          sink.view!.followsCommits && !names.has(sink.name) && sources.some(({ name }) => name === query.sink.name),
      );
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

  /**
   * Whether the view reads a captured table or a view, and only tables without windows and shared views. `moving` count as
   * shared.
   */
  private hasFittingSources({ select, sources }: Candidate, moving: ReadonlySet<string>): boolean {
    const isShared = (name: string) => moving.has(name) || this.store.state.catalog.sources.get(name)?.view?.isShared;
    const isFitting = ({ name, kind, window, view }: Source) => {
      if (kind !== "TABLE" || window) return false;
      return !view || (isShared(name) && !RECORD_COLUMN.test(select));
    };
    return (
      sources.some(({ changeFormat, view }) => changeFormat?.name === "DEBEZIUM" || view) && sources.every(isFitting)
    );
  }

  private async hasFittingTopics({ sources, topic }: Candidate): Promise<boolean> {
    const { admin } = this.store;
    const names = [...sources.map((source) => source.topic), ...(topic === undefined ? [] : [topic])];
    const topics = await describeExisting(admin, names);
    if (topics.length < names.length || topics.some(({ partitions }) => partitions > 1)) return false;
    const policies = await admin.topicConfigValues(names, "cleanup.policy").catch((error: unknown) => {
      if (!hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) throw error;
    });
    return names.every((name) => policies?.get(name) === "compact");
  }

  /**
   * Whether computing the view again would give all its rows. A view with changelogs can have rows whose input records are gone,
   * from a time before their topic was compacted or recreated.
   */
  private async keepsItsRows(query: StoredQuery): Promise<boolean> {
    if (query.pauseReason !== undefined || this.incidents.find(query, "lost_input")) return false;
    if (!(await this.hasFittingTopics({ ...query, topic: query.sink.topic }))) return false;
    const topics = query.sources.flatMap(({ topic, view }) => (view ? [] : topic));
    await this.marks.search(topics);
    const unmarked = topics.filter((topic) => !this.marks.markOf(topic)).map((topic) => ({ topic, partition: 0 }));
    if (unmarked.length === 0) return true;
    return [...(await this.store.admin.listOffsets(unmarked, "earliest")).values()].every((start) => start === 0);
  }
}
