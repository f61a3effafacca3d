// The program of the server's process. It serves the requests that its host relays, on a private loopback port.
import { timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import type { FinishedSpan } from "@moldau/services-kit";
import { openSqlServer, type OpenSqlServer } from "../open-server";
import { rejectPostgres } from "../postgres-port";
import { tuneHeap } from "../tune-heap";
import { anonymousBytes } from "./anonymous-memory";
import { HEARTBEAT_MS, type HostMessage, RELAY_HEADER, type ServerMessage } from "./messages";

let server: OpenSqlServer | undefined;
const querySpans = { isWatched: false, add: (span: FinishedSpan) => void send({ kind: "span", span }) };

function send(message: ServerMessage): Promise<unknown> {
  return new Promise((resolve) => process.send!(message, resolve));
}

async function start({ options, secret, probation }: HostMessage & { kind: "start" }): Promise<void> {
  const { handle, routes, failed } = (server = await openSqlServer({
    ...options,
    querySpans,
    log: (...entry) => void send({ kind: "log", entry }),
    onWork: (hasWork) => void send({ kind: "work", hasWork }),
    probation: probation && { ...probation, onTrial: (queryId) => send({ kind: "trial", queryId }) },
  }));
  const listener = createServer({ requestTimeout: 0, noDelay: true }, (request, response) =>
    adoptCaller(request, secret) ? handle(request, response) : void response.destroy(),
  );
  // Only the host closes idle connections, so that it never reuses one that is being closed.
  listener.keepAliveTimeout = 0;
  await once(listener.listen(0, "127.0.0.1"), "listening");
  const { port } = listener.address() as AddressInfo;
  await send({ kind: "ready", port, routes: routes.map(({ method, path }) => ({ method, path })) });
  await failed;
}

/**
 * Checks that the request comes from the host, which knows `secret`. It then gives the socket the original caller's addresses
 * and whether it uses TLS. The limit of failed authentications and the checks of `Host` and of passwords in clear depend on them.
 */
function adoptCaller({ headers, socket }: IncomingMessage, secret: string): boolean {
  const [given = "", remoteAddress, localAddress, encrypted] = String(headers[RELAY_HEADER]).split(",");
  const [actual, expected] = [Buffer.from(given), Buffer.from(secret)];
  if (actual.length !== expected.length || !timingSafeEqual(actual, expected)) return false;
  Object.defineProperties(socket, {
    remoteAddress: { value: remoteAddress, configurable: true },
    localAddress: { value: localAddress, configurable: true },
    encrypted: { value: encrypted === "true", configurable: true },
  });
  return true;
}

/** The socket is missing if the client has closed it meanwhile. */
function accept(socket: Socket | undefined): void {
  if (socket === undefined) return;
  socket.pause().on("error", () => undefined);
  server!.accept(socket).catch(({ message }: Error) => rejectPostgres(socket, message));
}

async function stop(status: number): Promise<void> {
  try {
    await server?.stop();
  } finally {
    process.exit(status);
  }
}

async function fail({ message }: Error): Promise<void> {
  await send({ kind: "failed", message });
  await stop(1);
}

export function runServerProcess(): void {
  tuneHeap();
  // When a Linux machine runs out of memory, its kernel should end this process before the broker.
  if (process.platform === "linux") writeFile("/proc/self/oom_score_adj", "1000").catch(() => undefined);
  setInterval(() => void send({ kind: "alive", anonymousBytes: anonymousBytes() }), HEARTBEAT_MS);
  // A terminal signals the whole process group, and the host decides the order of the stop.
  for (const signal of ["SIGINT", "SIGHUP"]) process.on(signal, () => undefined);
  process.on("SIGTERM", () => void stop(0));
  process.on("disconnect", () => process.exit(1));
  process.on("message", (message: HostMessage, handle) => {
    if (message.kind === "watch") querySpans.isWatched = message.isWatched;
    else if (message.kind === "connection") accept(handle as Socket | undefined);
    else void (message.kind === "start" ? start(message).catch(fail) : stop(0));
  });
}
