// A request becomes a query in four steps: authenticate, resolve and authorize its sources, prepare, and run.
import { randomBytes } from "node:crypto";
import type { ServerResponse } from "node:http";
import { type Admin, createAdmin, createPartitionReaders, LogTruncationError } from "@moldau/client";
import { BodyBudget, type Caller, type Exchange, HttpError, Reply, type Route } from "@moldau/services-kit";
import {
  abbreviate,
  parseStatement,
  pullContext,
  type Query,
  rowFieldsOf,
  type Source,
  sourceNamesOf,
  sourceOf,
  SqlError,
  type StatementOf,
  type ViewQuery,
} from "@moldau/sql";
import { contextOf, recordOfValues, type Session } from "@moldau/sql-engine";
import type { CatalogNeeds, QueryHost } from "./host";
import { insertsStream } from "./http/inserts-stream";
import {
  BODY_LIMITS,
  parseCloseRequest,
  parsePinnedViewsRequest,
  parseQueryRequest,
  parseTableRowsRequest,
} from "./http/requests";
import {
  negotiate,
  objectLines,
  type QueryPath,
  type ResultFormat,
  resultFormat,
  TEXT_LINES,
  withWarnings,
} from "./http/result-formats";
import { addWarningHeader, ResultStream } from "./http/result-stream";
import type { PreparedQuery, QueryRequest, Services } from "./prepared-query";
import { preparePrint, printedTopic } from "./print-topic";
import { isReadable, untilReadable } from "./pull/readable-views";
import { ExpiredWindows } from "./pull/expired-windows";
import { preparePin } from "./pull/one-commit";
import { PeerClient, PINNED_VIEWS_PATH, TABLE_ROWS_PATH } from "./pull/peer-client";
import { preparePull } from "./pull/pull-query";
import { scanOf } from "./pull/row-scan";
import { readLocalPartition } from "./pull/store-rows";
import { TableCache } from "./pull/table-cache";
import { ViewCopies } from "./pull/view-copies";
import { preparePush } from "./push/push-query";
import { RecentRows } from "./reads/recent-rows";
import { SharedReads } from "./reads/shared-reads";
import { TopicReader } from "./reads/topic-reader";
import { QueryRun, type RowSink } from "./running/query-run";
import { RecordErrors } from "./running/record-errors";
import { QueryClosed, type QueryInfo, RunningQueries } from "./running/running-queries";
import { TimeSlices } from "./running/time-slices";
import { limitsOf, querySettingsOf } from "./settings";
import { asStandardQuery, needsStandardDialect, prepareOverViews } from "./standard/over-views";
import type { StandardQuery } from "./standard/standard-query";
import { withWidenedSources } from "./widened-sources";

/** An estimate of the syntax tree and the plan that a running query keeps. */
const BYTES_PER_CHARACTER = 32;

interface Execution extends Omit<QueryInfo, "id" | "kind"> {
  readonly query: PreparedQuery;
  readonly limit?: number | undefined;
  readonly errors?: RecordErrors;
  /** The warnings about outdated sources that the response has already. */
  readonly stale?: readonly string[];
  formatOf(id: string): ResultFormat;
}

interface Select extends Pick<Exchange, "request" | "response">, Pick<QueryRequest, "caller" | "session" | "sources"> {
  readonly path: QueryPath;
  readonly sql: string;
  readonly isPull: boolean;
}

interface StandardRequest extends Pick<QueryRequest, "caller" | "authorization" | "session"> {
  readonly sql: string;
  readonly sink: RowSink;
  readonly control: AbortController;
}

/**
 * Serves the "transient" queries, which return rows to a caller and keep no state in the cluster or on disk: pull queries, push
 * queries and PRINT. It also serves inserts, and the internal routes on which other servers read local partitions.
 */
export class TransientQueries {
  readonly routes: readonly Route[] = [
    { method: "POST", path: "/query", handle: (exchange) => this.query("/query", exchange) },
    { method: "POST", path: "/query-stream", handle: (exchange) => this.query("/query-stream", exchange) },
    { method: "POST", path: "/close-query", handle: (exchange) => this.closeQuery(exchange) },
    { method: "POST", path: "/inserts-stream", handle: (exchange) => insertsStream(exchange, this.host) },
    { method: "POST", path: TABLE_ROWS_PATH, handle: (exchange) => this.tableRows(exchange) },
    { method: "POST", path: PINNED_VIEWS_PATH, handle: (exchange) => this.pinViews(exchange) },
  ];
  private readonly admin: Admin;
  private readonly reads: SharedReads;
  private readonly running: RunningQueries;
  private readonly services: Services;
  private readonly bodies = new BodyBudget(BODY_LIMITS);
  private readonly slices = new TimeSlices();
  /** Keeps the ids of different servers apart. */
  private readonly instance = randomBytes(4).toString("hex").toUpperCase();
  private queryCount = 0;

