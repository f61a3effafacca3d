// Executes the relational plan of a standard-SQL query once, over finite inputs. Each node of the plan becomes an operator,
// which pushes its rows to a visitor. Only the right side of a join, groups, windows and sorts are kept in memory, and are
// charged to the query.
import { type Row, type Value } from "@moldau/rows";
import {
  bytesOfValue,
  checkOrdered,
  compileExpansion,
  compileOverRows,
  Compiler,
  compileWindow,
  copyValue,
  type Expression,
  identityOf,
  type Memory,
  needsAllRows,
  orderOf,
  outputOf,
  pullAggregate,
  type QueryContext,
  rowProjection,
  RowSorter,
  type SortKey,
  type ViewNode,
  type ViewNodeOf,
} from "@moldau/sql";
import type { FirstRows, RowVisitor } from "../pull/row-scan";
import type { QueryRun } from "../running/query-run";
import { isKeyOrder } from "./key-order";

/** What may narrow a scan. */
interface ScanHints {
  /** A condition that the caller applies to the visited rows, so the scan may skip the rows that fail it. */
  readonly condition?: Expression;
  readonly firstRows?: FirstRows;
}

export interface Execution {
  readonly run: QueryRun;
  /** The visited rows have the columns of the node. */
  scan(node: ViewNodeOf<"read">, hints: ScanHints, visit: RowVisitor): Promise<void>;
}

export type Operator = (execution: Execution, visit: RowVisitor) => Promise<void>;

/** An estimate of an entry of a map, without its values. */
const ENTRY_BYTES = 96;

/** Memory that is returned when an operator has finished. */
class Scratch implements Memory {
  private bytes = 0;

  constructor(private readonly memory: Memory) {}

  charge(bytes: number): void {
    this.bytes += bytes;
    this.memory.charge(bytes);
  }

  release(): void {
    this.charge(-this.bytes);
  }

  keep<T extends Value>(value: T): T {
    this.charge(bytesOfValue(value));
    return copyValue(value);
  }

  /** The entry for a key, in which NULL equals NULL. */
  entryOf<T>(entries: Map<Value, T>, key: Row, create: (key: Row) => T): T {
    const identity = identityOfKey(key);
    let entry = entries.get(identity);
    if (entry === undefined) {
      this.charge(ENTRY_BYTES);
      entries.set(this.keep(identity), (entry = create(key)));
    }
    return entry;
  }
}

const identityOfKey = (key: Row) => identityOf(key.length === 1 ? key[0]! : key);

function withScratch(operator: (execution: Execution, visit: RowVisitor, scratch: Scratch) => Promise<void>): Operator {
  return async (execution, visit) => {
    const scratch = new Scratch(execution.run.memory);
    await operator(execution, visit, scratch);
    scratch.release();
  };
}

/**
 * Compiles a node of the plan, with all its inputs.
 * @throws SqlError
 */
export function operatorOf(node: ViewNode, context: QueryContext): Operator {
  switch (node.kind) {
    case "unit":
      return async (_, visit) => void (await visit([]));
    case "read":
      return (execution, visit) => execution.scan(node, {}, visit);
    case "filter": {
      const { from, condition } = node;
      const matches = compilerOf(from, context).predicate(condition);
      const input: Operator =
        from.kind === "read"
          ? (execution, visit) => execution.scan(from, { condition }, visit)
          : operatorOf(from, context);
      return (execution, visit) => input(execution, (row) => (matches(row) ? visit(row) : undefined));
    }
    case "project": {
      const input = operatorOf(node.from, context);
      const project = rowOf(node.from, node.columns.map(expressionOf), context);
      return (execution, visit) => input(execution, (row) => visit(project(row)));
    }
    case "union": {
      const inputs = node.inputs.map((input) => operatorOf(input, context));
      return (execution, visit) => execution.run.forEach(inputs, (input) => input(execution, visit));
    }
    case "expand": {
      const input = operatorOf(node.from, context);
      const rowsOf = compileExpansion(node, compilerOf(node.from, context));
      return (execution, visit) => input(execution, (row) => execution.run.forEach(rowsOf(row), visit));
    }
    case "join":
      return join(node, context);
    case "aggregate":
      return aggregate(node, context);
    case "top":
      return sort(node, context);
    case "window":
      return window(node, context);
    case "clock":
      throw new Error("A query that ends has a constant time.");
  }
}

const expressionOf = ({ expression }: { readonly expression: Expression }) => expression;
const compilerOf = (input: ViewNode, context: QueryContext) => new Compiler(outputOf(input), context);

function rowOf(input: ViewNode, expressions: readonly Expression[], context: QueryContext): (row: Row) => Row {
  return rowProjection(compilerOf(input, context), expressions);
}

