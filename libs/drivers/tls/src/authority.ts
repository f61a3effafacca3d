// A small certificate authority. Node can read X.509 certificates but not create them, so this file writes their ASN.1
// structure (RFC 5280, section 4.1) in DER itself. Tags from 0x80 on are context-specific: their low bits are the field
// numbers of the RFC.
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPair,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from "node:crypto";
import { isIP } from "node:net";
import { promisify } from "node:util";
import { der, derOid, TAG } from "./der";
import { certificateFields, derName, distinguishedName } from "./distinguished-name";
import { addressBytes } from "./address-bytes";
import { TlsError } from "./tls-error";

/** A certificate and its private key, both as PEM. The key is not encrypted: write it to files that only their owner may read. */
export interface CertificateAndKey {
  certificate: string;
  key: string;
}

export interface CertificateRequest {
  /** `CN=alice,O=Example`, or a common name alone. */
  subject: string;
  /** The host names, addresses and URIs that the certificate proves. */
  dnsNames?: readonly string[];
  addresses?: readonly string[];
  uris?: readonly string[];
  /** How long it is valid. Default: a year, but never longer than its CA. */
  days?: number;
  /** Default: an hour ago, since clocks differ. */
  validFromMs?: number;
  /** Whether it may sign others. */
  isAuthority?: boolean;
}

const DAY_MS = 86_400_000;
const HOUR_MS = 3_600_000;

const OID = {
  ecdsaWithSha256: "1.2.840.10045.4.3.2",
  sha256WithRsa: "1.2.840.113549.1.1.11",
  ed25519: "1.3.101.112",
  serverAuth: "1.3.6.1.5.5.7.3.1",
  clientAuth: "1.3.6.1.5.5.7.3.2",
  basicConstraints: "2.5.29.19",
  keyUsage: "2.5.29.15",
  extendedKeyUsage: "2.5.29.37",
  subjectAltName: "2.5.29.17",
  subjectKeyIdentifier: "2.5.29.14",
  authorityKeyIdentifier: "2.5.29.35",
};
const FIELD_TAG = { version: 0xa0, extensions: 0xa3, keyIdentifier: 0x80, dnsName: 0x82, uri: 0x86, ipAddress: 0x87 };
/** X.509 counts its versions from 0. */
const VERSION_3 = 2;

/** Creates a self-signed CA, which is valid for ten years by default. Like all keys of this file, its key is EC P-256. */
export async function createAuthority(name: string, days = 3650): Promise<CertificateAndKey> {
  const { publicKey, key } = await newKey();
  const request = { subject: name, days, isAuthority: true };
  return { certificate: signed(request, publicKey, { key, certificate: undefined }), key: pemOf(key) };
}

/** Signs a root CA again with the same name and key, so that the certificates which it has issued stay valid. */
export function renewAuthority({ certificate, key }: CertificateAndKey, days = 3650): CertificateAndKey {
  const existing = new X509Certificate(certificate);
  if (!existing.verify(existing.publicKey))
    throw new TlsError(`${existing.subject} is not a root CA; renew it with its issuer`);
  const request = { subject: distinguishedName(existing.raw), days, isAuthority: true };
  return {
    certificate: signed(request, existing.publicKey, { key: createPrivateKey(key), certificate: undefined }),
    key,
  };
}

/** Creates a key, and a certificate for it that is valid for server and client authentication. Rejects with a TlsError. */
export async function issueCertificate(
  authority: CertificateAndKey,
  request: CertificateRequest,
): Promise<CertificateAndKey> {
  const { publicKey, key } = await newKey();
  return { certificate: certifyKey(authority, publicKey, request), key: pemOf(key) };
}

/** A certificate for a public key (PEM or key object) whose private key stays where it was made. Throws a TlsError. */
export function certifyKey(
  authority: CertificateAndKey,
  publicKey: string | KeyObject,
  request: CertificateRequest,
): string {
  const certificate = new X509Certificate(authority.certificate);
  const key = createPrivateKey(authority.key);
  if (!certificate.ca) throw new TlsError(`the certificate of ${certificate.subject} is not a CA certificate`);
  if (!certificate.checkPrivateKey(key)) throw new TlsError("the CA's key does not match its certificate");
  const subjectKey = typeof publicKey === "string" ? createPublicKey(publicKey) : publicKey;
  return signed(request, subjectKey, { key, certificate });
}

async function newKey(): Promise<{ publicKey: KeyObject; key: KeyObject }> {
  const { publicKey, privateKey } = await promisify(generateKeyPair)("ec", { namedCurve: "P-256" });
  return { publicKey, key: privateKey };
}

function pemOf(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }) as string;
}

