import { createHash, randomBytes, timingSafeEqual, X509Certificate } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { timerMs } from "@moldau/base";
import { isForeignHost } from "@moldau/net";
import { type CertificateAndKey, type CertificateRequest, certifyKey, issueCertificate } from "@moldau/tls";
import { formatToken } from "./token";

/** A public key and a secret are shorter. */
const REQUEST_BYTES_MAX = 4096;
const REQUEST_MS = 10_000;
/** Wrong secrets until the invitation ends. They are too long to be guessed; this ends attempts that fill the log. */
const ATTEMPTS_MAX = 5;

export interface Invitation {
  readonly token: string;
  /** Resolves with the address that has got the certificate; rejects when the time is over, or somebody tried wrong secrets. */
  readonly accepted: Promise<string>;
}

/** What both sides send: JSON. */
export interface JoinRequest {
  secret: string;
  /** PEM. The private key never leaves the new node. */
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
  const own = await issueCertificate(authority, { subject: "CN=invitation", days: 1 });
  const [signer] = authority.certificate.split(/(?<=-----END CERTIFICATE-----\n?)/);
  let failures = 0;
  let isUsed = false;
  let accept!: (address: string) => void;
  let refuse!: (error: Error) => void;
  const outcome = new Promise<string>((resolve, reject) => ([accept, refuse] = [resolve, reject]));
  outcome.catch(() => undefined);

  const server = createServer({ key: own.key, cert: own.certificate + signer! }, (incoming, response) => {
    const answer = (status: number, body: string): void => void response.writeHead(status).end(body);
    if (isForeignHost(incoming, { names: [advertised], isComplete: true })) {
      return answer(403, `this invitation is for ${advertised}, not for ${incoming.headers.host}`);
    }
    void bodyOf(incoming)
      .then((text) => {
        const asked = JSON.parse(text) as Partial<JoinRequest>;
        if (!isSame(String(asked.secret), secret)) {
          if (++failures >= ATTEMPTS_MAX)
            refuse(new Error("too many attempts with a wrong secret: create another token"));
          return answer(403, "the token's secret is wrong");
        }
        if (isUsed) return answer(403, "the token has already been used");
        isUsed = true;
        const certificate = certifyKey(authority, String(asked.publicKey), request);
        onIssued?.(certificate);
        const granted: JoinResponse = { certificate, authorities: authority.certificate };
        response.once("finish", () => accept(incoming.socket.remoteAddress ?? "a new node"));
        answer(200, JSON.stringify(granted));
      })
      .catch((error: unknown) =>
        answer(400, `the request did not come from moldau cert join: ${(error as Error).message}`),
      );
  });
  server.requestTimeout = server.headersTimeout = REQUEST_MS;
  server.maxConnections = 16;
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen(port, host, resolve));
  const timer = setTimeout(
    () => refuse(new Error(`the token was not used within ${minutes} minutes`)),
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
      inviter: fingerprintOf(new X509Certificate(own.certificate)),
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
    if ((bytes += part.length) > REQUEST_BYTES_MAX) throw new Error("the message is too long");
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}

function isSame(given: string, secret: string): boolean {
  const hash = (text: string): Buffer => createHash("sha256").update(text).digest();
  return timingSafeEqual(hash(given), hash(secret));
}
