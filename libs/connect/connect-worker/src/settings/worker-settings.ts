import type { ClientOptions } from "@moldau/client";
import type { Properties } from "@moldau/connect";
import type { Endpoint, ServiceTelemetry, TopicLayout } from "@moldau/services-kit";
import type { Level, Logger } from "../loggers";
import type { ResolveOptions } from "../security/resolve-config";

export type InternalTopic = Omit<TopicLayout, "admin">;

/** What a worker's properties file determines. */
export interface WorkerConfig extends Pick<ServiceTelemetry, "tracing" | "standalone">, ResolveOptions {
  readonly client: ClientOptions;
  readonly groupId: string;
  readonly topics: Readonly<Record<"config" | "offsets" | "status", InternalTopic>>;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly rebalanceDelayMs: number;
  readonly shutdownTimeoutMs: number;
  readonly reconfigurationIntervalMs: number;
  /** Whether the leader writes to the config topic in transactions. If it is undefined, that topic decides. */
  readonly isExactlyOnce: boolean | undefined;
  readonly tracksTopics: boolean;
  readonly allowsTopicReset: boolean;
  readonly servesLoggers: boolean;
  readonly logLevel: Level;
  /** The keys that `@moldau/connect-tasks` reads. */
  readonly runtimeProperties: Properties;
  readonly requiresAuthentication: boolean;
  readonly subjectClaim: string | undefined;
  readonly hostNames: readonly string[];
  readonly tlsProxies: readonly string[];
  /** The first one is advertised to the other workers. */
  readonly listeners: readonly Endpoint[];
  readonly advertised: { readonly host: string | undefined; readonly port: number | undefined };
}

export interface WorkerSettings extends WorkerConfig {
  /** Where the other workers reach this one. */
  readonly url: string;
  /** `host:port`, as statuses show it. */
  readonly workerId: string;
  /** A worker that starts with the id of another one replaces it at once (KIP-345). */
  readonly instanceId: string;
  readonly log: Logger;
  /** Called with whether connectors are stored, after the start and whenever that changes. */
  readonly onWork?: ((hasConnectors: boolean) => void) | undefined;
}
