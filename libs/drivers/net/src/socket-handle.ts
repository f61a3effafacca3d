import type { Socket } from "node:net";
import type { Arrived, StreamReader } from "./frame-reader";
import type { Limits } from "./limits";
import { decryptDirectly, rawDescriptorOf, withDirectReads } from "./node-internals";
import { systemCalls } from "./system-calls";
import type { SecureSocket } from "./tls/secure-socket";

/** The descriptor of a socket whose bytes leave as they are; undefined if there is none, if it is closed, or with TLS. */
export function descriptorOf(socket: Socket): number | undefined {
  return isSecure(socket) ? undefined : rawDescriptorOf(socket);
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
 * Lets a socket read straight into the reader's memory, and returns the socket that replaces it. `read` is called after each read, and
 * passes its argument to `feed`; if it returns false, reading stops as with `pause()`. The usual `data` events serve where Node's private
 * parts are missing, and for plaintext on Windows, where concurrent reads of several sockets would meet in the shared buffer.
 */
export function readInto(accepted: Socket, reader: StreamReader, read: (arrived: Arrived) => boolean): Socket {
  if ("readInto" in accepted) return (accepted as SecureSocket).readInto(reader, read);
  const reads = { buffer: () => reader.space(), callback: read };
  if (isSecure(accepted) && decryptDirectly(accepted, reads)) return accepted;
  const direct = process.platform === "win32" || isSecure(accepted) ? undefined : withDirectReads(accepted, reads);
  if (direct !== undefined) return direct;
  accepted.on("data", (chunk: Buffer) => {
    if (!read(chunk)) accepted.pause();
  });
  return accepted.resume();
}