/** A hash join: it keeps the right rows by their key, and then looks up each left row. A key with NULL matches nothing. */
function join(node: ViewNodeOf<"join">, context: QueryContext): Operator {
  const { left, right, equalities, condition, isLeft, isFull } = node;
  const [probe, build] = [operatorOf(left, context), operatorOf(right, context)];
  const leftKeyOf = rowOf(
    left,
    equalities.map(([side]) => side),
    context,
  );
  const rightKeyOf = rowOf(
    right,
    equalities.map(([, side]) => side),
    context,
  );
  const matches = condition ? compilerOf(node, context).predicate(condition) : () => true;
  const [leftNulls, rightNulls] = [outputOf(left).map(() => null), outputOf(right).map(() => null)];
  return withScratch(async (execution, visit, scratch) => {
    const { run } = execution;
    const table = new Map<Value, Row[]>();
    const unmatched = new Set<Row>();
    await build(execution, (row) => {
      const [key, kept] = [rightKeyOf(row), scratch.keep(row)];
      if (isFull) unmatched.add(kept);
      if (!key.includes(null)) scratch.entryOf(table, key, () => []).push(kept);
    });
    if (table.size === 0 && !isLeft) return;
    await probe(execution, (row) => {
      const partners = table.get(identityOfKey(leftKeyOf(row))) ?? [];
      let isMatched = false;
      const visitPair: RowVisitor = (partner) => {
        const joined = [...row, ...partner];
        if (!matches(joined)) return undefined;
        isMatched = true;
        unmatched.delete(partner);
        return visit(joined);
      };
      const visitIfUnmatched = () => (isLeft && !isMatched ? visit([...row, ...rightNulls]) : undefined);
      if (partners.length > 1) return run.forEach(partners, visitPair).then(visitIfUnmatched);
      return (partners[0] && visitPair(partners[0])) ?? visitIfUnmatched();
    });
    await run.forEach(unmatched, (row) => visit([...leftNulls, ...row]));
  });
}

/** GROUP BY. A function with `start` accumulates row by row. Any other needs all rows of its group, which are then kept. */
function aggregate({ from, keys, calls }: ViewNodeOf<"aggregate">, context: QueryContext): Operator {
  const input = operatorOf(from, context);
  const keyOf = rowOf(from, keys.map(expressionOf), context);
  const compiler = compilerOf(from, context);
  const keepsRows = calls.some(({ expression }) => needsAllRows(expression, context.functions));
  const functions = calls.map(({ expression }) =>
    needsAllRows(expression, context.functions)
      ? compileOverRows(expression, compiler)
      : pullAggregate(expression, compiler.scope(expression)),
  );
  return withScratch(async (execution, visit, scratch) => {
    const constructors = functions.map((each) => ("start" in each ? each.start(scratch) : undefined));
    const create = (key: Row) => ({
      key: scratch.keep(key),
      states: constructors.map((each) => each?.()),
      rows: [] as Row[],
    });
    const groups = new Map<Value, ReturnType<typeof create>>();
    // Without GROUP BY, the result has one row even if the input has none.
    if (keys.length === 0) scratch.entryOf(groups, [], create);
    await input(execution, (row) => {
      const { states, rows } = scratch.entryOf(groups, keyOf(row), create);
      if (keepsRows) rows.push(scratch.keep(row));
      for (let index = 0; index < functions.length; index++) {
        const each = functions[index]!;
        const args = "start" in each ? each.argumentsOf(row) : undefined;
        if (args) states[index]!.add(args);
      }
    });
    await execution.run.forEach(groups.values(), ({ key, states, rows }) =>
      visit([
        ...key,
        ...functions.map((each, index) => ("start" in each ? states[index]!.result() : each.result(rows))),
      ]),
    );
  });
}

function window(node: ViewNodeOf<"window">, context: QueryContext): Operator {
  const input = operatorOf(node.from, context);
  const keyOf = rowOf(node.from, node.partitionBy, context);
  const compute = compileWindow(node, compilerOf(node.from, context));
  return withScratch(async (execution, visit, scratch) => {
    const { run } = execution;
    const partitions = new Map<Value, Row[]>();
    await input(execution, (row) => void scratch.entryOf(partitions, keyOf(row), () => []).push(scratch.keep(row)));
    await run.forEach(partitions.values(), (rows) => run.forEach(compute(rows), visit));
  });
}

/** The first rows of each partition, in order. @throws SqlError */
export function sort(
  {
    from,
    partitionBy,
    orderBy,
    limit,
    rank,
  }: Pick<ViewNodeOf<"top">, "from" | "partitionBy" | "orderBy" | "limit" | "rank">,
  context: QueryContext,
): Operator {
  const input = operatorOf(from, context);
  const [keyOf, sortValuesOf] = [rowOf(from, partitionBy, context), rowOf(from, orderBy.map(expressionOf), context)];
  const width = outputOf(from).length;
  const compiler = compilerOf(from, context);
  for (const { expression, at } of orderBy) checkOrdered(compiler.value(expression).type, at);
  const sortKeys = orderBy.map(({ expression, descending, nulls }: SortKey, index) => ({
    index: width + index,
    compare: orderOf(compiler.value(expression).type, context.environment),
    descending,
    nulls,
  }));
  const needsFirstRows = partitionBy.length === 0 && limit < Infinity && isKeyOrder(from, orderBy);
  return withScratch(async (execution, visit, scratch) => {
    const { run } = execution;
    const partitions = new Map<Value, RowSorter>();
    let count = 0;
    const firstRows = { isDescending: orderBy[0]?.descending ?? false, areComplete: () => count >= limit };
    const scan: Execution["scan"] = (node, hints, each) => execution.scan(node, { ...hints, firstRows }, each);
    await input(needsFirstRows ? { run, scan } : execution, (row) => {
      count++;
      const sorter = scratch.entryOf(partitions, keyOf(row), () => new RowSorter(sortKeys, limit, scratch));
      sorter.add([...row, ...sortValuesOf(row)]);
      return sorter.hasExcess ? run.complete(sorter.sort()) : undefined;
    });
    await run.forEach(partitions.values(), async (sorter) => {
      const rows = await run.complete(sorter.sort());
      await run.forEach(rows.entries(), ([index, row]) =>
        visit([...row.slice(0, width), ...(rank ? [index + 1] : [])]),
      );
    });
  });
}
