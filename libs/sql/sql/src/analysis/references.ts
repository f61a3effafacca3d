// GROUP BY, HAVING and ORDER BY can refer to a selected column by its name or its position.
import { spellingOf } from "../expressions";
import { childrenOf, type Expression, rewrite, SqlError, STATEMENT_LENGTH_MAX } from "../syntax";
import { idOf } from "./inputs";
import type { Selected } from "./select-list";

/** Replaces such references with the expressions of the select list. */
export class References {
  private readonly byName: ReadonlyMap<string, Expression>;
  /** Each reference repeats an expression, so the length of a statement does not bound their total. */
  private repeatedLength = 0;

  constructor(
    private readonly selected: readonly Selected[],
    /** Whether a source, a join or a window has a column of this name. */
    private readonly isColumn: (name: string) => boolean,
    private readonly qualify: (expression: Expression) => Expression,
  ) {
    this.byName = new Map(selected.toReversed().map(({ name, expression }) => [name.text, expression]));
  }

  /** As in standard SQL, a selected column takes precedence over a column of a source. */
  sortKey(key: Expression): Expression {
    const position = positionOf(key);
    if (position === undefined) return this.selectedByName(key) ?? this.qualify(key);
    const column = this.selected[position - 1];
    if (!column) throw new SqlError(`A position in ORDER BY is from 1 to ${this.selected.length}.`, key.at);
    return this.countRepetition(column.expression, key);
  }

  /** A column of a source takes precedence over an alias. */
  withAliases(expression: Expression): Expression {
    return rewrite(expression, (node) => {
      if (node.kind !== "column") return undefined;
      return (
        (this.isColumn(spellingOf(node.name, this.isColumn)) ? undefined : this.selectedByName(node)) ??
        this.qualify(node)
      );
    });
  }

  /**
   * In ksqlDB, a number is a constant, and `GROUP BY 1` aggregates all rows. So a number is a position only where the query would
   * otherwise be invalid: if the selected column is not an aggregate, and does not follow from the other keys.
   */
  groupKeys(written: readonly Expression[], hasAggregate: (expression: Expression) => boolean): Expression[] {
    const keys = written.map((key) => this.withAliases(key));
    const ids = new Set(keys.map(idOf));
    const isUngrouped = (node: Expression): boolean =>
      !ids.has(idOf(node)) && (node.kind === "column" ? node.source !== undefined : childrenOf(node).some(isUngrouped));
    return keys.map((key, index) => {
      const expression = this.selected[(positionOf(written[index]!) ?? 0) - 1]?.expression;
      if (!expression) return key;
      this.countRepetition(expression, key);
      return !hasAggregate(expression) && isUngrouped(expression) ? expression : key;
    });
  }

  private selectedByName(node: Expression): Expression | undefined {
    if (node.kind !== "column" || node.source !== undefined) return undefined;
    const expression = this.byName.get(spellingOf(node.name, (name) => this.byName.has(name)));
    return expression && this.countRepetition(expression, node);
  }

  /** Returns the expression, and rejects a query whose references expand to too much text. */
  private countRepetition(expression: Expression, { at }: Expression): Expression {
    this.repeatedLength += expression.at.end - expression.at.start;
    if (this.repeatedLength <= 2 * STATEMENT_LENGTH_MAX) return expression;
    throw new SqlError("The query refers to its selected columns too often. Split it into simpler parts.", at);
  }
}

function positionOf(node: Expression): number | undefined {
  return node.kind === "literal" && node.type?.kind === "INTEGER" ? (node.value as number) : undefined;
}
