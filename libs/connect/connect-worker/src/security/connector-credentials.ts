// A connector has three Kafka clients and a registry client, and its owner gives the credentials for them once.
import type { Properties } from "@moldau/connect";
import { readJaas } from "@moldau/sasl";

const JAAS = "sasl.jaas.config";
const PREFIXES = ["producer", "consumer", "admin"].map((client) => `${client}.override.`);
export const CREDENTIAL_KEYS = PREFIXES.map((prefix) => prefix + JAAS);

/** Returns undefined for text that is not a login module with a username and a password. */
export function loginOf(jaasConfig = ""): { username: string; password: string } | undefined {
  try {
    const { options } = readJaas(jaasConfig);
    const [username, password] = [options.get("username"), options.get("password")];
    return username === undefined || password === undefined ? undefined : { username, password };
  } catch {
    return undefined;
  }
}

/**
 * Copies the credentials that a request has sent to the clients that have none, or that have the same user's earlier ones. The copies
 * are stored, because a client without credentials uses those of the worker, as in Kafka.
 * @param restoredKeys the keys whose values are stored secrets, which the request has not sent
 */
export function shareCredentials(config: Properties, restoredKeys: readonly string[]): Properties {
  const configured = PREFIXES.filter((prefix) => config[prefix + JAAS]?.trim());
  const isSent = (prefix: string) => !restoredKeys.includes(prefix + JAAS);
  const origin = configured.find(isSent) ?? configured[0];
  if (origin === undefined) return config;
  const userOf = (prefix: string) => loginOf(config[prefix + JAAS])?.username;
  const shared = { ...config };
  for (const prefix of PREFIXES) {
    const isOutdated =
      isSent(origin) && !isSent(prefix) && userOf(origin) !== undefined && userOf(prefix) === userOf(origin);
    if (configured.includes(prefix) && !isOutdated) continue;
    shared[prefix + JAAS] = config[origin + JAAS]!;
    const mechanism = config[`${origin}sasl.mechanism`];
    if (mechanism !== undefined) shared[`${prefix}sasl.mechanism`] ??= mechanism;
  }
  return shared;
}

/** The login of the client that moves the connector's records. */
export function ownLoginOf(config: Properties): ReturnType<typeof loginOf> {
  const isSink = config["topics"] || config["topics.regex"];
  const prefix = isSink ? "consumer.override." : "producer.override.";
  // Credentials for another cluster are not sent to this cluster's registry.
  return config[`${prefix}bootstrap.servers`] ? undefined : loginOf(config[prefix + JAAS]);
}
