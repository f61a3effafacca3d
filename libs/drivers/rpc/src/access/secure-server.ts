import { timerMs } from "@moldau/base";
import { peerOf } from "../connections/peer-of";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { factsOf, type ClusterTls, type Refusal } from "./cluster-tls";
import { greet, SERVED_PROTOCOLS } from "./greeting";
import { HANDSHAKE_MS, tlsServer } from "./tls-server";

/** The limit on concurrent handshakes. A further one ends the oldest handshake of the address that has the most. */
export const HANDSHAKES_MAX = 256;
/** Time between two handshakes, each of which takes about a millisecond of CPU. Peers above the rate wait. Unit: ms. */
const PACE_MS = 4;
/** Handshakes that may begin at the same time, as when a cluster starts. */
const BURST = 32;

/** `accept` gets the TCP connection below the TLS socket, which counts what really arrives. */
export type HandshakeVerdict = { readonly refusal: string } | { accept(this: void, below: Socket): void };

/**
 * Returns a function that starts TLS on an accepted connection. `judge` decides about each peer after its handshake. Rejected peers are
 * told why, and disconnected.
 */
export function secureConnections(
  tls: Pick<ClusterTls, "context" | "connections">,
  judge: (socket: TLSSocket) => HandshakeVerdict,
  onRefused: (refusal: Refusal) => void,
): (socket: Socket) => void {
  const { server, start } = tlsServer(tls, { ALPNProtocols: SERVED_PROTOCOLS });
  /** The connections in a TLS handshake, by the peer's address and port. */
  const handshaking = new Map<string, Socket>();
  const endHandshake = (peer: string): Socket | undefined => {
    const below = handshaking.get(peer);
    handshaking.delete(peer);
    return below;
  };

  server.on("secureConnection", (socket) => {
    socket.on("error", ignore);
    const peer = peerOf(socket);
    const below = endHandshake(peer);
    // The peer is neither a node nor a gRPC tool, or it has already disconnected.
    if (!socket.alpnProtocol || below === undefined) return void socket.destroy();
    // After the handshake, `greet` tells the peer whether it is accepted, or why not.
    const verdict = judge(socket);
    if ("accept" in verdict) return greet(socket, undefined, () => verdict.accept(below));
    const reason = verdict.refusal;
    const certificate = socket.getPeerX509Certificate();
    onRefused({ by: "us", peer, reason, certificate: certificate && factsOf(certificate) });
    greet(socket, reason, () => socket.end());
    setTimeout(() => socket.destroy(), HANDSHAKE_MS).unref();
  });
  server.on("tlsClientError", (error, socket) => {
    const { remoteAddress } = socket;
    const peer = peerOf(socket);
    endHandshake(peer);
    // A peer that disconnects at once is only checking the port.
    if (remoteAddress === undefined || (error as NodeJS.ErrnoException).code === "ECONNRESET") return;
    onRefused({ by: "us", peer, reason: `the TLS handshake failed: ${error.message}` });
  });

  let dueMs = -Infinity;
  return (socket) => {
    if (handshaking.size >= HANDSHAKES_MAX) oldestOfMost(handshaking.values()).destroy();
    const peer = peerOf(socket);
    handshaking.set(peer, socket);
    socket.once("close", () => {
      if (handshaking.get(peer) === socket) handshaking.delete(peer);
    });
    const now = performance.now();
    // Each handshake gets the next free slot. Unused slots of the recent past allow a burst.
    dueMs = Math.max(dueMs + PACE_MS, now - BURST * PACE_MS);
    if (dueMs <= now) return start(socket);
    setTimeout(
      () => {
        if (!socket.destroyed) start(socket);
      },
      timerMs(dueMs - now),
    ).unref();
  };
}

/** The oldest socket of the address that has the most, so that one address cannot displace the nodes at others. */
export function oldestOfMost(sockets: Iterable<Socket>): Socket {
  const byAddress = Map.groupBy(sockets, ({ remoteAddress }) => remoteAddress);
  return [...byAddress.values()].reduce((most, each) => (each.length > most.length ? each : most))[0]!;
}

function ignore(): void {
  // The peer has disconnected; there is nothing to do.
}
