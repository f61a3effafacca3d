// Relays TCP connections to the same port of 127.0.0.1, and delays their bytes in both directions.
//   delay-relay DELAY_MS HOST PORT...      DELAY_MS: for each direction
import { connect, createServer, type Socket } from "node:net";

/** A timer cannot wait for less than a millisecond, so the relay polls for the rest if it is shorter than this. */
const POLL_MS = 0.3;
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
  const leftMs = waiting[0]!.dueMs - performance.now();
  if (leftMs < POLL_MS) setImmediate(deliver);
  else setTimeout(deliver, Math.ceil(leftMs));
}

function pass(from: Socket, to: Socket): void {
  const delay = (bytes?: Buffer): void => {
    if (waiting.push({ dueMs: performance.now() + delayMs, to, bytes }) === 1) deliver();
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
