import type { TlsOptions } from "../api";
import { type Read, unusable } from "./read";

/**
 * Converts the TLS settings of a Kafka properties file, in Java's or librdkafka's spelling, to the option `tls`. `read`
 * returns the first of the named properties that is set. Source: SslConfigs, and CONFIGURATION.md of librdkafka.
 */
export function tlsOf(read: Read): TlsOptions {
  const engine = read("ssl.engine.factory.class");
  if (engine)
    throw unusable(
      `ssl.engine.factory.class=${engine}`,
      "Java classes are not supported; use a keystore and a truststore",
    );
  const list = (name: string): string[] | undefined => {
    const items = read(name)
      // librdkafka separates cipher suites with colons.
      ?.split(/[,:]/)
      .flatMap((item) => item.trim() || []);
    return items?.length ? items : undefined;
  };
  const ca = read("ssl.truststore.location", "ssl.truststore.certificates", "ssl.ca.location", "ssl.ca.pem")?.trim();
  const cert = read(
    "ssl.keystore.location",
    "ssl.keystore.certificate.chain",
    "ssl.certificate.location",
    "ssl.certificate.pem",
  );
  const identification = read("ssl.endpoint.identification.algorithm")?.trim().toLowerCase();
  const options: TlsOptions = {
    // librdkafka's "probe" means the system's authorities.
    ca: ca === "probe" ? undefined : ca || undefined,
    caPassphrase: read("ssl.truststore.password"),
    cert: cert?.trim() || undefined,
    key: read("ssl.keystore.key", "ssl.key.location", "ssl.key.pem")?.trim() || undefined,
    passphrase: read("ssl.keystore.password") ?? read("ssl.key.password"),
    keyPassphrase: read("ssl.key.password"),
    checkServerName: identification === "" || identification === "none" ? false : undefined,
    rejectUnauthorized:
      read("enable.ssl.certificate.verification")?.trim().toLowerCase() === "false" ? false : undefined,
    protocols: list("ssl.enabled.protocols"),
    cipherSuites: list("ssl.cipher.suites"),
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}
