// When a database widens a column, its captured table and the views that read it get the wider type. Nothing else of their
// definitions changes.
import { type DataType, withoutMicros } from "@moldau/rows";
import {
  type Catalog,
  type CatalogChange,
  type Column,
  declaredColumns,
  isWider,
  NO_SPAN,
  parseStatement,
  type PersistentQuery,
  type Source,
  SqlError,
} from "@moldau/sql";
import { capturedColumns } from "./captured-table";
import { planSchemas } from "./schemas";
import type { Session } from "./session";
import { type TopologyOptions, viewPlanOf } from "./topologies";

/** A `numeric` without a scale grows up to this, which leaves room for the product of four columns. */
const VARIABLE_PRECISION_MAX = 240;
const NUMBERS: readonly DataType["kind"][] = ["INTEGER", "BIGINT", "DECIMAL", "DOUBLE"];

/** Returns `columns` itself if none of them is wider in `others`. */
function widened(columns: readonly Column[], others: readonly Column[]): readonly Column[] {
  const result = columns.map((column) => {
    const type = others.find(({ name }) => name === column.name)?.type;
    return type && isWider(type, column.type) ? { ...column, type } : column;
  });
  return result.some((column, index) => column !== columns[index]) ? result : columns;
}

/**
 * The change that gives a captured table the wider types of its latest records, if it has any. A declared type stays. The events of
 * a `numeric` without a scale name no size, so such a column doubles if it is among `unfit`, whose values have not all fitted.
 */
export async function wideningOfTable(
  table: Source,
  unfit: readonly string[],
  session: Session,
): Promise<CatalogChange | undefined> {
  const statement = parseStatement(table.statement);
  if (statement.kind !== "createSource" || !table.changeFormat) return undefined;
  const declared = declaredColumns(statement.columns, table.kind, session.catalog.types, { isCaptured: true });
  const { columns: latest } = await capturedColumns(table, declared, session);
  const doubled = table.columns.flatMap(({ type, ...column }) => {
    const grows = type.kind === "DECIMAL" && type.hasVariableScale && type.precision < VARIABLE_PRECISION_MAX;
    if (!grows || !unfit.includes(column.name)) return [];
    return { ...column, type: { ...type, precision: 2 * type.precision, scale: 2 * type.scale } };
  });
  const columns = widened(table.columns, [...doubled, ...latest]);
  if (columns === table.columns) return undefined;
  return { kind: "createSource", source: { ...table, columns }, replaces: table.statement };
}

/**
 * The change that computes a view again, if it uses a column that is now wider in the catalog. It registers the view's new schemas.
 * @throws SqlError if the view's statement, its key or its format does not allow the wider type
 */
export async function wideningOfView(
  query: PersistentQuery,
  catalog: Catalog,
  options: TopologyOptions,
): Promise<CatalogChange | undefined> {
  const { id: _id, isPaused: _isPaused, ...stored } = query;
  const sources = stored.sources.map((source) => {
    const current = source.isInferred ? source : catalog.sources.get(source.name)!;
    return { ...source, columns: widened(source.columns, current.columns), statement: current.statement };
  });
  const changed = stored.sources.flatMap((source, index) =>
    source.columns.flatMap((column, at) => (column === sources[index]!.columns[at] ? [] : { source, column })),
  );
  if (changed.length === 0) return undefined;
  const former = viewPlanOf(stored, options);
  if (!changed.some(({ source, column }) => former.uses(source, column.name))) return undefined;
  const { columns } = viewPlanOf({ ...stored, sources }, options);
  const { sink } = stored;
  if (
    columns.length !== sink.columns.length ||
    !columns.every((column, index) => continues(column, sink.columns[index]!))
  )
    throw new SqlError("Its key or the kind of a column would change.");
  const next = { ...sink, columns, view: { ...sink.view!, generation: (sink.view!.generation ?? 0) + 1 } };
  const register = await planSchemas(next, options.registry, false, NO_SPAN);
  return { kind: "createQuery", query: { ...stored, sources, sink: await register(next) }, replaces: sink.statement };
}

function continues(column: Column, former: Column): boolean {
  const kinds = [column, former].map(({ type }) => withoutMicros(type).kind);
  const isSimilar = kinds[0] === kinds[1] || kinds.every((kind) => NUMBERS.includes(kind));
  return column.name === former.name && column.role === former.role && isSimilar;
}
