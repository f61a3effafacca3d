import { createServer } from "node:http";
import type { Server as Listener, Socket } from "node:net";
import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import { formatAddress, timerMs } from "@moldau/base";
import { isForeignHost } from "@moldau/net";
import type { ClusterTls } from "@moldau/rpc";
import { PROLONG_EVENT } from "@moldau/console-api";
import { type FinishedSpan, type SpanQuery, spanQueryOf } from "@moldau/telemetry";
import { within } from "@moldau/timers";
import { type ConsoleMount, isForConsole } from "./console/mount-console";
import { adminAccess } from "./protection/admin-access";
import { isLoopback } from "./protection/decide";
import type { ReadinessQuery } from "./role";

/** What the admin port serves: the state of a process, or of all processes of a local cluster. */
export interface AdminSource {
  /** Returns an empty result when clients can be served; otherwise one line per reason. */
  notReady(query?: ReadinessQuery): Promise<string[]> | string[];
  /** Prometheus exposition text. */
  metrics(): Promise<string>;
  /** The last spans, for `moldau trace`. */
  traces(query: SpanQuery): Promise<FinishedSpan[]>;
}

export interface AdminServer {
  readonly host: string;
  readonly port: number;
  close(): Promise<void>;
}

/** Above this the oldest connection is closed, so that stalled clients cannot keep out a health probe. */
const CONNECTIONS_MAX = 64;
/** How long a client may take to send its request. */
const REQUEST_MS = 5_000;
/** How long a response may take, however slowly the client reads. */
const RESPONSE_MS = 30_000;
/** The longest pause between two renderings of the metrics. */
const REST_MS_MAX = 2_000;

/**
 * Serves `/livez`, `/readyz`, `/metrics` and `/traces`. `/readyz` answers 503 with the reasons until clients can be served. With `tls`,
 * metrics and traces beyond loopback need a certificate of the cluster; probes need none, and may use HTTP or HTTPS.
 * @throws ListenError if the port is in use
 */
export async function startAdminServer(options: {
  host: string;
  port: number;
  source: AdminSource;
  tls?: ClusterTls | undefined;
  /** Whether no certificate could be checked, so that guarded metrics and traces are served to nobody. */
  servesOnlyProbes?: boolean;
  /** Whether metrics and traces need a certificate. Default: beyond loopback. */
  isGuarded?: boolean;
  /** Further names that `Host` may have. */
  names?: readonly string[];
  /** Served below `/console/`, by its own rules of access. */
  console?: ConsoleMount | undefined;
}): Promise<AdminServer> {
  const { isGuarded = !isLoopback(options.host), names = [] } = options;
  const access = adminAccess(isGuarded, options.tls, options.servesOnlyProbes);
  const metrics = oneAtATime(async () => Buffer.from(await options.source.metrics()));
  const server = createServer({ connectionsCheckingInterval: 1_000 }, (request, response) => {
    const responseDeadline = setTimeout(() => request.socket.destroy(), RESPONSE_MS).unref();
    response.once("close", () => clearTimeout(responseDeadline)).on(PROLONG_EVENT, () => responseDeadline.refresh());
    const [path, query] = (request.url ?? "/").split("?");
    const answer = (status: number, body: string | Buffer, type = "text/plain; charset=utf-8") => {
      response.writeHead(status, { "content-type": type, "content-length": Buffer.byteLength(body) });
      response.end(request.method === "HEAD" ? undefined : body);
    };
    void (async () => {
      if (options.console !== undefined && isForConsole(request)) {
        const refusal = options.console.refusal(isGuarded);
        return refusal === undefined ? options.console.handle(request, response) : answer(403, `${refusal}\n`);
      }
      if (isForeignHost(request, { names })) {
        return answer(
          403,
          `this port does not accept the host name ${request.headers.host}; add it to moldau.admin.hosts\n`,
        );
      }
      if (request.method !== "GET" && request.method !== "HEAD") return answer(405, "only GET\n");
      const isProbe = path === "/livez" || path === "/readyz";
      const refusal = isProbe ? undefined : access.refusal(request.socket);
      if (refusal !== undefined) return answer(403, `${refusal}\n`);
      switch (path) {
        case "/livez":
          return answer(200, "ok\n");
        case "/readyz": {
          const reasons = await options.source.notReady({ inSync: new URLSearchParams(query).has("in-sync") });
          return reasons.length === 0 ? answer(200, "ok\n") : answer(503, `${reasons.join("\n")}\n`);
        }
        case "/metrics":
          return answer(200, await metrics(), "text/plain; version=0.0.4; charset=utf-8");
        case "/traces":
          return answer(
            200,
            JSON.stringify(await options.source.traces(spanQueryOf(new URLSearchParams(query)))),
            "application/json",
          );
        default:
          return answer(404, "one of /livez, /readyz, /metrics, /traces\n");
      }
    })().catch((error: unknown) => (response.headersSent ? response.destroy() : answer(500, `${String(error)}\n`)));
  });
  server.headersTimeout = REQUEST_MS;
  server.requestTimeout = REQUEST_MS;
  const listener = access.listener(server);
  const connections = new Set<Socket>();
  listener.on("connection", (socket: Socket) => {
    const [oldest] = connections;
    if (oldest !== undefined && connections.size >= CONNECTIONS_MAX) {
      connections.delete(oldest);
      oldest.destroy();
    }
    connections.add(socket);
    socket.once("close", () => connections.delete(socket));
  });
  await listen(listener, options.host, options.port);
  // An accept may fail, for example for lack of file descriptors. That costs one connection, not the process.
  listener.on("error", () => undefined);
  const address = listener.address();
  const port = typeof address === "object" && address !== null ? address.port : options.port;
  return {
    host: options.host,
    port,
    async close() {
      const closed = new Promise<void>((resolve) => listener.close(() => resolve()));
      await options.console?.close();
      server.closeIdleConnections();
      await within(500, closed, undefined);
      for (const socket of connections) socket.destroy();
      await closed;
    },
  };
}

/**
 * Runs `work` once for all callers that ask meanwhile, then pauses for three times as long. However often metrics are scraped,
 * most of the processor time is left for the process's clients.
 */
function oneAtATime<T>(work: () => Promise<T>): () => Promise<T> {
  let underWay: Promise<T> | undefined;
  let restMs = 0;
  let endedMs = 0;
  const run = async (): Promise<T> => {
    const waitMs = endedMs + restMs - performance.now();
    if (waitMs > 0) await delay(timerMs(waitMs), undefined, { ref: false });
    const startMs = performance.now();
    try {
      return await work();
    } finally {
      endedMs = performance.now();
      restMs = Math.min(REST_MS_MAX, 3 * (endedMs - startMs));
      underWay = undefined;
    }
  };
  return () => (underWay ??= run());
}

/** A port cannot be opened. The message tells the operator what to do. */
export class ListenError extends Error {
  override name = "ListenError";
}

async function listen(server: Listener, host: string, port: number): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) => {
      reject(
        new ListenError(
          error.code === "EADDRINUSE"
            ? `admin port ${formatAddress(host, port)} is in use: stop the process that listens on it, or choose another port (--admin-port, moldau.admin.listener)`
            : `cannot listen on ${formatAddress(host, port)} for the admin port: ${error.message}`,
        ),
      );
    });
    server.listen(port, host, resolve);
  });
}
