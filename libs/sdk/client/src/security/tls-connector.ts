import { readdir, readFile, stat } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import type { ConnectionOptions, SecureContext, TLSSocket } from "node:tls";
import { KafkaError, splitAddress } from "@moldau/base";
import type { TlsSettings } from "@moldau/tls";
import type { TlsOptions } from "../api";
import { KafkaClientError } from "../client-error";
import { untrusted } from "./tls-failure";

/** Opens TLS connections. Certificates are loaded with the first one, and again when their files have changed. */
export class TlsConnector {
  private loaded: { context: Promise<SecureContext>; state: string } | undefined;
  /**
   * Checks a "namesake": a certificate that has the same name as its CA, and that OpenSSL therefore takes for self-signed. Set
   * when the certificates are loaded.
   */
  private trustsNamesake: ((socket: TLSSocket, host: string) => boolean) | undefined;

  constructor(private readonly options: TlsOptions) {}

  get hasCertificate(): boolean {
    return (this.options.cert ?? this.options.key) !== undefined;
  }

  /** Loads the certificates, and returns a function that opens a connection. Rejects if a key or certificate cannot be used. */
  async prepare(): Promise<(to: ConnectionOptions & { host: string }) => TLSSocket> {
    const [{ connect, checkServerIdentity }, context] = await Promise.all([import("node:tls"), this.context()]);
    const { serverName, checkServerName = true } = this.options;
    return (to) =>
      connect({
        ...to,
        secureContext: context,
        servername: serverName ?? sniOf(to.host),
        checkServerIdentity: (_host, certificate) =>
          checkServerName ? checkServerIdentity(serverName ?? to.host, certificate) : undefined,
        // `verify` decides, since the certificate is gone when Node has rejected it, and could not be described.
        rejectUnauthorized: false,
      });
  }

  /** Throws if the node is not to be trusted. To be called before anything is sent. */
  verify(socket: TLSSocket, address: string): void {
    if (socket.authorized || this.options.rejectUnauthorized === false) return;
    const mayBeNamesake = String(socket.authorizationError) === "DEPTH_ZERO_SELF_SIGNED_CERT";
    if (mayBeNamesake && this.trustsNamesake?.(socket, splitAddress(address).host)) return;
    throw untrusted(address, socket);
  }

  /**
   * Returns the cached TLS context. It is loaded again if the inode, size or modification time of one of its files has
   * changed.
   */
  async context(): Promise<SecureContext> {
    const state = await fingerprintOf(this.files());
    if (this.loaded?.state !== state) {
      const context = this.load();
      this.loaded = { context, state };
      context.catch(() => (this.loaded = undefined));
    }
    return this.loaded.context;
  }

  private files(): string[] {
    const { ca = [], cert, key } = this.options;
    return [...[ca].flat(), cert, key].filter((text) => text !== undefined && !isPem(text)) as string[];
  }

  private async load(): Promise<SecureContext> {
    const { Credentials, TlsError } = await import("@moldau/tls");
    try {
      const credentials = await Credentials.load(await this.settings());
      credentials.close();
      const [{ checkServerIdentity }, { X509Certificate }] = await Promise.all([
        import("node:tls"),
        import("node:crypto"),
      ]);
      const { serverName, checkServerName = true } = this.options;
      this.trustsNamesake = (socket, host) => {
        // Node checks the host name only of certificates that OpenSSL has accepted.
        const certificate = socket.getPeerCertificate();
        if (checkServerName && checkServerIdentity(serverName ?? host, certificate) !== undefined) return false;
        return credentials.trustsNamesake(new X509Certificate(certificate.raw), "server");
      };
      return credentials.context;
    } catch (error) {
      if (!(error instanceof TlsError)) throw error;
      throw new KafkaClientError(error.message, KafkaError.SASL_AUTHENTICATION_FAILED, { cause: error });
    }
  }

  private async settings(): Promise<TlsSettings> {
    const { ca, caPassphrase, cert, key, passphrase, keyPassphrase, protocols, cipherSuites } = this.options;
    return {
      truststore: ca === undefined ? undefined : await trustStoreOf([ca].flat(), caPassphrase),
      keystore:
        cert === undefined && key === undefined
          ? undefined
          : await keyStoreOf(cert, key, { password: passphrase, keyPassword: keyPassphrase ?? passphrase }),
      protocols: protocols ?? ["TLSv1.2", "TLSv1.3"],
      cipherSuites: cipherSuites ?? [],
      clientAuth: "none",
      endpointIdentification: this.options.checkServerName === false ? "" : "https",
    };
  }
}

type KeyStore = NonNullable<TlsSettings["keystore"]>;
type TrustStore = NonNullable<TlsSettings["truststore"]>;

/** A single file may have any store format. Several files must be PEM. */
async function trustStoreOf(ca: readonly string[], password: string | undefined): Promise<TrustStore> {
  const [only] = ca;
  if (ca.length === 1 && !isPem(only!)) {
    // librdkafka's ssl.ca.location may be a directory, in which OpenSSL finds certificates by the hashes of their names.
    const hashed = (await readdir(only!).catch(() => [])).filter((name) => /^[\da-f]{8}\.\d+$/.test(name));
    if (hashed.length === 0) return { location: only!, password };
    return { certificates: (await Promise.all(hashed.map((name) => pemOf(join(only!, name))))).join("\n") };
  }
  return { certificates: (await Promise.all(ca.map(pemOf))).join("\n") };
}

/** The certificate and the key may share one file or text, or be given separately. */
async function keyStoreOf(
  cert: string | undefined,
  key: string | undefined,
  { password, keyPassword }: Pick<KeyStore, "password" | "keyPassword">,
): Promise<KeyStore> {
  const only = cert ?? key!;
  if (cert !== undefined && key !== undefined && cert !== key) {
    const [certificateChain, own] = await Promise.all([pemOf(cert), pemOf(key)]);
    return { certificateChain, key: own, keyPassword };
  }
  if (isPem(only)) return { certificateChain: only, key: only, keyPassword };
  const { storeFormatOf } = await import("@moldau/tls");
  // PEM files have no password of their own, only their key has.
  const isPemFile = storeFormatOf(await readFile(only).catch(() => new Uint8Array())) === "PEM";
  return { location: only, keyPassword, password: isPemFile ? undefined : password, isOfClient: true };
}

function isPem(text: string): boolean {
  return /-BEGIN\s*[A-Z0-9 ]+-.*-END/s.test(text) || text.includes("-----BEGIN ");
}

async function pemOf(textOrPath: string): Promise<string> {
  if (isPem(textOrPath)) return textOrPath;
  try {
    const { pemText } = await import("@moldau/tls");
    return pemText(await readFile(textOrPath));
  } catch (error) {
    const why = (error as NodeJS.ErrnoException).code === "ENOENT" ? "there is no such file" : String(error);
    throw new KafkaClientError(`${textOrPath}: ${why}`, KafkaError.SASL_AUTHENTICATION_FAILED);
  }
}

async function fingerprintOf(files: readonly string[]): Promise<string> {
  const stats = await Promise.all(files.map((file) => stat(file).catch(() => undefined)));
  return stats.map((file) => `${file?.ino}/${file?.size}/${file?.mtimeMs}`).join();
}

/** As in Java, SNI is omitted for IP addresses and names without a dot. Servers that choose a certificate by SNI expect that. */
function sniOf(host: string): string | undefined {
  return isIP(host) === 0 && host.includes(".") ? host.replace(/\.$/, "") : undefined;
}
