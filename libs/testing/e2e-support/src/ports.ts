import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

/** Below the ports that systems assign to outgoing connections, and between the fixed ports of the conformance run. */
const FIRST_PORT = 23_000;
const PORT_COUNT = 8_000;

/**
 * Reserves a loopback port until this process exits, for a server that cannot use port 0. Neither another test process
 * nor an outgoing connection takes it while the server is stopped.
 * @param offsets further ports to reserve, relative to the result, for a server that derives its ports from one
 */
export async function freePort(offsets: readonly number[] = []): Promise<number> {
  const count = PORT_COUNT - Math.max(0, ...offsets);
  const start = randomInt(count);
  for (let attempt = 0; attempt < count; attempt++) {
    const port = FIRST_PORT + ((start + attempt) % count);
    const locks = await Promise.all([...new Set([0, ...offsets])].map((offset) => reserve(port + offset)));
    if (!locks.includes(undefined)) return port;
    for (const lock of locks) lock?.close();
  }
  throw new Error(`no loopback port from ${FIRST_PORT} to ${FIRST_PORT + PORT_COUNT - 1} is free`);
}

/** Reserves several ports, which need not be consecutive. */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, () => freePort()));
}

/** The UDP port of the same number is the lock: all processes see it, and the system releases it even after a crash. */
async function reserve(port: number): Promise<Socket | undefined> {
  const lock = createSocket("udp4").unref();
  const locked = once(lock, "listening");
  lock.bind(port, "127.0.0.1");
  try {
    await locked;
    const server = createServer().listen(port, "127.0.0.1");
    await once(server, "listening");
    await once(server.close(), "close");
    return lock;
  } catch (error) {
    lock.close();
    // Windows reports a port of an excluded range as EACCES.
    if (["EADDRINUSE", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
