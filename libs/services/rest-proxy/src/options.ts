import type { ClientOptions, ConsumerOptions, ProducerOptions } from "@moldau/client";
import type { AuthenticatorOptions, TlsSettings } from "@moldau/services-kit";
import type { RegistryOptions } from "@moldau/serdes";

const MB = 1024 * 1024;

export const defaultLimits = {
  /** Of a request's body, or of one record in a stream. */
  requestBytesMax: 8 * MB,
  /** Of all bodies that the proxy holds. */
  bufferBytesMax: 128 * MB,
  /** Of the keys and values in one answer to a consumer. */
  readBytesMax: 8 * MB,
  /** How long a read waits for records, unless request or instance say otherwise. */
  readWaitMs: 1_000,
  instanceIdleMs: 300_000,
  instancesMax: 1_000,
};

export type Limits = Readonly<typeof defaultLimits>;

export interface PeerOptions {
  /** Where other proxies reach this one. */
  readonly url: string;
  /** The group in which proxies find each other; `moldau-rest-proxy`. */
  readonly groupId?: string | undefined;
  /** What proxies know each other by; by default the password of their login. */
  readonly secret?: string | undefined;
  readonly tls?: TlsSettings | undefined;
}

export interface RestProxyOptions {
  /** How to reach the cluster. If it has a login, callers need one too, and act with their own. */
  readonly client: ClientOptions;
  readonly authentication?: Omit<AuthenticatorOptions, "client">;
  /** For records in Avro, JSON Schema and Protobuf. Without `auth`, each caller's own login is passed on. */
  readonly registry?: Pick<RegistryOptions, "url" | "auth" | "tls"> | undefined;
  /** Absent for a proxy that works alone. */
  readonly peers?: PeerOptions | undefined;
  /** Names by which a reverse proxy on this machine calls this one. */
  readonly names?: readonly string[] | undefined;
  /** Whether requests of programs for other names are rejected beyond loopback too; false. */
  readonly checksAllHosts?: boolean | undefined;
  readonly producer?: Pick<ProducerOptions, "compression" | "lingerMs">;
  readonly consumer?: Pick<ConsumerOptions, "isolation" | "offsetReset" | "sessionTimeoutMs">;
  /** For instances without `auto.commit.enable`; true. */
  readonly commitsByDefault?: boolean;
  readonly limits?: Partial<Limits>;
  /** For the log: what goes wrong apart from a request. */
  readonly onProblem?: ((problem: Error) => void) | undefined;
}