/** The certificate as PEM (RFC 5280, version 3). Without a certificate, the signer signs itself. */
function signed(
  request: CertificateRequest,
  publicKey: KeyObject,
  signer: { key: KeyObject; certificate: X509Certificate | undefined },
): string {
  const subject = derName(request.subject);
  const spki = publicKey.export({ type: "spki", format: "der" });
  const issuer = signer.certificate && certificateFields(signer.certificate.raw);
  const fromMs = request.validFromMs ?? Date.now() - HOUR_MS;
  const latestMs = signer.certificate === undefined ? Infinity : Date.parse(signer.certificate.validTo);
  const untilMs = Math.min(latestMs, (request.validFromMs ?? Date.now()) + (request.days ?? 365) * DAY_MS);
  const algorithm = algorithmOf(signer.key);
  const serial = randomBytes(16);
  // The serial number must be positive, and have no leading zero byte.
  serial[0] = (serial[0]! & 0x7f) | 0x40;
  const toBeSigned = der(
    TAG.sequence,
    der(FIELD_TAG.version, der(TAG.integer, Buffer.of(VERSION_3))),
    der(TAG.integer, serial),
    algorithm.der,
    issuer?.subject ?? subject,
    der(TAG.sequence, time(fromMs), time(untilMs)),
    subject,
    spki,
    der(FIELD_TAG.extensions, der(TAG.sequence, ...extensions(request, keyId(spki), keyId(issuer?.publicKey ?? spki)))),
  );
  const signature = der(TAG.bitString, Buffer.of(0), sign(algorithm.hash, toBeSigned, signer.key));
  const certificate = der(TAG.sequence, toBeSigned, algorithm.der, signature);
  return new X509Certificate(certificate).toString();
}

function algorithmOf(key: KeyObject): { hash: string | null; der: Buffer } {
  switch (key.asymmetricKeyType) {
    case "ec":
      return { hash: "sha256", der: der(TAG.sequence, derOid(OID.ecdsaWithSha256)) };
    case "rsa":
      return { hash: "sha256", der: der(TAG.sequence, derOid(OID.sha256WithRsa), der(TAG.null)) };
    case "ed25519":
      return { hash: null, der: der(TAG.sequence, derOid(OID.ed25519)) };
    default:
      throw new TlsError(`cannot sign with a key of type ${key.asymmetricKeyType}; use an EC, RSA or Ed25519 key`);
  }
}

/** Encodes a time. Until 2049 the year has two digits, as RFC 5280 demands. */
function time(ms: number): Buffer {
  const digits = `${new Date(ms).toISOString().replace(/\.\d+|[-:T]/g, "")}`;
  const isShort = digits < "2050";
  return der(isShort ? TAG.utcTime : TAG.generalizedTime, Buffer.from(isShort ? digits.slice(2) : digits));
}

function keyId(spki: Uint8Array): Buffer {
  return createHash("sha1").update(spki).digest();
}

function extensions(request: CertificateRequest, subjectKeyId: Buffer, issuerKeyId: Buffer): Buffer[] {
  const { isAuthority = false } = request;
  const names = alternativeNames(request);
  // The first byte of a bit string is the number of unused bits at its end.
  const bits = isAuthority ? Buffer.of(1, 0x06) : Buffer.of(7, 0x80); // keyCertSign and cRLSign, or digitalSignature
  const purposes = [derOid(OID.serverAuth), derOid(OID.clientAuth)];
  const constraints = isAuthority ? [der(TAG.boolean, Buffer.of(0xff))] : [];
  return [
    extension(OID.basicConstraints, true, der(TAG.sequence, ...constraints)),
    extension(OID.keyUsage, true, der(TAG.bitString, bits)),
    ...(isAuthority ? [] : [extension(OID.extendedKeyUsage, false, der(TAG.sequence, ...purposes))]),
    ...(names.length === 0 ? [] : [extension(OID.subjectAltName, false, der(TAG.sequence, ...names))]),
    extension(OID.subjectKeyIdentifier, false, der(TAG.octetString, subjectKeyId)),
    extension(OID.authorityKeyIdentifier, false, der(TAG.sequence, der(FIELD_TAG.keyIdentifier, issuerKeyId))),
  ];
}

function extension(oid: string, isCritical: boolean, value: Buffer): Buffer {
  const critical = isCritical ? [der(TAG.boolean, Buffer.of(0xff))] : [];
  return der(TAG.sequence, derOid(oid), ...critical, der(TAG.octetString, value));
}

function alternativeNames({ dnsNames = [], addresses = [], uris = [] }: CertificateRequest): Buffer[] {
  return [
    ...dnsNames.map((name) => der(FIELD_TAG.dnsName, Buffer.from(name, "latin1"))),
    ...uris.map((uri) => der(FIELD_TAG.uri, Buffer.from(uri, "latin1"))),
    ...addresses.map((address) => {
      if (isIP(address) === 0) throw new TlsError(`"${address}" is not an IP address; host names belong to dnsNames`);
      return der(FIELD_TAG.ipAddress, addressBytes(address));
    }),
  ];
}
