import { createPrivateKey } from "node:crypto";
import { readFile } from "node:fs/promises";
import { type ConnectionOptions, createSecureContext, type SecureContextOptions } from "node:tls";
import { ConfigError, type Context, errorKindOf } from "@moldau/connect";
import type { PostgresConfig } from "../config";

/** Interprets `database.sslmode` and its files as libpq does. @throws ConfigError */
export async function tlsOptions({ config, access }: Context<PostgresConfig>): Promise<ConnectionOptions> {
  const read = async (key: "database.sslrootcert" | "database.sslcert" | "database.sslkey") => {
    const path = config[key];
    try {
      return path ? await readFile(await access.path(path)) : undefined;
    } catch (cause) {
      const { message } = cause as Error;
      throw new ConfigError(errorKindOf(cause) ? message : `The file in ${key} cannot be read: ${message}`, {
        key,
        cause,
      });
    }
  };
  const ca = await read("database.sslrootcert");
  const cert = await read("database.sslcert");
  const key = await read("database.sslkey");
  if (ca && !ca.includes("-----BEGIN")) {
    throw new ConfigError("The file in database.sslrootcert contains no PEM certificate.", {
      key: "database.sslrootcert",
    });
  }

  const mode = config["database.sslmode"];
  const verifies = mode.startsWith("verify") || (mode === "require" && ca !== undefined);
  // Parsing Node's own CAs would delay the first connection, even to a server without TLS.
  const trusted = ca ?? (verifies ? undefined : []);
  try {
    return {
      secureContext: createSecureContext({ ca: trusted, ...(key && clientIdentity(config, { key, cert })) }),
      rejectUnauthorized: verifies,
      ...(mode !== "verify-full" && { checkServerIdentity: () => undefined }),
    };
  } catch (cause) {
    const remedy = "Check database.sslcert, database.sslkey and database.sslpassword.";
    const message = `The client's certificate or key cannot be used: ${(cause as Error).message}. ${remedy}`;
    throw new ConfigError(message, { key: "database.sslkey", cause });
  }
}

/** The JDBC driver reads keys in DER and PKCS #12, so existing configurations name such files. */
function clientIdentity(config: PostgresConfig, { key, cert }: { key: Buffer; cert?: Buffer }): SecureContextOptions {
  const passphrase = config["database.sslpassword"];
  if (/\.(p12|pfx)$/i.test(config["database.sslkey"]!)) return { pfx: key, passphrase };
  if (key.includes("-----BEGIN")) return { cert, key, passphrase };
  const decoded = createPrivateKey({ key, format: "der", type: "pkcs8", passphrase });
  return { cert, key: decoded.export({ format: "pem", type: "pkcs8" }) };
}
