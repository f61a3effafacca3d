// Keeps one persistent query running on this server.
//
// stopped → running, when nothing objects to it; running → stopped, when it is replaced, suspended or terminated;
// running → waiting, when it fails; waiting → stopped, after the backoff or when it is replaced.
import { backoffMs, timerMs } from "@moldau/base";
import type { Admin } from "@moldau/client";
import {
  FailedExpression,
  type FunctionRegistry,
  type LogEntry,
  SqlError,
  type ViewFault,
  ViewOverBudget,
} from "@moldau/sql";
import {
  entryOfSkipped,
  failureHandler,
  failurePolicyOf,
  type Ports,
  skippingOf,
  topologyOf,
  viewPlanOf,
} from "@moldau/sql-engine";
import { type RunningTopology, type StreamsRuntime, StreamsRuntimeError } from "@moldau/streams";
import type { IncidentKind } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";
import type { NodeSettings } from "../options";
import type { SharedViews } from "../shared-views/shared-views";
import {
  CACHE_BYTES,
  CLOSE_AFTER_IDLE_MS,
  FUTURE_MS_MAX,
  STREAM_TIME,
  UPSTREAM_IDLE_MS,
} from "../statements/query-properties";
import { type DropCounts, type DropReason, reasonOf } from "./drop-counts";
import type { Execution } from "./execution";
import type { Cause, Incidents } from "./incidents";
import { MissingColumns } from "./missing-columns";
import { checkView, OutdatedView } from "./outdated-views";
import type { ProcessingLog } from "./processing-log";
import { QueryTracer } from "./query-tracer";
import { checkTopicIds } from "./recreated-topics";
import { checkOffsets, MissingOffsets } from "./start-offsets";
import { FAULT_KINDS, followsRows, textOfFault } from "./view-faults";

export interface QueryServices {
  readonly settings: NodeSettings;
  readonly admin: Admin;
  readonly runtime: StreamsRuntime;
  readonly sharedViews: SharedViews;
  readonly functions: FunctionRegistry;
  readonly registry: Ports["registry"];
  readonly processingLog: ProcessingLog;
  readonly incidents: Incidents;
  readonly internalTopicConfigs: Readonly<Record<string, string>>;
  /** Resolves when no server runs a query that the commands up to this number have ended. */
  awaitRelease(sequence: number): Promise<void>;
  /** Does nothing unless this server is the leader. */
  rebuild(queryId: string): Promise<void>;
  /** `reason` is a clause. */
  pause(queryId: string, reason: string): Promise<void>;
  /** A row of a captured table does not fit the types that a shared view reads. */
  onUnfitRow(this: void): void;
}

export interface QueryError {
  readonly timestamp: number;
  readonly errorMessage: string;
  readonly type: "USER" | "UNKNOWN";
}

/** A query on one server. Servers exchange it as JSON. */
export interface QueryStatus {
  readonly state: "RUNNING" | "PAUSED" | "ERROR";
  /** Input records per second. */
  readonly rate: number;
  readonly lag: number;
  readonly processed: number;
  /** Errors that were written to the processing log. */
  readonly failedRecords: number;
  /** The same errors by their reason. */
  readonly droppedRecords: DropCounts;
  readonly restarts: number;
  readonly errors: readonly QueryError[];
}

type Planned = ReturnType<typeof topologyOf>;

export interface RunningQuery {
  readonly query: StoredQuery;
  readonly execution: Execution;
  /** Set if the query has a topology of its own, with changelogs. Undefined for a view in the graph that views share. */
  readonly logged?: Pick<Planned, "materialization"> & { readonly topology: RunningTopology };
  readonly startedAtMs: number;
}

/** The runtime's errors end with advice for a streams application. */
const RESET_ADVICE = /To start again from the input topics.*/;
const SQL_RESET_ADVICE = "To start again, drop the query's result with DELETE TOPIC, and create it again.";
/** A view outside the shared graph lets requests and heartbeats run after this many intermediate rows. */
const VIEW_ROWS_IN_SLICE = 20_000;
const ERRORS_MAX = 10;
/** Longer than the election of a new partition leader usually takes. */
const STALL_MS_MAX = 10_000;
/** A query is behind if it has more input left than both of these. */
const BACKLOG = { records: 1_000, seconds: 10 };
const BACKLOG_CHECK_MS = 250;
/** A running view can stand still too, while it waits for one of its sources. */
const VIEW_CHECK_MS = 600_000;

