import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";

/**
 * The ALPN protocol between roles. After the handshake the server sends a greeting: one line, which is empty if it accepts the
 * caller, and otherwise has the reason. Then HTTP/2 begins.
 * Without that line, a rejected caller would see only that the connection was closed: with TLS 1.3 its own
 * handshake is over before the server has seen its certificate.
 */
export const ROLES_PROTOCOL = "moldau";
/** The ALPN protocol of a bulk lane. The greeting is followed by the lane's preface instead of HTTP/2. */
export const BULK_PROTOCOL = "moldau-bulk";
/** Plain gRPC, for tools. */
const GRPC_PROTOCOL = "h2";
export const SERVED_PROTOCOLS = [ROLES_PROTOCOL, BULK_PROTOCOL, GRPC_PROTOCOL];

const LINE_BYTES_MAX = 8192;

export function greet(socket: TLSSocket, refusal: string | undefined, done: () => void): void {
  if (socket.alpnProtocol === GRPC_PROTOCOL) return done();
  const line = (refusal ?? "").replaceAll("\n", " ").slice(0, LINE_BYTES_MAX / 16);
  socket.write(`${line}\n`, done);
}

/** Reads a line, such as the greeting, and returns later bytes to the socket's buffer. Rejects if the connection ends first. */
export function readLine(socket: Socket): Promise<string> {
  return new Promise((resolve, reject) => {
    let read = Buffer.alloc(0);
    const end = (settle: () => void): void => {
      socket.off("data", take).off("close", gone);
      socket.pause();
      settle();
    };
    const take = (bytes: Buffer): void => {
      read = Buffer.concat([read, bytes]);
      const at = read.indexOf(10);
      if (at < 0 && read.length <= LINE_BYTES_MAX) return;
      end(() => {
        if (at < 0) return reject(new Error("sent a line that is too long"));
        if (at + 1 < read.length) socket.unshift(read.subarray(at + 1));
        resolve(read.toString("utf8", 0, at));
      });
    };
    const gone = (): void => end(() => reject(new Error("closed the connection after the handshake")));
    if (socket.destroyed) gone();
    else socket.on("data", take).on("close", gone).resume();
  });
}
