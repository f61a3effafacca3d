import type { Socket } from "node:net";
import type { StreamReader } from "../frame-reader";
import { handleOf } from "../native-handle";

/**
 * Makes an established TLS socket decrypt into the reader's memory, as Node's option `onread` does for a socket that it
 * connects itself (lib/net.js, initSocketHandle). That saves a buffer and the work of a readable stream for each message.
 * Returns false if bytes are already buffered, or if this version of Node has changed inside.
 */
export function decryptInto(socket: Socket, reader: StreamReader, onRead: (bytes: number) => boolean): boolean {
  const handle = handleOf(socket);
  const symbols = Object.getOwnPropertySymbols(socket);
  const [buffer, nextBuffer, callback] = ["kBuffer", "kBufferGen", "kBufferCb"].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  if (!buffer || !nextBuffer || !callback || !handle?.useUserBuffer || socket.readableLength > 0) return false;
  const first = reader.space();
  Object.assign(socket, { [buffer]: first, [nextBuffer]: () => reader.space(), [callback]: onRead });
  handle.useUserBuffer(first);
  socket.resume();
  return true;
}
