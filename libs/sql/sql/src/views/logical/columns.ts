// The columns of one plan, and the types of expressions over them.
import type { DataType } from "@moldau/rows";
import { columnsIn, idOf } from "../../analysis/inputs";
import type { QueryContext } from "../../planner/context";
import { Compiler } from "../../planner/layout";
import { callOf, type Expression, type Span, SqlError } from "../../syntax";
import { hasLooseEquality } from "../../values/meanings";
import type { Computed, ViewColumn } from "./nodes";

/** `*` and WITH repeat columns, so the length of a statement does not bound them. */
const COLUMNS_MAX = 50_000;

export class Columns {
  private readonly byId = new Map<string, ViewColumn>();
  /** The columns that select a bare NULL, whose type a set operation chooses. */
  readonly untyped = new Set<ViewColumn>();

  /** The columns that select a string literal, which a set operation with a `citext` column converts to `citext`. */
  readonly literals = new Set<ViewColumn>();

  /** `constants` are columns that no plan node produces, such as the current time. */
  constructor(
    readonly context: QueryContext,
    private readonly constants: readonly ViewColumn[],
  ) {}

  readonly typeOf = (expression: Expression): DataType => this.compilerOf(expression).value(expression).type;

  compilerOf(expression: Expression): Compiler {
    const ids = columnsIn([expression]).map(idOf);
    return new Compiler([...this.constants, ...ids.flatMap((id) => this.byId.get(id) ?? [])], this.context);
  }

  /** A name that is taken gets a number, which only EXPLAIN shows. */
  declare(source: string | undefined, name: string, type: DataType, at: Span): ViewColumn {
    const { size } = this.byId;
    if (size >= COLUMNS_MAX)
      throw new SqlError(`The view and its subqueries have more than ${COLUMNS_MAX} columns.`, at);
    let reference = { kind: "column", source, name, at } as const;
    while (this.byId.has(idOf(reference))) reference = { ...reference, source: `${reference.source ?? "Q"}_${size}` };
    const column = { id: idOf(reference), type, reference };
    this.byId.set(column.id, column);
    return column;
  }

  computed<E extends Expression>(name: string, expression: E, type = this.typeOf(expression)): Computed<E> {
    return { ...this.declare(undefined, name, type, expression.at), expression };
  }

  /** Returns an expression that can be compared byte by byte: values that are equal as `citext`, for example, become identical. */
  readonly comparable = (expression: Expression): Expression =>
    hasLooseEquality(this.typeOf(expression)) ? callOf("COMPARABLE_TEXT", [expression], expression.at) : expression;
}
