// The sources of a query, and what the column names in it refer to.
import type { DataType, Field } from "@moldau/rows";
import { columnsOf, rowFieldsOf, type Source, unknownName } from "../catalog";
import { spellingOf, unknownColumn } from "../expressions";
import {
  type ColumnReference,
  descendantsOf,
  type Expression,
  formatExpression,
  type Name,
  type RelationName,
  type Query,
  quoteName,
  relationsOf,
  rewrite,
  type Span,
  SqlError,
  type ViewQuery,
} from "../syntax";

/** Each join adds stores and internal topics, and can multiply the results of a record. */
export const JOINS_MAX = 16;

/** One stream or table in FROM or JOIN, with the alias by which the query refers to it. */
export class Input {
  readonly fields: readonly Field[];
  readonly types: ReadonlyMap<string, DataType>;

  constructor(
    readonly alias: string,
    readonly source: Source,
    readonly at: Span,
  ) {
    this.fields = rowFieldsOf(source);
    this.types = new Map(this.fields.map(({ name, type }) => [name, type]));
  }

  reference(name: string, at = this.at): ColumnReference {
    return { kind: "column", source: this.alias, name, at };
  }

  get keys(): ColumnReference[] {
    return columnsOf(this.source, "key").map(({ name }) => this.reference(name));
  }
}

/** The text of an expression with qualified columns. Expressions with the same id have the same value. */
export const idOf: (expression: Expression) => string = formatExpression;

/** The names of FROM and of each JOIN. @throws SqlError if there are too many */
export function sourceNamesOf(query: Query | ViewQuery): RelationName[] {
  if (query.kind === "viewQuery") return relationsOf(query);
  const { from, joins } = query;
  const excess = joins[JOINS_MAX];
  if (excess)
    throw new SqlError(`A query can have at most ${JOINS_MAX} joins. Split it into several queries.`, excess.at);
  return from ? [from.name, ...joins.map(({ right }) => right.name)] : [];
}

export function inputsOf({ from, joins, at }: Query, sources: readonly Source[]): Input[] {
  if (!from) throw new SqlError("A query without FROM has one row, so it can only be run as a pull query.", at);
  const inputs: Input[] = [];
  for (const [index, { name, alias = name }] of [from, ...joins.map(({ right }) => right)].entries()) {
    const source = sources[index]!;
    if (inputs.some((input) => input.source.topic === source.topic)) {
      throw new SqlError(
        `A query cannot read topic ${source.topic} twice. Copy it with CREATE ${source.kind} AS SELECT, and join the copy.`,
        name.at,
      );
    }
    if (inputs.some((input) => input.alias === alias.text)) {
      throw new SqlError(`Two sources are named ${quoteName(alias.text)}. Give one of them another alias.`, alias.at);
    }
    inputs.push(new Input(alias.text, source, name.at));
  }
  return inputs;
}

export function inputNamed(inputs: readonly Input[], name: Name): Input {
  const input =
    inputs.find(({ alias }) => alias === name.text) ?? inputs.find(({ source }) => source.name === name.text);
  if (input) return input;
  throw unknownName(
    "Source or alias",
    name,
    inputs.map(({ alias }) => alias),
  );
}

/** Functions without parentheses, unless a column has the name. */
const BARE_FUNCTIONS = new Set(["CURRENT_DATE", "CURRENT_TIMESTAMP"]);

/**
 * Gives each column in the expression the alias of its source, and rejects unknown and ambiguous names. `generated` are
 * columns that the query itself creates, such as WINDOWSTART, which get no alias.
 */
export function qualify(
  expression: Expression,
  inputs: readonly Input[],
  generated: readonly string[] = [],
): Expression {
  return rewrite(expression, (node) => {
    if (node.kind !== "column") return undefined;
    const { source, at } = node;
    // `a.b`, where `a` is a STRUCT column and not a source, is a mistake for `a->b`. The error suggests that.
    const isStruct = (input: Input) => input.types.get(source!)?.kind === "STRUCT";
    if (inputs.some(isStruct) && !inputs.some((input) => input.alias === source || input.source.name === source)) {
      throw unknownColumn(node, [source!]);
    }
    const candidates = source === undefined ? inputs : [inputNamed(inputs, { text: source, at })];
    const exists = (each: string) => generated.includes(each) || candidates.some(({ types }) => types.has(each));
    const name = spellingOf(node.name, exists);
    if (source === undefined && BARE_FUNCTIONS.has(name) && !exists(name))
      return { kind: "call", name: { text: name, at }, args: [], at };
    if (generated.includes(name) && candidates.length === inputs.length) return { kind: "column", name, at };
    const owners = candidates.filter(({ types }) => types.has(name));
    if (owners.length === 1) return owners[0]!.reference(name, at);
    if (owners.length === 0) {
      const known = [...generated, ...candidates.flatMap(({ types }) => [...types.keys()])];
      throw unknownColumn(node, known, candidates.map((input) => samplingNoteOf(input.source)).find(Boolean));
    }
    const choices = owners.map((owner) => idOf(owner.reference(name))).join(" or ");
    throw new SqlError(`Column ${quoteName(name)} is ambiguous. Write ${choices}.`, at);
  });
}

/** Explains why a source can lack a column that some of its records have. */
export function samplingNoteOf({ isInferred, valueFormat, topic }: Source): string | undefined {
  if (!isInferred || valueFormat.name !== "JSON") return undefined;
  return `The columns come from the first and last records of topic ${topic}; declare others with CREATE STREAM.`;
}

export function columnsIn(expressions: readonly (Expression | undefined)[]): ColumnReference[] {
  return expressions.flatMap((each) => (each ? descendantsOf(each) : [])).filter((node) => node.kind === "column");
}

/** The input that all columns of an expression belong to, if there is one. */
export function onlyInputOf(expression: Expression, inputs: readonly Input[]): Input | undefined {
  const aliases = new Set(columnsIn([expression]).map(({ source }) => source));
  return aliases.size === 1 ? inputs.find(({ alias }) => aliases.has(alias)) : undefined;
}

/** Generates names that no column of the sources has. */
export class NameGenerator {
  private readonly used: Set<string>;
  private readonly numbers = new Map<string, number>();

  constructor(inputs: readonly Input[]) {
    this.used = new Set(inputs.flatMap(({ types }) => [...types.keys()]));
  }

  /** `name`, or else the first free one of `name_1`, `name_2` and so on. */
  like(name: string): string {
    if (this.used.has(name)) return this.numbered(name.replace(/_\d+$/, ""), 1);
    this.used.add(name);
    return name;
  }

  /** The name of an expression without an alias. */
  of(expression: Expression): string {
    return expression.kind === "field" ? this.like(expression.name.text) : this.numbered("KSQL_COL", 0);
  }

  private numbered(base: string, first: number): string {
    let number = this.numbers.get(base) ?? first;
    while (this.used.has(`${base}_${number}`)) number++;
    this.numbers.set(base, number);
    return this.like(`${base}_${number}`);
  }
}
