import type { Context } from "@moldau/connect";
import { type DatabaseTls, databaseTls, tlsModeNamed } from "@moldau/connectors-kit";
import type { PostgresConfig } from "../config";

/** @throws ConfigError */
export function tlsOptions({ config, access }: Context<PostgresConfig>): Promise<DatabaseTls> {
  const file = (key: `database.ssl${"rootcert" | "cert" | "key"}`) => ({ key, path: config[key] });
  return databaseTls(access, tlsModeNamed(config["database.sslmode"])!, {
    trustStore: file("database.sslrootcert"),
    certificate: file("database.sslcert"),
    privateKey: { ...file("database.sslkey"), password: config["database.sslpassword"] },
  });
}
