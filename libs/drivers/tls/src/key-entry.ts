import type { KeyObject, X509Certificate } from "node:crypto";
import { distinguishedName, nameOf, certificateFields } from "./distinguished-name";
import { isIssuedBy, isValidAt } from "./issuers";
import { TlsError } from "./tls-error";

/** A private key and its certificates, the key's own first. */
export interface KeyEntry {
  readonly key: KeyObject;
  readonly chain: readonly X509Certificate[];
}

/** What people need to know about a certificate. */
export interface CertificateSummary {
  /** Names as Java prints them (RFC 2253). */
  readonly subject: string;
  readonly issuer: string;
  /** The subject alternative names, such as `DNS:kafka.example` or `IP Address:127.0.0.1`. */
  readonly sans: readonly string[];
  readonly validFromMs: number;
  readonly expiresAtMs: number;
  /** SHA-256, upper-case hex with colons, as keytool and openssl print it. */
  readonly fingerprint: string;
}

export function summaryOf(certificate: X509Certificate): CertificateSummary {
  return {
    subject: distinguishedName(certificate.raw),
    issuer: nameOf(certificateFields(certificate.raw).issuer),
    sans: certificate.subjectAltName?.split(/, (?=[A-Za-z ]+:)/) ?? [],
    validFromMs: Date.parse(certificate.validFrom),
    expiresAtMs: Date.parse(certificate.validTo),
    fingerprint: certificate.fingerprint256,
  };
}

/**
 * Finds the key's own certificate, and its issuers as far as they are there, whatever their order. Throws a TlsError if none belongs to
 * the key.
 */
export function checkedEntry({ key, chain }: KeyEntry, where: string): KeyEntry {
  const own = chain.find((certificate) => certificate.checkPrivateKey(key));
  if (own === undefined) {
    const subjects = chain.map((certificate) => distinguishedName(certificate.raw)).join("; ");
    throw new TlsError(
      `${where}: the key does not match the certificate (${subjects}); ` +
        "use the key with which the certificate was requested",
    );
  }
  const ordered = [own];
  for (let last = own; ;) {
    const issuer = isIssuedBy(last, last)
      ? undefined
      : chain.find((each) => !ordered.includes(each) && isIssuedBy(last, each));
    if (issuer === undefined) return { key, chain: ordered };
    ordered.push((last = issuer));
  }
}

/**
 * Chooses among the keys of a store. Java chooses during the handshake, by the algorithms and CAs that the peer names, but Node needs the key
 * before. So this prefers, in this order: an algorithm of TLS 1.3, a certificate that is valid at `nowMs`, and for a client one that a CA in
 * `trusted` or any other CA has issued. Of equal keys it takes the first.
 */
export function preferredEntry(
  entries: readonly KeyEntry[],
  { nowMs, client }: { nowMs: number; client: { trusted: readonly X509Certificate[] } | undefined },
): KeyEntry {
  const rank = ({ key, chain }: KeyEntry): number => {
    const own = chain[0]!;
    const isTrusted = client?.trusted.some((ca) =>
      chain.some((each) => each.raw.equals(ca.raw) || isIssuedBy(each, ca)),
    );
    const merits = [key.asymmetricKeyType !== "dsa", isValidAt(own, nowMs), isTrusted, client && !isIssuedBy(own, own)];
    // As binary digits, each merit outweighs all later ones.
    return merits.reduce((sum, merit) => sum * 2 + (merit ? 1 : 0), 0);
  };
  return entries.length === 1 ? entries[0]! : entries.toSorted((a, b) => rank(b) - rank(a))[0]!;
}

const DAY_MS = 86_400_000;
/** How many days before a certificate's expiry it is reported. */
const NOTICE_DAYS = [1, 7, 30];

/**
 * A warning if the certificate has expired, expires soon, or is not valid yet. The text stays the same for days, so that it is
 * logged rarely.
 */
export function validityNotice(certificate: CertificateSummary, nowMs: number): string | undefined {
  const { subject, validFromMs, expiresAtMs } = certificate;
  const date = (ms: number) => `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;
  if (nowMs >= expiresAtMs) return `the certificate of ${subject} expired on ${date(expiresAtMs)}; renew it`;
  if (nowMs < validFromMs) {
    return `the certificate of ${subject} is not valid before ${date(validFromMs)}; check this machine's clock`;
  }
  const days = NOTICE_DAYS.find((each) => expiresAtMs - nowMs < each * DAY_MS);
  if (days === undefined) return undefined;
  const soon = days === 1 ? "in less than a day" : `in less than ${days} days`;
  return `the certificate of ${subject} expires ${soon}, on ${date(expiresAtMs)}; renew it`;
}
