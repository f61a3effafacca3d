import type { X509Certificate } from "node:crypto";
import type { SecureContextOptions, SecureVersion } from "node:tls";
import { cipherList } from "./cipher-suites";
import type { KeyEntry } from "./key-entry";
import { TlsError } from "./tls-error";
import type { TlsSettings } from "./tls-settings";

/** Key, chain and trusted certificates as PEM, for libraries that want text. */
export interface PemCredentials {
  readonly key: string | undefined;
  readonly certificateChain: string | undefined;
  readonly trusted: string | undefined;
}

export function pemOf(entry: KeyEntry | undefined, trusted: readonly X509Certificate[] | undefined): PemCredentials {
  return {
    key: entry?.key.export({ type: "pkcs8", format: "pem" }) as string | undefined,
    certificateChain: entry?.chain.join(""),
    trusted: trusted?.join(""),
  };
}

/**
 * With OpenSSL before 3.5, Node's clients begin with P-384, which takes 3 ms of CPU at both ends instead of 0.2. Later versions begin with
 * X25519, together with ML-KEM.
 */
const groups = parseFloat(process.versions.openssl) < 3.5 ? { ecdhCurve: "X25519:P-256:P-384:P-521" } : {};

/** Node's options for these credentials. Throws a TlsError for protocols and ciphers that nobody can use. */
export function contextOptionsOf(pem: PemCredentials, { protocols, cipherSuites }: TlsSettings): SecureContextOptions {
  const ciphers = cipherList(cipherSuites);
  return {
    key: pem.key,
    cert: pem.certificateChain,
    // Without a trust store, as in Java, the public authorities are trusted.
    ca: pem.trusted,
    // Java trusts whatever is in the trust store, also an intermediate authority or a single server.
    allowPartialTrustChain: true,
    ...versions(protocols, ciphers.split(":")),
    ciphers,
    // Without parameters, a server never agrees on a suite with DHE.
    ...(/(^|:)DHE-/.test(ciphers) && { dhparam: "auto" }),
    honorCipherOrder: true,
    ...groups,
    // Without it, clients that show certificates could not resume their sessions.
    sessionIdContext: "moldau",
  } as SecureContextOptions;
}

/**
 * The range of TLS versions. Versions before 1.2 are left out, as Java does by default since 2021. So is a version for which no
 * suite is listed: Node would use its default suites for it.
 */
function versions(
  protocols: readonly string[],
  ciphers: readonly string[],
): { minVersion: SecureVersion; maxVersion: SecureVersion } {
  const safe = (["TLSv1.2", "TLSv1.3"] as const).filter((version) => protocols.includes(version));
  if (safe.length === 0) {
    throw new TlsError(
      `ssl.enabled.protocols: ${protocols.join(", ") || "nothing"} is no longer secure; use TLSv1.2,TLSv1.3`,
    );
  }
  const usable = safe.filter((version) => ciphers.some((name) => name.startsWith("TLS_") === (version === "TLSv1.3")));
  if (usable.length === 0) {
    throw new TlsError(`ssl.cipher.suites has no suite for ${safe[0]}, the only version in ssl.enabled.protocols`);
  }
  return { minVersion: usable[0]!, maxVersion: usable.at(-1)! };
}
