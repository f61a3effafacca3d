// The benchmark's helpers, each in a process of its own so that the consumer does not delay them.
import { type AddressInfo, connect, createServer } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { createProducer } from "@moldau/client";

/** Forwards connections to a port on loopback, and holds back the beginning of each HTTP request. */
function delayingProxy(port: number, delayMs: number): void {
  const server = createServer((client) => {
    const store = connect(port, "127.0.0.1");
    let isNewRequest = true;
    client.on("data", (data) => {
      if (!isNewRequest) return void store.write(data);
      isNewRequest = false;
      client.pause();
      setTimeout(() => (store.write(data), client.resume()), delayMs);
    });
    store.on("data", () => (isNewRequest = true)).pipe(client);
    for (const socket of [client, store]) {
      socket.setNoDelay().on("error", () => undefined);
      socket.on("close", () => (client.end(), store.destroy()));
    }
  });
  server.listen(0, "127.0.0.1", () => console.log(`port ${(server.address() as AddressInfo).port}`));
}

/** Sends a small record every few milliseconds. Each message from the parent is answered with the p99 since the previous one. */
async function latencyProbe(bootstrap: string[]): Promise<void> {
  const producer = createProducer({ bootstrap, lingerMs: 0 });
  let latenciesMs: number[] = [];
  process.on("message", () => {
    process.send!(latenciesMs.sort((a, b) => a - b)[Math.floor(latenciesMs.length * 0.99)] ?? NaN);
    latenciesMs = [];
  });
  for (let count = 0; ; count++, await delay(3)) {
    const startMs = performance.now();
    await producer.send({ topic: "probe", value: "x".repeat(1000) });
    latenciesMs.push(performance.now() - startMs);
    if (count === 100) console.log("warm");
  }
}

const [role, target, delayMs] = process.argv.slice(2);
if (role === "proxy") delayingProxy(Number(target), Number(delayMs));
else void latencyProbe(target!.split(","));