/** A change that is applied twice would leave a view wrong for good. @throws SqlError */
export function requireExactlyOnce({ runtime }: NodeSettings): void {
  if (runtime?.processingGuarantee === "at_least_once")
    throw new SqlError("A view needs ksql.streams.processing.guarantee=exactly_once_v2.");
}

export class HostedQuery {
  running: RunningQuery | undefined;
  /** Whether the query waits for an operator to set its offsets, which a member of its group would prevent. */
  lacksOffsets = false;
  /** The faults of the last result of a shared view that this server has computed. */
  faults: readonly ViewFault[] = [];
  /** Why the query must not run, such as a permission that its owner has lost. */
  private objection: string | undefined;
  private isTerminated = false;
  private errors: QueryError[] = [];
  private retries = 0;
  /** The timer of the backoff after a failure. */
  private waiting: NodeJS.Timeout | undefined;
  private hasFailed = false;
  /** Set when a run has failed at a record, until a later one has got past it. `remedy` is empty if the error has one. */
  private stuck: { readonly run: RunningQuery | undefined; readonly remedy: string } | undefined;
  /** How far the query has come since its last start: whether its tasks have run, and have processed the input that they found. */
  private progress: "starting" | "catching up" | "caught up" = "starting";
  /** Whether `hasCaughtUp` has ever been true. Unlike `progress`, a restart of the query does not reset it. */
  private wasCaughtUp = false;
  /** When `checkView` last ran. -Infinity, after a start or a pause, makes the next check due at once. */
  private checkedMs = -Infinity;
  private restarts = 0;
  private failedRecords = 0;
  private readonly dropped: Partial<Record<DropReason, number>> = {};
  private measured = { atMs: -Infinity, backlog: 0 };
  private readonly tracer = new QueryTracer();
  /** The topology plan of the query's last start. */
  plan: ReturnType<Planned["topology"]["plan"]> | undefined;
  private lastChange: Promise<void> = Promise.resolve();

  constructor(
    public query: StoredQuery,
    private readonly services: QueryServices,
  ) {
    this.converge();
  }

  /** Adopts the stored state of the query. `objection` is a reason why it must not run, such as a revoked permission. */
  update(query: StoredQuery, objection: string | undefined): void {
    // The call records that the view has caught up. It would otherwise count as new if it is paused or fails before any query
    // reads it.
    if (this.query.sink.view) this.hasCaughtUp();
    if (query === this.query && objection === this.objection) {
      if (this.running && !query.isPaused && this.isDueForCheck) this.converge();
      return;
    }
    if (query.sequence !== this.query.sequence) {
      this.errors = [];
      this.retries = 0;
      this.stuck = undefined;
      this.endWait();
    }
    if (objection !== undefined && objection !== this.objection) this.report(objection, "USER");
    this.query = query;
    this.objection = objection;
    this.converge();
  }

  /** Resolves when the query has stopped for good. */
  terminate(): Promise<void> {
    this.abandon();
    this.converge();
    return this.lastChange;
  }

  /** Prevents further starts, and leaves a running topology to the runtime. */
  abandon(): void {
    this.isTerminated = true;
    this.endWait();
  }

  /** An outage counts, so that health and pull queries report that the result stands still. */
  get hasError(): boolean {
    return this.hasStopped || this.running?.execution.outage !== undefined;
  }

  get hasStopped(): boolean {
    return this.hasFailed || this.objection !== undefined;
  }

  /** Whether a record stops the query. Unlike `hasStopped`, that also holds during each new attempt. */
  isStuck(): boolean {
    if (this.stuck && this.stuck.run !== this.running && this.isCaughtUp()) this.stuck = undefined;
    return this.stuck !== undefined;
  }

  hasIncident(kind: IncidentKind): boolean {
    return this.services.incidents.find(this.query, kind) !== undefined;
  }

  messageOf(kind: IncidentKind): string | undefined {
    return this.services.incidents.find(this.query, kind)?.message;
  }

