// Public types that all clients share.
import type { ClientEvent } from "./events";
import type { SaslOptions, TlsOptions } from "./security";

export interface ClientOptions {
  /** The bootstrap servers, as `host:port`. List several in case one is down. */
  bootstrap: readonly string[];
  clientId?: string | undefined;
  /** The timeout of a call, including retries. Default: 30 s. */
  timeoutMs?: number | undefined;
  /** Enables TLS for all connections. `true` trusts the public certificate authorities (CAs) that come with Node. */
  tls?: boolean | TlsOptions | undefined;
  /** The SASL mechanism and credentials, if the cluster requires authentication. */
  sasl?: SaslOptions | undefined;
  /**
   * Returns the W3C traceparent of the trace that a request belongs to; Moldau's spans appear below it. Called for each
   * request. Default: for records and `Admin` calls, the current span of `@opentelemetry/api`, if the program uses that
   * package.
   */
  traceparent?: (() => string | undefined) | undefined;
  /** Receives events about connections, retries and rebalances, for logs and metrics. See `logEvents`. */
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
