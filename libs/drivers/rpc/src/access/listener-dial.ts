import { isIP, type Socket } from "node:net";
import { checkServerIdentity, type TLSSocket } from "node:tls";
import { factsOf, type Refusal } from "./cluster-tls";
import { readLine } from "./greeting";
import { type ListenerCredentials, trustProblem } from "./listener-security";
import { logIn } from "./node-login";
import { handshake } from "./secure-dial";

export interface ListenerDial {
  readonly credentials: ListenerCredentials;
  /** What is spoken inside TLS (ALPN). */
  readonly protocol: string;
  /** `host:port`, for messages. */
  readonly peer: string;
  onRefused(refusal: Refusal): void;
}

/** Encrypts and authenticates a new connection to `host` as its listener requires. Resolves when the peer has admitted this node. */
export async function authenticateDialled(below: Socket, host: string, dial: ListenerDial): Promise<Socket> {
  const { credentials, protocol, peer, onRefused } = dial;
  const { tls, login } = credentials;
  let secured: TLSSocket | undefined;
  const refuse = (by: Refusal["by"], reason: string): Error => {
    const certificate = secured?.getPeerX509Certificate();
    onRefused({ by, peer, reason, certificate: certificate && factsOf(certificate) });
    return new Error(by === "us" ? `not trusted: ${reason}` : `rejected this node: ${reason}`);
  };
  try {
    if (tls !== undefined) {
      secured = await handshake(below, tls.stores, { protocol, servername: isIP(host) === 0 ? host : undefined });
      const problem =
        trustProblem(secured, tls.stores, "server") ?? (tls.checksHostName ? nameProblem(secured, host) : undefined);
      if (problem !== undefined) throw refuse("us", problem);
      const reason = await readLine(secured);
      if (reason !== "") throw refuse("peer", reason);
    }
    const reason = login && (await logIn(secured ?? below, login()));
    if (reason !== undefined) throw refuse("peer", reason);
    return secured ?? below;
  } catch (error) {
    below.destroy();
    throw error;
  }
}

function nameProblem(socket: TLSSocket, host: string): string | undefined {
  if (checkServerIdentity(host, socket.getPeerCertificate()) === undefined) return undefined;
  return `the peer's certificate is not for ${host}; add that name to it, or set ssl.endpoint.identification.algorithm to an empty value`;
}