  /** The time for which a shared view has been behind a commit of its database. */
  lagMs(): number {
    return this.isShared ? this.services.sharedViews.lagMsOf(this.query) : 0;
  }

  status(): QueryStatus {
    const { rate = 0, lag = 0, processed = 0 } = this.running?.execution.status() ?? {};
    const { restarts, failedRecords } = this;
    const { isPaused, pauseReason } = this.query;
    const wantedState = isPaused ? "PAUSED" : "RUNNING";
    const state = this.hasError ? "ERROR" : wantedState;
    const errors = [...this.errors];
    for (const kind of ["lost_input", "misplaced_key", "missing_column"] as const) {
      const incident = this.services.incidents.find(this.query, kind);
      if (incident && !errors.some(({ errorMessage }) => errorMessage === incident.message))
        errors.unshift({ timestamp: incident.timestampMs, errorMessage: incident.message, type: "UNKNOWN" });
    }
    const outage = this.running?.execution.outage;
    if (outage !== undefined) {
      const errorMessage = `The query waits for the end of an outage: ${outage.message}`;
      errors.push({ timestamp: Date.now(), errorMessage, type: "UNKNOWN" });
    }
    if (pauseReason !== undefined) {
      errors.push({ timestamp: Date.now(), errorMessage: `The query was paused: ${pauseReason}.`, type: "USER" });
    }
    return { state, rate, lag, processed, failedRecords, droppedRecords: { ...this.dropped }, restarts, errors };
  }

  /** The input that this server has yet to process, if a reader would notice the delay; otherwise 0. */
  backlog(): number {
    const atMs = performance.now();
    // A status visits all tasks, which is too slow for each pull query.
    if (atMs - this.measured.atMs < BACKLOG_CHECK_MS) return this.measured.backlog;
    const { rate = 0, lag = 0 } = this.running?.execution.status() ?? {};
    this.measured = { atMs, backlog: lag > Math.max(BACKLOG.records, BACKLOG.seconds * rate) ? lag : 0 };
    return this.measured.backlog;
  }

  /** How much of the input that existed at the query's start this server has yet to process. Undefined until its tasks run. */
  initialBacklog(): number | undefined {
    // A shared view starts again when its graph moves to this server.
    if (this.progress === "caught up" && !this.isShared) return 0;
    const status = this.running?.execution.status();
    if (this.progress === "starting" || status === undefined) return undefined;
    const records = status.tasks.reduce((sum, { initialLag = 0 }) => sum + initialLag, 0);
    if (records === 0 && status.state === "RUNNING") this.progress = "caught up";
    return records;
  }

  /** Whether the query has committed the results of the input that it found at one of its starts on this server. */
  hasCaughtUp(): boolean {
    return (this.wasCaughtUp ||= this.isCaughtUp());
  }

  /** Whether its present tasks have committed the results of the input that they found. */
  isCaughtUp(): boolean {
    // A topology that is failing or rebalancing has no backlog either, because it has no tasks.
    const status = this.running?.execution.status();
    if (this.initialBacklog() !== 0 || status?.state !== "RUNNING") return false;
    return status.tasks.every((task) => !task.initialLag && !task.hasUncommittedInitialInput);
  }

  /** Reports a warning of the runtime that means that the result lacks input. */
  onLoss(message: string, cause?: Cause): void {
    const { incidents } = this.services;
    if (cause && incidents.knows(this.query, cause)) return;
    this.remember(message, "UNKNOWN");
    this.drop({ stage: "processing", message }, "lost_input");
    if (cause) incidents.remember(this.query, cause);
  }

  onTopicsChanged(): void {
    this.checkTopics().catch(({ message }: Error) =>
      this.services.settings.log("warn", `cannot check the topics of ${this.query.id}: ${message}`),
    );
  }

  private async checkTopics(): Promise<void> {
    for (const { message, cause } of await checkTopicIds(this.services.admin, this.query)) this.onLoss(message, cause);
  }

