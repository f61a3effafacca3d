// `moldau cert join`: a new node fetches its certificate from a running `moldau cert token`, the inviter. The token holds the
// inviter's address, a secret, and the fingerprints of the inviter's certificate and of the cluster's CA. The node's private
// key never leaves this machine.
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { request } from "node:https";
import type { TLSSocket } from "node:tls";
import { formatAddress } from "@moldau/base";
import { type NodeIdentity, identityOf, UsageError } from "@moldau/host";
import { writeIssued } from "./certificate-folder";
import { fingerprintOf, type JoinResponse, type JoinRequest } from "./invite";
import { parseToken, type Token } from "./token";

const RESPONSE_TIMEOUT_MS = 10_000;

/** Creates a key, has it certified by the CA that the token names, and writes the folder. Returns the node's identity. */
export async function join(text: string, folder: string): Promise<NodeIdentity> {
  const token = parseToken(text);
  if (existsSync(folder)) throw new UsageError(`${folder} already exists: choose another directory with --out`);
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const { certificate, authorities } = await requestCertificate(token, {
    secret: token.secret,
    publicKey: publicKey.export({ type: "spki", format: "pem" }) as string,
  });
  if (fingerprintOf(new X509Certificate(authorities)) !== token.authority) throw notTrusted(token);
  const issued = new X509Certificate(certificate);
  const identity = identityOf(issued.subjectAltName);
  if (identity === undefined || !issued.checkPrivateKey(privateKey))
    throw new UsageError("the response is not a certificate for this node");
  const key = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
  writeIssued(folder, { certificate, key }, authorities);
  return identity;
}

function notTrusted({ host, port }: Token): UsageError {
  return new UsageError(
    `${formatAddress(host, port)} is not the moldau cert token process that issued this token; ` +
      "nothing was sent to it",
  );
}

function requestCertificate(token: Token, joinRequest: JoinRequest): Promise<JoinResponse> {
  const { host, port } = token;
  return new Promise((resolve, reject) => {
    // The CA is not known yet, only its fingerprint: it is checked below, before the secret is sent.
    const sent = request({
      host,
      port,
      method: "POST",
      rejectUnauthorized: false,
      agent: false,
      timeout: RESPONSE_TIMEOUT_MS,
    });
    sent.on("socket", (socket) => {
      socket.once("secureConnect", () => {
        if (isTrusted(socket as TLSSocket, token)) sent.end(JSON.stringify(joinRequest));
        else sent.destroy(notTrusted(token));
      });
    });
    sent.on("timeout", () => sent.destroy(new Error("no response")));
    sent.on("error", (error) =>
      reject(
        error instanceof UsageError
          ? error
          : new UsageError(
              `${formatAddress(host, port)} cannot be reached (${error.message}): is moldau cert token still running there?`,
            ),
      ),
    );
    sent.on("response", (response) => {
      let text = "";
      response.on("data", (part) => (text += String(part)));
      response.on("end", () => {
        if (response.statusCode !== 200)
          return reject(new UsageError(`${formatAddress(host, port)} rejected the request: ${text}`));
        resolve(JSON.parse(text) as JoinResponse);
      });
    });
  });
}

/** Whether the server's certificate is the one that the token names, and was issued by its CA. */
function isTrusted(socket: TLSSocket, { authority, inviter }: Token): boolean {
  const own = socket.getPeerX509Certificate();
  const issuer = own?.issuerCertificate;
  if (own === undefined || issuer === undefined || fingerprintOf(issuer) !== authority) return false;
  return fingerprintOf(own) === inviter && own.checkIssued(issuer) && own.verify(issuer.publicKey);
}
