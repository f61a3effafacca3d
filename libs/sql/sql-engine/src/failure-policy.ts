// Whether a query skips a record that it cannot read, process or write, or fails.
import {
  FAILS_ON_EXPRESSION,
  type QueryDefinition,
  querySemanticsOf,
  semanticsOf,
  type Source,
  SqlError,
  type StoredSemantics,
  TimestampError,
} from "@moldau/sql";
import type { RecordFailure } from "@moldau/topology";
import type { Sample } from "./ports";
import { dialectOf, type Session } from "./session";

/** Which failures of a record end a query. */
export interface FailurePolicy {
  readonly isView?: boolean;
  failsAt(failure: Pick<RecordFailure, "stage" | "error">): boolean;
}

export const FAILS_ON_INVALID = "ksql.fail.on.deserialization.error";
const FAILS_ON_TIMESTAMP = "ksql.timestamp.throw.on.invalid";

/** A record does not fit the columns of its source, and the query must not skip it. */
export class InvalidRecord extends SqlError {
  constructor(
    readonly record: Sample & { readonly topic: string; readonly partition: number; readonly offset: number },
    error: Error,
    { kind }: Pick<Source, "kind">,
  ) {
    super(
      `The record at offset ${record.offset} of ${record.topic}-${record.partition} does not fit the columns: ${error.message}. ` +
        `Declare columns that fit with CREATE ${kind}, or skip such records with ${skippingOf({ stage: "deserialization", error })}`,
    );
  }
}

function propertyOf({ stage, error }: Pick<RecordFailure, "stage" | "error">): string {
  if (error instanceof TimestampError) return FAILS_ON_TIMESTAMP;
  return stage === "deserialization" ? FAILS_ON_INVALID : FAILS_ON_EXPRESSION;
}

/** The statement after which new queries skip the records that have this failure. */
export function skippingOf(failure: Pick<RecordFailure, "stage" | "error">): string {
  return `SET '${propertyOf(failure)}' = 'false';`;
}

/**
 * The properties decide, if they are set. Otherwise a query with `stopsAtFailures` skips no record, because its result would pass for
 * complete. A view tracks its invalid rows itself.
 */
export function failurePolicyOf(
  query: StoredSemantics & Partial<Pick<QueryDefinition, "properties" | "sink">>,
): FailurePolicy {
  const { stopsAtFailures } = semanticsOf(query);
  return {
    isView: query.sink?.view !== undefined,
    failsAt(failure) {
      const flag = query.properties?.[propertyOf(failure)];
      return flag === undefined ? stopsAtFailures : flag.toLowerCase() === "true";
    },
  };
}

/** The policy of a push or pull query. */
export function failurePolicyIn(session: Pick<Session, "properties">): FailurePolicy {
  return failurePolicyOf({ ...querySemanticsOf(dialectOf(session)), properties: session.properties });
}
