// Public types that all clients share.
import type { ClientEvent } from "./events";
import type { SaslOptions, TlsOptions } from "./security";

export interface ClientOptions {
  /** `host:port`; several, in case one is down. */
  bootstrap: readonly string[];
  clientId?: string | undefined;
  /** Time limit of a call, retries included; 30 s. */
  timeoutMs?: number | undefined;
  /** Encrypts all connections; `true` trusts the public authorities that come with Node. */
  tls?: boolean | TlsOptions | undefined;
  /** The login, if the cluster asks for one. */
  sasl?: SaslOptions | undefined;
  /**
   * The trace that requests belong to, as a W3C traceparent; Moldau's own spans appear below it. Asked for each request. Absent: the
   * current span of `@opentelemetry/api`, if the program uses it, for records and for calls of `Admin`.
   */
  traceparent?: (() => string | undefined) | undefined;
  /** Called with connections, retries and rebalances, for logs and metrics; see `logEvents`. */
  onEvent?: ((event: ClientEvent) => void) | undefined;
}

/** A client metric, with the group and name that Java's client uses. */
export interface ClientMetric {
  group: string;
  name: string;
  value: number;
}

export interface OffsetToCommit {
  topic: string;
  partition: number;
  /** Offset of the next record to read. */
  offset: number;
  leaderEpoch?: number;
  metadata?: string | null;
}

/**
 * The group whose offsets are committed in a transaction; from `consumer.groupMetadata()`. Without a member id the cluster does
 * not check the member.
 */
export interface ConsumerGroupMetadata {
  groupId: string;
  generationId?: number;
  memberId?: string;
  groupInstanceId?: string | null;
}
