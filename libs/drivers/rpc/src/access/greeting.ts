import type { TLSSocket } from "node:tls";

/**
 * What the roles speak inside TLS (ALPN). After the handshake the server sends one line, empty if the caller is welcome, otherwise the
 * reason, and then HTTP/2 begins. Without it, a rejected caller would see only that the connection was closed: with TLS 1.3 its own
 * handshake is over before the server has seen its certificate.
 */
export const ROLES_PROTOCOL = "moldau";
/** A bulk lane: the same line, and then its preface instead of HTTP/2. */
export const BULK_PROTOCOL = "moldau-bulk";
/** Plain gRPC, for tools. */
const GRPC_PROTOCOL = "h2";
export const SERVED_PROTOCOLS = [ROLES_PROTOCOL, BULK_PROTOCOL, GRPC_PROTOCOL];

const LINE_BYTES_MAX = 2048;

export function greet(socket: TLSSocket, refusal: string | undefined, done: () => void): void {
  if (socket.alpnProtocol === GRPC_PROTOCOL) return done();
  const line = (refusal ?? "").replaceAll("\n", " ").slice(0, LINE_BYTES_MAX / 4);
  socket.write(`${line}\n`, done);
}

/** Reads the line; what follows it is in the socket's buffer again. Rejects if the connection ends before. */
export function readGreeting(socket: TLSSocket): Promise<string> {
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
        if (at + 1 < read.length) socket.unshift(read.subarray(at + 1));
        resolve(read.toString("utf8", 0, Math.max(at, 0)));
      });
    };
    const gone = (): void => end(() => reject(new Error("closed the connection after the handshake")));
    socket.on("data", take).on("close", gone);
  });
}
