export interface ClientAccess {
  readonly user: string;
  readonly bootstrap: string;
  /** The CAs of the listener, as PEM. */
  readonly trusted: string;
  readonly credential: { mechanism: string; password: string } | { certificate: string; key: string };
}

/** A user whose type has changed must not keep its former credentials. */
const WITHOUT_CREDENTIALS = Object.fromEntries(
  ["sasl.mechanism", "sasl.jaas.config", "username", "password", "user.crt", "user.key"].map((key) => [key, undefined]),
);

/** The entries of a user's Secret. Those that Strimzi also writes have its names. `client.properties` needs no other file. */
export function clientSecretOf({
  user,
  bootstrap,
  trusted,
  credential,
}: ClientAccess): Record<string, string | undefined> {
  const isScram = "password" in credential;
  const quoted = (text: string) => `"${escaped(text).replaceAll('"', '\\"')}"`;
  const settings = {
    "bootstrap.servers": bootstrap,
    "security.protocol": isScram ? "SASL_SSL" : "SSL",
    ...(isScram && {
      "sasl.mechanism": credential.mechanism,
      "sasl.jaas.config": `org.apache.kafka.common.security.scram.ScramLoginModule required username=${quoted(user)} password=${quoted(credential.password)};`,
    }),
  };
  const stores = {
    "ssl.truststore.type": "PEM",
    "ssl.truststore.certificates": trusted,
    ...(!isScram && {
      "ssl.keystore.type": "PEM",
      "ssl.keystore.certificate.chain": credential.certificate,
      "ssl.keystore.key": credential.key,
    }),
  };
  const lines = Object.entries({ ...settings, ...stores }).map(([key, value]) => `${key}=${inAscii(escaped(value))}\n`);
  return {
    ...WITHOUT_CREDENTIALS,
    ...settings,
    ...(isScram
      ? { username: user, password: credential.password }
      : { "user.crt": credential.certificate, "user.key": credential.key }),
    "ca.crt": trusted,
    "client.properties": lines.join(""),
  };
}

const escaped = (text: string) => text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll("\r", "\\r");

/** Java reads a properties file as ISO 8859-1. */
const inAscii = (text: string) =>
  text.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
