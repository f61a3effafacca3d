// Sockets between two processes of one machine. TCP over loopback cuts bytes into packets, acknowledges and perhaps paces them; a Unix
// socket hands their pages over. These are in Linux's abstract namespace: they have no file, end with their process, and are seen only
// from the same network namespace, like 127.0.0.1. Source: unix(7).
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { descriptorOf } from "../socket-handle";
import { systemCalls } from "../system-calls";

/** As much as TCP's buffer grows to; that of a Unix socket stays at 208 KB. The system grants at most `net.core.wmem_max`. */
const SEND_BUFFER_BYTES = 4 * 1024 * 1024;
/** Of those that the listener's owner has neither taken over nor closed. */
const CONNECTIONS_MAX = 4;
const NAME_BYTES = 16;

export interface LocalListener {
  /** Random, so that no process on another machine can listen under it without being told. */
  readonly name: string;
  close(): void;
}

const pathOf = (name: string): string => `\0moldau-${name}`;

/** Undefined on other systems than Linux. If the system refuses the socket, `connectLocally` finds nothing. */
export function listenLocally(accept: (socket: Socket) => void): LocalListener | undefined {
  if (process.platform !== "linux") return undefined;
  const name = randomBytes(NAME_BYTES).toString("hex");
  const server = createServer((socket) => accept(prepared(socket).unref()));
  server.maxConnections = CONNECTIONS_MAX;
  server.on("error", () => undefined);
  server.listen(pathOf(name)).unref();
  return { name, close: () => void server.close() };
}

/** Undefined, at once, if no process of this machine listens under that name. */
export async function connectLocally(name: string): Promise<Socket | undefined> {
  if (process.platform !== "linux") return undefined;
  try {
    const socket = connect(pathOf(name));
    await once(socket, "connect");
    return prepared(socket);
  } catch {
    return undefined;
  }
}

function prepared(socket: Socket): Socket {
  const descriptor = descriptorOf(socket);
  if (descriptor !== undefined) systemCalls()?.setBuffer(descriptor, "send", SEND_BUFFER_BYTES);
  // An error closes the socket; it must not end the process.
  return socket.on("error", () => undefined);
}
