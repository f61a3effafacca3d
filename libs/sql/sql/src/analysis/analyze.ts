// Resolves the names of a SELECT, and checks the rules that need no types. The planner checks types as it compiles.
import { claimColumnName, isWindowColumn, PSEUDO_COLUMNS, type Source, WINDOW_COLUMNS } from "../catalog";
import { compileExpression, type Scope } from "../expressions";
import type { FunctionDefinition, FunctionRegistry } from "../functions";
import { DEPARTURES } from "../functions/departures";
import {
  abbreviate,
  type Call,
  childrenOf,
  type Expression,
  parseExpression,
  type Query,
  type SortKey,
  type SourceKind,
  SqlError,
  type Window,
} from "../syntax";
import { columnsIn, idOf, type Input, inputsOf, qualify } from "./inputs";
import { analyzeJoins, type Joins, type KeyColumn } from "./joins";
import { References } from "./references";
import { type Selected, selectListOf } from "./select-list";

/** A SELECT whose names are resolved. The columns in all its expressions are qualified with the alias of their source. */
export interface Analysis {
  readonly query: Query;
  readonly inputs: readonly Input[];
  readonly joins: Joins;
  readonly where: Expression | undefined;
  /** Undefined without the clause, and empty for PARTITION BY NULL. */
  readonly partitionBy: readonly Expression[] | undefined;
  readonly tableFunctions: readonly Call[];
  /** Undefined if the query does not aggregate, and empty if it aggregates all rows. */
  readonly groupBy: readonly Expression[] | undefined;
  readonly aggregates: readonly Call[];
  readonly having: Expression | undefined;
  readonly selected: readonly Selected[];
  readonly orderBy: readonly SortKey[];
  /** The key columns of the result. */
  readonly keys: readonly KeyColumn[];
  /** Whether a NULL key forms a group, as in standard SQL. ksqlDB skips such a row. */
  readonly groupsNulls: boolean;
  readonly resultKind: SourceKind;
}

export type Language = Pick<Scope, "functions" | "environment" | "customTypes">;

/**
 * Analyzes a query. `sources` are those of FROM and of each JOIN, in order. A query that is not persistent is a push query
 * if it has EMIT, and otherwise a pull query.
 * @throws SqlError
 */
export function analyze(query: Query, sources: readonly Source[], language: Language, isPersistent: boolean): Analysis {
  const inputs = inputsOf(query, sources);
  const joins = analyzeJoins(query.joins, inputs);
  const { syntheticKey } = joins;
  // Besides the columns of its sources, a query can name the key that a join generates, and the bounds of its window.
  const joined = syntheticKey ? [syntheticKey.name] : [];
  const bounds = query.window ? WINDOW_COLUMNS.map(({ name }) => name) : [];
  const beforeGrouping = (expression: Expression) => qualify(expression, inputs, joined);
  const afterGrouping = (expression: Expression) => qualify(expression, inputs, [...joined, ...bounds]);

  const partitionBy = partitionKeysOf(query.partitionBy.map(beforeGrouping));

  const isPull = !isPersistent && query.emit === undefined;
  const selected = selectListOf(query.select, {
    isPull,
    inputs,
    isPersistent,
    syntheticKey,
    partitionBy,
    qualify: afterGrouping,
    typeOf: (expression) => compileExpression(expression, typingScope(inputs, language)).type,
  });
  const isColumn = (name: string) =>
    joined.includes(name) || bounds.includes(name) || inputs.some(({ types }) => types.has(name));
  const references = new References(selected, isColumn, afterGrouping);
  const groupKeys = references.groupKeys(
    query.groupBy,
    (each) => callsIn([each], "AGGREGATE", language.functions).length > 0,
  );
  const grouped = isPull ? withoutRepetitions(groupKeys) : distinctKeys("GROUP BY", groupKeys);
  const writtenHaving = query.having && references.withAliases(query.having);
  const isStandard = language.environment.isStandard === true;
  const dropsEmptyGroups = isStandard && !isPull && grouped.length > 0 && inputs[0]!.source.kind === "TABLE";
  const having = dropsEmptyGroups ? excludingEmptyGroups(writtenHaving) : writtenHaving;
  const orderBy = query.orderBy.map((key) => ({ ...key, expression: references.sortKey(key.expression) }));
  const results = [...selected, ...orderBy].map(({ expression }) => expression);
  const aggregates = callsIn(having ? [...results, having] : results, "AGGREGATE", language.functions);
  const aggregatesByHaving = isPull && having !== undefined;
  const groupBy = grouped.length > 0 || aggregates.length > 0 || aggregatesByHaving ? grouped : undefined;
  const analysis: Analysis = {
    query,
    inputs,
    joins,
    where: query.where && beforeGrouping(query.where),
    partitionBy,
    tableFunctions: callsIn(isPull ? [...results, ...grouped] : results, "TABLE", language.functions),
    groupBy,
    aggregates,
    having,
    selected,
    orderBy,
    keys: (groupBy ?? partitionBy)?.map((key) => [key]) ?? joins.keys,
    groupsNulls: isStandard,
    resultKind: groupBy ? "TABLE" : inputs[0]!.source.kind,
  };
  checkClauses(analysis);
  if (!isPull && groupBy?.length && !excludesEmptyGroups(having) && inputs[0]!.source.kind === "TABLE")
    language.environment.warn?.(DEPARTURES.emptyGroup);
  if (query.distinct) checkDistinct(analysis, isPersistent);
  if (query.offset !== undefined && !isPull)
    throw new SqlError(
      "OFFSET applies only to a pull query, because the rows of other queries have no order.",
      query.at,
    );
  if (isPersistent) checkPersistent(analysis);
  return analysis;
}

