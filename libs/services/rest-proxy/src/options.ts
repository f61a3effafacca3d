import type { ClientOptions, ConsumerOptions, ProducerOptions } from "@moldau/client";
import type { AuthenticatorOptions, ServiceTelemetry, TlsSettings } from "@moldau/services-kit";
import type { RegistryOptions } from "@moldau/serdes";

const MB = 1024 * 1024;

export const defaultLimits = {
  /** The limit for a request body, or for one record in a stream. */
  requestBytesMax: 8 * MB,
  /** The limit for all bodies that the proxy holds. */
  bufferBytesMax: 128 * MB,
  /** The limit for the keys and values in one response to a consumer. */
  readBytesMax: 8 * MB,
  /** How long a read waits for records, unless the request or the instance sets a timeout. */
  readWaitMs: 1_000,
  instanceIdleMs: 300_000,
  instancesMax: 1_000,
};

export type Limits = Readonly<typeof defaultLimits>;

export interface PeerOptions {
  /** Where other proxies reach this one. */
  readonly url: string;
  /** The group in which proxies find each other. Default: `moldau-rest-proxy`. */
  readonly groupId?: string | undefined;
  /** The secret with which proxies authenticate each other. Default: their SASL password. */
  readonly secret?: string | undefined;
  readonly tls?: TlsSettings | undefined;
}

export interface RestProxyOptions extends ServiceTelemetry {
  /** How to reach the cluster. If it has credentials, callers must authenticate, and act with their own credentials. */
  readonly client: ClientOptions;
  /** Replaces `client` for the reports to the health checks. */
  readonly reportingClient?: ClientOptions | undefined;
  readonly authentication?: Omit<AuthenticatorOptions, "client">;
  /**
   * The registry for Avro, JSON Schema and Protobuf records. Without `auth`, each caller's credentials are passed on.
   */
  readonly registry?: Pick<RegistryOptions, "url" | "auth" | "tls"> | undefined;
  /** Absent for a proxy that works alone. */
  readonly peers?: PeerOptions | undefined;
  /** Further DNS names that `Host` may have. */
  readonly names?: readonly string[] | undefined;
  readonly producer?: Pick<ProducerOptions, "compression" | "lingerMs">;
  readonly consumer?: Pick<ConsumerOptions, "isolation" | "offsetReset" | "sessionTimeoutMs">;
  /** The default for instances without `auto.commit.enable`. Default: true. */
  readonly commitsByDefault?: boolean;
  readonly limits?: Partial<Limits>;
}
