import { createServer } from "node:http";
import type { Socket } from "node:net";
import { timerMs } from "@moldau/base";
import { HttpError } from "./http-error";
import { sendError } from "./routes";

/** The first byte of a TLS handshake. An HTTP request begins with a letter. */
const TLS_RECORD = 0x16;

/**
 * Passes TLS connections to `accept`, and responds to plain HTTP with status 400 and the reason. Node's TLS server
 * would only close such a connection. `handshakeMs` limits the wait for the first byte, and the plain exchange.
 */
export function rejectingPlainHttp(accept: (socket: Socket) => void, handshakeMs: number): (socket: Socket) => void {
  const plain = createServer((request, response) => {
    const message = `${request.headers.host ?? "this port"} uses TLS: write https:// instead of http:// in its URL`;
    // Closing a connection with unread data would reset it, and the client could lose the response.
    request.resume().once("end", () => sendError(response, new HttpError(400, message, { connection: "close" })));
  });
  return (socket) => {
    const late = setTimeout(() => socket.destroy(), timerMs(handshakeMs));
    socket.on("error", () => undefined).once("close", () => clearTimeout(late));
    socket.once("data", (first: Buffer) => {
      socket.pause().unshift(first);
      if (first[0] === TLS_RECORD) {
        clearTimeout(late);
        return accept(socket);
      }
      plain.emit("connection", socket);
      socket.resume();
    });
    socket.resume();
  };
}
