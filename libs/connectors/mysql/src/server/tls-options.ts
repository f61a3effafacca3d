import { type DatabaseTls, databaseTls, tlsModeNamed } from "@moldau/connectors-kit";
import type { ConnectorContext } from "../config";

/** Undefined without TLS. @throws ConfigError */
export async function tlsOptions({ config, access }: ConnectorContext): Promise<DatabaseTls | undefined> {
  const mode = tlsModeNamed(config["database.ssl.mode"])!;
  if (mode === "disable") return undefined;
  const store = (key: `database.ssl.${"trust" | "key"}store`) => ({
    key,
    path: config[key],
    password: config[`${key}.password`],
  });
  const tls = await databaseTls(access, mode, {
    trustStore: store("database.ssl.truststore"),
    keyStore: store("database.ssl.keystore"),
  });
  // Unlike libpq, Connector/J does not verify in the mode `required`, even with a trust store.
  return { ...tls, rejectUnauthorized: mode.startsWith("verify") };
}
