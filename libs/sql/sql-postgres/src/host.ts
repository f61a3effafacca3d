import type { Authenticator, Caller, HttpError, Log, TlsSettings } from "@moldau/services-kit";
import type { Catalog, Source } from "@moldau/sql";
import type { QueryHost, TransientQueries } from "@moldau/sql-queries";

export interface Requester {
  readonly caller: Caller;
  /** The credentials as an HTTP header, for the other servers of the service. */
  readonly authorization: string | undefined;
  /** The client's address, for the audit log. */
  readonly address: string | undefined;
}

/** What the protocol needs from the SQL server. */
export interface PostgresHost {
  /** If it is set, every session must use TLS. */
  readonly tls: TlsSettings | undefined;
  readonly log: Log;
  readonly authenticator: Authenticator;
  readonly session: QueryHost["session"];
  /** A session with all statements that any server has completed so far. */
  latestSession(caller: Caller): ReturnType<QueryHost["session"]>;
  /** A dry run of statements, each of which sees the earlier ones. Resolves with their catalog, or the first error. */
  check(
    caller: Caller,
    statements: readonly string[],
  ): Promise<{ catalog: Catalog; error?: { index: number; message: string } }>;
  /** Runs statements atomically on the leader, and resolves with their warnings once this server has applied them. */
  run(requester: Requester, statements: readonly string[]): Promise<string[]>;
  readonly authorize: QueryHost["authorize"];
  /** The sources on whose topics the caller has the permission. */
  permitted(caller: Caller, operation: "describe" | "read", sources: Iterable<Source>): Promise<Source[]>;
  readonly queries: Pick<TransientQueries, "runStandard">;
  /** Undefined for an error that indicates a defect. */
  httpErrorOf(this: void, error: unknown): HttpError | undefined;
}
