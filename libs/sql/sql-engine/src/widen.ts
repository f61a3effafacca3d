// When a database changes the type of a column, or the times in a topic gain microseconds, the source and the views that read it get the new
// type. Nothing else of their definitions changes.
import { containsType, type DataType, hasMicros, withoutMicros } from "@moldau/rows";
import {
  type Catalog,
  type CatalogChange,
  type Column,
  declaredColumns,
  isWider,
  NO_SPAN,
  parseStatement,
  type PersistentQuery,
  readersOf,
  type Source,
  splitScript,
  SqlError,
} from "@moldau/sql";
import { capturedColumns } from "./captured-table";
import { needsWider, samplesOf, widenedSource } from "./exact-source";
import type { Sample } from "./ports";
import { planSchemas } from "./schemas";
import type { Session } from "./session";
import { type TopologyOptions, viewPlanOf } from "./topologies";

/** A `numeric` without a scale grows up to this, which leaves room for the product of four columns. */
const VARIABLE_PRECISION_MAX = 240;
const NUMBERS: readonly DataType["kind"][] = ["INTEGER", "BIGINT", "DECIMAL", "DOUBLE"];

/** Returns `columns` itself if none of them is wider in `others`, or has got another type in the database. */
function widened(columns: readonly Column[], others: readonly Column[]): readonly Column[] {
  const result = columns.map((column) => {
    const { type, eventType } = others.find(({ name }) => name === column.name) ?? {};
    if (column.eventType && eventType && eventType !== column.eventType) return { ...column, type: type!, eventType };
    return type && isWider(type, column.type) ? { ...column, type } : column;
  });
  return result.some((column, index) => column !== columns[index]) ? result : columns;
}

/**
 * The change that gives a source the wider types of its latest records, if it has any. A declared type stays, apart from the precision
 * of a time. The events of a `numeric` without a scale name no size, so such a column doubles if it is among `unfit`, whose values
 * have not all fitted. Without that list, the sampled records tell.
 */
export async function wideningOfSource(
  source: Source,
  unfit: readonly string[] | undefined,
  session: Session,
): Promise<CatalogChange | undefined> {
  // A query that writes the source would keep its own types.
  if ([...session.catalog.queries.values()].some(({ sink }) => sink.name === source.name)) return undefined;
  const columns = source.changeFormat
    ? await widenedCapturedColumns(source, unfit, session)
    : (await widenedSource(source, session.ports)).columns;
  if (columns === source.columns) return undefined;
  return { kind: "createSource", source: { ...source, columns }, replaces: source.statement };
}

async function widenedCapturedColumns(table: Source, unfit: readonly string[] | undefined, session: Session) {
  // The statements of ALTER follow the declaration.
  const statement = parseStatement(splitScript(table.statement)[0]!.text);
  if (statement.kind !== "createSource") return table.columns;
  const declared = declaredColumns(statement.columns, table.kind, session.catalog.types, { isCaptured: true });
  const { columns: latest } = await capturedColumns(table, declared, session);
  const doubled: Column[] = [];
  let samples: Sample[] | undefined;
  for (const column of table.columns) {
    const { type } = column;
    if (type.kind !== "DECIMAL" || !type.hasVariableScale || type.precision >= VARIABLE_PRECISION_MAX) continue;
    const scaled = (factor: number) => ({
      ...column,
      type: { ...type, precision: factor * type.precision, scale: factor * type.scale },
    });
    const widest = scaled(Math.floor(VARIABLE_PRECISION_MAX / type.precision));
    const isUnfit =
      unfit?.includes(column.name) ??
      (await needsWider(table, [column, widest], (samples ??= await samplesOf(table, session.ports)), session.ports));
    if (isUnfit) doubled.push(scaled(2));
  }
  const isRetyped = ({ name, eventType }: Column) =>
    latest.some((each) => each.name === name && each.eventType !== eventType);
  return widened(table.columns, [...doubled.filter((each) => !isRetyped(each)), ...latest]);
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
  const changesUnit = columns.some(
    ({ type }, index) => containsType(type, hasMicros) !== containsType(sink.columns[index]!.type, hasMicros),
  );
  const reader = changesUnit ? readersOf(catalog, sink.name).find((each) => !each.sink.view) : undefined;
  if (reader) throw new SqlError(`Query ${reader.id} would take its microseconds for milliseconds.`);
  const next = { ...sink, columns, view: { ...sink.view!, generation: (sink.view!.generation ?? 0) + 1 } };
  const register = await planSchemas(next, options.registry, false, NO_SPAN);
  return { kind: "createQuery", query: { ...stored, sources, sink: await register(next) }, replaces: sink.statement };
}

function continues(column: Column, former: Column): boolean {
  const kinds = [column, former].map(({ type }) => withoutMicros(type).kind);
  const isSimilar = kinds[0] === kinds[1] || kinds.every((kind) => NUMBERS.includes(kind));
  return column.name === former.name && column.role === former.role && isSimilar;
}
