// Gives a stored view the semantics of a new one (see catalog/semantics.ts in @moldau/sql).
import {
  type Catalog,
  type CatalogChange,
  type PersistentQuery,
  type QueryDefinition,
  semanticsOf,
  SqlError,
  VIEW_SEMANTICS,
  type ViewPlan,
} from "@moldau/sql";
import { type TopologyOptions, viewPlanOf } from "./topologies";

export type ViewUpdate =
  /** The view has the results of a new one. */
  | { readonly kind: "current" }
  /** The statement would now be invalid or have other columns, so the view must keep its semantics. `reason` is a sentence. */
  | { readonly kind: "kept"; readonly reason: string }
  /** The change computes the view again, as CREATE OR REPLACE does. */
  | { readonly kind: "replaced"; readonly change: CatalogChange };

/** Whether the stored view ignores an order or a set that `plan`, the current plan of its statement, uses. */
export function lacksOrderOrSets(stored: QueryDefinition, plan: ViewPlan): boolean {
  return semanticsOf(stored).ignoresOrderAndSets && plan.usesOrderOrSets;
}

/** `query` is a view in the catalog. The caller decides whether its sources still have all the input. */
export function updateOfView(query: PersistentQuery, catalog: Catalog, options: TopologyOptions): ViewUpdate {
  const { hasJavaZones, hasKsqlTexts, hasExactAliases, ignoresOrderAndSets } = semanticsOf(query);
  // A plan does not show whether its expressions depend on these.
  const mayDiffer = hasJavaZones || hasKsqlTexts || hasExactAliases;
  if (!mayDiffer && !ignoresOrderAndSets) return { kind: "current" };
  const { id: _id, isPaused: _isPaused, ...stored } = query;
  const view = stored.sink.view!;
  const next: QueryDefinition = {
    ...stored,
    ...VIEW_SEMANTICS,
    sink: { ...stored.sink, view: { ...view, generation: (view.generation ?? 0) + 1 } },
    // The view keeps the columns that it reads, but a command must name the current statement of each source.
    sources: stored.sources.map((source) =>
      source.isInferred ? source : { ...source, statement: catalog.sources.get(source.name)!.statement },
    ),
  };
  try {
    const plan = viewPlanOf(next, options);
    if (!mayDiffer && !lacksOrderOrSets(stored, plan)) return { kind: "current" };
    if (JSON.stringify(plan.columns) !== JSON.stringify(viewPlanOf(stored, options).columns))
      return { kind: "kept", reason: "Its key or the type of a column would change." };
    plan.into(next.sink);
  } catch (error) {
    if (error instanceof SqlError) return { kind: "kept", reason: error.reason };
    throw error;
  }
  return { kind: "replaced", change: { kind: "createQuery", query: next, replaces: stored.sink.statement } };
}
