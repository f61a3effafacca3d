// The shared graph is one graph of operators in which the leader computes the views of captured tables together. This class is
// each server's entry to it. It starts the graph when this server becomes the leader, closes it when another one does, and
// tells pull queries on which server a view can be read.
import { timerMs } from "@moldau/base";
import { Condition } from "@moldau/services-kit";
import type { RunningTable } from "@moldau/sql-queries";
import type { StoredQuery } from "../commands/service-state";
import { GraphOwner, type OwnerServices } from "./graph-owner";
import { Superseded } from "./publisher";
import { SharedView, type SharedViewOptions, type ViewHost } from "./shared-view";
import { ViewLineage } from "./view-lineage";
import type { ViewOutput } from "./view-output";
import { tableOf } from "./view-table";

const ELECTION_CHECK_MS = 250;

type Services = Omit<OwnerServices, "views" | "fail">;

export class SharedViews {
  private readonly views = new Set<SharedView>();
  private owner: GraphOwner | undefined;
  /** When this server was last certain to be the leader. */
  private confirmedMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;
  private readonly published = new Condition();
  /** Readers recognize their copies of a view by its table, so each loaded topic and each query has its own. */
  private readonly tables = new WeakMap<object, RunningTable>();
  private readonly host: ViewHost = {
    onChanged: () => this.reconcile(),
    progressOf: (view) =>
      this.owner?.progressOf(view) ?? (this.mayOwn ? { lag: 0, hasCaughtUp: false, outage: undefined } : undefined),
  };

  private readonly lineage: ViewLineage;

  constructor(private readonly services: Services) {
    this.lineage = new ViewLineage(services.store.state, services.marks);
  }

  add(query: StoredQuery, options: SharedViewOptions): SharedView {
    const view = new SharedView(query, options, this.host);
    this.views.add(view);
    this.timer ??= setInterval(() => this.checkOwnership(), timerMs(ELECTION_CHECK_MS)).unref();
    this.reconcile();
    return view;
  }

  /** Resolves when nothing more is written to the view's topic. */
  async remove(applicationId: string): Promise<void> {
    for (const view of this.views) if (view.query.applicationId === applicationId) this.views.delete(view);
    this.reconcile();
    await this.owner?.publisher.idle();
  }

  /** Call it after each command and each election. */
  reconcile(): void {
    this.checkOwnership();
    this.owner?.onChanged();
  }

  /** Whether this server has computed and published the view. */
  hasPublished({ id }: StoredQuery): boolean {
    return [...this.views].some((view) => view.query.id === id && this.owner?.progressOf(view).hasCaughtUp);
  }

  /** A view that has failed keeps its rows on the owner. Undefined if they must be read from the topic. */
  tableOf(query: StoredQuery): RunningTable | undefined {
    const loaded = this.outputOf(query)?.current;
    if (!loaded && ![...this.views].some((view) => view.query.id === query.id)) return undefined;
    const table = this.tables.get(loaded ?? query) ?? tableOf(query.applicationId, () => this.locate(query, loaded));
    this.tables.set(loaded ?? query, table);
    return table;
  }

  /** Whether the views have all published the same commit. */
  areAligned(queries: readonly StoredQuery[]): boolean {
    return this.lineage.areAligned(queries.map((query) => ({ query, cut: this.outputOf(query)?.cut })));
  }

  /** The time for which the view's database has had a commit that changes its tables, and that it has not published. 0 on other servers, and without a result. */
  lagMsOf(query: StoredQuery): number {
    const { owner } = this;
    const cut = this.outputOf(query)?.cut;
    if (!owner || !cut || !this.lineage.isBehind(query, cut)) return 0;
    return performance.now() - Math.max(cut.newestAtMs, owner.startMs);
  }

  /** Resolves as soon as the views have all published the same commit, or after `waitMs`. */
  async untilAligned(queries: readonly StoredQuery[], waitMs: number): Promise<void> {
    if (waitMs > 0) await this.published.until(() => this.areAligned(queries), waitMs);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.timer);
    await this.owner?.close();
  }

  /** A query that arrives during an election may be served by this server before it has computed the views. */
  private get mayOwn(): boolean {
    const { leader, url } = this.services.store.election;
    return leader === undefined || leader === url;
  }

  private outputOf({ id, sink }: StoredQuery): ViewOutput | undefined {
    const output = this.owner?.outputs.get(sink.topic);
    return output?.current?.query.id === id ? output : undefined;
  }

  /**
   * Finds where a view can be read. A server that may have been replaced as the leader serves no rows, because they could be
   * older than those of its successor.
   */
  private locate(query: StoredQuery, loaded: ViewOutput["current"]) {
    const { election, servers } = this.services.store;
    this.checkOwnership();
    const isLocal = election.isLeader || (this.owner !== undefined && servers.size <= 1);
    const output = isLocal && !this.owner?.publisher.isInDoubt ? this.outputOf(query) : undefined;
    const activeHost = election.leader === election.url && !isLocal ? undefined : election.leader;
    return { isLocal, activeHost, output: output?.current === loaded ? output : undefined };
  }

  private checkOwnership(): void {
    const { store, settings } = this.services;
    const { election } = store;
    // After more than a session timeout without certain leadership, another server may have written the views meanwhile.
    const wasAway = store.servers.size > 1 && performance.now() - this.confirmedMs > settings.sessionTimeoutMs;
    if (election.isLeader) this.confirmedMs = performance.now();
    if (this.owner === undefined) {
      if (election.isLeader && this.views.size > 0 && !this.isClosed) this.own();
      return;
    }
    if (wasAway && election.isLeader) {
      this.owner.publisher.doubt();
      this.owner.wake();
    }
    const isReplaced = (election.leader ?? election.url) !== election.url;
    const isIdle = this.views.size === 0 && ![...store.state.queries.values()].some(({ sink }) => sink.view?.isShared);
    if (isReplaced || isIdle) void this.owner.close();
  }

  private own(): void {
    const { services, views } = this;
    const fail = (view: SharedView, error: Error): void => {
      if (!views.delete(view)) return;
      view.options.onError(error);
      this.owner?.onChanged();
    };
    const onPublished = (): void => {
      this.published.notify();
      services.onPublished();
    };
    this.owner = new GraphOwner({ ...services, views, fail, onPublished });
    void this.owner.ended.then((error) => {
      this.owner = undefined;
      if (error instanceof Superseded)
        services.settings.log("info", "the views are computed again, because another server has written them");
      else if (error) for (const view of [...views]) fail(view, error);
    });
  }
}