  /** @throws RangeError for an invalid limit of the host */
  constructor(private readonly host: QueryHost) {
    const { client, log, metrics } = host;
    const limits = limitsOf(host.limits);
    const admin = (this.admin = createAdmin(client));
    const createReaders = (onReadable: () => void) =>
      createPartitionReaders({
        ...client,
        isolation: "read_committed",
        onReadable,
        onTruncated(truncation) {
          throw new LogTruncationError(truncation);
        },
      });
    const reads = (this.reads = new SharedReads({ admin, createReaders, log }));
    const running = (this.running = new RunningQueries(host, limits));
    const reader = new TopicReader({ admin, upstreamPlansOf: (topics) => host.upstreamPlansOf(topics) }, reads);
    const tables = new TableCache(reader, host, limits.tableCacheBytesMax);
    const views = new ViewCopies(() => limits.tableCacheBytesMax - tables.bytes);
    this.services = {
      expiredWindows: new ExpiredWindows(),
      host,
      reader,
      tables,
      views,
      recent: new RecentRows(),
      peers: new PeerClient(host),
      pins: new Map(),
    };
    metrics.gauge("push_queries", "Running push queries.", () => running.counts.push);
    metrics.gauge("pull_queries", "Running pull queries.", () => running.counts.pull);
    metrics.gauge("transient_bytes", "Estimated memory of push and pull queries.", () => running.memory.bytes);
    metrics.gauge("table_cache_bytes", "Estimated memory of tables that no query materializes.", () => tables.bytes);
    metrics.gauge("view_cache_bytes", "Estimated memory of the decoded copies of views.", () => views.bytes);
    metrics.counter("fetched_records_total", "Records fetched for push and pull queries.", () => reads.recordCount);
  }

  /** Inserts one row, and returns the warnings. */
  async insertValues(
    statement: StatementOf<"insertValues">,
    caller: Caller,
    properties: Readonly<Record<string, string>> = {},
  ): Promise<string[]> {
    const warnings = new Set<string>();
    const session = { ...(await this.session(caller, properties)), warn: (text: string) => void warnings.add(text) };
    await this.host.authorize(caller, "WRITE", [sourceOf(session.catalog, statement.target).topic]);
    await this.host.send(caller, await recordOfValues(statement, session));
    return [...warnings];
  }

  /** Runs a query whose caller may read its sources. Aborting `control` makes it reject with the reason. */
  async runStandard(query: StandardQuery, { sql, sink, control, ...given }: StandardRequest): Promise<void> {
    const { host } = this;
    const { sources } = query;
    const topics = sources.map(({ topic }) => topic);
    await untilReadable(sources, host, control.signal);
    const omission = host.omissionOf(query.named);
    if (omission !== undefined) throw new SqlError(`The result would be wrong, because ${omission}`);
    const stale = sources.flatMap((source) => host.checkFreshness({ ...source, isOnly: true }, true));
    const id = `QUERY_${this.instance}_${this.queryCount++}`;
    const info = {
      id,
      kind: "pull",
      sql,
      caller: given.caller,
      topics,
      sources: sources.map(({ name }) => name),
    } as const;
    const { memory, release } = this.running.admit(info, control);
    const errors = new RecordErrors((entry) => host.onRecordError(entry, topics));
    try {
      memory.charge(BYTES_PER_CHARACTER * sql.length);
      const properties = { ...given.session.properties, "moldau.sql.dialect": "standard" };
      const request = {
        ...given,
        session: { ...given.session, properties },
        settings: querySettingsOf(properties),
        sources,
      };
      const run = new QueryRun(sink, query.limit, memory, control.signal, this.slices, errors);
      run.warnOfStaleness(stale);
      if (query.limit > 0) await query.execute(request, this.services, run);
      const warning = errors.takeWarning();
      if (warning !== undefined) sink.warn(warning);
    } finally {
      release();
    }
  }

  /** The caller's push queries on this server. */
  list(caller: Caller): { id: string; sql: string; sources: string[] }[] {
    const queries = this.running.of(caller).filter(({ kind }) => kind === "push");
    return queries.map(({ id, sql, sources }) => ({ id, sql, sources: [...sources] }));
  }

  /** Returns whether the caller had such a query on this server. */
  terminate(id: string, caller: Caller): boolean {
    return this.running.terminate(id, caller);
  }

  async close(): Promise<void> {
    this.running.close();
    this.services.tables.close();
    this.services.views.close();
    await Promise.all([this.reads.close(), this.admin.close(), this.services.peers.close()]);
  }

