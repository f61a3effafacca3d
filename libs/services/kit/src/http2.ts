// Adds HTTP/2 to the port of an HTTP/1.1 server. A client chooses it with ALPN, with the connection preface
// (RFC 9113, section 3.3), or with `Upgrade: h2c` (RFC 7540, section 3.2).
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { timerMs } from "@moldau/base";
import { framesOfUpgrade } from "./h2c-upgrade";

const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const FRAME_HEADER_BYTES = 9;
const STREAMS_MAX = 2_000;
const SETTINGS_BYTES_MAX = 1024;
const SWITCHING = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n";

/**
 * Emits HTTP/2 requests as `request` events of `server`, through Node's compatibility API. Returns the function that
 * takes new connections.
 */
export async function addHttp2(server: Server, isSecure: boolean): Promise<(socket: Socket) => void> {
  const { createServer } = await import("node:http2");
  const http2 = createServer({ settings: { maxConcurrentStreams: STREAMS_MAX } }, (request, response) => {
    request.headers.host ??= request.authority;
    // Handlers test `destroyed`, which only HTTP/1.1 responses have.
    response.once("close", () => Object.assign(response, { destroyed: true }));
    server.emit("request", request as unknown as IncomingMessage, response as unknown as ServerResponse);
  });
  http2.setTimeout(timerMs(server.timeout));
  if (isSecure) {
    const http1 = server.listeners("secureConnection");
    server.removeAllListeners("secureConnection").on("secureConnection", (socket: TLSSocket) => {
      if (socket.alpnProtocol === "h2") http2.emit("connection", socket);
      else for (const listener of http1) listener.call(server, socket);
    });
    return (socket) => void server.emit("connection", socket);
  }

  const readStart = (socket: Socket, isEnough: (bytes: Buffer) => boolean, use: (bytes: Buffer) => void): void => {
    const timer = setTimeout(() => socket.destroy(), timerMs(server.headersTimeout));
    const stopTimer = (): void => clearTimeout(timer);
    let bytes = Buffer.alloc(0);
    const take = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk]);
      if (!isEnough(bytes)) return;
      stopTimer();
      socket.off("close", stopTimer).off("data", take).pause();
      use(bytes);
    };
    socket.once("close", stopTimer).on("data", take).resume();
  };
  const upgrade = (socket: Socket, frames: Buffer): void => {
    socket.write(SWITCHING);
    // The request must follow the client's preface, which ends with a SETTINGS frame.
    const endOf = (bytes: Buffer): number =>
      PREFACE.length + FRAME_HEADER_BYTES + Math.min(SETTINGS_BYTES_MAX, bytes.readUIntBE(PREFACE.length, 3));
    readStart(
      socket,
      (bytes) => bytes.length >= PREFACE.length + FRAME_HEADER_BYTES && bytes.length >= endOf(bytes),
      (bytes) => {
        socket.unshift(Buffer.concat([bytes.subarray(0, endOf(bytes)), frames, bytes.subarray(endOf(bytes))]));
        http2.emit("connection", socket);
      },
    );
  };
  return (socket) =>
    readStart(
      socket.on("error", () => undefined),
      (bytes) => bytes.length >= PREFACE.length || !bytes.equals(PREFACE.subarray(0, bytes.length)),
      (bytes) => {
        const frames = framesOfUpgrade(bytes);
        if (frames !== undefined) return upgrade(socket, frames);
        socket.unshift(bytes);
        if (bytes.subarray(0, PREFACE.length).equals(PREFACE)) return void http2.emit("connection", socket);
        server.emit("connection", socket);
        socket.resume();
      },
    );
}
