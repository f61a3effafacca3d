import type { IncomingMessage } from "node:http";
import type { ClientOptions, OutgoingRecord } from "@moldau/client";
import type { Row } from "@moldau/rows";
import type { Caller, Log, ServiceMetrics, TlsSettings } from "@moldau/services-kit";
import type { LogEntry, Source } from "@moldau/sql";
import type { Materialization, RegistryPort, Session } from "@moldau/sql-engine";
import type { RunningTopology, StoreSnapshot } from "@moldau/streams";
import type { TopologyPlan } from "@moldau/topology";

/** The persistent query whose state holds a table. */
/** Its store only looks up keys. */
export interface ViewSnapshot extends StoreSnapshot {
  /** All rows, with the values at these positions of `rowFieldsOf`. Other values may be NULL. */
  rows(positions: readonly number[]): Promise<Iterable<Row>>;
}

export interface RunningTable {
  readonly materialization: Materialization;
  readonly topology: Pick<RunningTopology, "store" | "snapshot" | "queryMetadataForKey" | "queryMetadataForStore">;
  readonly applicationId: string;
  /** The state of a source table has NULL for an invalid value, or lacks a record, so only its topic tells which rows are right. */
  readonly hasInvalidRows?: boolean;
  /**
   * A view that follows commits has this function. It returns undefined while the view is computed from the beginning, or publishes a
   * very large transaction. @throws if the view is not on this server
   */
  readonly wholeSnapshot?: (() => ViewSnapshot | undefined) | undefined;
  /** The end of the topic of such a view at its last commit. Undefined whenever `wholeSnapshot` is, and on other servers. */
  readonly committedEnd?: (() => number | undefined) | undefined;
}

export interface ViewProgress {
  /** Whether the query has yet to compute its first result. */
  readonly isNew: boolean;
  /** The time for which the view has been behind a commit of its database. Only the server that computes it knows that. */
  readonly lagMs: number;
  /** Why the query does not proceed, as the end of a sentence, and the remedy. */
  readonly obstacle: string | undefined;
}

/** How recent a session's catalog must be. */
export interface CatalogNeeds {
  /** Streams and tables that another server may just have created. A missing name could be mistaken for a topic. */
  readonly names?: readonly string[];
  readonly commandSequenceNumber?: number | undefined;
}

/** What transient queries need from the server. */
export interface QueryHost {
  /** The server's own credentials. Reads are shared between callers, so they are made with these. */
  readonly client: ClientOptions;
  /** A registry client with the server's own credentials. */
  readonly registry?: RegistryPort | undefined;
  /** The TLS settings for requests to other servers. */
  readonly tls?: TlsSettings | undefined;
  /** The server's values for `LIMIT_KEYS`. */
  readonly limits: Readonly<Record<string, string>>;
  readonly log: Log;
  readonly metrics: ServiceMetrics;
  authenticate(request: IncomingMessage): Promise<Caller>;
  /** Returns the properties of a request that take effect, and a warning for each other one. @throws HttpError */
  acceptProperties(given: Readonly<Record<string, string>>): { accepted: Record<string, string>; warnings: string[] };
  /** The session's ports use the caller's credentials. */
  session(caller: Caller, needs?: CatalogNeeds): Promise<Session>;
  /** Rejects unless the caller's ACLs allow the operation. It is called for every query, and must cache briefly. */
  authorize(caller: Caller, operation: "READ" | "WRITE", topics: string[]): Promise<void>;
  /** Produces with the caller's credentials, in the order of the calls. */
  send(caller: Caller, record: OutgoingRecord): Promise<unknown>;
  /** Undefined if no running query materializes the table. */
  runningQueryOf(table: string): RunningTable | undefined;
  /** Undefined if no query writes the view. */
  progressOf(view: string): ViewProgress | undefined;
  /** Why a view is known to be wrong or incomplete, with the remedy, as sentences that begin in lower case. */
  faultOf(view: Source): string | undefined;
  /** Like `faultOf`, but also for a view that stands still, because its query or one before it has stopped. */
  whyUnreadable(view: Source): string | undefined;
  /** Why a query on these sources lacks the rows of inheriting tables, as sentences that begin in lower case. */
  omissionOf(sources: readonly Source[]): string | undefined;
  /** Calls a function while the given views are at the same database commit. They must follow commits and run on this server. */
  atOneCut<T>(applicationIds: readonly string[], waitMs: number, read: (isAligned: boolean) => T): Promise<T>;
  /** The plans of the persistent queries from whose output these topics are derived, if they keep the order of time. */
  upstreamPlansOf(topics: readonly string[]): TopologyPlan[];
  /** Returns why a source may be out of date. @throws SqlError if a pull query must not read it */
  checkFreshness(source: Source, isPull: boolean): string[];
  /** Whether the URL belongs to a server of this service, and may receive a caller's credentials. */
  isPeer(url: string): boolean | Promise<boolean>;
  /** Writes to the processing log. `topics` are those that the query reads. */
  onRecordError(entry: LogEntry, topics: readonly string[]): void;
}
