import type { Failure } from "../messages";

/**
 * Whether a task must wait for an operator. Its failure is no outage and has survived a restart, and each further restart
 * would add the same records to their topics.
 */
export function mustStayFailed(failure: Failure, previous: Failure | undefined): boolean {
  const isPermanent = failure.record !== undefined || failure.kind === "config" || failure.kind === "data";
  return (
    isPermanent &&
    failure.repeatsRecords === true &&
    failure.message.replace(/\d+/g, "") === previous?.message.replace(/\d+/g, "")
  );
}
