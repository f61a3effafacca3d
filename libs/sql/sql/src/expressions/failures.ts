// What happens when an expression has no value for a row. A query of the standard dialect fails, as in PostgreSQL. A push or persistent
// query that lacks `stopsAtFailures` reports the failure and continues with NULL, unless a number has overflowed: that is a fault of
// the query's types, and not of the record. A view tracks its invalid rows itself.
import { Overflow, type ValueError } from "@moldau/rows";
import type { Environment } from "../functions/definition";
import { SqlError } from "../syntax";

/** Overrides `stopsAtFailures` for expressions. */
export const FAILS_ON_EXPRESSION = "moldau.fail.on.expression.error";

/** Ends the query. It is not a `ValueError`, which concerns only one row. */
export class FailedExpression extends SqlError {}

/** Whether a push or persistent query fails instead of continuing with NULL. */
function failsOnExpression({ properties, stopsAtFailures = false }: Environment): boolean {
  const flag = properties?.get(FAILS_ON_EXPRESSION);
  return flag === undefined ? stopsAtFailures : flag === "true";
}

/** Returns only if the query may continue without the value. `subject` is the text of the expression. @throws FailedExpression */
export function failIfRequired(error: ValueError, subject: string, environment: Environment): void {
  const { isStandard, isStrict, isView, startMs } = environment;
  if (isView) return;
  const problem = `Cannot compute ${subject}: ${error.message.replace(/\.?$/, ".")}`;
  const isStrictPull = isStrict && startMs !== undefined;
  if (isStandard && (error instanceof Overflow || isStrictPull)) throw new FailedExpression(problem);
  if (!failsOnExpression(environment)) return;
  throw new FailedExpression(
    `${problem} Exclude such values with WHERE or CASE, or get NULL for them with SET '${FAILS_ON_EXPRESSION}' = 'false';`,
  );
}
