// Relays TCP connections to the same port of 127.0.0.1, and delays their bytes in both directions.
//   delay-relay DELAY_MS HOST PORT...      DELAY_MS: for each direction
import { connect, createServer, type Socket } from "node:net";

/** Timers count whole milliseconds, so the relay sleeps instead, and reads its sockets after each sleep of this length. */
const SLEEP_MS = 0.2;
const neverSet = new Int32Array(new SharedArrayBuffer(4));
const delayMs = Number(process.argv[2]);

/** In the order of arrival, which is also the order of their due times. `bytes` is undefined at the end of a connection. */
const waiting: { dueMs: number; to: Socket; bytes: Buffer | undefined }[] = [];

function deliver(): void {
  while (waiting.length > 0 && waiting[0]!.dueMs <= performance.now()) {
    const { to, bytes } = waiting.shift()!;
    if (bytes === undefined) to.end();
    else to.write(bytes);
  }
  if (waiting.length === 0) return;
  Atomics.wait(neverSet, 0, 0, Math.min(SLEEP_MS, waiting[0]!.dueMs - performance.now()));
  setImmediate(deliver);
}

function pass(from: Socket, to: Socket): void {
  const delay = (bytes?: Buffer): void => {
    if (waiting.push({ dueMs: performance.now() + delayMs, to, bytes }) === 1) setImmediate(deliver);
  };
  from.on("data", delay);
  from.on("close", () => delay());
  from.on("error", () => undefined);
}

for (const port of process.argv.slice(4).map(Number)) {
  createServer({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port, noDelay: true });
    pass(near, far);
    pass(far, near);
  }).listen(port, process.argv[3]);
}
