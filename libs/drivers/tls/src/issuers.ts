import type { X509Certificate } from "node:crypto";
import { childrenOf, oidOf, readDer } from "./der";

/**
 * Checks the signature as well as the name, because a CA may have the name of a certificate that it issued, or of its own
 * predecessor.
 */
export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return comparable(certificate.issuer) === comparable(issuer.subject) && certificate.verify(issuer.publicKey);
}

/** Names match regardless of case and of repeated spaces (RFC 5280, section 7.1). Node gives an empty name as undefined. */
function comparable(name: string | undefined): string | undefined {
  return name?.toLowerCase().replace(/ +/g, " ");
}

export function isValidAt(certificate: X509Certificate, nowMs: number): boolean {
  return nowMs >= Date.parse(certificate.validFrom) && nowMs <= Date.parse(certificate.validTo);
}

/** The extended key usages serverAuth and clientAuth. */
const purposes = { server: "1.3.6.1.5.5.7.3.1", client: "1.3.6.1.5.5.7.3.2" } as const;
/** RSA with MD2, MD4 and MD5. */
const brokenSignatures = /^1\.2\.840\.113549\.1\.1\.[234]$/;
/** The DER of 2.5.29.30, the identifier of the name constraints extension. */
const NAME_CONSTRAINTS = Buffer.from("0603551d1e", "hex");

/**
 * Whether a certificate that OpenSSL rejected with DEPTH_ZERO_SELF_SIGNED_CERT was in fact issued by a trusted CA. OpenSSL takes a certificate
 * without key identifiers for self-signed if it has the subject of its issuer; Java checks the signature. Node reports OpenSSL's last error, so
 * with this code the later checks of the certificate's extensions have passed. Name constraints are not evaluated, so such a CA does not count.
 */
export function isIssuedByNamesake(
  certificate: X509Certificate,
  trusted: readonly X509Certificate[],
  { peer, nowMs }: { peer: keyof typeof purposes; nowMs: number },
): boolean {
  const [, algorithm] = childrenOf(readDer(certificate.raw));
  if (brokenSignatures.test(oidOf(childrenOf(algorithm!)[0]!.content))) return false;
  // Node's `keyUsage` is the extended key usage, and undefined without that extension.
  const isUsable = (each: X509Certificate) =>
    isValidAt(each, nowMs) && ((each.keyUsage as string[] | undefined)?.includes(purposes[peer]) ?? true);
  const isIssuer = (ca: X509Certificate) => ca.ca && !ca.raw.includes(NAME_CONSTRAINTS) && isIssuedBy(certificate, ca);
  return isUsable(certificate) && trusted.some((ca) => isIssuer(ca) && isUsable(ca));
}
