// Nodes with a configuration of Apache Kafka authenticate each other with the keystore and truststore of their SSL listeners.
import { type Config, ConfigError, listenerSecurity } from "@moldau/config";
import type { ClusterTls, NodeIdentity } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import { Credentials, TlsError, type TlsSettings, tlsSettingsOf } from "@moldau/tls";

/** A listener's certificate names neither a node nor a role. */
const anyNode: NodeIdentity = {
  clusterId: undefined,
  nodeId: undefined,
  roles: ["controller", "broker", "coordinator", "gateway"],
};

/**
 * Why the stores of these listeners cannot stand in for node certificates; undefined if they can. Every certificate that the truststore
 * accepts may make all internal calls. Kafka grants the same at an SSL listener, but only if there is no authorizer.
 */
export function storesProblem(
  config: Pick<Config, "string" | "text" | "isSet">,
  listeners: readonly string[],
): string | undefined {
  const other = listeners.find((name) => listenerSecurity(config, name).protocol !== "SSL");
  if (other !== undefined) {
    const { protocol, hasLogins } = listenerSecurity(config, other);
    return hasLogins ? "nodes do not authenticate each other with SASL" : `listener ${other} uses ${protocol}`;
  }
  if (config.string("authorizer.class.name") !== "") {
    return "with an authorizer, the certificates of clients must not count as those of nodes";
  }
  const stores = listeners.map((name) => {
    const { keystore, truststore } = settingsOf(config, name);
    return keystore && truststore && JSON.stringify([keystore, truststore]);
  });
  if (stores.includes(undefined)) return "it needs both a keystore and a truststore";
  return new Set(stores).size > 1 ? `the listeners ${listeners.join(" and ")} have different stores` : undefined;
}

/** Loads the stores of a listener, and follows changes of their files. Rejects with a ConfigError. */
export async function openListenerStores(
  config: Pick<Config, "string" | "text" | "isSet">,
  { listener, hasPlaintextControllers }: { listener: string; hasPlaintextControllers: boolean },
  log: Pick<Logger, "warn" | "info">,
): Promise<{ readonly tls: ClusterTls; close(): void }> {
  // The gateway loads the same files for the listener's clients, and reports later problems with them.
  const credentials = await Credentials.load(settingsOf(config, listener)).catch((error: unknown) => {
    throw error instanceof TlsError ? new ConfigError(`listener ${listener}: ${error.message}`) : error;
  });
  log.info({ listener }, "nodes authenticate each other with the keystore and truststore of a listener");
  if (hasPlaintextControllers) {
    log.warn(
      "this node calls the controllers in plaintext and rejects their calls, so they must not be brokers too, and raising a feature level fails; moldau cert node creates certificates for all nodes",
    );
  }
  const tls: ClusterTls = {
    get context() {
      return credentials.context;
    },
    connections: credentials.connections,
    identity: anyNode,
    defaultIdentity: anyNode,
    acceptsPlaintext: false,
    hasPlaintextControllers,
  };
  return { tls, close: () => credentials.close() };
}

function settingsOf(config: Pick<Config, "string" | "text" | "isSet">, listener: string): TlsSettings {
  const security = listenerSecurity(config, listener);
  return tlsSettingsOf((key) => security.read(key));
}