  /** Counts a record error, writes it to the processing log, and opens an incident if the result may now be wrong. */
  private drop(entry: LogEntry, reason = reasonOf(entry)): void {
    const { id, sources } = this.query;
    const { incidents } = this.services;
    const inputs = sources.map(({ topic }) => topic);
    this.services.processingLog.write(id, { ...entry, reason }, inputs);
    if (entry.stopsQuery) return;
    const incident = incidentOf(this.query, entry, reason);
    if (incident && !followsRows(this.query, incident.kind)) incidents.add(this.query, incident.kind, incident.message);
    this.tracer.fail(`see the processing log (${reason})`);
    this.failedRecords++;
    this.dropped[reason] = (this.dropped[reason] ?? 0) + 1;
  }

  /** The handler of failed records. It notes those at which each restart will fail again. */
  private handlerOf(log: (entry: LogEntry) => void): ReturnType<typeof failureHandler> {
    const policy = failurePolicyOf(this.query);
    return (failure) => {
      if (failure.error instanceof FailedExpression) this.stuck = { run: this.running, remedy: "" };
      const logAndNote = (entry: LogEntry): void => {
        log(entry);
        if (!entry.stopsQuery) return;
        const repeat = this.query.kind === "INSERT" ? "create the query again" : "repeat the statement with OR REPLACE";
        this.stuck = { run: this.running, remedy: `To skip such records, ${repeat} after ${skippingOf(failure)}` };
      };
      return failureHandler(logAndNote, policy)(failure);
    };
  }

  /** Queues a step that starts, stops, pauses or resumes the query, so that it matches its stored state. */
  private converge(): void {
    this.lastChange = this.lastChange.then(() => this.step()).catch((error: Error) => this.onFailed(error));
  }

  private async step(): Promise<void> {
    const mayRun = (): boolean =>
      !this.isTerminated &&
      this.objection === undefined &&
      this.waiting === undefined &&
      this.query.pauseReason === undefined;
    if (this.running !== undefined && (!mayRun() || this.running.query.sequence !== this.query.sequence))
      await this.stop();
    if (!mayRun()) return;
    const { sink, sequence, hasMoved } = this.query;
    // A view that replaces another query waits until that query has stopped on all servers, so that its topic has all its
    // records.
    const replacesQuery = Boolean(sink.view?.generation) || hasMoved === true;
    if (this.running === undefined && replacesQuery) await this.services.awaitRelease(sequence);
    if (!mayRun()) return;
    if (this.running === undefined && this.isShared) this.running = this.startShared();
    if (this.running === undefined) await this.startChecked();
    if (this.query.isPaused) {
      this.checkedMs = -Infinity;
      return this.running?.execution.pause();
    }
    if (this.isDueForCheck) {
      const warning = await this.stoppingIfRejected(checkView(this.query, this.services.admin));
      if (warning !== undefined && !this.hasIncident("lost_input")) this.onLoss(warning);
      this.checkedMs = performance.now();
    }
    this.running?.execution.resume();
  }

  private async stop(): Promise<void> {
    const { runtime, sharedViews } = this.services;
    this.running = undefined;
    await (this.isShared ? sharedViews : runtime).remove(this.query.applicationId);
  }

  private get isShared(): boolean {
    return this.query.sink.view?.isShared === true;
  }

  /** The owner of the shared graph checks the topics of its views itself. */
  private get isDueForCheck(): boolean {
    return this.query.sink.view !== undefined && !this.isShared && performance.now() - this.checkedMs > VIEW_CHECK_MS;
  }