/** A scope for finding the type of an expression that is never evaluated. */
function typingScope(inputs: readonly Input[], language: Language): Scope {
  return {
    ...language,
    column({ source, name, at }) {
      const type = inputs.find(({ alias }) => alias === source)?.types.get(name);
      if (!type) throw new SqlError(`The fields of ${name} cannot be expanded. Name them.`, at);
      return { type, evaluate: () => null };
    },
  };
}

/** The distinct outermost calls of one kind of function. */
export function callsIn(
  expressions: readonly Expression[],
  kind: FunctionDefinition["kind"],
  functions: FunctionRegistry,
): Call[] {
  const calls = new Map<string, Call>();
  const visit = (node: Expression): void => {
    if (node.kind === "call" && functions.find(node.name.text)?.kind === kind) calls.set(idOf(node), node);
    else childrenOf(node).forEach(visit);
  };
  expressions.forEach(visit);
  return [...calls.values()];
}

/** Whether each row of the result comes from one record of one source. */
export function isSimpleSelect(
  { select, joins, window, groupBy, having, orderBy }: Query,
  functions: FunctionRegistry,
): boolean {
  if (joins.length > 0 || groupBy.length > 0 || window || having) return false;
  const expressions = [...select, ...orderBy].flatMap((item) => ("expression" in item ? [item.expression] : []));
  return callsIn(expressions, "AGGREGATE", functions).length === 0;
}

function distinctKeys(clause: string, keys: readonly Expression[]): readonly Expression[] {
  const ids = new Set<string>();
  for (const key of keys) {
    if (ids.has(idOf(key))) throw new SqlError(`${clause} has this expression twice.`, key.at);
    ids.add(idOf(key));
  }
  return keys;
}

function partitionKeysOf(keys: readonly Expression[]): readonly Expression[] | undefined {
  const nothing = keys.find((key) => key.kind === "literal" && key.type === null);
  if (nothing && keys.length > 1) throw new SqlError("PARTITION BY NULL cannot have other expressions.", nothing.at);
  if (nothing) return [];
  return keys.length === 0 ? undefined : distinctKeys("PARTITION BY", keys);
}

function withoutRepetitions(keys: readonly Expression[]): Expression[] {
  return [...new Map(keys.map((key) => [idOf(key), key])).values()];
}

const WINDOWS_PER_RECORD_MAX = 10_000;

function checkWindow(window: Window): void {
  const length = window.kind === "SESSION" ? window.gap : window.size;
  const advance = window.kind === "HOPPING" ? window.advance : length;
  if (length.ms <= 0) throw new SqlError("The duration of a window must be positive.", length.at);
  if (advance.ms <= 0 || advance.ms > length.ms)
    throw new SqlError("ADVANCE BY must be positive and at most SIZE.", advance.at);
  if (length.ms / advance.ms > WINDOWS_PER_RECORD_MAX) {
    throw new SqlError(
      `A record would be in more than ${WINDOWS_PER_RECORD_MAX} windows. Increase ADVANCE BY.`,
      advance.at,
    );
  }
}

function checkDistinct({ query, selected, orderBy, resultKind }: Analysis, isPersistent: boolean): void {
  if (isPersistent || (query.emit && resultKind === "TABLE")) {
    const kind = isPersistent ? "A persistent query" : "A push query whose rows can change";
    throw new SqlError(
      `${kind} cannot have SELECT DISTINCT. Use GROUP BY with COUNT(*), which has one row for each value.`,
      query.at,
    );
  }
  const ids = new Set(selected.map(({ expression }) => idOf(expression)));
  const hidden = orderBy.find(({ expression }) => !ids.has(idOf(expression)));
  if (hidden) throw new SqlError("With SELECT DISTINCT, ORDER BY can only use selected columns.", hidden.at);
}

