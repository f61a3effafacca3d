import type { ClientOptions } from "@moldau/client";
import type { Log, ServiceTelemetry, TlsSettings } from "@moldau/services-kit";
import type { Config } from "@moldau/schemas";

/** The names of the topics and the group, and the node's behavior in the group. */
export const defaultSettings = {
  topic: "_schemas",
  keyTopic: "_dek_registry_keys",
  /** The replication factor of a new topic; at most the number of brokers. */
  replicationFactor: 3,
  groupId: "schema-registry",
  isEligible: true,
  sessionTimeoutMs: 10_000,
  heartbeatIntervalMs: 1_000,
  isModeMutable: true,
  /** Whether the users of tenants get their tenant's schemas, instead of status 403. */
  servesTenants: false,
  /** The memory for the schemas and keys of one tenant. */
  tenantBytesMax: 32 * 1024 * 1024,
  /** Beyond these two limits, the tenants that were not used for the longest time are unloaded. */
  loadedTenantBytesMax: 256 * 1024 * 1024,
  loadedTenantsMax: 200,
};

export interface NodeOptions extends ServiceTelemetry, Partial<typeof defaultSettings> {
  /** How to reach the cluster that keeps the schemas. */
  client: ClientOptions;
  /** Where the other nodes reach this one. */
  url: string;
  /** Identifies the node across restarts; by default its URL. */
  nodeName?: string | undefined;
  /** Further DNS names that `Host` may have. */
  names?: readonly string[] | undefined;
  /** The addresses and ranges from which passwords are accepted without TLS, besides loopback. */
  tlsProxies?: readonly string[] | undefined;
  /** The node's certificate and trusted CAs, for HTTPS. */
  tls?: TlsSettings | undefined;
  /** Whether callers must authenticate as users of the cluster. Default: true if `client` authenticates. */
  requiresAuthentication?: boolean | undefined;
  /** The claim of a token that names its user. Default: `sub`. */
  subjectClaim?: string | undefined;
  /** URLs of Confluent's or Karapace's nodes to which credentials may be forwarded. */
  trustedLeaders?: readonly string[] | undefined;
  /** Applies where the topic has no setting. */
  defaults?: Config | undefined;
}

export type NodeSettings = NodeOptions & typeof defaultSettings & { requiresAuthentication: boolean; log: Log };

export function withDefaults(options: NodeOptions): NodeSettings {
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as NodeOptions;
  return {
    ...defaultSettings,
    requiresAuthentication: options.client.sasl !== undefined,
    log: () => undefined,
    ...given,
  };
}
