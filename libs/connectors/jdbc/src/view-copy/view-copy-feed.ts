/**
 * The task of the sink that copies SQL views to PostgreSQL tables. It consumes no topics: the worker calls `wait`, which asks
 * the SQL server for the next *commit* (offsets at which all views are consistent), and then `write`. Each transaction moves
 * all tables from one commit to a later one. If the server reports an *obstacle* instead, all tables wait, so that they never
 * show different commits.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { type ConfigOf, type FeedContext, reportIncident, type SinkFeed, type TableStatus } from "@moldau/connect";
import type { ViewCommit, ViewObstacle, ViewPosition } from "@moldau/extensions";
import { incident } from "@moldau/problems";
import { openTarget, type Target } from "../sink/target";
import { commit as commitUnlessFenced } from "../sink/transaction";
import type { viewCopyKeys } from "./config";
import { OffsetsTable } from "./offsets-table";
import { sinkSettingsOf } from "./sink-settings";
import type { SqlServer } from "./sql-server";
import { TableTransfer } from "./table-transfer";
import { type Commit, latestMsOf, transfer } from "./transfer";

/** While the views do not change, the status is confirmed at this interval. */
const IDLE_MS = 5_000;
const OBSTACLE_PAUSE_MS = 1_000;
/** A shorter wait is a part of ordinary work, such as DROP VIEW followed by CREATE VIEW. */
const GRACE_MS = 10_000;
/** The locks of a worker that has vanished must not hold up its successor for long. Without `array_nulls`, NULL in an array becomes text. */
const BEGIN =
  "BEGIN; SET LOCAL idle_in_transaction_session_timeout = '90s'; SET LOCAL array_nulls = on; SET CONSTRAINTS ALL DEFERRED";
const INCIDENT_KEY = "waiting-view-copy";

interface Connection {
  readonly target: Target;
  readonly offsets: OffsetsTable;
  positions: readonly (ViewPosition | undefined)[];
}

interface Wait {
  readonly sinceMs: number;
  readonly message: string;
  /** The time since which the problem has needed an operator. Undefined if it ends by itself. */
  readonly troubleMs: number | undefined;
}

export class ViewCopyFeed implements SinkFeed {
  private readonly writer = randomUUID();
  private hasClaimed = false;
  private connection: Connection | undefined;
  private fetched: (ViewCommit & { readonly latestMs: number }) | undefined;
  private written: Commit | undefined;
  private transfers: readonly TableTransfer[] = [];
  private waiting: Wait | undefined;
  /**
   * The message of the open incident, or null if none is open. It is undefined at first, because an earlier task may have left
   * one open.
   */
  private reportedProblem: string | null | undefined;
  private readonly startedMs = performance.now();
  private dueMs = 0;

  constructor(
    private readonly context: FeedContext<ConfigOf<typeof viewCopyKeys>>,
    private readonly server: SqlServer,
  ) {}

  async wait(): Promise<void> {
    const { config, signal } = this.context;
    await delay(timerMs(Math.max(0, this.dueMs - performance.now())), undefined, { signal });
    await this.withConnection(async ({ positions }) => {
      const views = config.views.map((name, index) => ({ name, position: positions[index] }));
      const isCurrent = this.written !== undefined && this.waiting === undefined;
      const found = await this.server.commit({ views, waitMs: isCurrent ? IDLE_MS : OBSTACLE_PAUSE_MS });
      this.fetched = { ...found, latestMs: latestMsOf(found.views) };
    });
  }

  write(): Promise<number> {
    const { views, obstacle, latestMs } = this.fetched!;
    this.dueMs = performance.now() + (obstacle ? OBSTACLE_PAUSE_MS : this.context.config["commit.interval.ms"]);
    return this.withConnection(async (connection) => {
      if (views) return this.writeCommit(connection, { views, latestMs });
      this.onObstacle(obstacle);
      await connection.offsets.noteWaiting(this.writer, obstacle.message);
      return 0;
    });
  }

  tables(): TableStatus[] {
    const { written, waiting } = this;
    return this.context.config.views.map((name, index): TableStatus => {
      const running = this.transfers[index];
      if (running?.isLoading) return { name, state: "SNAPSHOTTING", rows: running.rowCount };
      if (waiting && hasLasted(waiting.troubleMs)) return { name, state: "STALE", detail: waiting.message };
      if (!written || hasLasted(waiting?.sinceMs)) return { name, state: "SNAPSHOTTING", detail: waiting?.message };
      return { name, state: "IN_SYNC", detail: written.views[index]!.warning };
    });
  }

