import type { Caller } from "@moldau/services-kit";
import type { SqlNode } from "../sql-node";

/** The result of a statement, without the fields that all results have. */
export interface Entity {
  readonly "@type": string;
  readonly [field: string]: unknown;
}

export interface StatementContext {
  readonly node: SqlNode;
  readonly caller: Caller;
  /** The request's `Authorization` header, for requests to the other servers. */
  readonly authorization: string | undefined;
  /** Aborted when the caller has disconnected. */
  readonly signal: AbortSignal;
  /** The statement, with its variables substituted, and without the secrets of a connector. */
  readonly text: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly variables: ReadonlyMap<string, string>;
  /** Records in the audit log that the statement has changed these sources, types or queries. */
  readonly audit: (names: readonly (string | undefined)[]) => void;
  /** Adds a warning to the statement's result. */
  readonly warn: (message: string) => void;
}
