// Expands `*`, and names the columns of a result as ksqlDB does.
import { type DataType, type Field, formatType } from "@moldau/rows";
import { columnsOf, PSEUDO_COLUMNS, WINDOW_COLUMNS } from "../catalog";
import { type ColumnReference, type Expression, type Name, type SelectItem, type Span, SqlError } from "../syntax";
import { idOf, type Input, inputNamed, NameGenerator } from "./inputs";

/** `*` can be repeated, so the length of a statement does not bound its result. */
const COLUMNS_MAX = 10_000;

export interface Selected {
  readonly name: Name;
  readonly expression: Expression;
}

export interface SelectListOptions {
  readonly inputs: readonly Input[];
  readonly isPersistent: boolean;
  readonly isPull: boolean;
  readonly syntheticKey: ColumnReference | undefined;
  /** Undefined without the clause. */
  readonly partitionBy: readonly Expression[] | undefined;
  qualify(expression: Expression): Expression;
  typeOf(expression: Expression): DataType;
}

/** Returns the columns of the result. In a join, `*` and ambiguous columns get their source's alias as a prefix, as in `O_ID`. */
export function selectListOf(items: readonly SelectItem[], options: SelectListOptions): Selected[] {
  const { inputs } = options;
  const names = new NameGenerator(inputs);
  const nameOf = (expression: Expression, isPrefixed: (name: string) => boolean) => {
    if (expression.kind !== "column") return names.of(expression);
    const { source, name } = expression;
    return source !== undefined && isPrefixed(name) ? `${source}_${name}` : name;
  };
  const isAmbiguous = (name: string) => inputs.filter(({ types }) => types.has(name)).length > 1;

  const expand = (item: SelectItem): Selected[] => {
    const { at } = item;
    switch (item.kind) {
      case "expression": {
        const expression = options.qualify(item.expression);
        // A quoted name keeps its spelling, also if the column has it in upper case.
        const spelled =
          item.expression.kind === "column" && expression.kind === "column" && !isAmbiguous(expression.name)
            ? item.expression.name
            : undefined;
        return [{ expression, name: item.alias ?? { text: spelled ?? nameOf(expression, isAmbiguous), at } }];
      }
      case "all":
        return expandStar(item.source, options, at).map((expression) => ({
          expression,
          name: { text: nameOf(expression, () => inputs.length > 1), at },
        }));
      case "allFields": {
        const base = options.qualify(item.base);
        const type = options.typeOf(base);
        if (type.kind !== "STRUCT") throw new SqlError(`'->*' needs a STRUCT, not ${formatType(type)}.`, base.at);
        return type.fields.map(({ name: text }) => {
          const name = { text, at };
          return { name, expression: { kind: "field", base, name, at } };
        });
      }
    }
  };

  const selected: Selected[] = [];
  for (const item of items) {
    for (const column of expand(item)) selected.push(column);
    if (selected.length > COLUMNS_MAX)
      throw new SqlError(`A query can select at most ${COLUMNS_MAX} columns.`, item.at);
  }
  return selected;
}

/** The columns of `*` or `alias.*`, in ksqlDB's order. The keys that PARTITION BY or a join generates come first. */
function expandStar(alias: Name | undefined, options: SelectListOptions, at: Span): Expression[] {
  const { inputs, isPersistent, syntheticKey, partitionBy } = options;
  const isJoin = inputs.length > 1;
  const columns = (alias ? [inputNamed(inputs, alias)] : inputs).flatMap((input) => {
    const { source } = input;
    // Views and sources of change events list their columns in the declared order. Others put their key first, as in ksqlDB.
    const isRelational = source.changeFormat || source.view;
    if (isRelational && !isPersistent && !partitionBy)
      return source.columns
        .filter(({ isHidden }) => !isHidden || !options.isPull)
        .map(({ name }) => input.reference(name, at));
    const keys = columnsOf(source, "key");
    const values = [...columnsOf(source, "value"), ...columnsOf(source, "header")];
    // A stream or table cannot have a column named WINDOWSTART, but a join adds a prefix.
    const bounds = source.window && (isJoin || !isPersistent) ? WINDOW_COLUMNS : [];
    // With PARTITION BY, the former key follows the values, and ksqlDB includes the pseudo columns of a join.
    const fields: Field[] = partitionBy
      ? [...values, ...(isJoin ? PSEUDO_COLUMNS : []), ...keys, ...bounds]
      : [...keys, ...bounds, ...values];
    return fields.map(({ name }) => input.reference(name, at));
  });
  if (!partitionBy) return syntheticKey && !alias ? [syntheticKey, ...columns] : columns;
  const ids = new Set(columns.map(idOf));
  const keys = partitionBy.filter((key) => ids.has(idOf(key)) || !alias || !isJoin);
  return [...keys, ...columns.filter((column) => !keys.some((key) => idOf(key) === idOf(column)))];
}
