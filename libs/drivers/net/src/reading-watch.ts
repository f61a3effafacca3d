import type { Socket } from "node:net";
import { queuedInHandle, rawDescriptorOf } from "./node-internals";
import { systemCalls } from "./system-calls";

interface Watched {
  readonly socket: Socket;
  readonly bytesOut: number;
  /** The part of `bytesOut` that the operating system has not accepted. */
  readonly unsentBytes: number;
}

/**
 * Notices that a client has stopped reading a response. The kernel accepts megabytes for a socket, so a completed write does not
 * show that. Only bytes that fit into the client's own receive buffer look as if they had been read.
 */
export class ReadingWatch {
  #onStopped: (() => boolean) | undefined;
  /** The counts of the previous check; -1 before the first. */
  #writtenBytes = -1;
  #deliveredBytes = -1;

  /** Replaces the watch of an earlier response. */
  begin(onStopped: () => boolean): void {
    this.#onStopped = onStopped;
    this.#writtenBytes = -1;
  }

  check({ socket, bytesOut, unsentBytes }: Watched): void {
    if (this.#onStopped === undefined) return;
    const descriptor = rawDescriptorOf(socket);
    const inKernel = descriptor === undefined ? 0 : (systemCalls()?.unacknowledgedBytes(descriptor) ?? 0);
    const waitingBytes = unsentBytes + queuedInHandle(socket) + inKernel;
    const isFirst = this.#writtenBytes < 0;
    const hasStopped = !isFirst && bytesOut - waitingBytes <= this.#deliveredBytes;
    // The bytes that wait now may be those of later responses.
    const hasMovedOn = !isFirst && !hasStopped && bytesOut > this.#writtenBytes;
    this.#writtenBytes = bytesOut;
    this.#deliveredBytes = bytesOut - waitingBytes;
    const isRead = waitingBytes === 0 || hasMovedOn;
    if (isRead || (hasStopped && this.#onStopped())) this.#onStopped = undefined;
  }
}
