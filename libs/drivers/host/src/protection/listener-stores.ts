// The keystores and truststores of the listeners that secure the connections between nodes.
import { type Config, ConfigError, type DynamicConfig, listenerSecurity } from "@moldau/config";
import { Credentials, TlsError, type TlsSettings, tlsSettingsOf } from "@moldau/tls";

/** The keys of a listener's TLS that may change at run time, for one listener or for all. Kafka applies only those of the stores. */
export function dynamicTlsKeys(listener: string): string[] {
  const keys = [
    "ssl.keystore.location",
    "ssl.keystore.password",
    "ssl.keystore.key",
    "ssl.keystore.certificate.chain",
    "ssl.key.password",
    "ssl.truststore.location",
    "ssl.truststore.password",
    "ssl.truststore.certificates",
    "ssl.client.auth",
    "ssl.enabled.protocols",
    "ssl.cipher.suites",
    "ssl.endpoint.identification.algorithm",
  ];
  return [...keys, ...keys.map((key) => `listener.name.${listener.toLowerCase()}.${key}`)];
}

/** The stores by listener. They follow changes of their files. The gateway loads the same files for clients, and reports their problems. */
export type StoresByListener = ReadonlyMap<string, Credentials>;

/** Loads the stores of those listeners that have TLS. Rejects with a ConfigError. */
export async function openListenerStores(config: Config, listeners: Iterable<string>): Promise<StoresByListener> {
  const encrypted = [...new Set(listeners)].filter((name) => listenerSecurity(config, name).isEncrypted);
  const opened = encrypted.map(async (name) => {
    try {
      return [name, await Credentials.load(tlsSettingsOfNodes(config, name))] as const;
    } catch (error) {
      throw error instanceof TlsError ? new ConfigError(`listener ${name}: ${error.message}`) : error;
    }
  });
  return new Map(await Promise.all(opened));
}

/** Applies the stores that are set at run time. Unusable ones change nothing. */
export function followListenerStores(stores: StoresByListener, config: DynamicConfig): void {
  for (const [name, credentials] of stores) {
    const update = () => void credentials.update(tlsSettingsOfNodes(config, name)).catch(() => undefined);
    config.onChange(dynamicTlsKeys(name), update);
  }
}

export function tlsSettingsOfNodes(config: Pick<Config, "text" | "isSet">, listener: string): TlsSettings {
  return tlsSettingsOf(listenerSecurity(config, listener).read);
}
