// Admits the connections of other nodes to a port that has the security of one of Kafka's listeners. A connection passes, in this order:
// the TLS handshake and the SASL login if the listener has them, and then the gate's admission. Its next bytes say what it is for.
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { timerMs } from "@moldau/base";
import { remoteAddressOf } from "@moldau/net";
import { peerOf } from "../connections/peer-of";
import { sortConnection, type Sorted } from "../connections/sort-connections";
import type { Refusal } from "./cluster-tls";
import { type Admission, type PeerGate, type ProvenPeer, trustProblem } from "./listener-security";
import { serveLogin } from "./node-login";
import { HANDSHAKES_MAX, oldestOfMost, secureConnections } from "./secure-server";
import { HANDSHAKE_MS } from "./tls-server";

/** A connection that has passed the gate. */
export interface Admitted {
  readonly socket: Socket;
  /** The TCP connection below it, which counts what really arrives. Without TLS it is `socket`. */
  readonly below: Socket;
  readonly admission: Admission;
}

export type Purpose = "peer" | "bulk" | "callback";

/** Returns the handlers of a port's new connections. `serve` gets those that are admitted, and all others are closed. */
export function gatedConnections(
  gate: PeerGate,
  serve: (purpose: Purpose, connection: Admitted) => void,
  onRefused: (refusal: Refusal) => void,
): Omit<Sorted, "client"> {
  const { tls, logins } = gate;
  const loggingIn = new Set<Socket>();
  const refuse = (socket: Socket, reason: string): void => {
    onRefused({ by: "us", peer: peerOf(socket), reason });
    socket.destroy();
  };
  const byPurpose = (take: (socket: Socket, purpose: Purpose) => void) => ({
    peer: (socket: Socket) => take(socket, "peer"),
    bulk: (socket: Socket) => take(socket, "bulk"),
    callback: (socket: Socket) => take(socket, "callback"),
  });

  function logIn(socket: Socket, below: Socket, proven: ProvenPeer): void {
    if (logins === undefined) return refuse(socket, "the peer began a SASL login, but this listener has no SASL");
    if (loggingIn.size >= HANDSHAKES_MAX) {
      const oldest = oldestOfMost(loggingIn);
      loggingIn.delete(oldest.destroy());
    }
    const peer = peerOf(socket);
    const timer = setTimeout(() => below.destroy(), timerMs(HANDSHAKE_MS + logins.failureDelayMs)).unref();
    const end = (): void => {
      clearTimeout(timer);
      loggingIn.delete(below);
    };
    loggingIn.add(below.once("close", end));
    serveLogin(socket, proven, gate, logins).then(
      (admission) => {
        if (typeof admission === "string") {
          onRefused({ by: "us", peer, reason: admission });
          // A rejected connection reads on, so that it notices the peer's end.
          return void socket.resume();
        }
        end();
        sortConnection(
          socket,
          byPurpose((_, purpose) => serve(purpose, { socket, below, admission })),
        );
      },
      () => below.destroy(),
    );
  }

  /** The handlers for the first bytes after the TLS handshake, or for the very first ones if the listener has no TLS. */
  const handlers = (below?: Socket, certificate?: ProvenPeer["certificate"]): Sorted => {
    const proven = (socket: Socket): ProvenPeer => ({ address: remoteAddressOf(socket), certificate });
    return {
      login: (socket) => logIn(socket, below ?? socket, proven(socket)),
      ...byPurpose((socket, purpose) => {
        if (logins !== undefined) return refuse(socket, "the peer did not authenticate, but this listener needs SASL");
        const admission = gate.admission(proven(socket));
        const refusal = admission();
        if (refusal !== undefined) return refuse(socket, refusal);
        serve(purpose, { socket, below: below ?? socket, admission });
      }),
    };
  };
  if (tls === undefined) return handlers();

  const judge = (socket: TLSSocket) => {
    const presented = socket.getPeerX509Certificate();
    const problem = trustProblem(socket, tls.stores, "client");
    const isNeeded = tls.clientAuth === "required" || (tls.clientAuth === "requested" && presented !== undefined);
    if (problem !== undefined && isNeeded) return { refusal: problem };
    const certificate = problem === undefined ? presented : undefined;
    // Without a login, the greeting is the only chance to tell the peer why it is rejected.
    const refusal = logins ? undefined : gate.admission({ address: remoteAddressOf(socket), certificate })();
    if (refusal !== undefined) return { refusal };
    return { accept: (below: Socket) => sortConnection(socket, handlers(below, certificate)) };
  };
  const inPlaintext = (socket: Socket) =>
    refuse(socket, "the peer connected in plaintext, but this listener needs TLS");
  return { ...byPurpose(inPlaintext), login: inPlaintext, securePeer: secureConnections(tls.stores, judge, onRefused) };
}
