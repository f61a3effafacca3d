// A cluster as users start it, with a topic, a producer, and a group that stays a little behind.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createConsumer, createProducer } from "@moldau/client";

export interface ObservedCluster {
  /** HOST:PORT of its metrics. */
  readonly admin: string;
  /** Writes and reads for so long. */
  work(ms: number): Promise<void>;
  stop(): Promise<void>;
}

const program = join(__dirname, "../../../apps/standalone/dist/standalone.cjs");
const READY_MS = 60_000;

export async function startObservedCluster(signal: AbortSignal): Promise<ObservedCluster> {
  const data = mkdtempSync(join(tmpdir(), "moldau-monitoring-"));
  const args = [program, "up", "--brokers", "2", "--port", "0", "--admin-port", "0", "--data", data];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "ignore"] });
  let output = "";
  child.stdout.on("data", (chunk) => (output += String(chunk)));
  const exit = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  const stop = async (): Promise<void> => {
    child.kill("SIGTERM");
    await exit;
    rmSync(data, { recursive: true, force: true });
  };
  const deadlineMs = performance.now() + READY_MS;
  for (;;) {
    const ready = /^moldau ready: bootstrap=(\S+) admin=https?:\/\/(\S+)$/m.exec(output);
    if (ready) {
      const bootstrap = ready[1]!.split(",");
      return { admin: ready[2]!, work: (ms) => work(bootstrap, ms, signal), stop };
    }
    if (child.exitCode !== null || signal.aborted || performance.now() > deadlineMs) {
      await stop();
      throw new Error(`the cluster did not start: ${output}`);
    }
    await delay(20);
  }
}

async function work(bootstrap: string[], ms: number, signal: AbortSignal): Promise<void> {
  const admin = createAdmin({ bootstrap });
  await admin.createTopic({ name: "orders", partitions: 2, replicationFactor: 2 });
  await admin.close();
  const producer = createProducer({ bootstrap });
  const consumer = createConsumer({ bootstrap, groupId: "billing", offsetReset: "earliest" });
  await consumer.subscribe(["orders"]);
  const endMs = performance.now() + ms;
  while (performance.now() < endMs && !signal.aborted) {
    await Promise.all(
      Array.from({ length: 20 }, (_, i) => producer.send({ topic: "orders", key: `${i}`, value: "tea" })),
    );
    await consumer.poll(100);
    await consumer.commit();
    await delay(50);
  }
  await consumer.close();
  await producer.close();
}
