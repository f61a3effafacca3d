// Decodes the fields with which a command records what its query means. A query keeps that meaning for as long as it keeps its
// state, because its stored rows depend on it. This is the only file that knows these fields.
import type { Semantics } from "../functions/definition";

export interface StoredSemantics {
  /** Absent in a view that release 0.5 stored, or that 0.6 or 0.7 derived from one, and in every query that is not a view. */
  readonly viewVersion?: 2 | undefined;
  /** Absent in a view that release 0.5 or 0.6 stored, and in one of 0.7 that needed nothing new. */
  readonly hasExtendedForms?: true | undefined;
}

/** The fields of a new view, which departs from PostgreSQL in none of these ways. */
export const VIEW_SEMANTICS: StoredSemantics = { viewVersion: 2, hasExtendedForms: true };

/** A query that is not a view has no fields, and so the semantics of `{}`. */
export function semanticsOf({ viewVersion, hasExtendedForms: isComplete }: StoredSemantics): Semantics {
  return {
    hasJavaZones: viewVersion === undefined,
    hasKsqlTexts: viewVersion === undefined,
    hasExactAliases: viewVersion === undefined,
    ignoresOrderAndSets: !isComplete,
    joinsScalarSubqueries: !isComplete,
  };
}