/** In standard SQL, a group leaves the result with its last row. */
function excludingEmptyGroups(having: Expression | undefined): Expression {
  const hasRows = parseExpression("COUNT(*) > 0");
  return having ? { kind: "logical", operator: "AND", operands: [hasRows, having], at: having.at } : hasRows;
}

/** Whether the condition evidently excludes a group without rows, as `COUNT(*) > 0` does. */
function excludesEmptyGroups(having: Expression | undefined): boolean {
  if (having?.kind === "logical")
    return having.operands[having.operator === "AND" ? "some" : "every"](excludesEmptyGroups);
  if (having?.kind !== "comparison") return false;
  const { left, operator, right } = having;
  if (left.kind !== "call" || left.name.text !== "COUNT" || right.kind !== "literal") return false;
  const bound = Number(right.text);
  return operator === ">" ? bound >= 0 : (operator === ">=" || operator === "=") && bound > 0;
}

function checkClauses({ query, inputs, groupBy, partitionBy, aggregates, having, tableFunctions }: Analysis): void {
  const { window } = query;
  if (window && !groupBy) throw new SqlError("WINDOW requires GROUP BY.", window.at);
  if (window) checkWindow(window);
  if (having && !groupBy) throw new SqlError("HAVING requires GROUP BY. Use WHERE to filter rows.", having.at);
  if (query.emit === "FINAL" && !window) throw new SqlError("EMIT FINAL requires a WINDOW clause.", query.at);
  if (groupBy && partitionBy)
    throw new SqlError("A query cannot both aggregate and have PARTITION BY.", query.partitionBy[0]!.at);
  const bound = columnsIn([...(groupBy ?? []), ...aggregates, having]).find(
    ({ source, name }) => source === undefined && isWindowColumn(name),
  );
  if (bound) throw new SqlError(`${bound.name} can only be used in SELECT, outside of aggregate functions.`, bound.at);
  if (inputs[0]!.source.kind !== "TABLE") return;
  if (window) throw new SqlError("WINDOW applies only to streams.", window.at);
  if (partitionBy) throw new SqlError("PARTITION BY applies only to streams.", query.partitionBy[0]!.at);
  if (tableFunctions[0]) throw new SqlError("Table functions apply only to streams.", tableFunctions[0].at);
}

function checkPersistent({ query, inputs, partitionBy, groupBy, aggregates, selected, orderBy }: Analysis): void {
  if (orderBy[0]) throw new SqlError("A persistent query cannot have ORDER BY, because it never ends.", orderBy[0].at);
  if (query.limit !== undefined) throw new SqlError("A persistent query cannot have LIMIT.", query.at);
  if (groupBy?.length === 0)
    throw new SqlError("An aggregate function in a persistent query requires GROUP BY.", aggregates[0]!.at);
  if (groupBy && aggregates.length === 0) {
    throw new SqlError("GROUP BY requires an aggregate function in SELECT or HAVING.", groupBy[0]!.at);
  }
  const windowed = inputs.find(({ source }) => source.kind === "TABLE" && source.window);
  if (windowed) {
    throw new SqlError(
      "A persistent query cannot read a windowed table. Declare a stream over its topic.",
      windowed.at,
    );
  }
  const names = new Set<string>();
  // As in ksqlDB, `SELECT * … PARTITION BY ROWTIME` names its key after the pseudo column, which the key then hides.
  const isPseudoKey = ({ name, expression }: Selected) =>
    expression.kind === "column" &&
    expression.name === name.text &&
    PSEUDO_COLUMNS.some((column) => column.name === name.text) &&
    partitionBy?.includes(expression);
  for (const column of selected) if (!isPseudoKey(column)) claimColumnName(column.name, names);
}

/** The selected columns that form the key of a persistent query's records. @throws SqlError */
export function selectedKeysOf({ keys, selected, query }: Analysis): Selected[] {
  const ids = selected.map(({ expression }) => idOf(expression));
  const chosen = keys.map((key) => {
    const id = key.map(idOf).find((each) => ids.includes(each));
    if (id === undefined) {
      const choices = abbreviate(key.map(idOf).join(" or "));
      throw new SqlError(`The key of the result is missing. Add ${choices} to SELECT.`, query.select[0]!.at);
    }
    const [first, second] = selected.filter((_, index) => ids[index] === id);
    if (second)
      throw new SqlError("A key can be selected only once. Use AS_VALUE to copy it into the value.", second.name.at);
    return first!;
  });
  if (chosen.length === selected.length)
    throw new SqlError("SELECT needs a column besides the key.", query.select[0]!.at);
  return chosen;
}
