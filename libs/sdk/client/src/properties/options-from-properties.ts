import { parseClientFile } from "@moldau/base";
import type { ClientOptions } from "../api";
import { readerOf } from "./provided-settings";
import { unusable } from "./read";
import { saslOf } from "./sasl-of-properties";
import { tlsOf } from "./tls-of-properties";

/** What a properties file says about the cluster and how to reach it. */
export type ConnectionSettings = Partial<Pick<ClientOptions, "bootstrap" | "clientId" | "timeoutMs" | "tls" | "sasl">>;

/**
 * Options for this client from a configuration that others have: the `client.properties` of Java's clients (KIP-651 and stores of any
 * kind, `sasl.jaas.config`), or librdkafka's names (`sasl.username`, `ssl.ca.location`). `loginFile`: the text of the file that
 * Java finds with `-Djava.security.auth.login.config`, for clients without `sasl.jaas.config`. `env`: the variables for
 * `config.providers`. Rejects what cannot be done here, such
 * as Kerberos, with a KafkaClientError that says what to use instead.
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
