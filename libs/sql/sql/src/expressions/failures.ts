// What happens when an expression has no value for a row. A pull query of the standard dialect fails, as in PostgreSQL. A push or
// persistent query must outlast a dirty record, so it reports the failure and continues with NULL, unless a number has overflowed:
// that is a fault of the query's types, and not of the record. A view tracks its invalid rows itself.
import { Overflow, type ValueError } from "@moldau/rows";
import type { Environment } from "../functions/definition";
import { SqlError } from "../syntax";

/** Ends the query. It is not a `ValueError`, which concerns only one row. */
export class FailedExpression extends SqlError {}

/** Returns only if the query may continue without the value. `subject` is the text of the expression. @throws FailedExpression */
export function failIfRequired(error: ValueError, subject: string, environment: Environment): void {
  const { isStandard, isStrict, isView, startMs } = environment;
  if (!isStandard || isView) return;
  if (error instanceof Overflow || (isStrict && startMs !== undefined))
    throw new FailedExpression(`Cannot compute ${subject}: ${error.message.replace(/\.?$/, ".")}`);
}
