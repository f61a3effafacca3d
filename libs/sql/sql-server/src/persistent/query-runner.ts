import { timerMs } from "@moldau/base";
import type { GroupHolder } from "@moldau/client";
import type { StreamsWarning } from "@moldau/streams";
import type { CommandStore } from "../commands/command-store";
import type { StoredQuery } from "../commands/service-state";
import type { AclWatch } from "../security/acl-watch";
import { FirstBuilds } from "./first-builds";
import { HostedQuery, type QueryServices, type QueryStatus } from "./hosted-query";

/** Makes this server's queries match the commands. Every server runs every query, and the runtime shares the tasks. */
export class QueryRunner {
  readonly queries = new Map<string, HostedQuery>();
  private readonly checking: NodeJS.Timeout;
  private lastRelease: Promise<void> = Promise.resolve();
  /** The last terminating command for which this server has announced that the queries have stopped here; undefined at first. */
  private releasedTermination: number | undefined;
  private readonly firstBuilds: FirstBuilds;
  private cleanedUpTo = -1;
  private hasWork: boolean | undefined;
  private isReadingAcls = false;
  private isClosed = false;
  /** The last command that this server found at its start. */
  private firstSequence: number | undefined;
  /** While the queries start one by one after repeated crashes, those that may start. Undefined otherwise. */
  private admitted: Set<string> | undefined;

  constructor(
    private readonly store: CommandStore,
    private readonly acls: AclWatch,
    private readonly groups: GroupHolder,
    private readonly services: QueryServices,
  ) {
    this.firstBuilds = new FirstBuilds(store, services.incidents, services.settings.url);
    this.admitted = services.settings.probation && new Set();
    this.checking = setInterval(() => {
      this.reconcile();
      void this.readAcls();
      void this.repairProcessingLog();
    }, timerMs(services.settings.aclCheckIntervalMs)).unref();
  }

  /**
   * Starts, updates and stops the hosted queries so that they match the stored ones. It runs after each command, and
   * periodically.
   */
  reconcile(): void {
    if (this.isClosed) return;
    const { queries, lastTermination, sequence } = this.store.state;
    this.firstSequence ??= sequence;
    // A view that has moved to the shared graph keeps its id, but starts afresh.
    const gone = [...this.queries.values()].filter(({ query }) => {
      const current = queries.get(query.id);
      return current === undefined || current.hasMoved !== query.hasMoved;
    });
    for (const { query } of gone) this.queries.delete(query.id);
    for (const query of queries.values()) {
      if (this.admitted?.has(query.id) === false) continue;
      if (!this.acls.knows(query)) {
        void this.readAcls();
        continue;
      }
      const hosted = this.queries.get(query.id) ?? new HostedQuery(query, this.services);
      this.queries.set(query.id, hosted);
      hosted.update(query, this.acls.objectionTo(query));
    }
    // A new query knows its repartition topics once it has started.
    setImmediate(() => this.holdGroups());
    this.services.sharedViews.reconcile();
    this.firstBuilds.record(this.queries.values());
    if (this.releasedTermination !== lastTermination || gone.length > 0) {
      this.releasedTermination = lastTermination;
      const stopped = Promise.all(gone.map((hosted) => hosted.terminate()));
      this.lastRelease = this.lastRelease.then(() => stopped).then(() => this.release(sequence));
    }
    const hadWork = this.hasWork;
    this.hasWork = queries.size > 0;
    if (this.hasWork !== hadWork) this.services.settings.onWork?.(this.hasWork);
  }

  /**
   * Whether a view lacks its first result. Without `recordsFirstBuild`, that is known only for a view that was created while this
   * server ran.
   */
  isBuilding(query: StoredQuery): boolean {
    const hosted = this.queries.get(query.id);
    if (!query.recordsFirstBuild || query.hasMoved)
      return !query.hasMoved && query.sequence > (this.firstSequence ?? Infinity) && !hosted?.hasCaughtUp();
    if (!this.firstBuilds.isUnfinished(query)) return false;
    if (!hosted?.isCaughtUp()) return true;
    // A view that a query has read keeps its result if it fails next.
    this.firstBuilds.record([hosted]);
    return false;
  }

