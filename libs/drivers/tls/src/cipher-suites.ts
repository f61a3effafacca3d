import { createSecureContext, getCiphers } from "node:tls";
import { TlsError } from "./tls-error";

/**
 * The default suites. AES-128 comes first, because it takes a quarter less CPU than AES-256, and is as safe in practice. The other
 * defaults of Java and OpenSSL follow. All have forward secrecy.
 */
const usual = [
  "TLS_AES_128_GCM_SHA256",
  "TLS_AES_256_GCM_SHA384",
  "TLS_CHACHA20_POLY1305_SHA256",
  "ECDHE-ECDSA-AES128-GCM-SHA256",
  "ECDHE-RSA-AES128-GCM-SHA256",
  "ECDHE-ECDSA-AES256-GCM-SHA384",
  "ECDHE-RSA-AES256-GCM-SHA384",
  "ECDHE-ECDSA-CHACHA20-POLY1305",
  "ECDHE-RSA-CHACHA20-POLY1305",
  "ECDHE-ECDSA-AES128-SHA256",
  "ECDHE-RSA-AES128-SHA256",
  "ECDHE-ECDSA-AES128-SHA",
  "ECDHE-RSA-AES128-SHA",
];

/** Java lists this signal for secure renegotiation among its suites. OpenSSL always sends it. */
const SIGNAL = "TLS_EMPTY_RENEGOTIATION_INFO_SCSV";

/** OpenSSL's list for Kafka's `ssl.cipher.suites`. Throws a TlsError if OpenSSL has none of them. */
export function cipherList(suites: readonly string[]): string {
  if (suites.length === 0) return usual.join(":");
  const unknown = unknownSuites(suites);
  // A list for Java may name suites that are out of date. One known suite is enough.
  const known = suites.filter((suite) => suite !== SIGNAL && !unknown.includes(suite));
  if (known.length === 0) {
    throw new TlsError(
      `ssl.cipher.suites: unknown cipher suites: ${suites.join(", ")}; remove the key to use the defaults`,
    );
  }
  return known.map((suite) => openSslName(suite.toUpperCase())).join(":");
}

/** The suites of a list that OpenSSL does not have. */
export function unknownSuites(suites: readonly string[]): string[] {
  if (suites.length === 0) return [];
  const known = new Set(getCiphers().map((name) => name.toUpperCase()));
  const isKnown = (name: string) => known.has(name) || (/^DHE-(RSA|DSS)-[A-Z\d-]+$/.test(name) && isAccepted(name));
  return suites.filter((suite) => suite !== SIGNAL && !isKnown(openSslName(suite.toUpperCase())));
}

/** `getCiphers` lists only the default suites, from which a system may have removed DHE. Suites that are named explicitly still work. */
function isAccepted(name: string): boolean {
  try {
    createSecureContext({ ciphers: name });
    return true;
  } catch {
    return false;
  }
}

/**
 * Translates a suite's IANA name, which Kafka uses, to OpenSSL's. Node accepts IANA's names, but then fails every handshake. The
 * names of TLS 1.3 suites need no translation.
 */
function openSslName(name: string): string {
  const [, exchange, rest] = /^(?:TLS|SSL)_(.+)_WITH_(.+)$/.exec(name) ?? [];
  if (exchange === undefined || rest === undefined) return name;
  const cipher = rest
    .replace(/^3DES_EDE_CBC/, "DES-CBC3")
    .replace(/^(AES|CAMELLIA|ARIA)_(\d+)/, "$1$2")
    .replace(/_CBC/, "")
    .replace(/POLY1305_SHA256$/, "POLY1305")
    .replaceAll("_", "-");
  return [exchange === "RSA" ? "" : exchange.replaceAll("_", "-"), cipher].filter(Boolean).join("-");
}
