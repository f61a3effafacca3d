import { ConfigError } from "@moldau/connect";
import type { SslOptions } from "mysql2";
import type { ConnectorContext } from "../config";

type Store = "database.ssl.truststore" | "database.ssl.keystore";

/** Undefined without TLS. The stores are read for each connection, so renewed files need no new configuration. */
export async function tlsOptions({ config, access }: ConnectorContext): Promise<SslOptions | undefined> {
  const mode = config["database.ssl.mode"];
  if (mode === "disabled" || mode === "disable") return undefined;

  async function open<T>(key: Store, read: (settings: { location: string; password?: string }) => Promise<T>) {
    const path = config[key];
    if (path === undefined) return undefined;
    try {
      return await read({ location: await access.path(path), password: config[`${key}.password`] });
    } catch (cause) {
      const reason = (cause as Error).message.replace(/^ssl\.\w+\.location=/, "");
      throw new ConfigError(`${key} cannot be used: ${reason}`, { key, cause });
    }
  }

  const trusted = await open("database.ssl.truststore", async (at) => (await import("@moldau/tls")).openTrustStore(at));
  const own = await open("database.ssl.keystore", async (at) => (await import("@moldau/tls")).openKeyStore(at));
  return {
    rejectUnauthorized: mode.startsWith("verify"),
    verifyIdentity: mode === "verify_identity" || mode === "verify-full",
    ...(trusted && { ca: trusted.map(String) }),
    ...(own && { key: own.key.export({ type: "pkcs8", format: "pem" }), cert: own.chain.join("") }),
  };
}
