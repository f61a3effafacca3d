import type { Socket } from "node:net";

/** What lies below a socket, which Node's types do not declare. */
export interface Handle {
  /** Bytes that the system has not taken yet. */
  writeQueueSize?: number;
  fd?: number;
  /** With TLS: the handle of the connection itself. */
  _parent?: Handle;
  onread?: () => void;
  useUserBuffer?(buffer: Uint8Array): void;
  /** With TLS: what is wrong with the certificate of the peer. */
  verifyError?(): { code: string } | null | undefined;
  readStart(): void;
  readStop(): void;
}

interface WithHandle {
  _handle: Handle | null;
}

/** Bun and Deno imitate some of Node's private parts, with the same names and other behavior. They get the public API. */
export const hasNodeInternals = process.versions["bun"] === undefined && process.versions["deno"] === undefined;

/** Undefined if the socket is closed, or if the runtime does not have Node's handles. */
export function handleOf(socket: Socket): Handle | undefined {
  return hasNodeInternals ? ((socket as unknown as WithHandle)._handle ?? undefined) : undefined;
}

/** Takes the handle out of an accepted socket, for a new socket with other options. The accepted one is of no use afterwards. */
export function takeHandle(accepted: Socket): Handle | undefined {
  const handle = handleOf(accepted);
  if (handle?.useUserBuffer === undefined) return undefined;
  (accepted as unknown as WithHandle)._handle = null;
  accepted.destroy();
  return handle;
}