  /**
   * Serves /query and /query-stream. A statement is tried in ksqlDB's dialect first, and in the standard dialect if it needs
   * that.
   */
  private async query(path: QueryPath, { request, response }: Exchange): Promise<void> {
    const { host, services } = this;
    const caller = await host.authenticate(request);
    const {
      sql,
      statement,
      properties: requestedProperties,
      commandSequenceNumber,
    } = await this.bodies.withBody(request, parseQueryRequest);
    const { accepted: properties, warnings } = host.acceptProperties(requestedProperties);
    if (warnings.length > 0) addWarningHeader(response, warnings.join(" "));
    const sessionFor = (query: Query | ViewQuery | undefined) => {
      const names = query ? sourceNamesOf(query).map(({ text }) => text) : [];
      return this.session(caller, properties, { names, commandSequenceNumber });
    };
    const exchange = { path, request, response, sql, caller };
    // Rethrows the error, unless the query needs the standard dialect and reads only views.
    const retryInStandardDialect = async (error: unknown): Promise<void> => {
      const query = needsStandardDialect(error) && !response.headersSent ? asStandardQuery(sql) : undefined;
      if (query === undefined) throw error;
      const session = await sessionFor(query);
      const sources = sourceNamesOf(query).map(({ text }) => session.catalog.sources.get(text));
      if (!sources.every((source): source is Source => source?.view !== undefined)) throw error;
      await this.select({ ...exchange, session, sources: [...new Set(sources)], isPull: true }, (authorized) =>
        prepareOverViews(query, authorized, services),
      );
    };
    if (statement instanceof SqlError) return retryInStandardDialect(statement);
    const session = await sessionFor(statement.kind === "query" ? statement : undefined);
    if (statement.kind === "print") {
      const topics = [await printedTopic(statement, session)];
      await host.authorize(caller, "READ", topics);
      const query = preparePrint(statement, session, services);
      const { limit } = statement;
      return this.run(response, { query, limit, sql, caller, topics, sources: topics, formatOf: () => TEXT_LINES });
    }
    if (statement.kind !== "query") {
      throw new SqlError(`${path} runs only SELECT and PRINT. Send other statements to /ksql.`, statement.at);
    }
    const prepare = statement.emit ? preparePush : preparePull;
    const run = (sources: Source[]) =>
      this.select({ ...exchange, session, sources, isPull: !statement.emit }, (authorized) => ({
        ...prepare(statement, authorized, services),
        limit: statement.limit,
      })).catch(retryInStandardDialect);
    await withWidenedSources(statement, session, { run, canRestart: () => !response.headersSent });
  }

  /** Authorizes a SELECT, waits until new views among its sources have a result, and then prepares and runs it. */
  private async select(
    { path, request, response, sql, caller, session, sources, isPull }: Select,
    prepare: (request: QueryRequest) => PreparedQuery & Pick<Execution, "limit">,
  ): Promise<void> {
    const { host } = this;
    const contentType = negotiate(path, request.headers.accept);
    const settings = querySettingsOf(session.properties);
    const topics = sources.map(({ topic }) => topic);
    await host.authorize(caller, "READ", topics);
    if (isPull && sources.some((source) => !isReadable(source, host))) {
      const waiting = new AbortController();
      response.once("close", () => waiting.abort(new HttpError(400, "The query was closed.")));
      await untilReadable(sources, host, waiting.signal);
    }
    const stale = sources.flatMap((source) => host.checkFreshness(source, isPull));
    const { authorization } = request.headers;
    const errors = new RecordErrors((entry) => host.onRecordError(entry, topics));
    const reporting: Session = { ...session, log: errors.log, warn: (message) => errors.note(message) };
    const query = await prepare({ caller, authorization, session: reporting, settings, sources });
    if (stale.length > 0) addWarningHeader(response, stale.join(" "));
    const formatOf = (id: string) => {
      const format = resultFormat(path, contentType, id, query);
      return request.headers["moldau-inline-warnings"] === "true" ? withWarnings(format) : format;
    };
    const names = sources.map(({ name }) => name);
    await this.run(response, {
      query,
      limit: query.limit,
      sql,
      caller,
      topics,
      sources: names,
      errors,
      stale,
      formatOf,
    });
  }

