import type { Authenticator, Caller, HttpError, Log, TlsSettings } from "@moldau/services-kit";
import type { Source } from "@moldau/sql";
import type { QueryHost, TransientQueries } from "@moldau/sql-queries";

/** What the protocol needs from the SQL server. */
export interface PostgresHost {
  /** If it is set, every session must use TLS. */
  readonly tls: TlsSettings | undefined;
  readonly log: Log;
  readonly authenticator: Authenticator;
  readonly session: QueryHost["session"];
  readonly authorize: QueryHost["authorize"];
  /** The sources on whose topics the caller has the permission. */
  permitted(caller: Caller, operation: "describe" | "read", sources: Iterable<Source>): Promise<Source[]>;
  readonly queries: Pick<TransientQueries, "runStandard">;
  /** Undefined for an error that indicates a defect. */
  httpErrorOf(this: void, error: unknown): HttpError | undefined;
}
