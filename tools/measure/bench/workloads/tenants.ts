// npm run bench -- tenants: what one tenant notices of another at its limits, and what many tenants cost a gateway.
// Prints figures and whether the goal is met, asserts nothing.
//
// The cluster is secured, and has a process for each role. Rounds with and without the busy tenant take turns.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import {
  type Admin,
  type ClientOptions,
  createAdmin,
  createConsumer,
  createProducer,
  optionsFromProperties,
  type Producer,
} from "@moldau/client";
import { startLocalCluster } from "../../../support/cluster";
import { anonymousMb } from "../figures/memory";
import { cpuSeconds, pidOfRole } from "../figures/process";
import { median, ratioOf } from "../figures/statistics";
import { endChildrenOnExit, start } from "../systems/children";

const { values: options } = parseArgs({
  options: {
    rounds: { type: "string", default: "4" },
    rate: { type: "string", default: "20" },
    tenants: { type: "string", default: "1000" },
    /** For the process of the busy tenant. */
    busy: { type: "boolean" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`A tenant's latency beside a tenant at its limits, and a gateway with many tenants. It takes about 100 seconds.

  --rounds N    rounds, about 9 seconds each (default 4)
  --rate MB     the busy tenant's produce rate and consume rate, per second (default 20)
  --tenants N   tenants of the second part, each with a topic, a user and a connection (default 1000)`);
  process.exit(0);
}

const PASSWORD = "bench-secret";
const TOPIC = "events";
const REQUESTS_PER_SECOND = 250;
const MEASURED_MS = 3_000;
/** A tenant can save up two seconds of its rate, and is at its limit only when that is used. */
const SETTLE_MS = 2_000;
const BUSY_PRODUCERS = 4;
const VALUE = randomBytes(1_000);

function userOf(client: ClientOptions, tenant: string): ClientOptions {
  return { ...client, sasl: { mechanism: "SCRAM-SHA-512", username: `${tenant}.app`, password: PASSWORD } };
}

async function createTenants(admin: Admin, names: readonly string[], bytesPerSecond: number): Promise<void> {
  const limits = { partitions: 10, connections: 20, produceRate: bytesPerSecond, consumeRate: bytesPerSecond };
  await inBatches(names, async (name) => {
    await admin.createTenant(name, { limits });
    await admin.assignTenantUser(name, `User:${name}.app`, { admin: true });
    await admin.createTopic({ name: `${name}.${TOPIC}`, partitions: 1 });
  });
  const users = names.map((name) => ({ user: `${name}.app`, mechanism: "SCRAM-SHA-512" as const, password: PASSWORD }));
  for (const { error } of await admin.alterUserScramCredentials(users)) if (error) throw error as Error;
}

async function inBatches<T>(all: readonly T[], work: (each: T) => Promise<unknown>): Promise<void> {
  for (let i = 0; i < all.length; i += 50) await Promise.all(all.slice(i, i + 50).map(work));
}

/** Sends single records at a fixed rate. A latency starts when the record was due. */
async function latencies(producer: Producer, ms = MEASURED_MS): Promise<{ p50: number; p99: number; count: number }> {
  const startedMs = performance.now();
  const sent: Promise<number>[] = [];
  for (let i = 0; i < (ms * REQUESTS_PER_SECOND) / 1000; i++) {
    const dueMs = startedMs + (i * 1000) / REQUESTS_PER_SECOND;
    if (dueMs > performance.now()) await delay(dueMs - performance.now());
    const fromMs = Math.min(dueMs, performance.now());
    sent.push(producer.send({ topic: TOPIC, value: VALUE }).then(() => performance.now() - fromMs));
  }
  const sorted = (await Promise.all(sent)).sort((a, b) => a - b);
  return { p50: median(sorted), p99: sorted[Math.floor(0.99 * sorted.length)]!, count: sorted.length };
}

/** Produces and consumes as fast as the cluster allows. Its parent's messages start and stop it in turn. */
async function beBusy(): Promise<void> {
  const [client] = (await once(process, "message")) as [ClientOptions];
  const producers = Array.from({ length: BUSY_PRODUCERS }, () => createProducer({ ...client, compression: "none" }));
  const records = Array.from({ length: 100 }, () => ({ topic: TOPIC, value: VALUE }));
  const consumer = createConsumer({ ...client, groupId: "busy", offsetReset: "earliest" });
  await consumer.subscribe([TOPIC]);
  let consumed = 0;
  void (async () => {
    for (;;) {
      const { length } = await consumer.poll(1_000);
      consumed += length;
    }
  })();
  for (;;) {
    let [isOver, produced] = [false, 0];
    process.send!({});
    await once(process, "message");
    process.once("message", () => (isOver = true));
    consumed = 0;
    await Promise.all(
      producers.map(async (producer) => {
        while (!isOver) {
          await producer.send(records);
          produced += records.length;
        }
      }),
    );
    process.send!({ produced: produced * VALUE.length, consumed: consumed * VALUE.length });
    await once(process, "message");
  }
}

async function isolation(client: ClientOptions, quiet: Producer): Promise<void> {
  // Clients are elsewhere in reality, so the busy one gets only the time that the servers leave.
  const args = ["--idle", "0", process.execPath, ...process.execArgv, __filename, "--busy"];
  const child = start("chrt", args, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
  const ended = once(child, "exit").then(() => Promise.reject(new Error("the busy tenant's clients failed")));
  ended.catch(() => undefined);
  const ask = async (message: object) => {
    child.send(message);
    return (await Promise.race([once(child, "message"), ended]))[0] as { produced: number; consumed: number };
  };
  await ask(userOf(client, "busy"));
  const p99 = { alone: new Map<number, number>(), beside: new Map<number, number>() };
  const rates = { produced: [] as number[], consumed: [] as number[] };
  // Round 0 warms the processes up.
  for (let round = 0; round <= Number(options.rounds); round++) {
    const alone = await latencies(quiet);
    const startedMs = performance.now();
    child.send({});
    await latencies(quiet, SETTLE_MS);
    const beside = await latencies(quiet);
    const bytes = await ask({});
    const seconds = (performance.now() - startedMs) / 1000;
    await ask({});
    await delay(500);
    if (round === 0) continue;
    p99.alone.set(round, alone.p99);
    p99.beside.set(round, beside.p99);
    for (const key of ["produced", "consumed"] as const) rates[key].push(bytes[key] / 1e6 / seconds);
  }
  child.kill();
  const shown = (values: Iterable<number>) => median([...values]).toFixed(2);
  const ratio = ratioOf(p99.beside, p99.alone)!;
  console.log(
    `busy tenant, limited to ${options.rate} MB/s: ${shown(rates.produced)} MB/s produced, ` +
      `${shown(rates.consumed)} MB/s consumed, including what it had saved up`,
  );
  console.log(`other tenant's p99: ${shown(p99.alone.values())} ms alone, ${shown(p99.beside.values())} ms beside it`);
  console.log(
    `ratio ${ratio.median.toFixed(2)} (${ratio.low.toFixed(2)} to ${ratio.high.toFixed(2)}); ` +
      `wanted: ≤ 2, ${ratio.median <= 2 ? "met" : "NOT MET"}\n`,
  );
}

async function gatewayFigures(pid: number, quiet: Producer) {
  const atStart = cpuSeconds(pid);
  await delay(MEASURED_MS);
  const afterIdling = cpuSeconds(pid);
  const { p50, p99, count } = await latencies(quiet);
  return {
    "memory MB": Math.round(anonymousMb(pid)),
    "idle CPU %": Number(((100_000 * (afterIdling - atStart)) / MEASURED_MS).toFixed(1)),
    "CPU µs/request": Math.round((1e6 * (cpuSeconds(pid) - afterIdling)) / count),
    "p50 ms": Number(p50.toFixed(2)),
    "p99 ms": Number(p99.toFixed(2)),
  };
}

async function main(): Promise<void> {
  const services = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];
  const cluster = await startLocalCluster({ args: ["--secure", "--split", "--advertise", "ports", ...services] });
  endChildrenOnExit(() => void cluster.stop());
  try {
    const properties = readFileSync(join(cluster.data, "security/admin/client.properties"), "utf8");
    const client = { ...(await optionsFromProperties(properties)), bootstrap: cluster.bootstrap };
    await using admin = createAdmin(client);
    await createTenants(admin, ["quiet", "busy"], Number(options.rate) * 1e6);
    await using quiet = createProducer({ ...userOf(client, "quiet"), lingerMs: 0 });
    await isolation(client, quiet);

    const pid = pidOfRole(cluster.data, "gateway-301");
    const names = Array.from({ length: Number(options.tenants) }, (_, i) => `team${i}`);
    const figures: Record<string, object> = { "2 tenants": await gatewayFigures(pid, quiet) };
    await createTenants(admin, names, 1e6);
    figures[`${names.length} more`] = await gatewayFigures(pid, quiet);
    const users = names.map((name) => createAdmin(userOf(client, name)));
    await inBatches(users, (user) => user.listTopics());
    figures["all connected"] = await gatewayFigures(pid, quiet);
    console.log(`the gateway, with ${REQUESTS_PER_SECOND} Produce requests a second of one tenant:`);
    console.table(figures);
    await inBatches(users, (user) => user.close());
  } finally {
    await cluster.stop();
  }
}

(options.busy ? beBusy() : main()).then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
