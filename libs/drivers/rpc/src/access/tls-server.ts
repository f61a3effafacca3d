import type { Socket } from "node:net";
import { createServer, type SecureContext, type Server, type TlsOptions } from "node:tls";
import type { ClusterTls } from "./cluster-tls";

/** The private member of Node's TLS server with the context of its next connections. */
interface ServerInternals {
  _sharedCreds?: SecureContext;
}

/** How long a peer may take for the handshake. Unit: ms. */
export const HANDSHAKE_MS = 5_000;

/**
 * A TLS server for connections that were accepted elsewhere. Each is started with the context of that moment, for which Node has no option. A
 * check makes sure that an upgrade cannot undo this unnoticed. Peers without a certificate, or with a bad one, are not refused here.
 */
export function tlsServer(
  tls: Pick<ClusterTls, "context" | "connections">,
  options: Pick<TlsOptions, "ALPNProtocols">,
): { readonly server: Server; start(socket: Socket): void } {
  const server: Server & ServerInternals = createServer({
    requestCert: true,
    rejectUnauthorized: false,
    handshakeTimeout: HANDSHAKE_MS,
    ...options,
  });
  if (!("_sharedCreds" in server)) {
    throw new Error("this version of Node stores the TLS context differently: adapt tls-server.ts");
  }
  return {
    server,
    start(socket) {
      server._sharedCreds = tls.context;
      tls.connections?.add(socket);
      server.emit("connection", socket);
    },
  };
}
