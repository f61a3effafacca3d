import { Socket } from "node:net";
import type { Arrived, StreamReader } from "./frame-reader";
import type { Limits } from "./limits";
import { handleOf, takeHandle } from "./native-handle";
import { systemCalls } from "./system-calls";
import { decryptInto } from "./tls/direct-reads";
import type { SecureSocket } from "./tls/secure-socket";

/** The most that TLS passes on to the system at a time: ten buffers of 16 KB. Source: TLSWrap::EncOut. */
const TLS_WRITE_BYTES = 160 * 1024;

/** Written bytes that the system has not taken yet. Unlike the socket's own counters, it falls while a long write is in progress. */
export function queuedInHandle(socket: Socket): number {
  const handle = handleOf(socket);
  const queued = handle?.writeQueueSize ?? 0;
  const below = handle?._parent?.writeQueueSize;
  // TLS counts what it has passed on until all of that is taken.
  return below === undefined ? queued : Math.max(0, queued - TLS_WRITE_BYTES) + below;
}

/** The descriptor of a socket whose bytes leave as they are; undefined if there is none, if it is closed, or with TLS. */
export function descriptorOf(socket: Socket): number | undefined {
  if (isSecure(socket)) return undefined;
  const descriptor = handleOf(socket)?.fd;
  return descriptor !== undefined && descriptor >= 0 ? descriptor : undefined;
}

export function isSecure(socket: Socket): socket is SecureSocket {
  return (socket as Partial<SecureSocket>).encrypted === true;
}

/** Sets the sizes of the kernel's buffers. */
export function tuneSocket(accepted: Socket, limits: Limits, { isTls }: { isTls: boolean }): void {
  const descriptor = descriptorOf(accepted);
  if (descriptor === undefined) return;
  const sendBytes = (isTls ? limits.tlsSendBufferBytes : undefined) ?? limits.sendBufferBytes;
  if (sendBytes > 0) systemCalls()?.setBuffer(descriptor, "send", sendBytes);
  if (limits.receiveBufferBytes > 0) systemCalls()?.setBuffer(descriptor, "receive", limits.receiveBufferBytes);
}

/**
 * Lets an accepted socket read straight into the reader's memory, which saves half the CPU at 64 KB and above. Node offers that
 * (`onread`) only for sockets that the program creates itself, so the accepted socket's handle moves into a new socket. `read` is
 * called after each read, and passes its argument to `feed`; if it returns false, reading stops as with `pause()`. The usual `data` events
 * serve where there is no such handle, and on Windows, where
 * concurrent reads of several sockets would meet in the shared buffer.
 */
export function readInto(accepted: Socket, reader: StreamReader, read: (arrived: Arrived) => boolean): Socket {
  if ("readInto" in accepted) return (accepted as SecureSocket).readInto(reader, read);
  if (isSecure(accepted) && decryptInto(accepted, reader, read)) return accepted;
  const handle = process.platform === "win32" || isSecure(accepted) ? undefined : takeHandle(accepted);
  if (handle === undefined) {
    accepted.on("data", (chunk: Buffer) => {
      if (!read(chunk)) accepted.pause();
    });
    accepted.resume();
    return accepted;
  }
  const options = {
    handle,
    onread: {
      buffer: () => reader.space() as Buffer,
      callback: read,
    },
  };
  return new Socket(options as ConstructorParameters<typeof Socket>[0]);
}
