// SELECT without EMIT: source rows → WHERE → projection or groups → ORDER BY → LIMIT.
import type { Row } from "@moldau/rows";
import {
  type Access,
  descendantsOf,
  isSimpleSelect,
  planAccess,
  planGrouping,
  type Query,
  RowSorter,
  type Source,
  SqlError,
} from "@moldau/sql";
import { contextOf } from "@moldau/sql-engine";
import type { PreparedQuery, QueryRequest, Services } from "../prepared-query";
import { decoding } from "../reads/decode";
import type { QueryRun } from "../running/query-run";
import { selectionOf, withWindowKeys } from "../selection";
import type { QuerySettings } from "../settings";
import { type Producer, type RowScan, type RowVisitor, scanOf } from "./row-scan";
import { readStores } from "./store-rows";
import { windowedAggregate } from "./windowed-aggregate";

export function preparePull(query: Query, request: QueryRequest, services: Services): PreparedQuery {
  const source = request.sources[0]!;
  checkClauses(query, source, request.settings);
  const producer = (query.window ? windowedAggregate : selection)(query, request, services);
  const isTable = source.kind === "TABLE";
  return {
    kind: "pull",
    idPrefix: "QUERY",
    columns: withWindowKeys(producer.columns).map(({ name, type, isKey }) => ({ name, type, isKey: isKey && isTable })),
    hasFinalMessage: !isTable,
    execute: (run) =>
      producer.sortKeys.length === 0 ? producer.produce(run, (row) => run.emit(row)) : sorted(producer, query, run),
  };
}

function selection(query: Query, request: QueryRequest, services: Services): Producer {
  const source = request.sources[0]!;
  const context = contextOf(request.session);
  const read = (scan: RowScan) => {
    if (source.kind === "TABLE") checkScan(scan.access, query, source, request.settings);
    return (run: QueryRun, visit: RowVisitor) => readRows(scan, request, services, run, visit);
  };
  if (isSimpleSelect(query, context.functions)) {
    const { columns, sortKeys, matches, project } = selectionOf(query, source, context);
    const rows = read({ query, source, matches, access: planAccess(query, source, context) });
    return { columns, sortKeys, produce: (run, visit) => rows(run, (row) => visitAll(project(row), run, visit)) };
  }
  const grouping = planGrouping(query, source, context);
  const rows = read(scanOf(query, source, context));
  return {
    ...grouping,
    async produce(run, visit) {
      const groups = grouping.start(run.memory);
      await rows(run, (row) => groups.add(row));
      await run.forEach(groups.results(), (row) => row && visit(row));
    },
  };
}

function visitAll(rows: readonly Row[], run: QueryRun, visit: RowVisitor): ReturnType<RowVisitor> {
  return rows.length === 1 ? visit(rows[0]!) : run.forEach(rows, visit);
}

async function readRows(scan: RowScan, request: QueryRequest, services: Services, run: QueryRun, visit: RowVisitor) {
  const { source, access, matches } = scan;
  const { host, reader, tables } = services;
  if (source.kind === "TABLE") {
    const isMaterialized = host.runningQueryOf(source.name) !== undefined;
    return isMaterialized ? readStores(scan, request, services, run, visit) : tables.read(scan, run, visit);
  }
  const spans = await reader.spansOf(source.topic, { start: "earliest", ...access });
  const each = decoding(
    source,
    { host, errors: run.errors, properties: request.session.properties },
    ({ row, isTombstone }) => (!isTombstone && matches(row) ? visit(row) : undefined),
  );
  await reader.scan(spans, run, each);
}

async function sorted(producer: Producer, { limit = Infinity }: Query, run: QueryRun): Promise<void> {
  const sorter = new RowSorter(producer.sortKeys, limit, run.memory);
  await producer.produce(run, (row) => {
    sorter.add(row);
    return sorter.hasExcess ? run.complete(sorter.sort()) : undefined;
  });
  await run.forEach(await run.complete(sorter.sort()), (row) => run.emit(row.slice(0, producer.columns.length)));
}

function checkClauses(query: Query, source: Source, settings: QuerySettings): void {
  const [unsupported] = [
    ...query.joins.map(({ at }) => ({ clause: "JOIN", at })),
    ...query.partitionBy.map(({ at }) => ({ clause: "PARTITION BY", at })),
    ...(query.window && source.kind === "TABLE" ? [{ clause: "WINDOW on a table", at: query.window.at }] : []),
  ];
  if (unsupported) {
    const message = `Pull queries do not support ${unsupported.clause}. Add EMIT CHANGES for a push query.`;
    throw new SqlError(message, unsupported.at);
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
  if (keys || settings.allowsTableScan || (keyRange && !source.window && settings.allowsRangeScan)) return;
  throw disabled("WHERE does not name the keys, so the query needs a table scan. That", "table.scan", query);
}

function disabled(subject: string, feature: string, query: Query): SqlError {
  return new SqlError(`${subject} is disabled by ksql.query.pull.${feature}.enabled=false.`, (query.where ?? query).at);
}
