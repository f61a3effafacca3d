import type { CheckedKey } from "@moldau/base";
import { protocolsOf } from "./checks/listener-problems";
import type { Config } from "./config";
import type { NodeKey } from "./definitions/definitions";

export type SecurityProtocol = "PLAINTEXT" | "SSL" | "SASL_PLAINTEXT" | "SASL_SSL";

/** The security keys of one listener. */
export interface ListenerSecurity {
  readonly protocol: SecurityProtocol;
  /** Whether connections are encrypted, and whether clients log in. */
  readonly isEncrypted: boolean;
  readonly hasLogins: boolean;
  /**
   * The current value of a key such as `ssl.keystore.location`: the listener's own for this mechanism, or else the listener's own,
   * or else everybody's, or else the default; undefined if there is none.
   */
  read<Key extends string>(key: CheckedKey<Key, NodeKey>, mechanism?: string): string | undefined;
}

/** Keys that a listener has only for each mechanism. Source: JaasContext.loadServerContext, SaslChannelBuilder. */
const PER_MECHANISM_KEYS: ReadonlySet<string> = new Set(["sasl.jaas.config", "sasl.server.callback.handler.class"]);

/** The security settings of a listener. Source: ListenerName, ChannelBuilders. */
export function listenerSecurity(config: Pick<Config, "text" | "isSet">, listenerName: string): ListenerSecurity {
  const protocols = protocolsOf(
    config.text("listener.security.protocol.map"),
    config.isSet("listener.security.protocol.map") ? "" : config.text("controller.listener.names"),
  );
  const protocol = (protocols.get(listenerName.toUpperCase()) ?? "PLAINTEXT") as SecurityProtocol;
  const prefix = `listener.name.${listenerName.toLowerCase()}.`;
  return {
    protocol,
    isEncrypted: protocol.endsWith("SSL"),
    hasLogins: protocol.startsWith("SASL"),
    read(key: string, mechanism?: string) {
      const listenerKeys = mechanism === undefined ? [] : [`${prefix}${mechanism.toLowerCase()}.${key}`];
      if (!PER_MECHANISM_KEYS.has(key)) listenerKeys.push(prefix + key);
      const found = listenerKeys.find((name) => config.isSet(name));
      if (found !== undefined) return config.text(found);
      if (PER_MECHANISM_KEYS.has(key)) return undefined;
      // SASL already authenticates the users, so Kafka asks for certificates only if the listener's own key says so.
      if (key === "ssl.client.auth" && protocol === "SASL_SSL") return "none";
      return config.isSet(key) ? config.text(key) : config.text(key) || undefined;
    },
  };
}

/** The names, in lower case, that a given protocol map declares: also listeners of other nodes, and future ones. */
export function declaredListeners(config: Pick<Config, "text" | "isSet">): string[] {
  const key = "listener.security.protocol.map";
  return config.isSet(key) ? [...protocolsOf(config.text(key)).keys()].map((name) => name.toLowerCase()) : [];
}
