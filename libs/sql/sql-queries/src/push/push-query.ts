// SELECT … EMIT CHANGES and EMIT FINAL.
import type { Value } from "@moldau/rows";
import {
  bytesOfValue,
  columnsOf,
  identityOf,
  isSimpleSelect,
  planAccess,
  type Query,
  type SelectShape,
  type Source,
  SqlError,
} from "@moldau/sql";
import { contextOf, failureHandler, planSelect } from "@moldau/sql-engine";
import type { PreparedQuery, QueryRequest, Services } from "../prepared-query";
import { decoding } from "../reads/decode";
import type { RecordVisitor } from "../reads/topic-reader";
import type { QueryRun } from "../running/query-run";
import { selectionOf, withWindowKeys } from "../selection";
import { MemoryTask } from "./memory-task";

export function preparePush(query: Query, request: QueryRequest, services: Services): PreparedQuery {
  const [sortKey] = query.orderBy;
  if (sortKey) throw new SqlError(`A query with EMIT ${query.emit} never ends, so it cannot be sorted.`, sortKey.at);
  const isSimple = isSimpleSelect(query, request.session.functions);
  const { columns, keyCount, execute } = (isSimple ? selection : stateful)(query, request, services);
  const keyColumns = withWindowKeys(columns).flatMap(({ isKey }, index) => (isKey ? [index] : []));
  return {
    kind: "push",
    // Clients of ksqlDB recognize the queries that share the end of a topic by this prefix.
    idPrefix: isSimple && !request.settings.startsAtEarliest ? "SCALABLE_PUSH_QUERY" : "TRANSIENT",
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

/** A filter and a projection need no topology. */
function selection(
  query: Query,
  { session, sources, settings }: QueryRequest,
  { reader, host, recent }: Services,
): Plan {
  const source = sources[0]!;
  const context = contextOf(session);
  const { columns, matches, project, keyOnly } = selectionOf(query, source, context);
  const start = settings.startsAtEarliest ? "earliest" : "latest";
  const time = source.kind === "STREAM" ? planAccess(query, source, context).time : undefined;
  const execute = async (run: QueryRun): Promise<void> => {
    const visible = source.kind === "TABLE" && query.where ? new VisibleKeys(run) : undefined;
    const visit = decoding(
      source,
      { host, errors: run.errors, recent, properties: session.properties },
      ({ row, key, isTombstone }) => {
        if (source.kind === "STREAM" ? isTombstone : key === null) return;
        const isMatch = !isTombstone && matches(row);
        const wasVisible = visible?.update([key, source.window ? row.slice(-2) : null], isMatch) ?? true;
        if (isMatch) for (const result of project(row)) run.emit(result);
        else if (source.kind === "TABLE" && wasVisible) run.emit(keyOnly(row), true);
      },
    );
    await reader.follow(await reader.spansOf(source.topic, { start, time }), run, visit);
  };
  return { columns, keyCount: keyCountOf(source), execute };
}

/** The keys of a filtered table that the client has received, and for which it needs a tombstone later. */
class VisibleKeys {
  private readonly keys = new Set<Value>();

  constructor(private readonly run: QueryRun) {}

  /** Returns whether the key was visible before. */
  update(key: Value, isVisible: boolean): boolean {
    const identity = identityOf(key);
    const wasVisible = this.keys.has(identity);
    if (isVisible) this.keys.add(identity);
    else this.keys.delete(identity);
    this.run.memory.charge((Number(isVisible) - Number(wasVisible)) * bytesOfValue([identity]));
    return wasVisible;
  }
}

function stateful(query: Query, { session, sources, settings }: QueryRequest, { reader, host }: Services): Plan {
  const plan = planSelect(query, [...sources], { ...session, ports: { ...session.ports, registry: host.registry } });
  const execute = async (run: QueryRun): Promise<void> => {
    const start = settings.startsAtEarliest ? "earliest" : "latest";
    const spansOf = async (topics: readonly string[], from: typeof start) =>
      (await Promise.all([...new Set(topics)].map((topic) => reader.spansOf(topic, { start: from })))).flat();
    const topics = sources.map(({ topic }) => topic);
    const spans = await spansOf(topics, start);
    let isLoading = true;
    const topology = plan.topology(({ row, isTombstone }) => (isLoading ? undefined : run.emit(row, isTombstone)));
    const onFailure = failureHandler((entry) => session.log?.(entry), session.properties);
    const task = await MemoryTask.start(topology, run.memory, onFailure);
    try {
      const visit: RecordVisitor = (record) => task.process(record, run);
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
      await reader.follow(spans, run, visit);
    } finally {
      task.close();
    }
  };
  const groupCount = query.groupBy.length + (plan.isWindowed ? 2 : 0);
  const keyCount = query.groupBy.length === 0 && query.joins.length > 0 ? keyCountOf(sources[0]!) : groupCount;
  return { columns: plan.columns, keyCount: plan.resultKind === "TABLE" ? keyCount : undefined, execute };
}
