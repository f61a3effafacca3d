import { existsSync, readFileSync } from "node:fs";
import { until } from "@moldau/e2e-support";
import { systemCalls } from "../system-calls";
import { identity, tlsPort } from "../testing/certificates";
import { Client, serve } from "../testing/serve";

const IO_COUNTERS = "/proc/thread-self/io";
const onLinux = systemCalls() !== undefined && existsSync(IO_COUNTERS) ? it : it.skip;

/**
 * The reads of this thread, without the wake-ups of its event loop. Those come in bursts of hundreds, and each is one write and one
 * read of an eventfd. The client needs fewer than ten writes for its request.
 */
function readCalls(): number {
  const [, reads, writes] = /syscr: (\d+)\nsyscw: (\d+)/.exec(readFileSync(IO_COUNTERS, "utf8"))!;
  return Number(reads) - Number(writes);
}

onLinux("a connection with TLS takes a large request in a few reads", async () => {
  const handle = () => Promise.resolve([Buffer.from("ok")]);
  const { port } = await serve({ handle }, { tls: tlsPort(identity("localhost")) });
  const client = new Client(port, true, { rejectUnauthorized: false });
  client.send("first");
  await until("the first answer", () => client.frames.length === 1);
  const before = readCalls();
  const blocks = 160;
  client.send(Buffer.alloc(blocks * 64 * 1024));
  await until("the second answer", () => client.frames.length === 2);
  expect((readCalls() - before) / blocks).toBeLessThan(4);
});
