import type { Server, ServerCredentials } from "@grpc/grpc-js";
import type { Http2Server, ServerHttp2Session, ServerOptions } from "node:http2";

/** The two private members with which grpc-js's server creates every HTTP/2 server (1.14). */
interface ServerInternals {
  commonServerOptions: ServerOptions;
  createHttp2Server(credentials: ServerCredentials): Http2Server;
}

export interface Http2ServerOptions {
  /** The flow-control window of each stream and of each connection. */
  windowBytes: number;
  /** Pings that may be unanswered: those of a caller arrive behind the data that it sends. */
  pingsMax: number;
  onSession(session: ServerHttp2Session): void;
}

/**
 * Sets options of the HTTP/2 server for which grpc-js has none: the window, whose default of 64 KiB costs three quarters of the
 * throughput, and the number of pings. Call it before the server creates its listener. Throws if grpc-js has changed internally,
 * so that an upgrade cannot undo this unnoticed.
 */
export function prepareHttp2Server(server: Server, options: Http2ServerOptions): void {
  const { windowBytes, pingsMax, onSession } = options;
  const internals = server as unknown as Partial<ServerInternals>;
  const { commonServerOptions, createHttp2Server } = internals;
  if (typeof commonServerOptions !== "object" || typeof createHttp2Server !== "function") {
    throw new Error("this version of @grpc/grpc-js creates its HTTP/2 server differently: adapt http2-server.ts");
  }
  commonServerOptions.settings = { ...commonServerOptions.settings, initialWindowSize: windowBytes };
  commonServerOptions.maxOutstandingPings = pingsMax;
  internals.createHttp2Server = (credentials) => {
    const http2Server = createHttp2Server.call(server, credentials);
    http2Server.on("session", (session) => {
      session.setLocalWindowSize(windowBytes);
      onSession(session);
    });
    return http2Server;
  };
}
