// SELECT … EMIT CHANGES and EMIT FINAL.
import { ValueError } from "@moldau/rows";
import {
  columnsOf,
  isSimpleSelect,
  planAccess,
  planScan,
  type Query,
  RowOrder,
  SeenValues,
  type SelectShape,
  type Source,
  SqlError,
  TimestampError,
  withStandardOperators,
} from "@moldau/sql";
import {
  contextOf,
  entryOfSkipped,
  failureHandler,
  failurePolicyIn,
  InvalidRecord,
  planSelect,
  warnOfNewerTables,
} from "@moldau/sql-engine";
import type { RecordFailure } from "@moldau/topology";
import type { PreparedQuery, QueryRequest, Services } from "../prepared-query";
import { decoding } from "../reads/decode";
import type { RecordVisitor } from "../reads/topic-reader";
import { WrongClocks } from "../reads/wrong-clocks";
import type { QueryRun } from "../running/query-run";
import { MemoryTask } from "./memory-task";
import { PushResults } from "./push-results";
import { recordTimeOf } from "./record-time";

/** Plans a push query, which sends results until its client leaves or LIMIT is reached. */
export function preparePush(query: Query, request: QueryRequest, services: Services): PreparedQuery {
  const [sortKey] = query.orderBy;
  if (sortKey) throw new SqlError(`A query with EMIT ${query.emit} never ends, so it cannot be sorted.`, sortKey.at);
  const isSimple = isSimpleSelect(query, request.session.functions);
  const { columns, keyCount, execute } = (isSimple ? planStateless : planStateful)(query, request, services);
  const keyColumns = columns.flatMap(({ isKey, isBound }, index) => (isKey || isBound ? [index] : []));
  return {
    kind: "push",
    // Clients of ksqlDB recognize the queries that share the end of a topic by this prefix.
    idPrefix: isSimple && request.settings.start !== "earliest" ? "SCALABLE_PUSH_QUERY" : "TRANSIENT",
    columns: columns.map(({ name, type }) => ({ name, type })),
    keyColumns: keyColumns.length === keyCount ? keyColumns : undefined,
    hasFinalMessage: true,
    execute,
  };
}

interface Plan extends Pick<SelectShape, "columns">, Pick<PreparedQuery, "execute"> {
  /** The number of columns that identify a row, with the window's bounds; undefined if the result is a stream. */
  readonly keyCount: number | undefined;
}

function keyCountOf(source: Source): number | undefined {
  return source.kind === "TABLE" ? columnsOf(source, "key").length + (source.window ? 2 : 0) : undefined;
}

/** As in ksqlDB, a query on tables alone starts with their rows, unless `auto.offset.reset` is set. */
function startOf({ sources, settings }: QueryRequest): "earliest" | "latest" {
  return settings.start ?? (sources.every(({ kind }) => kind === "TABLE") ? "earliest" : "latest");
}

function resultsOf({ distinct = false }: Query, request: QueryRequest, run: QueryRun): PushResults {
  const { start, cacheBytesMax } = request.settings;
  const startsWithRows = start === undefined && startOf(request) === "earliest";
  return new PushResults(run, { isDistinct: distinct, cacheBytesMax, startsWithRows });
}

/** The error for a failure that has ended the query. Undefined if the cause is not in the record, such as an outage. */
function errorOf({ stage, record, error }: RecordFailure, sources: readonly Source[]): SqlError | undefined {
  if (error instanceof SqlError) return error;
  if (!(error instanceof ValueError)) return undefined;
  const source = sources.find(({ topic }) => topic === record?.topic);
  const isUnreadable = stage === "deserialization" || error instanceof TimestampError;
  return source && isUnreadable ? new InvalidRecord(record!, error, source) : new SqlError(error.message);
}

/** A filter and a projection need no topology. */
function planStateless(query: Query, request: QueryRequest, { reader, host, recent }: Services): Plan {
  const { session } = request;
  const source = request.sources[0]!;
  const context = contextOf(session);
  const { columns, matches, project, keyOnly, used } = planScan(withStandardOperators(query, context), source, context);
  const time = source.kind === "STREAM" ? planAccess(query, source, context).time : undefined;
  const execute = async (run: QueryRun): Promise<void> => {
    const results = resultsOf(query, request, run);
    // The keys of a filtered table that the client has received, and for which it needs a tombstone later.
    const visible = query.where && new SeenValues(run.memory);
    const order = new RowOrder(source, run.errors.count);
    const visit = decoding(
      source,
      { host, errors: run.errors, recent, used, policy: failurePolicyIn(session) },
      ({ row, key, isTombstone }, record) => {
        const isMatch = !isTombstone && matches(row);
        if (source.kind === "STREAM") {
          if (isMatch) for (const result of project(row)) results.append(result);
          return results.settle();
        }
        // The last two values of a windowed row are the bounds of its window.
        const rowKey = [key, source.window ? row.slice(-2) : null];
        order.check(source.window ? rowKey : key, record);
        if (isMatch) {
          visible?.add(rowKey);
          for (const result of project(row)) results.update(rowKey, result, false);
        } else if (visible?.delete(rowKey) ?? true) results.update(rowKey, keyOnly(row), true);
        return results.settle();
      },
    );
    await reader.follow(await reader.spansOf(source.topic, { start: startOf(request), time }), run, visit, {
      onCaughtUp: results.onCaughtUp,
    });
  };
  return { columns, keyCount: keyCountOf(source), execute };
}

