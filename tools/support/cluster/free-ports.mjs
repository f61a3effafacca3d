// Plain JavaScript, because scripts that run without a compiler use it too.
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/** Below the ports that systems assign to outgoing connections, and between the fixed ports of the conformance run. */
const [FIRST_PORT, PORT_COUNT] = [23_000, 8_000];
/** Counts up, so that a process does not get a port again before its server has bound it. */
let next = randomInt(PORT_COUNT);

export async function freePort() {
  for (let attempt = 0; attempt < PORT_COUNT; attempt++) {
    const port = FIRST_PORT + (next++ % PORT_COUNT);
    const server = createServer().listen(port, "127.0.0.1");
    if (!(await once(server, "listening").catch(() => false))) continue;
    await once(server.close(), "close");
    return port;
  }
  throw new Error(`no loopback port from ${FIRST_PORT} to ${FIRST_PORT + PORT_COUNT - 1} is free`);
}

export function freePorts(count) {
  return Promise.all(Array.from({ length: count }, freePort));
}
