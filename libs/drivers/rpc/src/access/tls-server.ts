import type { Socket } from "node:net";
import { createServer, type Server, type TlsOptions } from "node:tls";
import { contextSetterOf } from "@moldau/net";
import type { ClusterTls } from "./cluster-tls";

/** How long a peer may take for the handshake. Unit: ms. */
export const HANDSHAKE_MS = 5_000;

/**
 * A TLS server for connections that were accepted elsewhere. Each is started with the context of that moment.
 * Peers without a certificate, or with a bad one, are not rejected here.
 */
export function tlsServer(
  tls: Pick<ClusterTls, "context" | "connections">,
  options: Pick<TlsOptions, "ALPNProtocols">,
): { readonly server: Server; start(socket: Socket): void } {
  const server = createServer({
    requestCert: true,
    rejectUnauthorized: false,
    handshakeTimeout: HANDSHAKE_MS,
    ...options,
  });
  const setContext = contextSetterOf(server);
  return {
    server,
    start(socket) {
      setContext(tls.context);
      tls.connections?.add(socket);
      server.emit("connection", socket);
    },
  };
}
