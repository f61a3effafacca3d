import { parseClientFile } from "@moldau/base";
import type { ClientOptions } from "../api";
import { readerOf } from "./provided-settings";
import { unusable } from "./read";
import { saslOf } from "./sasl-of-properties";
import { tlsOf } from "./tls-of-properties";

/** The connection settings from a properties file. */
export type ConnectionSettings = Partial<Pick<ClientOptions, "bootstrap" | "clientId" | "timeoutMs" | "tls" | "sasl">>;

/**
 * Converts another client's configuration to options for this client: the `client.properties` of Java's clients
 * (including KIP-651, all store formats and `sasl.jaas.config`), or librdkafka's keys (`sasl.username`,
 * `ssl.ca.location`). `loginFile` is the text of the JAAS file that Java finds through
 * `-Djava.security.auth.login.config`, for clients without `sasl.jaas.config`. `env` holds the variables for
 * `config.providers`. Unsupported settings, such as Kerberos, cause a KafkaClientError that names an alternative.
 */
export async function optionsFromProperties(
  properties: string | ReadonlyMap<string, string>,
  {
    loginFile,
    env = process.env,
  }: { loginFile?: string | undefined; env?: Readonly<Record<string, string | undefined>> } = {},
): Promise<ConnectionSettings> {
  const read = readerOf(typeof properties === "string" ? parseClientFile(properties) : properties, env);
  const bootstrap = read("bootstrap.servers", "metadata.broker.list");
  const timeoutMs = read("default.api.timeout.ms");
  const options: ConnectionSettings = {
    ...(bootstrap === undefined ? {} : { bootstrap: bootstrap.split(",").flatMap((each) => each.trim() || []) }),
    ...(read("client.id") ? { clientId: read("client.id") } : {}),
    ...(timeoutMs === undefined ? {} : { timeoutMs: Number(timeoutMs) }),
  };
  const protocol = (read("security.protocol") ?? "PLAINTEXT").trim().toUpperCase();
  switch (protocol) {
    case "PLAINTEXT":
      return options;
    case "SSL":
      return { ...options, tls: tlsOf(read) };
    case "SASL_PLAINTEXT":
      return { ...options, sasl: await saslOf(read, loginFile) };
    case "SASL_SSL":
      return { ...options, tls: tlsOf(read), sasl: await saslOf(read, loginFile) };
    default:
      throw unusable(`security.protocol=${protocol}`, "use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
  }
}
