// Whether a query skips a record that it cannot read, or fails.
import { type QueryDefinition, type Source, SqlError, TimestampError } from "@moldau/sql";
import type { RecordFailure } from "@moldau/topology";
import type { Sample } from "./ports";
import type { Session } from "./session";

/** Which failures of a record end a query. */
export interface FailurePolicy {
  readonly isView?: boolean;
  failsAt(failure: Pick<RecordFailure, "stage" | "error">, topic: string | undefined): boolean;
}

/** A record does not fit the columns of its source, and the query must not skip it. */
export class InvalidRecord extends SqlError {
  constructor(
    readonly record: Sample & { readonly topic: string; readonly partition: number; readonly offset: number },
    reason: string,
  ) {
    super(
      `The record at offset ${record.offset} of ${record.topic}-${record.partition} does not fit the columns: ${reason}. ` +
        `Declare columns that fit with CREATE STREAM, or skip such records with SET '${FAILS_ON_INVALID}' = 'false';`,
    );
  }
}

const FAILS_ON_INVALID = "ksql.fail.on.deserialization.error";

/**
 * ksqlDB's properties decide, if they are set. Otherwise the standard dialect skips no record in a pull query, whose result would pass
 * for complete, and none of an undeclared topic, whose columns are only a guess. A view tracks its invalid rows itself.
 */
export function failurePolicyOf(
  query: Pick<QueryDefinition, "dialect"> & Pick<Session, "properties"> & { readonly sources: readonly Source[] },
  { isView = false, isPull = false } = {},
): FailurePolicy {
  const { dialect, sources, properties = {} } = query;
  const flagOf = (name: string) => (name in properties ? properties[name]!.toLowerCase() === "true" : undefined);
  const isStandardQuery = dialect === "standard" && !isView;
  const needsAll = (topic: string | undefined) =>
    isStandardQuery && (isPull || sources.some((each) => each.isInferred && each.topic === topic));
  return {
    isView,
    failsAt({ stage, error }, topic) {
      if (error instanceof TimestampError) return flagOf("ksql.timestamp.throw.on.invalid") === true;
      return stage === "deserialization" && (flagOf(FAILS_ON_INVALID) ?? needsAll(topic));
    },
  };
}
