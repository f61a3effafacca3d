import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, until } from "@moldau/e2e-support";
import { Kafka, logLevel } from "kafkajs";

// Real processes of one machine from one file.

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");
const ids = [1, 1_001];
let port: number;
let directory: string;
let machine: ChildProcess | undefined;

// The second process listens 100 above each port of the first.
beforeAll(async () => (port = await freePort([100, 1_000, 1_100, 2_000, 2_100])));
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-machine-"))));
afterEach(async () => {
  await stop();
  rmSync(directory, { recursive: true, force: true });
});

async function stop(): Promise<number | null> {
  const child = machine;
  machine = undefined;
  if (child === undefined || child.exitCode !== null) return child?.exitCode ?? null;
  const ended = new Promise<number | null>((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  return ended;
}

async function start(processes: string, more = ""): Promise<string> {
  const file = join(directory, "node.properties");
  writeFileSync(
    file,
    `node.id=1
process.roles=controller,broker,coordinator,gateway
listeners=PLAINTEXT://127.0.0.1:${port},RPC://127.0.0.1:${port + 1_000}
controller.quorum.voters=1@127.0.0.1:${port + 1_000}
log.dirs=${directory}/data
moldau.admin.listener=127.0.0.1:${port + 2_000}
${more}`,
  );
  const child = spawn(process.execPath, [moldau, "server", "--config", file, "--processes", processes], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  machine = child;
  let said = "";
  child.stderr.on("data", (chunk) => (said += String(chunk)));
  await until(
    () => `the server is ready or exits: ${said}`,
    async () => {
      const ready = await Promise.all(
        ids.map((_, i) => fetch(`http://127.0.0.1:${port + 2_000 + 100 * i}/readyz`).catch(() => undefined)),
      );
      return ready.every((answer) => answer?.ok) || child.exitCode !== null;
    },
  );
  return said;
}

it("a secured node that is a whole cluster admits its own further processes", async () => {
  const said = await start("2", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n");
  expect(said).toContain("the connections to other roles use certificates");
  expect(await stop()).toBe(0);
}, 60_000);

it("runs several nodes from one file, and finds them again", async () => {
  const kafka = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING });
  const nodes = async () => {
    const admin = kafka.admin();
    await admin.connect();
    const { brokers } = await admin.describeCluster();
    await admin.disconnect();
    return brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
  };
  await start("2");
  expect(await nodes()).toEqual(ids);
  expect(await stop()).toBe(0);
  // Without the second node its replicas would be missing.
  expect(await start("1")).toMatch(/2 nodes of this machine have data; move the replicas of node 1001 away/);
  await start("2");
  expect(await nodes()).toEqual(ids);
}, 120_000);