  lagSeconds(): number {
    const { written, waiting, fetched } = this;
    const secondsSince = (timeMs: number) => (performance.now() - timeMs) / 1000;
    if (waiting || !written) return secondsSince(written?.latestMs ?? this.startedMs);
    if (this.transfers.length > 0) return secondsSince(fetched!.latestMs);
    // The server would have ended the wait if the views had changed, unless the task is paused.
    const isIdle = performance.now() - written.latestMs < 2 * IDLE_MS;
    return isIdle ? 0 : secondsSince(written.latestMs);
  }

  close(): void {
    // The incident reports no damage, so it must not outlive a removed copy. The next task opens it again if the wait continues.
    this.resolveIncident();
    this.disconnect();
    this.server.close();
  }

  private async writeCommit(connection: Connection, first: Commit): Promise<number> {
    const { target, offsets } = connection;
    const { config, log } = this.context;
    await target.database.execute(BEGIN);
    const stored = await offsets.lock(this.writer);
    const transfers: TableTransfer[] = [];
    this.transfers = transfers;
    for (const [index, view] of first.views.entries())
      transfers.push(
        await TableTransfer.begin(target.table(`${config.schema}.${view.name}`), stored[index]!, view, log),
      );
    const reached = await transfer(first, transfers, this.server);
    await offsets.record(reached.views, performance.now() - reached.latestMs);
    await commitUnlessFenced(target, undefined);
    connection.positions = reached.views.map(({ end }) => end);
    this.written = reached;
    this.transfers = [];
    this.waiting = undefined;
    this.resolveIncident();
    return transfers.reduce((sum, { rowCount }) => sum + rowCount, 0);
  }

  private onObstacle({ kind, message }: ViewObstacle): void {
    const { connectorName, log } = this.context;
    this.noteWaiting(message, { endsByItself: kind === "pending" });
    if (kind === "pending") return this.resolveIncident();
    if (!hasLasted(this.waiting!.troubleMs) || this.reportedProblem === message) return;
    this.reportedProblem = message;
    reportIncident(log, incident(INCIDENT_KEY, { connectorName, reason: message }));
  }

  private resolveIncident(): void {
    if (this.reportedProblem !== null) this.context.log.incidents?.resolve(INCIDENT_KEY);
    this.reportedProblem = null;
  }

  private noteWaiting(message: string, { endsByItself }: { endsByItself: boolean }): void {
    const nowMs = performance.now();
    const troubleMs = endsByItself ? undefined : (this.waiting?.troubleMs ?? nowMs);
    this.waiting = { sinceMs: this.waiting?.sinceMs ?? nowMs, message, troubleMs };
  }

  /** After an error, only the offsets table tells whether a commit has succeeded, so the next attempt connects again. */
  private async withConnection<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    try {
      return await work((this.connection ??= await this.connect()));
    } catch (error) {
      const { message } = error as Error;
      const { connection } = this;
      this.transfers = [];
      this.noteWaiting(message, { endsByItself: false });
      // If the database is the cause, its readers see only the growing lag.
      await connection?.target.database
        .execute("ROLLBACK")
        .then(() => connection.offsets.noteWaiting(this.writer, message))
        .catch(() => undefined);
      this.disconnect();
      throw error;
    }
  }

  private async connect(): Promise<Connection> {
    const { context } = this;
    const settings = sinkSettingsOf(context);
    const target = await openTarget({ ...context, config: settings }, settings, context.log);
    try {
      const offsets = new OffsetsTable(target.database, context);
      if (!this.hasClaimed) await offsets.claim(this.writer);
      this.hasClaimed = true;
      return { target, offsets, positions: (await offsets.lock(this.writer)).map(({ position }) => position) };
    } catch (error) {
      target.database.close();
      throw error;
    }
  }

  private disconnect(): void {
    this.connection?.target.database.close();
    this.connection = undefined;
  }
}

function hasLasted(sinceMs: number | undefined): boolean {
  return sinceMs !== undefined && performance.now() - sinceMs >= GRACE_MS;
}
