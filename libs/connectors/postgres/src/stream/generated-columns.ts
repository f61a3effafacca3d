// The stream lacks virtual columns, and before PostgreSQL 18 stored ones too. The task has the server compute them from the
// other values of each change, so that an event has the values of its own time. What cannot be computed is read from the table.
import type { Generation } from "../catalog/generations";
import type { CatalogColumn, TableDefinition } from "../catalog/tables";
import type { Connection } from "../connection/connection";
import { codeOf } from "../connection/remedies";
import { identifier } from "../connection/sql";
import type { Tuple } from "../events/captured-table";
import type { Relation, RowChange } from "./pgoutput";
import { currentColumns } from "./relation-table";

interface Formula {
  /** The positions in a tuple of the result and of the inputs. */
  readonly index: number;
  readonly inputs: readonly number[];
  /** The statement that computes the column. Its parameters are the numbers of the rows, and the texts of each input. */
  readonly select: string;
}

/** An older row can be outside the domain of a later expression, and the role may lack a function's permission. */
const NOT_COMPUTABLE = /^(0A|22|3F|42|54)/;

/** The generated columns of one version of a table. */
export class GeneratedColumns {
  /** The server's relation with the generated columns inserted, so that the events have the schema of a snapshot. */
  readonly relation: Relation;
  /** For each column, its position in the server's tuples, or -1 if the server does not send it. */
  private readonly sentIndexes: readonly number[];
  private readonly formulas: readonly Formula[];

  constructor(sent: Relation, current: TableDefinition, generations: readonly Generation[]) {
    const counterparts = currentColumns(sent, current);
    const places = sent.columns.map((column, sentIndex) => ({ column, sentIndex, inCatalog: counterparts[sentIndex] }));
    for (const inCatalog of current.unsent.filter(({ name }) => !sent.columns.some((each) => each.name === name))) {
      const { name, typeOid, typeModifier, number } = inCatalog;
      const next = places.findIndex((each) => (each.inCatalog?.number ?? 0) > number);
      const column = { name, typeOid, typeModifier, isIdentity: false };
      places.splice(next < 0 ? places.length : next, 0, { column, sentIndex: -1, inCatalog });
    }
    this.relation = { ...sent, columns: places.map(({ column }) => column) };
    this.sentIndexes = places.map(({ sentIndex }) => sentIndex);
    const indexOf = (number: number): number =>
      places.findIndex(
        ({ column, inCatalog }) =>
          inCatalog?.number === number && inCatalog.typeOid === column.typeOid && inCatalog.cast,
      );
    this.formulas = generations.flatMap(({ number, expression, inputs: numbers }) => {
      const [index, inputs] = [indexOf(number), numbers.map(indexOf)];
      if (this.sentIndexes[index] !== -1 || inputs.includes(-1)) return [];
      const columns = inputs.map((each) => places[each]!.inCatalog!);
      return { index, inputs, select: selectOf(`(${expression})${places[index]!.inCatalog!.cast}`, columns) };
    });
  }

  /** Inserts the generated columns into the change's tuples. Their values are unavailable until `compute` has set them. */
  widen(change: RowChange): RowChange {
    const { before, after, isKeyOnly } = change;
    const widened = (tuple: Tuple, missing: null | undefined): Tuple =>
      this.sentIndexes.map((sentIndex) => (sentIndex < 0 ? missing : tuple[sentIndex]));
    return {
      ...change,
      relation: this.relation,
      before: before && widened(before, isKeyOnly ? null : undefined),
      after: after && widened(after, undefined),
    };
  }

  /** Whether `compute` is expected to give the tuple all its values. */
  completes(tuple: Tuple, used: ReadonlySet<number>): boolean {
    const isComputed = (index: number) => this.formulas.some((each) => each.index === index && applies(each, tuple));
    return tuple.every((text, index) => text !== undefined || !used.has(index) || isComputed(index));
  }

  /** Sets the values in the results of `widen`, with one statement for each column. */
  async compute(connection: Connection, changes: readonly RowChange[], used: ReadonlySet<number>): Promise<void> {
    const all = changes.flatMap(({ before, after }) => [before, after].filter((tuple) => tuple !== undefined));
    for (const formula of this.formulas.filter(({ index }) => used.has(index))) {
      const tuples = all.filter((tuple) => applies(formula, tuple)) as Tuple[number][][];
      if (tuples.length === 0) continue;
      const inputs = formula.inputs.map((index) => tuples.map((tuple) => tuple[index]));
      try {
        const rows = await connection.textRows(formula.select, [[...tuples.keys()], ...inputs]);
        for (const [place, text] of rows) tuples[Number(place)]![formula.index] = text;
      } catch (error) {
        if (!NOT_COMPUTABLE.test(codeOf(error) ?? "")) throw error;
      }
    }
  }
}

/**
 * Whether the tuple lacks the formula's result and has all inputs. An input is missing if it is a large value that an update
 * did not change.
 */
function applies({ index, inputs }: Formula, tuple: Tuple): boolean {
  return tuple[index] === undefined && inputs.every((each) => tuple[each] !== undefined);
}

/**
 * Returns the statement that evaluates the expression for many rows. For `a + 1`, it is:
 * `SELECT place, (SELECT a + 1 FROM (SELECT text0::integer AS "a") inputs) FROM unnest($1::int[], $2::text[]) AS texts (place,
 * text0)`
 */
function selectOf(expression: string, inputs: readonly CatalogColumn[]): string {
  const arrays = ["$1::int[]", ...inputs.map((_, at) => `$${at + 2}::text[]`)];
  const names = ["place", ...inputs.map((_, at) => `text${at}`)];
  const typed = inputs.map(({ name, cast }, at) => `text${at}${cast} AS ${identifier(name)}`);
  return `SELECT place, (SELECT ${expression} FROM (SELECT ${typed.join(", ")}) inputs)
    FROM unnest(${arrays.join(", ")}) AS texts (${names.join(", ")})`;
}
