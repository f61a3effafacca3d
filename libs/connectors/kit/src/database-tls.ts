// TLS for PostgreSQL and MySQL, with the file formats of libpq and of the JDBC drivers.
import { createPrivateKey } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createSecureContext } from "node:tls";
import { type Access, ConfigError, errorKindOf } from "@moldau/connect";

/** libpq's names. */
export type TlsMode = "disable" | "prefer" | "require" | "verify-ca" | "verify-full";

const MODE_NAMES: Readonly<Record<TlsMode, readonly string[]>> = {
  disable: ["disabled"],
  prefer: ["preferred", "allow"],
  require: ["required", "trust"],
  "verify-ca": ["verify_ca"],
  "verify-full": ["verify_identity"],
};

/** This function also accepts the names of Connector/J and MariaDB Connector/J. */
export function tlsModeNamed(name: string): TlsMode | undefined {
  return (Object.keys(MODE_NAMES) as TlsMode[]).find((mode) => mode === name || MODE_NAMES[mode].includes(name));
}

export interface TlsFile {
  /** The configuration key for which problems are reported. */
  readonly key: string;
  readonly path: string | undefined;
  readonly password?: string | undefined;
}

export interface TlsFiles {
  /** PEM, PKCS #12 or JKS. */
  readonly trustStore: TlsFile;
  /** The client's key and certificate in one file: PEM, PKCS #12 or JKS. */
  readonly keyStore?: TlsFile;
  /** PEM or DER. As in pgJDBC, a file named `.p12` or `.pfx` is a key store. */
  readonly privateKey?: TlsFile;
  readonly certificate?: TlsFile;
}

/** The `ssl` option of both pg and mysql2. */
export interface DatabaseTls {
  ca?: string[];
  cert?: string;
  key?: string;
  rejectUnauthorized: boolean;
  verifyIdentity: boolean;
  checkServerIdentity?: () => undefined;
}

/** Call it for each connection, so that renewed files need no new configuration. @throws ConfigError */
export async function databaseTls(access: Access, mode: TlsMode, files: TlsFiles): Promise<DatabaseTls> {
  const ca = await open(access, files.trustStore, async (store) =>
    (await (await import("@moldau/tls")).openTrustStore(store)).map(String),
  );
  // As in libpq, `require` verifies the certificate if a CA is given.
  const verifies = mode.startsWith("verify") || (mode === "require" && ca !== undefined);
  return {
    // Parsing Node's own CAs would delay the first connection, even to a server without TLS.
    ca: ca ?? (verifies ? undefined : []),
    ...(await clientIdentity(access, files)),
    rejectUnauthorized: verifies,
    verifyIdentity: mode === "verify-full",
    ...(mode !== "verify-full" && { checkServerIdentity: () => undefined }),
  };
}

const PEM = { type: "pkcs8", format: "pem" } as const;

async function clientIdentity(access: Access, { keyStore, privateKey, certificate }: TlsFiles) {
  const store = /\.(p12|pfx)$/i.test(privateKey?.path ?? "") ? privateKey : keyStore;
  const entry = await open(access, store, async (at) => (await import("@moldau/tls")).openKeyStore(at));
  if (entry) return { key: entry.key.export(PEM) as string, cert: entry.chain.join("") };

  const cert = await open(access, certificate, ({ location }) => readFile(location, "utf8"));
  return open(access, privateKey, async ({ location, password: passphrase }) => {
    const bytes = await readFile(location);
    const format = bytes.includes("-----BEGIN") ? "pem" : "der";
    const key = createPrivateKey({ key: bytes, format, type: "pkcs8", passphrase }).export(PEM) as string;
    // Rejects a key that does not belong to the certificate, which a driver would report as a failed connection.
    createSecureContext({ key, cert, ca: [] });
    return { key, cert };
  });
}

async function open<T>(
  access: Access,
  file: TlsFile | undefined,
  read: (store: { location: string; password: string | undefined }) => Promise<T>,
): Promise<T | undefined> {
  if (!file?.path) return undefined;
  const { key, path, password } = file;
  try {
    return await read({ location: await access.path(path), password });
  } catch (cause) {
    const { message } = cause as Error;
    if (errorKindOf(cause)) throw new ConfigError(message, { key, cause });
    // The stores' messages name Kafka's keys.
    const reason = message.replace(/^ssl\.\w+\.location=.*?: /, "").replace(/ssl\.\w+\.password/g, "its password");
    throw new ConfigError(`The file ${path} in ${key} cannot be used: ${reason}.`, { key, cause });
  }
}
