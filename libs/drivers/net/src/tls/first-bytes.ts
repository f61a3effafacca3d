import type { Socket } from "node:net";
import { handleOf } from "../native-handle";
import { systemCalls } from "../system-calls";
import { takesOverHandles } from "./secure-socket";

/** The beginning of what a client has sent. */
export interface FirstBytes {
  readonly bytes: Buffer;
  /** If not, they are still in the socket. */
  readonly areRead: boolean;
}

/** Enough to tell which protocol a client speaks. */
const PEEKED_BYTES = 64;
const noRoom = new Uint8Array(0);

/**
 * Calls `arrived` with a connection's first bytes; a connection that ends before emits its usual events. Where it can, it leaves them in
 * the socket, which is then good only for a `SecureSocket` or `readInto`. Node sizes a TLS connection's input buffer by the first bytes that it gets: 64 KB
 * if it reads them itself, else 1 KB, and a batch of 64 KB would take seven reads instead of two. Source: NodeBIO::TryAllocateForWrite.
 */
export function onFirstBytes(accepted: Socket, arrived: (first: FirstBytes) => void): void {
  const handle = handleOf(accepted);
  const calls = takesOverHandles ? systemCalls() : undefined;
  const isUntouched = accepted.bytesRead === 0 && handle?.useUserBuffer !== undefined;
  if (!isUntouched || calls === undefined) {
    accepted.once("readable", () => {
      const bytes = accepted.read() as Buffer | null;
      if (bytes !== null) arrived({ bytes, areRead: true });
    });
    return;
  }
  // Without room for a read, libuv only reports that there is something to read. Source: uv_alloc_cb, UV_ENOBUFS.
  handle.useUserBuffer!(noRoom);
  handle.onread = () => {
    const bytes = Buffer.allocUnsafe(PEEKED_BYTES);
    let count: number | "full";
    try {
      count = calls.peek(handle.fd!, bytes);
    } catch (error) {
      return void accepted.destroy(error as Error);
    }
    if (count === "full") return;
    handle.readStop();
    if (count === 0) accepted.destroy();
    else arrived({ bytes: bytes.subarray(0, count), areRead: false });
  };
  handle.readStart();
}
