import { createServer, type Server, type Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { type ClusterTls, judge, tlsServer } from "@moldau/rpc";

/** The first byte of TLS; HTTP begins with a letter. */
const TLS_RECORD = 0x16;
/** How long a connection may say nothing. Unit: ms. */
const SILENCE_MS = 5_000;

/** Controls access to the admin port's metrics and traces. The liveness and readiness probes are open to everyone. */
export interface AdminAccess {
  /** The server that accepts the connections of `http`, with or without TLS. */
  listener(http: Server): Server;
  /** Why a connection may not read metrics and traces; undefined if it may. */
  refusal(socket: Socket): string | undefined;
}

export function adminAccess(isGuarded: boolean, tls: ClusterTls | undefined, servesOnlyProbes = false): AdminAccess {
  if (tls === undefined) {
    const reason =
      "this secured node serves metrics and traces beyond loopback only with moldau.cluster.certificates, or to everyone with moldau.cluster.insecure=true";
    return { listener: (http) => http, refusal: () => (isGuarded && servesOnlyProbes ? reason : undefined) };
  }
  return {
    listener: (http) => withTls(http, tls),
    refusal(socket) {
      if (!isGuarded || tls.acceptsPlaintext) return undefined;
      const remedy = "moldau cert monitor creates one for Prometheus and for moldau trace";
      if (!(socket instanceof TLSSocket)) return `use https, with a certificate of this cluster; ${remedy}`;
      const verdict = judge(socket, tls);
      return "refusal" in verdict ? `this certificate is not accepted: ${verdict.refusal}; ${remedy}` : undefined;
    },
  };
}

/** Serves HTTP and HTTPS at one port: probes often know only one of them. */
function withTls(http: Server, tls: ClusterTls): Server {
  const { server: secure, start } = tlsServer(tls, { ALPNProtocols: ["http/1.1"] });
  secure.on("secureConnection", (socket) => void http.emit("connection", socket));
  const listener = createServer({ noDelay: true }, (socket) => {
    const timer = setTimeout(() => socket.destroy(), SILENCE_MS);
    socket.on("error", () => undefined).once("close", () => clearTimeout(timer));
    socket.once("data", (first: Buffer) => {
      clearTimeout(timer);
      socket.pause();
      socket.unshift(first);
      if (first[0] === TLS_RECORD) return start(socket);
      http.emit("connection", socket);
      socket.resume();
    });
  });
  // Node's HTTP server begins to watch its time limits when it listens.
  return listener.once("listening", () => http.emit("listening"));
}
