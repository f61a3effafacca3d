// How a node authenticates to the listeners of other nodes: with the stores and the JAAS account that its own configuration has for them.
import { randomBytes } from "node:crypto";
import { type Config, ConfigError, listenerSecurity } from "@moldau/config";
import type { ListenerCredentials } from "@moldau/rpc";
import { type ClientLogin, type JaasModule, type Mechanism, readJaas, saslClient } from "@moldau/sasl";
import { modulesOf, readLoginFile } from "../logins/java-options";
import { mechanismProblem, type NodeListener, remedy } from "./decide";
import { type StoresByListener, tlsSettingsOfNodes } from "./listener-stores";

export type OwnAccount = ClientLogin & { readonly username: string; readonly password: string };

/** Undefined for a PLAINTEXT listener. `config` returns the current configuration, so that a new connection has the newest account. */
export function credentialsFor(
  config: () => Config,
  listener: NodeListener,
  stores: StoresByListener,
): ListenerCredentials | undefined {
  const { protocol, hasLogins } = listenerSecurity(config(), listener.name);
  if (protocol === "PLAINTEXT") return undefined;
  const own = stores.get(listener.name);
  const login = () => saslClient(ownAccount(config(), listener), randomBytes(24).toString("base64url"));
  return {
    tls: own && {
      stores: own,
      get checksHostName() {
        return checksHostName(config(), listener.name);
      },
    },
    login: hasLogins ? login : undefined,
  };
}

/**
 * The account with which this node authenticates at a SASL listener: `username` and `password` in the listener's `sasl.jaas.config` for
 * the mechanism, or else in the JAAS file. Source: JaasContext.loadServerContext. @throws ConfigError
 */
export function ownAccount(config: Config, listener: NodeListener): OwnAccount {
  const problem = mechanismProblem(config, listener);
  if (problem !== undefined) throw new ConfigError(problem);
  const mechanism = config.string(listener.mechanismKey).toUpperCase() as Mechanism;
  const key = `listener.name.${listener.name}.${mechanism}.sasl.jaas.config`.toLowerCase();
  const text = listenerSecurity(config, listener.name).read("sasl.jaas.config", mechanism);
  const modules = text ? [moduleIn(key, text)] : modulesOf(readLoginFile(process.env), listener.name);
  const accounts = modules.filter(({ options }) => options.get("username") && options.get("password"));
  const suffix = mechanism === "PLAIN" ? ".PlainLoginModule" : ".ScramLoginModule";
  const { options } = accounts.find(({ className }) => className.endsWith(suffix)) ?? accounts[0] ?? {};
  if (options === undefined) {
    throw new ConfigError(
      `listener ${listener.name}: this node has no account with which to authenticate to other nodes. Add username="…" and password="…" ` +
        `to ${key} or to the section KafkaServer of the JAAS file, or use node certificates. ${remedy(config)}`,
    );
  }
  return { mechanism, username: options.get("username")!, password: options.get("password")! };
}

function moduleIn(key: string, text: string): JaasModule {
  try {
    return readJaas(text);
  } catch (error) {
    throw new ConfigError(`${key}: ${(error as Error).message}`);
  }
}

/**
 * At an SSL listener without ACLs, every certificate that the truststore accepts already has all permissions, so impersonating a node
 * gains nothing. The name is then checked only if the configuration asks for it.
 */
function checksHostName(config: Config, listener: string): boolean {
  const key = "ssl.endpoint.identification.algorithm";
  const { endpointIdentification, truststore } = tlsSettingsOfNodes(config, listener);
  if (endpointIdentification === "") return false;
  if (config.isSet(key) || config.isSet(`listener.name.${listener.toLowerCase()}.${key}`)) return true;
  const { hasLogins } = listenerSecurity(config, listener);
  return hasLogins || truststore === undefined || config.string("authorizer.class.name") !== "";
}
