// Why a TLS connection failed, in words. Option names are followed by those of Kafka's properties files.
import type { TLSSocket } from "node:tls";
import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "../client-error";

const RSA_BITS_MIN = 2048;
const TRUST_CA_ADVICE = "set `tls.ca` (ssl.truststore.location) to the certificate of its CA";
const CLIENT_CERTIFICATE_ADVICE =
  "give this client's certificate with `tls.cert` and `tls.key` (ssl.keystore.location)";

/** A node whose certificate is not to be trusted. Not retriable: the next attempt would meet the same one. */
export function untrusted(address: string, socket: TLSSocket): KafkaClientError {
  const certificate = socket.getPeerCertificate();
  const code = String(socket.authorizationError);
  return permanentError(`cannot trust ${address}: ${reasonFor(code, certificate)}`);
}

function reasonFor(code: string, certificate: ReturnType<TLSSocket["getPeerCertificate"]>): string {
  const now = new Date().toISOString();
  const issuer = String(certificate.issuer?.CN ?? certificate.issuer?.O ?? "an unknown CA");
  switch (code) {
    case "ERR_TLS_CERT_ALTNAME_INVALID":
      return (
        `its certificate is for ${namesOf(certificate)}; ` +
        "connect to one of these names, have a certificate issued for this one, or set the expected name with `tls.serverName`"
      );
    case "CERT_HAS_EXPIRED":
      return `its certificate expired on ${isoOf(certificate.valid_to)} (now: ${now}); renew it, or set this machine's clock`;
    case "CERT_NOT_YET_VALID":
      return `its certificate is not valid before ${isoOf(certificate.valid_from)} (now: ${now}); check the clocks`;
    case "DEPTH_ZERO_SELF_SIGNED_CERT":
      return "its certificate is self-signed and not trusted; trust it with `tls.ca` (ssl.truststore.location)";
    case "SELF_SIGNED_CERT_IN_CHAIN":
    case "UNABLE_TO_VERIFY_LEAF_SIGNATURE":
    case "UNABLE_TO_GET_ISSUER_CERT":
    case "UNABLE_TO_GET_ISSUER_CERT_LOCALLY":
    case "CERT_UNTRUSTED":
    case "CERT_SIGNATURE_FAILURE":
      return `its certificate was issued by "${issuer}", which is not trusted; ${TRUST_CA_ADVICE}`;
    default:
      // OpenSSL's reason for a short key has no code in Node. Only RSA keys have a modulus.
      if (certificate.modulus !== undefined && certificate.bits! < RSA_BITS_MIN) {
        return `its certificate has a key of ${certificate.bits} bits; issue it again with at least ${RSA_BITS_MIN}`;
      }
      return `its certificate was rejected (${code}); ${TRUST_CA_ADVICE}`;
  }
}

function namesOf({ subjectaltname, subject }: ReturnType<TLSSocket["getPeerCertificate"]>): string {
  const names = subjectaltname?.replace(/\b(?:DNS|IP Address|URI):/g, "") ?? String(subject?.CN ?? "no host");
  return names.length > 200 ? `${names.slice(0, 200)}…` : names;
}

function isoOf(date: string): string {
  const ms = Date.parse(date);
  return Number.isNaN(ms) ? date : new Date(ms).toISOString();
}

const notTls = /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|BAD_RECORD_TYPE/;
const NEEDS_CLIENT_CERTIFICATE = `it requires a client certificate; ${CLIENT_CERTIFICATE_ADVICE}`;
/** What the peer's TLS alerts mean. Source: RFC 8446, section 6.2. */
const alerts: readonly (readonly [code: RegExp, meaning: string])[] = [
  [/CERTIFICATE_REQUIRED/, NEEDS_CLIENT_CERTIFICATE],
  [
    /ALERT_(?:UNKNOWN_CA|CERTIFICATE_UNKNOWN|BAD_CERTIFICATE)/,
    "it does not trust this client's certificate; use one issued by a CA that the cluster trusts. " +
      "If the keystore has several keys, keep only the one for this cluster: " +
      "unlike Java, this client cannot choose by the CAs that a server requests",
  ],
  [/ALERT_CERTIFICATE_(?:EXPIRED|REVOKED)/, "this client's certificate has expired or was revoked; request a new one"],
  [
    /ALERT_HANDSHAKE_FAILURE/,
    `no common cipher suite, or it requires a client certificate; ${CLIENT_CERTIFICATE_ADVICE}`,
  ],
  [/ALERT_PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL/, "no common TLS version; see `tls.protocols` (ssl.enabled.protocols)"],
  [/UNRECOGNIZED_NAME/, "it has no certificate for this host name"],
  [notTls, "its response is not TLS; omit `tls`"],
];

/** The error for a rejected handshake; undefined for any other failure of the connection. */
export function refusedHandshake(
  address: string,
  error: NodeJS.ErrnoException,
  hasCertificate: boolean,
): KafkaClientError | undefined {
  const code = error.code ?? "";
  // Java's brokers call a missing certificate a bad one.
  const isMissing = !hasCertificate && /CERTIFICATE/.test(code) && /ALERT/.test(code);
  const meaning = isMissing ? NEEDS_CLIENT_CERTIFICATE : alerts.find(([pattern]) => pattern.test(code))?.[1];
  return meaning === undefined ? undefined : permanentError(`${address} rejected the TLS handshake: ${meaning}`, error);
}

/** Whether a handshake failed because the other side responded in another protocol. */
export function isResponseNotTls(error: Error): boolean {
  return notTls.test((error.cause as NodeJS.ErrnoException | undefined)?.code ?? "");
}

/** Java's client treats rejected certificates as failed authentication, too. */
function permanentError(message: string, cause?: Error): KafkaClientError {
  return new KafkaClientError(message, KafkaError.SASL_AUTHENTICATION_FAILED, { cause });
}