  private async stoppingIfRejected<T>(check: Promise<T>): Promise<T> {
    try {
      return await check;
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** The topology is added at once, but paused, so that the queries that read its output wait for it. */
  private async startChecked(): Promise<void> {
    const { execution, query } = (this.running = this.start());
    execution.pause();
    this.checkedMs = -Infinity;
    const check = async (): Promise<void> => {
      const warning = await checkOffsets(this.services.admin, query);
      if (warning !== undefined) this.onLoss(warning);
      await this.checkTopics();
    };
    await this.stoppingIfRejected(check());
  }

  /** Adds the view to the shared graph, in which the leader computes the views of captures together, without changelogs. */
  private startShared(): RunningQuery {
    const { query } = this;
    const { sharedViews, functions, registry, settings } = this.services;
    requireExactlyOnce(settings);
    let reported: ReadonlyMap<string, number> = new Map();
    // Each computation reads all records again, but the processing log lists each only once.
    const log = (entry: LogEntry): void => {
      if (entry.offset === undefined || entry.offset >= (reported.get(entry.topic!) ?? 0)) this.drop(entry);
    };
    const plan = () => viewPlanOf(query, { functions, registry, log });
    // Each server reports a query that it could not run, such as one whose function is missing.
    plan();
    const execution: Execution = sharedViews.add(query, {
      plan(offsets) {
        reported = offsets;
        return plan();
      },
      traceRecord: this.tracer.optionFor(query, settings.querySpans ?? settings.tracing),
      onFailure: this.handlerOf(log),
      onSkipped: (skipped) => log(entryOfSkipped(skipped)),
      onFaults: (faults, isPublished) => this.onFaults(faults, isPublished),
      onError: (error) => void (this.running?.execution === execution && this.onFailed(error)),
    });
    this.onRunning();
    return { query, execution, startedAtMs: performance.now() };
  }

  /** An incident begins before the wrong rows are published, and ends after the right ones are. */
  private onFaults(faults: readonly ViewFault[], isPublished: boolean): void {
    const { incidents, onUnfitRow } = this.services;
    this.faults = faults;
    for (const kind of FAULT_KINDS) {
      const fault = faults.find((each) => each.kind === kind);
      const isNew = fault && this.messageOf(kind) !== textOfFault(fault);
      if (isNew) incidents.set(this.query, kind, textOfFault(fault));
      if (isNew && kind !== "inexact_value") onUnfitRow();
      if (!fault && isPublished) incidents.end(this.query, kind);
    }
  }

  /** Adds the query to the Streams runtime, as a topology of its own. */
  private start(): RunningQuery {
    const { query } = this;
    const { runtime, functions, registry, settings, internalTopicConfigs } = this.services;
    const log = (entry: LogEntry): void => this.drop(entry);
    const numberOf = (name: string) => (name in query.properties ? Number(query.properties[name]) : undefined);
    if (query.sink.view) requireExactlyOnce(settings);
    const { onColumn } = new MissingColumns(query, this.services.incidents);
    const budgetScale = (settings.viewBudgetPercent ?? 100) / 100;
    const plan = topologyOf(query, {
      functions,
      registry,
      log,
      onColumn,
      budgetScale,
      rowsInSlice: VIEW_ROWS_IN_SLICE,
    });
    this.plan = plan.topology.plan(query.applicationId);
    this.progress = "starting";
    const topology: RunningTopology = runtime.add(query.applicationId, plan.topology, {
      replicationFactor: settings.queryReplicationFactor,
      internalTopicConfigs,
      traceRecord: this.tracer.optionFor(query, settings.querySpans ?? settings.tracing),
      checksOutput: true,
      stallMsMax: STALL_MS_MAX,
      cacheBytesMax: numberOf(CACHE_BYTES),
      streamTime: query.properties[STREAM_TIME] === "java" ? "java" : "watermarks",
      upstreamIdleMs: numberOf(UPSTREAM_IDLE_MS),
      closeWindowsAfterIdleMs: numberOf(CLOSE_AFTER_IDLE_MS) || undefined,
      futureMsMax: numberOf(FUTURE_MS_MAX),
      onLateRecord: ({ record, timestampMs, streamTimeMs }) => {
        const message = `The row is late: its time ${timestampMs} is ${streamTimeMs - timestampMs} ms behind stream time. Lengthen the GRACE PERIOD to include such rows.`;
        log({ stage: "processing", kind: "late", message, ...positionOf(record) });
      },
      onSkippedRecord: (skipped) => log(entryOfSkipped(skipped)),
      onFailure: this.handlerOf(log),
      onStateChange: (state) => void (state === "RUNNING" && this.onRunning()),
      onError: (error) => void (this.running?.execution === topology && this.onFailed(error)),
    });
    const logged = { materialization: plan.materialization, topology };
    return { query, execution: topology, logged, startedAtMs: performance.now() };
  }

  private onRunning(): void {
    this.hasFailed = this.lacksOffsets = false;
    if (this.progress === "starting") this.progress = "catching up";
  }

  private onFailed(error: Error): void {
    const { retryInitialMs, retryMaxMs } = this.services.settings;
    const hasRunLong = performance.now() - (this.running?.startedAtMs ?? Infinity) > retryMaxMs;
    this.running = undefined;
    if (this.isTerminated) return;
    this.tracer.fail("the query has failed");
    this.hasFailed = true;
    this.lacksOffsets =
      error instanceof MissingOffsets || (error instanceof StreamsRuntimeError && error.code === "NO_OFFSET");
    const excess = excessIn(error);
    const message = error.message.replace(RESET_ADVICE, SQL_RESET_ADVICE);
    if (error instanceof OutdatedView) this.requestRebuild(error);
    else if (excess) this.requestPause(excess);
    else this.report(this.stuck?.remedy ? `${message.replace(/\.$/, "")}. ${this.stuck.remedy}` : message, "UNKNOWN");
    if (hasRunLong) this.retries = 0;
    const pauseMs = backoffMs({ firstMs: retryInitialMs, maxMs: retryMaxMs }, this.retries++, Math.random());
    this.endWait();
    this.waiting = setTimeout(() => {
      this.restarts++;
      this.endWait();
      this.converge();
    }, timerMs(pauseMs));
  }

  /**
   * Requests that the view is computed again. If that fails, or this server is not the leader, the next start finds the same
   * cause.
   */
  private requestRebuild({ message }: OutdatedView): void {
    this.report(`The view is computed again, because ${message}.`, "USER");
    this.services
      .rebuild(this.query.id)
      .catch((error: Error) => this.report(`The view cannot be computed again yet: ${error.message}.`, "USER"));
  }

  /** A restart would only spend the budget again. */
  private requestPause({ message }: ViewOverBudget): void {
    const reason = `${message}. Check the conditions of its joins, or raise moldau.views.budget.percent`;
    this.report(`The view is paused, because ${reason}.`, "USER");
    this.services
      .pause(this.query.id, reason)
      .catch((error: Error) => this.report(`The view cannot be paused yet: ${error.message}.`, "USER"));
  }

  private endWait(): void {
    clearTimeout(this.waiting);
    this.waiting = undefined;
  }

  private report(errorMessage: string, type: QueryError["type"]): void {
    const { settings, processingLog } = this.services;
    this.remember(errorMessage, type);
    settings.log("warn", `the query ${this.query.id} has stopped: ${errorMessage}`);
    processingLog.write(this.query.id, { stage: "failure", message: errorMessage }, []);
  }

  private remember(errorMessage: string, type: QueryError["type"]): void {
    this.errors = [...this.errors, { timestamp: Date.now(), errorMessage, type }].slice(-ERRORS_MAX);
  }
}

/** The runtime wraps the error of a topology's step. */
function excessIn(error: unknown): ViewOverBudget | undefined {
  if (error instanceof ViewOverBudget) return error;
  return error instanceof Error ? excessIn(error.cause) : undefined;
}

/** The incident that a record error causes, if the result may now be wrong. */
function incidentOf(
  query: StoredQuery,
  entry: LogEntry,
  reason: DropReason,
): { kind: IncidentKind; message: string } | undefined {
  if (reason === "lost_input") return { kind: reason, message: entry.message };
  if (reason === "null_group") return { kind: reason, message: reason };
  if (reason === "late") return { kind: "late_row", message: reason };
  if (entry.isMisplaced) return { kind: "misplaced_key", message: entry.message };
  if (entry.hasNewKey) return { kind: "changed_key", message: entry.topic ?? "" };
  if (entry.isInexact) return { kind: "inexact_value", message: reason };
  // The incident has only the reason, because the message could quote a record.
  return invalidatesResult(query, entry, reason) ? { kind: "invalid_row", message: reason } : undefined;
}

/** Whether a record error leaves the query's result with a missing or wrong row. */
function invalidatesResult({ kind, sink }: StoredQuery, entry: LogEntry, reason: DropReason): boolean {
  if (kind === "SOURCE" || entry.isLost) return true;
  if (sink.view && !entry.isKept) return true;
  return reason === "undecodable" || reason === "unwritable";
}

function positionOf(record: Pick<LogEntry, "topic" | "partition" | "offset"> | undefined) {
  return { topic: record?.topic, partition: record?.partition, offset: record?.offset };
}
