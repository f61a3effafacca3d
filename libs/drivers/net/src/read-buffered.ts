import type { Socket } from "node:net";

/** Takes all bytes that a socket has buffered. Without a size, `read` returns only the first chunk in Node 26. */
export function readBuffered(socket: Socket): Buffer | undefined {
  return (socket.read(socket.readableLength) as Buffer | null) ?? undefined;
}
