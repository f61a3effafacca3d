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
  readStart(): void;
  readStop(): void;
}

export interface WithHandle {
  _handle: Handle | null;
}

/** Takes the handle out of an accepted socket, for a new socket with other options. The accepted one is of no use afterwards. */
export function takeHandle(accepted: Socket): Handle | undefined {
  const handle = (accepted as unknown as WithHandle)._handle;
  if (handle === null || handle === undefined) return undefined;
  (accepted as unknown as WithHandle)._handle = null;
  accepted.destroy();
  return handle;
}
