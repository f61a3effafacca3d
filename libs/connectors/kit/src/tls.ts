// Kafka's `ssl.*` keys for a connector's HTTPS connections.
import { ConfigError, type Context, type KeyDefinition } from "@moldau/connect";
import type { ConnectorHttpOptions } from "./connector-http";

const KEYS = {
  "ssl.truststore.location": [
    "string",
    "A file with the trusted CAs: PEM, PKCS #12 or JKS. The default is the public CAs.",
  ],
  "ssl.truststore.password": ["password", "The password of the truststore."],
  "ssl.truststore.certificates": ["string", "The trusted CAs as PEM text, instead of a file."],
  "ssl.keystore.location": ["string", "A file with the client's key and certificate: PEM, PKCS #12 or JKS."],
  "ssl.keystore.password": ["password", "The password of the keystore."],
  "ssl.keystore.key": ["password", "The client's private key as PEM text, instead of a file."],
  "ssl.keystore.certificate.chain": ["string", "The client's certificates as PEM text, instead of a file."],
  "ssl.key.password": ["password", "The password of the private key."],
  "ssl.enabled.protocols": ["string", "The TLS versions. The default is `TLSv1.2,TLSv1.3`."],
  "ssl.cipher.suites": ["string", "The cipher suites, separated by commas."],
  "ssl.endpoint.identification.algorithm": ["string", "An empty value turns off the check of the server's host name."],
} as const;

/** The definitions of the keys that `tlsOf` reads. */
export function tlsKeys<P extends string>(prefix: P): Record<`${P}${keyof typeof KEYS}`, KeyDefinition> {
  const entries = Object.entries(KEYS).map(([name, [type, documentation]]) => [
    prefix + name,
    { type, documentation, importance: "low", group: "TLS" },
  ]);
  return Object.fromEntries(entries) as ReturnType<typeof tlsKeys<P>>;
}

/** Reads the stores, from places that the operator has allowed. @throws ConfigError */
export async function tlsOf(
  { properties, access }: Pick<Context<unknown>, "properties" | "access">,
  prefix: string,
): Promise<ConnectorHttpOptions["tls"]> {
  const given = new Map<string, string>();
  for (const name of Object.keys(KEYS)) {
    const text = properties[prefix + name];
    if (text === undefined) continue;
    given.set(name, name.endsWith(".location") && text.trim() ? await access.path(text.trim()) : text);
  }
  if (given.size === 0) return undefined;
  const { Credentials, TlsError, tlsSettingsOf } = await import("@moldau/tls");
  try {
    const credentials = await Credentials.load(tlsSettingsOf((name) => given.get(name)));
    credentials.close();
    const checksName = given.get("ssl.endpoint.identification.algorithm")?.trim() !== "";
    return { secureContext: credentials.context, ...(!checksName && { checkServerIdentity: () => undefined }) };
  } catch (cause) {
    if (!(cause instanceof TlsError)) throw cause;
    throw new ConfigError(`The settings ${prefix}ssl.* cannot be used: ${cause.message}.`, { cause });
  }
}
