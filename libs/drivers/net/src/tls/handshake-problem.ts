// The number of different texts here is limited, since each is logged on its own.

import { unexpectedProxyHeader } from "../proxy/proxy-header";

/** Describes the first bytes on a TLS port if they are not a TLS handshake; otherwise returns undefined. */
export function notTls(first: Uint8Array): string | undefined {
  // A TLS record with a handshake message.
  if (first[0] === 0x16) return undefined;
  const text = Buffer.from(first.subarray(0, 4)).toString("latin1");
  if (/^(GET |POST|PUT |HEAD|OPTI|DELE|PRI )/.test(text)) return "an HTTP client on a Kafka port with TLS";
  // The length of a Kafka request, and the number of its API.
  if (first[0] === 0) {
    return "a plaintext client on a TLS port: set its security.protocol to SSL, or to SASL_SSL if it uses SASL";
  }
  return unexpectedProxyHeader(first) ?? "neither TLS nor Kafka's protocol on a port with TLS";
}

export const NO_CERTIFICATE = "the client presented no certificate, but ssl.client.auth is required";

/** OpenSSL's reasons, as a part of the error's code, and what they mean to people. The first match counts. */
const reasons: readonly (readonly [code: RegExp, meaning: string])[] = [
  [
    /ALERT_(UNKNOWN_CA|CERTIFICATE_UNKNOWN|BAD_CERTIFICATE|UNSUPPORTED_CERTIFICATE)/,
    "the client does not trust this listener's certificate: " +
      "its truststore lacks the CA, or the certificate lacks the host name that the client used",
  ],
  [/ALERT_CERTIFICATE_EXPIRED/, "the client reports that this listener's certificate has expired"],
  [
    /ALERT_(HANDSHAKE_FAILURE|PROTOCOL_VERSION|INSUFFICIENT_SECURITY)/,
    "the client accepts none of this listener's protocols and ciphers",
  ],
  [/PEER_DID_NOT_RETURN_A_CERTIFICATE/, NO_CERTIFICATE],
  [/UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/, "the client supports no TLS version in ssl.enabled.protocols"],
  [
    /NO_SHARED_CIPHER|NO_SUITABLE_SIGNATURE_ALGORITHM/,
    "the client supports no cipher suite that matches ssl.cipher.suites and this listener's key",
  ],
  [/ECONNRESET|EPIPE/, "the client disconnected during the TLS handshake"],
];

/** Why a handshake has failed, in words. */
export function handshakeProblem(error: Error & { code?: string }): string {
  const code = error.code ?? error.message;
  return reasons.find(([pattern]) => pattern.test(code))?.[1] ?? `the TLS handshake failed: ${code}`;
}

/** Explains why a client's certificate is rejected. Source: the codes of OpenSSL's X509_verify_cert_error_string. */
export function certificateProblem(code: string): string {
  return `the client's certificate was rejected: ${certificateDefectOf(code)}`;
}

function certificateDefectOf(code: string): string {
  if (code === "CERT_HAS_EXPIRED") return "it has expired";
  if (code === "CERT_NOT_YET_VALID") return "it is not valid yet; check the clocks";
  if (/ISSUER|SELF_SIGNED|VERIFY_LEAF/.test(code)) return "its CA is not in ssl.truststore";
  if (code === "INVALID_PURPOSE") return "it is not valid for client authentication (extended key usage)";
  return code;
}
