// SELECT without EMIT: source rows → WHERE → projection or groups → DISTINCT → ORDER BY → OFFSET and LIMIT.
import type { Row } from "@moldau/rows";
import {
  type Access,
  descendantsOf,
  DIALECT,
  planScan,
  pullContext,
  type Query,
  RowSorter,
  type ScanPlan,
  SeenValues,
  type SelectShape,
  type Source,
  SqlError,
  USE_DUCKDB,
  withStandardOperators,
} from "@moldau/sql";
import { contextOf, failurePolicyIn } from "@moldau/sql-engine";
import type { PreparedQuery, QueryRequest, Services } from "../prepared-query";
import { decoding } from "../reads/decode";
import type { QueryRun } from "../running/query-run";
import type { QuerySettings } from "../settings";
import { ONE_ROW, overOneRow } from "./one-row";
import { untilResult } from "./readable-views";
import { type Producer, type RowScan, type RowVisitor, scanOf } from "./row-scan";
import { readStores } from "./store-rows";

/** Checks and plans a pull query. A query without FROM is planned over a source with one row. */
export function preparePull(written: Query, request: QueryRequest, services: Services): PreparedQuery {
  const context = pullContext(contextOf(request.session), request.sources);
  const standard = withStandardOperators(written, context);
  const [query, source] = written.from ? [standard, request.sources[0]!] : overOneRow(standard);
  if (written.from) checkClauses(query, source, request.settings);
  const plan = planScan(query, source, context);
  const scan = scanOf(query, source, context, plan);
  const isTable = source.kind === "TABLE";
  if (isTable) checkScan(scan.access, query, source, request.settings);
  if (source.window && services.host.runningQueryOf(source.name)?.materialization.isFinal) {
    request.session.warn?.(
      `The rows of ${source.name} include windows that are still open, which EMIT FINAL has not yet written.`,
    );
  }
  const producer = producerOf(plan, (run, visit) =>
    written.from ? readRows(scan, request, services, run, visit) : run.forEach([ONE_ROW].filter(scan.matches), visit),
  );
  return {
    kind: "pull",
    idPrefix: "QUERY",
    columns: withWindowKeys(producer.columns).map(({ name, type, isKey }) => ({ name, type, isKey: isKey && isTable })),
    hasFinalMessage: !isTable,
    execute: (run) => execute(query.distinct ? distinct(producer) : producer, query, run),
  };
}

/** `rows` produces the source rows that match WHERE. */
function producerOf({ columns, sortKeys, project, startGroups }: ScanPlan, rows: Producer["produce"]): Producer {
  if (!startGroups)
    return { columns, sortKeys, produce: (run, visit) => rows(run, (row) => visitAll(project(row), run, visit)) };
  return {
    columns,
    sortKeys,
    async produce(run, visit) {
      const groups = startGroups(run.memory);
      await rows(run, (row) => groups.add(row));
      await run.forEach(groups.results(), (row) => row && visit(row));
    },
  };
}

function distinct(producer: Producer): Producer {
  return {
    ...producer,
    produce(run, visit) {
      const seen = new SeenValues(run.memory);
      return producer.produce(run, (row) => (seen.add(row) ? visit(row) : undefined));
    },
  };
}

function visitAll(rows: readonly Row[], run: QueryRun, visit: RowVisitor): ReturnType<RowVisitor> {
  return rows.length === 1 ? visit(rows[0]!) : run.forEach(rows, visit);
}

/**
 * Visits the source rows that match WHERE. A view or a table that a query materializes is read from its state stores, any other
 * table from a cached copy of its topic, and a stream from its topic.
 */
export async function readRows(
  scan: RowScan,
  request: QueryRequest,
  services: Services,
  run: QueryRun,
  visit: RowVisitor,
) {
  const { source, access, matches, used } = scan;
  const { host, reader, tables } = services;
  if (source.view) return readView(scan, request, services, run, visit);
  const { properties } = request.session;
  // A query on a captured table always has the standard dialect.
  const policy = failurePolicyIn({
    properties: { ...properties, ...(source.changeFormat && { [DIALECT]: "standard" }) },
  });
  if (source.kind === "TABLE") {
    const running = host.runningQueryOf(source.name);
    const retentionMs = running?.materialization.retentionMs;
    const expired = retentionMs && (await services.expiredWindows.warningOf(scan, retentionMs, request.session.ports));
    if (expired) run.errors.note(expired);
    if (running && !running.hasInvalidRows) await readStores(scan, request, services, run, visit);
    else await tables.read(scan, policy, run, visit);
    return;
  }
  const spans = await reader.spansOf(source.topic, {
    start: "earliest",
    ...access,
    warn: (message) => run.errors.note(message),
  });
  const each = decoding(source, { host, errors: run.errors, used, policy }, ({ row, isTombstone }) =>
    !isTombstone && matches(row) ? visit(row) : undefined,
  );
  await reader.scan(spans, run, each);
}