  admit(queryId: string): void {
    this.admitted?.add(queryId);
    this.reconcile();
  }

  admitAll(): void {
    this.admitted = undefined;
    this.reconcile();
  }

  /** Resolves when this server has tried to write its record for the commands so far. */
  released(): Promise<void> {
    return this.lastRelease;
  }

  onWarning({ code, applicationId, message, damagedPartition }: StreamsWarning): void {
    const hosted = [...this.queries.values()].find(({ query }) => query.applicationId === applicationId);
    const cause = damagedPartition === undefined ? undefined : { place: damagedPartition, identity: message };
    if (code === "OFFSET_RESET" || code === "STATE_LOST" || code === "UNMERGED_INPUT") hosted?.onLoss(message, cause);
    if (code === "TOPICS") hosted?.onTopicsChanged();
  }

  beforeCommit(): Promise<void> {
    return this.services.incidents.flush();
  }

  statuses(): Record<string, QueryStatus> {
    return Object.fromEntries([...this.queries].map(([id, hosted]) => [id, hosted.status()]));
  }

  /** Commits the work of all queries. */
  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.checking);
    for (const hosted of this.queries.values()) hosted.abandon();
    await Promise.all([this.services.runtime.close(), this.services.sharedViews.close()]);
    await this.groups.close();
  }

  /**
   * On the leader, keeps a member in each query's consumer group, which protects the offsets from expiry and resets. The member
   * leaves while an operator has to set the offsets.
   */
  holdGroups(): void {
    if (!this.store.election.isLeader) return;
    for (const { id, applicationId, sources } of this.store.state.queries.values()) {
      const hosted = this.queries.get(id);
      const inputs = hosted?.plan?.subtopologies.flatMap(({ sourceTopics }) => sourceTopics);
      // The next check repeats a release that has failed.
      if (hosted?.lacksOffsets) this.groups.release(applicationId).catch(() => undefined);
      else this.groups.hold(applicationId, inputs ?? sources.map(({ topic }) => topic));
    }
  }

  /** Recreates a deleted processing log. Automatic topic creation would omit its retention limits. */
  private async repairProcessingLog(): Promise<void> {
    const { processingLog, settings } = this.services;
    if (!processingLog.isTopicMissing) return;
    await processingLog
      .createTopic(this.store.admin, this.store.topic)
      .catch(({ message }: Error) => settings.log("warn", `cannot create the processing log: ${message}`));
  }

  /** Deletes the local state of the queries that commands up to `sequence` have ended, and announces that they have stopped here. */
  private async release(sequence: number): Promise<void> {
    const { log } = this.services.settings;
    const { terminated, queries } = this.store.state;
    const moved = [...queries.values()].filter(({ hasMoved }) => hasMoved);
    for (const [applicationId, terminatedAt] of [
      ...terminated,
      ...moved.map((each) => [each.applicationId, each.sequence] as const),
    ]) {
      if (terminatedAt <= this.cleanedUpTo || terminatedAt > sequence || this.isClosed) continue;
      await this.services.runtime
        .cleanUp(applicationId)
        .catch(({ message }: Error) => log("warn", `cannot delete the local state of ${applicationId}: ${message}`));
    }
    this.cleanedUpTo = sequence;
    if (this.isClosed) return;
    await this.store.announce(sequence).catch(({ message }: Error) => {
      this.releasedTermination = undefined;
      log("warn", `cannot write to ${this.store.topic}, and will retry: ${message}`);
    });
  }

  private async readAcls(): Promise<void> {
    const { state } = this.store;
    if (this.isReadingAcls || ![...state.queries.values()].some(({ grants }) => grants.length > 0)) return;
    this.isReadingAcls = true;
    try {
      await this.acls.refresh(state.sequence);
    } catch (error) {
      if (!this.isClosed) this.services.settings.log("warn", `cannot read the ACLs: ${(error as Error).message}`);
      return;
    } finally {
      this.isReadingAcls = false;
    }
    this.reconcile();
  }
}
