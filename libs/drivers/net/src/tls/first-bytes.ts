import type { Socket } from "node:net";
import { watchWithoutReading } from "../node-internals";
import { readBuffered } from "../read-buffered";
import { isNode } from "../runtime";
import { type SystemCalls, systemCalls } from "../system-calls";

/** The beginning of what a client has sent. */
export interface FirstBytes {
  readonly bytes: Buffer;
  /** If not, they are still in the socket. */
  readonly areRead: boolean;
}

/** Enough to tell which protocol a client speaks. */
const PEEKED_BYTES = 64;

/**
 * Calls `arrived` with a connection's first bytes; a connection that ends before emits its usual events. Where it can, it leaves them in
 * the socket, which is then good only for a `SecureSocket` or `readInto`. Node sizes a TLS connection's input buffer by the first bytes that it gets: 64 KB
 * if it reads them itself, else 1 KB, and a batch of 64 KB would take seven reads instead of two. Source: NodeBIO::TryAllocateForWrite.
 */
export function onFirstBytes(accepted: Socket, arrived: (first: FirstBytes) => void): void {
  const calls = isNode && accepted.bytesRead === 0 ? systemCalls() : undefined;
  if (calls !== undefined && peekAt(accepted, calls, arrived)) return;
  accepted.once("readable", () => {
    const bytes = readBuffered(accepted);
    if (bytes !== undefined) arrived({ bytes, areRead: true });
  });
}

/** Returns false if the bytes have to be read instead. */
function peekAt(accepted: Socket, calls: SystemCalls, arrived: (first: FirstBytes) => void): boolean {
  return watchWithoutReading(accepted, (descriptor, stop) => {
    const bytes = Buffer.allocUnsafe(PEEKED_BYTES);
    let count: number | "full";
    try {
      count = calls.peek(descriptor, bytes);
    } catch (error) {
      return void accepted.destroy(error as Error);
    }
    if (count === "full") return;
    stop();
    if (count === 0) accepted.destroy();
    else arrived({ bytes: bytes.subarray(0, count), areRead: false });
  });
}
