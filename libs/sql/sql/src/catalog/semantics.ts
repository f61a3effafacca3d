// Decodes the fields with which a command records what its query means. A query keeps that meaning for as long as it keeps its
// state, because its stored rows depend on it. This is the only file that knows these fields.
import type { Semantics } from "../functions/definition";

export interface StoredSemantics {
  /** Absent in a view that release 0.5 stored, or that 0.6 or 0.7 derived from one, and in every query that is not a view. */
  readonly viewVersion?: 2 | undefined;
  /** Absent in a view that release 0.5 or 0.6 stored, and in one of 0.7 that needed nothing new. */
  readonly hasExtendedForms?: true | undefined;
  /** Absent in a view, in ksqlDB's dialect, and in a query that a release up to 0.7 stored. */
  readonly stopsAtFailures?: true | undefined;
  /** Absent in a view or query that a release up to 0.7 stored. */
  readonly hasStrictTypes?: true | undefined;
}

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