/** Joins and aggregates run as a Streams topology in memory, which this query feeds with the records of its sources. */
function planStateful(query: Query, request: QueryRequest, { reader, host }: Services): Plan {
  const { session, sources } = request;
  const plan = planSelect(query, [...sources], { ...session, ports: { ...session.ports, registry: host.registry } });
  const execute = async (run: QueryRun): Promise<void> => {
    const start = startOf(request);
    const spansOf = async (topics: readonly string[], from: typeof start) =>
      (await Promise.all([...new Set(topics)].map((topic) => reader.spansOf(topic, { start: from })))).flat();
    // Among equal timestamps, the earlier span goes first, and a stream must meet the table's row of the same time.
    const topics = ["TABLE", "STREAM"].flatMap((kind) =>
      sources.flatMap((each) => (each.kind === kind ? each.topic : [])),
    );
    const spans = await spansOf(topics, start);
    if (start === "earliest")
      await warnOfNewerTables(sources, { ports: session.ports, warn: (message) => run.errors.note(message) });
    const results = resultsOf(query, request, run);
    // The results of loading the existing rows of tables are not sent.
    let isLoading = true;
    const topology = plan.topology(({ row, isTombstone, key, window }) => {
      if (isLoading) return;
      if (plan.resultKind === "STREAM") results.append(row);
      else results.update([key, window ? [window.startMs, window.endMs] : null], row, isTombstone);
    });
    const handle = failureHandler((entry) => session.log?.(entry), failurePolicyIn(session));
    // The task's own error names its steps, and has no remedy.
    let cause: SqlError | undefined;
    const onFailure: typeof handle = (failure) => {
      const decision = handle(failure);
      if (decision === "fail") cause ??= errorOf(failure, sources);
      return decision;
    };
    const task = await MemoryTask.start(topology, run.memory, request.settings, {
      onAhead: () =>
        run.errors.note(
          "A row's time is in the future, so it closes no window early. Check the clock of its producer.",
        ),
      onFailure,
      onSkipped: (skipped) => session.log?.(entryOfSkipped(skipped)),
      onLate: ({ timestampMs, streamTimeMs }) => {
        const message =
          `A record was dropped, because it is ${streamTimeMs - timestampMs} ms behind the newest one, and its window has closed. ` +
          "Set a longer GRACE PERIOD.";
        session.log?.({ stage: "processing", kind: "late", message });
      },
    });
    try {
      const timeOf = recordTimeOf(sources, host.registry);
      const wrongClocks = task.jumpMsMax === undefined ? undefined : new WrongClocks(timeOf, task.jumpMsMax);
      const visit: RecordVisitor = (record) =>
        task.process(record, run, wrongClocks?.has(record) === true)?.then(() => results.settle()) ?? results.settle();
      if (start === "latest") {
        // Joins and aggregates need the whole of a table, although the client receives only the changes from here on.
        const tables = sources.filter(({ kind }) => kind === "TABLE").map(({ topic }) => topic);
        const contents = (await spansOf(tables, "earliest")).map((span) => {
          const live = spans.find(({ topic, partition }) => topic === span.topic && partition === span.partition);
          return { ...span, to: live?.from ?? 0 };
        });
        await reader.scan(contents, run, visit);
      }
      isLoading = false;
      const dependsOnTime = plan.isWindowed || (query.joins.length > 0 && sources[0]!.kind === "STREAM");
      const { idleMs } = request.settings;
      const order = dependsOnTime && idleMs > 0 ? { idleMs, timeOf, wrongClocks } : undefined;
      const onCaughtUp = () => task.onCaughtUp(run)?.then(results.onCaughtUp) ?? results.onCaughtUp();
      await reader.follow(spans, run, visit, { onCaughtUp, order, deadlineMs: () => task.deadlineMs });
    } catch (error) {
      throw cause ?? error;
    } finally {
      task.close();
    }
  };
  const groupCount = query.groupBy.length + (plan.isWindowed ? 2 : 0);
  const keyCount = query.groupBy.length === 0 && query.joins.length > 0 ? keyCountOf(sources[0]!) : groupCount;
  return { columns: plan.columns, keyCount: plan.resultKind === "TABLE" ? keyCount : undefined, execute };
}