  /**
   * Serves one local partition of a table to another server. Any caller may use it, because it returns no more than a pull
   * query would.
   */
  private async tableRows({ request, response }: Exchange): Promise<void> {
    const { host } = this;
    const caller = await host.authenticate(request);
    const body = await this.bodies.withBody(request, parseTableRowsRequest);
    const { sql, partition, dialect = "ksql", pin } = body;
    // A server of 0.7 sends this for a query that it reads with other types. Ignoring it would filter by other rules on each server.
    if (body.plainMeanings?.length)
      throw new HttpError(400, `The query needs a cast of its ${body.plainMeanings.join(" and ")} columns.`);
    const statement = parseStatement(sql);
    if (statement.kind !== "query" || !statement.from)
      throw new HttpError(400, "The statement must be a query on a table.");
    const session = await this.session(caller, { "moldau.sql.dialect": dialect });
    const source = session.catalog.sources.get(statement.from.name.text);
    if (source === undefined) throw new HttpError(503, "this server does not know the table yet");
    await host.authorize(caller, "READ", [source.topic]);
    const scan = scanOf(statement, source, pullContext(contextOf(this.withLog(session, [source.topic])), [source]));
    const columns = rowFieldsOf(source);
    const pinned = pin === undefined ? undefined : this.services.pins.get(pin);
    if (pin !== undefined && pinned === undefined) throw new HttpError(503, "its snapshot has been closed");
    const execute = (run: QueryRun) => readLocalPartition(scan, partition, { ...this.services, pinned }, run);
    const query = { kind: "pull", idPrefix: "FORWARDED", columns, hasFinalMessage: false, execute } as const;
    const formatOf = () => objectLines(columns);
    await this.run(response, { query, sql, caller, topics: [source.topic], sources: [source.name], formatOf });
  }

  /** Keeps snapshots of views at one database commit for another server's query, until that server disconnects. */
  private async pinViews({ request, response }: Exchange): Promise<void> {
    const caller = await this.host.authenticate(request);
    const names = await this.bodies.withBody(request, parsePinnedViewsRequest);
    const { sources } = (await this.session(caller, {})).catalog;
    const topics = names.flatMap((name) => sources.get(name)?.topic ?? []);
    if (topics.length < names.length) throw new HttpError(503, "this server does not know the view yet");
    await this.host.authorize(caller, "READ", topics);
    const query = preparePin(
      names.map((name) => sources.get(name)!),
      this.services,
    );
    const formatOf = () => objectLines(query.columns);
    await this.run(response, { query, sql: "", caller, topics, sources: names, formatOf });
  }

  private async closeQuery({ request }: Exchange): Promise<Reply> {
    const caller = await this.host.authenticate(request);
    const id = await this.bodies.withBody(request, parseCloseRequest);
    if (this.terminate(id, caller)) return new Reply(200);
    throw new HttpError(400, `No query with id ${abbreviate(id)} is running for this user on this server.`);
  }

  private async session(caller: Caller, properties: Session["properties"], needs?: CatalogNeeds): Promise<Session> {
    const session = await this.host.session(caller, needs);
    return { ...session, properties: { ...session.properties, ...properties } };
  }

  private withLog(session: Session, topics: readonly string[]): Session {
    return { ...session, log: (entry) => this.host.onRecordError(entry, topics) };
  }

  /** Admits a prepared query within the limits, executes it, and streams its rows, warnings and end to the response. */
  private async run(response: ServerResponse, execution: Execution) {
    const { query, limit = Infinity, errors, stale = [], formatOf, ...info } = execution;
    const id = `${query.idPrefix}_${this.instance}_${this.queryCount++}`;
    const format = formatOf(id);
    const control = new AbortController();
    const { memory, release } = this.running.admit({ id, kind: query.kind, ...info }, control);
    const onClose = (): void => control.abort(new QueryClosed());
    response.once("close", onClose);
    const result = new ResultStream(response, format, memory, control);
    const finish = (message: string) => result.end(query.hasFinalMessage ? message : undefined);
    try {
      if (response.destroyed) return;
      memory.charge(BYTES_PER_CHARACTER * info.sql.length);
      if (query.keyColumns) response.setHeader("moldau-key-columns", JSON.stringify(query.keyColumns));
      const run = new QueryRun(result, limit, memory, control.signal, this.slices, errors);
      run.staleness.push(...stale);
      const warn = (): void => result.warn(run.errors.takeWarning());
      // A push query may never end, so it sends a warning as soon as an error occurs.
      if (query.kind === "push") run.errors.onFirst = warn;
      warn();
      if (limit > 0) await query.execute(run);
      control.signal.throwIfAborted();
      warn();
      await result.sendFrames();
      finish(run.isSatisfied ? "Limit Reached" : "Query Completed");
    } catch (thrown) {
      const error: unknown = control.signal.aborted ? control.signal.reason : thrown;
      if (!(error instanceof QueryClosed)) {
        const isReported = result.fail(error);
        if (!isReported) throw error;
      } else if (query.kind === "push") {
        finish("Query Completed");
      } else {
        // The rows of a pull query are incomplete, which its client must notice.
        const isReported = result.fail(new HttpError(400, "The query was closed."));
        if (!isReported) response.destroy();
      }
    } finally {
      response.off("close", onClose);
      release();
    }
  }
}
