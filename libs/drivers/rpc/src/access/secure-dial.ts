import type { Socket } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import type { NodeIdentity } from "@moldau/node-access";
import { type CertificateFacts, type ClusterTls, factsOf, type Refusal } from "./cluster-tls";
import { readLine } from "./greeting";
import { type Expected, judge } from "./peer-certificate";

export interface DialSecurity {
  readonly tls: ClusterTls;
  /** What is spoken inside TLS (ALPN). */
  readonly protocol: string;
  /** `host:port`, for messages. */
  readonly peer: string;
  /** Returns the node id and the roles that the peer's certificate must have. */
  expected(): Expected;
  /** Receives the peer's identity once both sides have accepted each other. */
  onIdentity(identity: NodeIdentity, certificate: CertificateFacts): void;
  onRefused(refusal: Refusal): void;
}

/** The peer accepts connections, and does not speak TLS. */
export class PlaintextPeer extends Error {
  override name = "PlaintextPeer";
}

/** Nothing has arrived in time. That says nothing about TLS, because a paused node accepts connections too. */
export class SetupTimeout extends Error {}

/** Starts TLS on a new connection. Resolves when both sides have accepted each other's certificate. */
export async function secureDialled(below: Socket, security: DialSecurity): Promise<TLSSocket> {
  const { tls, peer, onRefused } = security;
  const socket = await handshake(below, tls, security);
  const refuse = (by: Refusal["by"], reason: string): Error => {
    const certificate = socket.getPeerX509Certificate();
    onRefused({ by, peer, reason, certificate: certificate && factsOf(certificate) });
    socket.destroy();
    return new Error(by === "us" ? `not trusted: ${reason}` : `rejected this node: ${reason}`);
  };
  const verdict = judge(socket, tls, security.expected());
  if ("refusal" in verdict) throw refuse("us", verdict.refusal);
  const reason = await readLine(socket);
  if (reason !== "") throw refuse("peer", reason);
  security.onIdentity(verdict.identity, factsOf(verdict.certificate));
  return socket;
}

/** Performs a TLS handshake. The caller must check the peer's certificate. */
export function handshake(
  below: Socket,
  tls: Pick<ClusterTls, "context" | "connections">,
  { protocol, servername }: { protocol: string; servername?: string | undefined },
): Promise<TLSSocket> {
  tls.connections?.add(below);
  return new Promise((resolve, reject) => {
    const socket = connect({
      socket: below,
      secureContext: tls.context,
      ALPNProtocols: [protocol],
      servername,
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    const failed = (error: Error): void => {
      const isAnswered = socket.getPeerX509Certificate() !== undefined;
      if (below.errored instanceof SetupTimeout) reject(below.errored);
      else reject(isAnswered ? error : new PlaintextPeer(`the peer does not use TLS: ${error.message}`));
    };
    socket.once("secureConnect", () => resolve(socket));
    // This listener stays: an error after connecting must not end the process.
    socket.on("error", failed);
    socket.once("close", () => failed(new Error("closed the connection during the TLS handshake")));
  });
}
