import { createHash, randomBytes, timingSafeEqual, X509Certificate } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { timerMs } from "@moldau/base";
import { isForeignHost } from "@moldau/net";
import { type CertificateAndKey, type CertificateRequest, certifyKey, issueCertificate } from "@moldau/tls";
import { formatToken } from "./token";

/** A valid request, which has a public key and a secret, is smaller than this. */
const REQUEST_BYTES_MAX = 4096;
const REQUEST_MS = 10_000;
/** The invitation ends after this many wrong secrets. A secret is too long to guess, so the limit only protects the log. */
const ATTEMPTS_MAX = 5;

export interface Invitation {
  readonly token: string;
  /** Resolves with the address that received the certificate. Rejects on expiry, or after too many wrong secrets. */
  readonly accepted: Promise<string>;
}

/** The request of the new node. Both the request and the response are sent as JSON. */
export interface JoinRequest {
  secret: string;
  /** The public key in PEM format. The private key never leaves the new node. */
  publicKey: string;
}
export interface JoinResponse {
  certificate: string;
  authorities: string;
}

/**
 * Waits for one new node that has the token, and certifies its key. The CA's key is needed only here, in the process of the person who invites; no port
 * of the cluster gives out certificates.
 */
export async function invite(
  authority: CertificateAndKey,
  request: CertificateRequest,
  { host, port, advertised, minutes }: { host: string; port: number; advertised: string; minutes: number },
  onIssued?: (certificate: string) => void,
): Promise<Invitation> {
  const secret = randomBytes(24).toString("base64url");
  const serverCertificate = await issueCertificate(authority, { subject: "CN=invitation", days: 1 });
  const [signer] = authority.certificate.split(/(?<=-----END CERTIFICATE-----\n?)/);
  let failures = 0;
  let isUsed = false;
  const { promise: outcome, resolve: accept, reject: fail } = Promise.withResolvers<string>();
  outcome.catch(() => undefined);

  const server = createServer(
    { key: serverCertificate.key, cert: serverCertificate.certificate + signer! },
    (incoming, response) => {
      const respond = (status: number, body: string): void => void response.writeHead(status).end(body);
      if (isForeignHost(incoming, { names: [advertised] })) {
        return respond(403, `this invitation is for ${advertised}, not for ${incoming.headers.host}`);
      }
      void bodyOf(incoming)
        .then((text) => {
          const joinRequest = JSON.parse(text) as Partial<JoinRequest>;
          if (!isSame(String(joinRequest.secret), secret)) {
            if (++failures >= ATTEMPTS_MAX)
              fail(new Error("too many attempts with a wrong secret: create another token"));
            return respond(403, "the token's secret is wrong");
          }
          if (isUsed) return respond(403, "the token has already been used");
          isUsed = true;
          const certificate = certifyKey(authority, String(joinRequest.publicKey), request);
          onIssued?.(certificate);
          const granted: JoinResponse = { certificate, authorities: authority.certificate };
          response.once("finish", () => accept(incoming.socket.remoteAddress ?? "a new node"));
          respond(200, JSON.stringify(granted));
        })
        .catch((error: unknown) =>
          respond(400, `the request did not come from moldau cert join: ${(error as Error).message}`),
        );
    },
  );
  server.requestTimeout = server.headersTimeout = REQUEST_MS;
  server.maxConnections = 16;
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen(port, host, resolve));
  const timer = setTimeout(
    () => fail(new Error(`the token was not used within ${minutes} minutes`)),
    timerMs(minutes * 60_000),
  );
  const accepted = outcome.finally(() => {
    clearTimeout(timer);
    server.close();
    server.closeIdleConnections();
  });
  accepted.catch(() => undefined);
  return {
    accepted,
    token: formatToken({
      host: advertised,
      port: (server.address() as AddressInfo).port,
      authority: fingerprintOf(new X509Certificate(authority.certificate)),
      inviter: fingerprintOf(new X509Certificate(serverCertificate.certificate)),
      secret,
    }),
  };
}

export function fingerprintOf(certificate: X509Certificate): string {
  return createHash("sha256").update(certificate.raw).digest("hex");
}

async function bodyOf(incoming: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of incoming as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes > REQUEST_BYTES_MAX) throw new Error("the message is too long");
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}

function isSame(given: string, secret: string): boolean {
  const hash = (text: string): Buffer => createHash("sha256").update(text).digest();
  return timingSafeEqual(hash(given), hash(secret));
}
