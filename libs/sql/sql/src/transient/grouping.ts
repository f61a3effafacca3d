// GROUP BY and aggregates over an input that ends. Unlike in a stream, NULL forms a group, and aggregates without
// GROUP BY return one row even if there is no input.
import { type Row, type Value, ValueError } from "@moldau/rows";
import { samplingNoteOf } from "../analysis/inputs";
import { rowFieldsOf, type Source } from "../catalog";
import {
  columnAt,
  compileAggregate,
  type CompiledAggregate,
  type CompiledExpression,
  compileExpression,
  compilePredicate,
  type Evaluate,
  resolverOf,
  type Scope,
  withWideSum,
} from "../expressions";
import type { QueryContext, SelectShape } from "../planner";
import {
  checkRowSize,
  descendantsOf,
  type Expression,
  formatExpression,
  type Query,
  quoteName,
  rewrite,
  SqlError,
} from "../syntax";
import { canonicalText, isContainer } from "../values/compare";
import { budgetOf, type RowBudget } from "../values/row-budget";
import { bytesOfValue, type Memory } from "./memory";

export interface Grouping extends SelectShape {
  start(memory: Memory): Groups;
}

export interface Groups {
  /** Takes a source row that has passed WHERE. */
  add(row: Row): void;
  /** One item for each group: its result, or undefined if HAVING rejects it. */
  results(): Iterable<Row | undefined>;
}

/** A group is a row of the GROUP BY values, followed by the states of the aggregates. */
interface Layout {
  readonly keys: readonly CompiledExpression[];
  readonly aggregates: readonly CompiledAggregate[];
  readonly having: ((group: Row) => boolean) | undefined;
  readonly outputs: readonly Evaluate[];
  readonly log: (error: ValueError) => void;
  readonly budget: RowBudget;
}

/** @throws SqlError */
export function planGrouping(query: Query, source: Source, context: QueryContext): Grouping {
  const { functions, environment, types: customTypes } = context;
  const log = ({ message }: ValueError) => context.log?.({ stage: "processing", message, topic: source.topic });
  const qualifiers = [source.name, query.from.name.text, query.from.alias?.text];
  const unqualified = (node: Expression): Expression =>
    rewrite(node, (each) =>
      each.kind === "column" && qualifiers.includes(each.source) ? { ...each, source: undefined } : undefined,
    );
  const items = query.select.map((item) => {
    if (item.kind === "expression") return { expression: unqualified(item.expression), alias: item.alias?.text };
    throw new SqlError("A query with GROUP BY or aggregates cannot select *. Name the columns.", item.at);
  });
  const fields = rowFieldsOf(source);
  const column = resolverOf(fields, samplingNoteOf(source));
  const input: Scope = { functions, environment, customTypes, column, onError: log };
  const isAggregate = (node: Expression) =>
    node.kind === "call" && functions.find(node.name.text)?.kind === "AGGREGATE";
  // A column of the source takes precedence over an alias.
  const aliases = new Map(items.map(({ alias, expression }) => [alias, expression]));
  for (const { name } of fields) aliases.delete(name);
  const aliased = (node: Expression) =>
    node.kind === "column" && node.source === undefined ? aliases.get(node.name) : undefined;
  // In ksqlDB, SELECT COUNT(*) … GROUP BY 1 is the way to aggregate all rows.
  const groupable = new Set(
    items.flatMap(({ expression }) => (descendantsOf(expression).some(isAggregate) ? [] : [expression])),
  );
  const keyOf = (node: Expression): Expression => {
    const isPosition = node.kind === "literal" && node.type?.kind === "INTEGER";
    const selected = isPosition ? items[(node.value as number) - 1]?.expression : aliased(node);
    return selected && groupable.has(selected) ? selected : unqualified(node);
  };
  const groupBy = [...new Set(query.groupBy.map(keyOf))];
  const keys = groupBy.map((node) => compileExpression(node, input));
  const keyTexts = groupBy.map((node) => formatExpression(node));
  const aggregates: CompiledAggregate[] = [];
  const shared = new Map(keys.map(({ type }, index) => [keyTexts[index]!, columnAt(index, type)]));
  const group: Scope = {
    ...input,
    column(reference) {
      input.column(reference);
      throw new SqlError(`${quoteName(reference.name)} must be in GROUP BY, or inside an aggregate.`, reference.at);
    },
    substitute(node) {
      const text = formatExpression(node);
      if (!shared.has(text) && node.kind === "call" && isAggregate(node)) {
        const aggregate = compileAggregate(withWideSum(node, input), input);
        const index = keys.length + aggregates.push(aggregate) - 1;
        shared.set(text, { type: aggregate.type, evaluate: (row) => aggregate.result(row[index]!) });
      }
      return shared.get(text);
    },
  };
  const outputs = items.map(({ expression }) => compileExpression(expression, group));
  checkRowSize(outputs, query.at);
  const names = columnNames(items);
  const columns = outputs.map(({ type }, index) => ({ name: names[index]!, type, isKey: false }));
  const sortKeys = query.orderBy.map(({ expression, descending, nulls, at }) => {
    let index = selectedIndex(expression, names);
    if (index < 0) index = outputs.push(compileExpression(unqualified(expression), group)) - 1;
    const { type } = outputs[index]!;
    if (isContainer(type)) throw new SqlError(`Values of type ${type.kind} cannot be sorted.`, at);
    return { index, descending, nulls };
  });
  // An alias refers to its compiled output, so that a condition that repeats it does not copy the expression.
  const withAliases: Scope = {
    ...group,
    column: (reference) => (aliased(reference) ? outputs[names.lastIndexOf(reference.name)]! : group.column(reference)),
  };
  const having = query.having && compilePredicate(unqualified(query.having), withAliases);
  const layout = {
    keys,
    aggregates,
    having,
    outputs: outputs.map(({ evaluate }) => evaluate),
    log,
    budget: budgetOf(environment),
  };
  return { columns, sortKeys, start: (memory) => new HashGroups(layout, memory) };
}