/** Reads a view from its store, once that has a result. If its query is not running, it reads the last result from its topic. */
function readView(scan: RowScan, request: QueryRequest, services: Services, run: QueryRun, visit: RowVisitor) {
  const { source } = scan;
  const { host, reader, tables } = services;
  const done = new Set<number>();
  const hasRecords = async () =>
    (await reader.spansOf(source.topic, { start: "earliest" })).some(({ from, to }) => from < to);
  return untilResult(source, host, run.signal, async () => {
    if (host.runningQueryOf(source.name)) return readStores(scan, request, services, run, visit, done);
    // Rows of the store that have already been returned must not be mixed with those of the topic.
    if (done.size > 0 || (host.progressOf(source.name) && !(await hasRecords()))) return false;
    await tables.read(scan, failurePolicyIn({}), run, visit);
    return true;
  });
}

async function execute(producer: Producer, { limit = Infinity, offset = 0 }: Query, run: QueryRun): Promise<void> {
  let skipped = 0;
  const emit = (row: Row) => (skipped++ < offset ? undefined : run.emit(row));
  if (producer.sortKeys.length === 0) return producer.produce(run, emit);
  const sorter = new RowSorter(producer.sortKeys, offset + limit, run.memory);
  await producer.produce(run, (row) => {
    sorter.add(row);
    return sorter.hasExcess ? run.complete(sorter.sort()) : undefined;
  });
  await run.forEach(await run.complete(sorter.sort()), (row) => emit(row.slice(0, producer.columns.length)));
}

function checkClauses(query: Query, source: Source, settings: QuerySettings): void {
  const [join, partitionKey] = [query.joins[0], query.partitionBy[0]];
  if (join)
    throw new SqlError(`Pull queries do not support JOIN. ${USE_DUCKDB} For a push query, add EMIT CHANGES.`, join.at);
  if (partitionKey) {
    throw new SqlError("Pull queries do not support PARTITION BY. Add EMIT CHANGES for a push query.", partitionKey.at);
  }
  if (query.limit !== undefined && !settings.allowsLimit)
    throw disabled("LIMIT in a pull query", "limit.clause", query);
  if (source.kind === "STREAM") {
    if (!settings.allowsStreams) throw disabled("A pull query on a stream", "stream", query);
    return;
  }
  const expressions = [
    ...query.select.flatMap((item) => (item.kind === "expression" ? [item.expression] : [])),
    ...[query.where ?? [], query.groupBy, query.having ?? [], query.orderBy.map((key) => key.expression)].flat(),
  ];
  for (const node of expressions.flatMap((expression) => descendantsOf(expression))) {
    if (node.kind !== "column" || (node.name !== "ROWPARTITION" && node.name !== "ROWOFFSET")) continue;
    throw new SqlError(`The rows of a table have no ${node.name}. Add EMIT CHANGES to read its changes.`, node.at);
  }
}

function checkScan({ keys, keyRange }: Access, query: Query, source: Source, settings: QuerySettings): void {
  const isAllowedRangeScan = keyRange && !source.window && settings.allowsRangeScan;
  if (keys || settings.allowsTableScan || isAllowedRangeScan) return;
  throw disabled("WHERE does not name the keys, so the query needs a table scan. That", "table.scan", query);
}

function disabled(subject: string, feature: string, query: Query): SqlError {
  return new SqlError(`${subject} is disabled by ksql.query.pull.${feature}.enabled=false.`, (query.where ?? query).at);
}

/** The bounds of a window belong to the key of a result. */
function withWindowKeys(columns: SelectShape["columns"]): SelectShape["columns"] {
  return columns.map((column) => (/^WINDOW(?:START|END)$/.test(column.name) ? { ...column, isKey: true } : column));
}
