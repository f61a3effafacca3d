import type { SaslOptions } from "../api";
import { tokenSource } from "./token-source";
import { type Read, unusable } from "./read";

const SUPPORTED = "use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER";
/** The login module of each mechanism: the last part of its class name. */
const modules: Readonly<Record<string, string>> = {
  PLAIN: "PlainLoginModule",
  "SCRAM-SHA-256": "ScramLoginModule",
  "SCRAM-SHA-512": "ScramLoginModule",
  OAUTHBEARER: "OAuthBearerLoginModule",
};
/** Callback handlers that do what is done here anyway. */
const knownHandler =
  /^org\.apache\.kafka\.common\.security\.oauthbearer\.(?:secured\.)?OAuthBearerLoginCallbackHandler$/;

/**
 * Converts the SASL settings of a Kafka properties file, in Java's or librdkafka's spelling, to the option `sasl`. `read`
 * returns the first of the named properties that is set. `loginFile` is the text of a JAAS file, which applies without
 * `sasl.jaas.config`.
 */
export async function saslOf(read: Read, loginFile: string | undefined): Promise<SaslOptions> {
  for (const name of ["sasl.login.callback.handler.class", "sasl.client.callback.handler.class", "sasl.login.class"]) {
    const value = read(name)?.trim();
    if (value && !knownHandler.test(value)) throw unusable(`${name}=${value}`, "Java classes are not supported");
  }
  const mechanism = read("sasl.mechanism", "sasl.mechanisms")?.trim().toUpperCase();
  if (mechanism === undefined) {
    throw unusable(
      "sasl.mechanism is missing",
      `its default is GSSAPI (Kerberos), which is not supported; ${SUPPORTED}`,
    );
  }
  const module = modules[mechanism];
  if (module === undefined) {
    throw unusable(
      `sasl.mechanism=${mechanism}`,
      `${mechanism === "GSSAPI" ? "Kerberos" : "it"} is not supported; ${SUPPORTED}`,
    );
  }
  const login = await moduleOptions(read, module, loginFile);
  if (mechanism === "OAUTHBEARER") return { mechanism, ...tokenSource(read, login) };
  const username = login.get("username") ?? read("sasl.username");
  const password = login.get("password") ?? read("sasl.password");
  if (username === undefined || password === undefined) {
    throw unusable(
      `sasl.mechanism=${mechanism}`,
      "the username and password are missing; set them in sasl.jaas.config, or as sasl.username and sasl.password",
    );
  }
  const delegationToken = login.get("tokenauth")?.toLowerCase() === "true";
  return { mechanism: mechanism as "PLAIN", username, password, ...(delegationToken ? { delegationToken } : {}) };
}

/** The options of the login module; none if there is no JAAS configuration. */
async function moduleOptions(
  read: Read,
  module: string,
  loginFile: string | undefined,
): Promise<ReadonlyMap<string, string>> {
  const text = read("sasl.jaas.config");
  if (text === undefined && loginFile === undefined) return new Map();
  const { JaasError, readJaas, readJaasFile } = await import("@moldau/sasl");
  const where = text === undefined ? "the JAAS file" : "sasl.jaas.config";
  try {
    const [found] = text === undefined ? (readJaasFile(loginFile!).get("KafkaClient") ?? []) : [readJaas(text)];
    if (found === undefined) throw unusable(where, "it has no section KafkaClient { … };");
    if (found.className.endsWith(`.${module}`) || found.className === module) return found.options;
    throw unusable(where, `it names ${found.className}, but sasl.mechanism needs ${module}`);
  } catch (error) {
    if (error instanceof JaasError) throw unusable(where, error.message);
    throw error;
  }
}