function columnNames(items: readonly { expression: Expression; alias: string | undefined }[]): string[] {
  let generated = 0;
  return items.map(({ expression, alias }) => {
    if (alias !== undefined) return alias;
    if (expression.kind === "column") return expression.name;
    return expression.kind === "field" ? expression.name.text : `KSQL_COL_${generated++}`;
  });
}

/** The index of the output column that a sort key names, by name or by position; otherwise -1. */
function selectedIndex(node: Expression, names: readonly string[]): number {
  if (node.kind === "column" && node.source === undefined) return names.indexOf(node.name);
  if (node.kind !== "literal" || node.type?.kind !== "INTEGER") return -1;
  const position = node.value as number;
  if (position >= 1 && position <= names.length) return position - 1;
  throw new SqlError(`ORDER BY ${position} is not a position in the list of ${names.length} columns.`, node.at);
}

class HashGroups implements Groups {
  private readonly groups = new Map<string, Value[]>();

  constructor(
    private readonly layout: Layout,
    private readonly memory: Memory,
  ) {
    if (layout.keys.length === 0) this.groupOf([]);
  }

  add(row: Row): void {
    this.layout.budget.once(() => this.addToGroup(row));
  }

  private addToGroup(row: Row): void {
    const { keys, aggregates, budget } = this.layout;
    const group = this.groupOf(budget.produce(keys.map(({ evaluate }) => this.orNull(evaluate, row))));
    aggregates.forEach(({ add }, position) => {
      const index = keys.length + position;
      const before = group[index]!;
      try {
        group[index] = add(before, row);
      } catch (error) {
        this.report(error);
      }
      if (group[index] !== before) this.memory.charge(bytesOfValue(group[index]!) - bytesOfValue(before));
    });
  }

  *results(): Iterable<Row | undefined> {
    const { having, outputs, budget } = this.layout;
    const resultOf = budget.perCall((group: Row) =>
      budget.produce(outputs.map((evaluate) => this.orNull(evaluate, group))),
    );
    for (const group of this.groups.values()) {
      const isKept = having === undefined || this.orNull(having, group) === true;
      yield isKept ? resultOf(group) : undefined;
    }
  }

  private groupOf(key: Row): Value[] {
    const identity = canonicalText(key);
    let group = this.groups.get(identity);
    if (group === undefined) {
      group = [...key, ...this.layout.aggregates.map(({ initial }) => initial)];
      this.memory.charge(bytesOfValue([identity, group]));
      this.groups.set(identity, group);
    }
    return group;
  }

  private orNull(evaluate: Evaluate, row: Row): Value {
    try {
      return evaluate(row);
    } catch (error) {
      this.report(error);
      return null;
    }
  }

  private report(error: unknown): void {
    if (!(error instanceof ValueError)) throw error;
    this.layout.log(error);
  }
}
