// How long librdkafka's producers wait while a server stops responding and closes no connection.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type ClientOptions, createAdmin } from "@moldau/client";

/** Long enough that the slowest machine tells a prompted client from one that has timed out. */
const SOCKET_TIMEOUT_SECONDS = 180;

interface Producers {
  /** It has confluent-kafka. */
  readonly python: string;
  readonly topic: string;
  readonly partitions: number;
  readonly count: number;
  /** Of librdkafka. */
  readonly settings: Readonly<Record<string, string | number | boolean>>;
}

/** The longest wait of each producer for each partition, until what they have sent during `event` is acknowledged. Unit: s. */
export async function waitsDuring({ python, ...task }: Producers, event: () => Promise<unknown>): Promise<number[]> {
  const args = [join(__dirname, "clients/steady-producers.py"), JSON.stringify(task)];
  const child = spawn(python, args, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  async function nextLine(): Promise<string> {
    const line = await lines.next();
    return line.done ? assert.fail("the producers have exited") : line.value;
  }
  try {
    await nextLine();
    await event();
    child.stdin.end();
    const { seconds, failed } = JSON.parse(await nextLine()) as { seconds: number[]; failed: string[] };
    assert(failed.length === 0, `${failed.length} records were not delivered: ${failed[0]}`);
    return seconds;
  } finally {
    child.kill();
  }
}

interface Cluster {
  readonly python: string;
  readonly client: ClientOptions;
  readonly caFile: string;
  /** Of the user admin. */
  readonly password: string;
}

/** After `loseGateway`, no producer may wait for its timeout. Returns the figures. */
export async function expectPrompt(cluster: Cluster, loseGateway: () => Promise<unknown>): Promise<string> {
  const { python, client, caFile, password } = cluster;
  const [topic, partitions] = ["power-loss", 6];
  const admin = createAdmin(client);
  await admin.createTopic({ name: topic, partitions, replicationFactor: 3 }).finally(() => admin.close());
  const settings = {
    "bootstrap.servers": String(client.bootstrap),
    "socket.timeout.ms": 1000 * SOCKET_TIMEOUT_SECONDS,
    ...{ "security.protocol": "SASL_SSL", "ssl.ca.location": caFile },
    ...{ "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "admin", "sasl.password": password },
  };
  const seconds = await waitsDuring({ python, topic, partitions, settings, count: 8 }, loseGateway);
  const figures = `librdkafka waited at most ${Math.max(...seconds).toFixed(1)} s, with a timeout of ${SOCKET_TIMEOUT_SECONDS} s`;
  assert(Math.max(...seconds) < SOCKET_TIMEOUT_SECONDS / 2, figures);
  return figures;
}
