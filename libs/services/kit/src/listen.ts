import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, createServer as createSocketServer, type Socket } from "node:net";
import { formatAddress, timerMs } from "@moldau/base";
import { Credentials, TlsError, type TlsSettings } from "@moldau/tls";
import { addHttp2 } from "./http2";
import { rejectingPlainHttp } from "./plain-http";
import type { Handler } from "./routes";

export interface ServerOptions {
  readonly handle: Handler;
  /** Enables HTTPS. Changed certificate files are used for new connections. */
  readonly tls?: TlsSettings | undefined;
  /** Whether the server also serves HTTP/2 on the same port. */
  readonly http2?: boolean | undefined;
  /** Time limit for receiving a request; 5 minutes. 0 for a service whose requests are streams. */
  readonly requestMs?: number;
  /** Reports problems for the log, such as an expiring certificate or changed files that cannot be used. */
  readonly onProblem?: ((problem: Error) => void) | undefined;
}

/** Speaks HTTP on connections that were accepted elsewhere. */
export interface HttpServer {
  accept(socket: Socket): void;
  /** The time until its current certificate expires; undefined without TLS. */
  certificateDays(this: void): number | undefined;
  /** Lets running requests finish for at most `graceMs` (2 s), then ends all connections. */
  close(graceMs?: number): Promise<void>;
}

export interface ListenOptions extends ServerOptions {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** If false, the process can exit while the port has no connections. */
  readonly keepsProcessAlive?: boolean;
}

export interface Listener extends Pick<HttpServer, "close" | "certificateDays"> {
  readonly url: string;
  readonly port: number;
}

const CONNECTIONS_MAX = 10_000;
const HEADERS_MS = 30_000;
const HANDSHAKE_MS = 10_000;
/** Longer than the minute of most load balancers, which would otherwise reuse a connection that is being closed. */
const KEEP_ALIVE_MS = 75_000;
/** A connection on which nothing moves for this long is ended. */
const SILENCE_MS = 600_000;

export function urlOf({ host, port, tls }: { host: string; port: number; tls?: unknown }): string {
  return `${tls ? "https" : "http"}://${formatAddress(host, port)}`;
}

/** Rejects with Node's own error, such as EADDRINUSE, or with a TlsError. */
export async function listen(options: ListenOptions): Promise<Listener> {
  const server = await createHttpServer(options);
  const sockets = createSocketServer({ noDelay: true }, (socket) => server.accept(socket));
  try {
    await once(sockets.listen(options.port, options.host), "listening");
  } catch (error) {
    await server.close();
    const failure = error as NodeJS.ErrnoException;
    if (failure.code === "EADDRINUSE") failure.message += "; stop the program that has this port, or choose another";
    throw failure;
  }
  if (options.keepsProcessAlive === false) sockets.unref();
  sockets.on("error", (error) => options.onProblem?.(error));
  const { address: host, port } = sockets.address() as AddressInfo;
  return {
    url: urlOf({ host, port, tls: options.tls }),
    port,
    certificateDays: server.certificateDays,
    close(graceMs) {
      sockets.close();
      return server.close(graceMs);
    },
  };
}

export async function createHttpServer(options: ServerOptions): Promise<HttpServer> {
  const secure = options.tls && (await createSecureServer(options.tls, options));
  const server: Server = secure?.server ?? createServer();
  server.requestTimeout = options.requestMs ?? 300_000;
  server.headersTimeout = HEADERS_MS;
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  server.timeout = SILENCE_MS;
  const sockets = new Set<Socket>();
  const negotiate = options.http2 ? await addHttp2(server, options.tls !== undefined) : undefined;
  const connect = negotiate ?? ((socket: Socket): void => void server.emit("connection", socket));
  const serve = options.tls === undefined ? connect : rejectingPlainHttp(connect, HANDSHAKE_MS);
  let running = 0;
  let onIdle: (() => void) | undefined;
  const onEnded = (): void => {
    running--;
    if (running === 0) onIdle?.();
  };
  server.on("request", (request, response) => {
    running++;
    options.handle(request, response.once("close", onEnded));
  });
  // Node's server begins to watch its time limits when it listens.
  server.emit("listening");
  let closed: Promise<void> | undefined;
  const close = async (graceMs: number): Promise<void> => {
    server.close();
    let timer: NodeJS.Timeout | undefined;
    if (running > 0) {
      await new Promise<void>((resolve) => {
        onIdle = resolve;
        timer = setTimeout(resolve, timerMs(graceMs));
      });
    }
    clearTimeout(timer);
    for (const socket of sockets) socket.destroy();
  };
  return {
    accept(socket) {
      if (closed !== undefined || socket.destroyed || sockets.size >= CONNECTIONS_MAX) return void socket.destroy();
      sockets.add(socket.once("close", () => sockets.delete(socket)));
      serve(socket);
      if (options.tls === undefined) socket.resume();
    },
    certificateDays() {
      const certificate = secure?.credentials.certificate;
      return certificate && (certificate.expiresAtMs - Date.now()) / 86_400_000;
    },
    close: (graceMs = 2_000) => (closed ??= close(graceMs)),
  };
}

async function createSecureServer(
  tls: TlsSettings,
  { onProblem, http2 }: ServerOptions,
): Promise<{ server: Server; credentials: Credentials }> {
  if (tls.keystore === undefined) throw new TlsError("HTTPS needs a certificate; set ssl.keystore.location");
  const https = await import("node:https");
  const credentials = await Credentials.load(tls, {
    onChange: ({ contextOptions }): void => server.setSecureContext(contextOptions),
    onProblem,
  });
  const server = https.createServer({
    requestCert: tls.clientAuth !== "none",
    rejectUnauthorized: tls.clientAuth !== "requested",
    handshakeTimeout: HANDSHAKE_MS,
    ...(http2 && { ALPNProtocols: ["h2", "http/1.1"] }),
    ...credentials.contextOptions,
  });
  if (tls.clientAuth !== "none") server.on("connection", (socket: Socket) => credentials.connections.add(socket));
  return { server: server.once("close", () => credentials.close()), credentials };
}
