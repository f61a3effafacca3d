// Decodes the fields with which a command records what its query means. A query keeps that meaning for as long as it keeps its
// state, because its stored rows depend on it. This is the only file that interprets these fields.
import type { StoredSemantics } from "@moldau/sql-catalog";
import type { Semantics } from "../functions/definition";

/** The fields of a new view, which departs from PostgreSQL in none of these ways. */
export const VIEW_SEMANTICS: StoredSemantics = { viewVersion: 2, hasExtendedForms: true, hasStrictTypes: true };

/** The fields of a new query that is not a view. One that replaces another has the fields of that one. */
export function querySemanticsOf(dialect: "standard" | undefined, replaced?: StoredSemantics): StoredSemantics {
  if (replaced) return { stopsAtFailures: replaced.stopsAtFailures, hasStrictTypes: replaced.hasStrictTypes };
  return dialect ? { stopsAtFailures: true, hasStrictTypes: true } : {};
}

export function semanticsOf(stored: StoredSemantics): Semantics {
  const { viewVersion, hasExtendedForms: isComplete, stopsAtFailures = false } = stored;
  return {
    hasJavaZones: viewVersion === undefined,
    hasKsqlTexts: viewVersion === undefined,
    hasExactAliases: viewVersion === undefined,
    ignoresOrderAndSets: !isComplete,
    joinsScalarSubqueries: !isComplete,
    hasLenientTypes: !stored.hasStrictTypes,
    stopsAtFailures,
  };
}
