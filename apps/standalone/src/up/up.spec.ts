import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import type { AddressInfo, Server } from "node:net";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { eventually, until } from "@moldau/e2e-support";

// `moldau up` as users run it, with real processes.

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");
const started: Up[] = [];
let dir: string;

beforeEach(() => (dir = mkdtempSync(join(tmpdir(), "moldau-up-"))));
afterEach(async () => {
  await Promise.all(started.splice(0).map((up) => up.end()));
  rmSync(dir, { recursive: true, force: true });
});

class Up {
  stdout = "";
  stderr = "";
  readonly exit: Promise<number | null>;
  private readonly child: ChildProcess;

  constructor(...args: string[]) {
    this.child = spawn(
      process.execPath,
      [moldau, "up", "--port", "0", "--admin-port", "0", "--data", join(dir, "data"), ...args],
      {
        stdio: ["ignore", "pipe", "pipe"],
      },
    );
    this.child.stdout!.on("data", (data) => (this.stdout += String(data)));
    this.child.stderr!.on("data", (data) => (this.stderr += String(data)));
    this.exit = new Promise((resolve) => this.child.on("close", (code) => resolve(code)));
    started.push(this);
  }

  async ready(): Promise<{ bootstrap: string[]; admin: string }> {
    return until(
      () => `the cluster is ready: ${this.stdout}${this.stderr}`,
      () => {
        const line = /^moldau ready: bootstrap=(\S+) admin=(\S+)$/m.exec(this.stdout);
        if (!line && this.child.exitCode !== null) throw new Error(`not ready: ${this.stdout}${this.stderr}`);
        return line !== null && { bootstrap: line[1]!.split(","), admin: line[2]! };
      },
    );
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  async end(): Promise<void> {
    if (this.child.exitCode === null) this.child.kill("SIGTERM");
    await this.exit;
  }
}

async function roundTrip(bootstrap: string[], topic: string, value: string): Promise<void> {
  const kafka = new Kafka({
    brokers: bootstrap,
    logLevel: logLevel.NOTHING,
    retry: { retries: 20, initialRetryTime: 100, maxRetryTime: 500 },
  });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value }] });
  await producer.disconnect();
}

async function offsets(bootstrap: string[], topic: string): Promise<number> {
  const admin = new Kafka({ brokers: bootstrap, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  try {
    return (await admin.fetchTopicOffsets(topic)).reduce((sum, { high }) => sum + Number(high), 0);
  } finally {
    await admin.disconnect();
  }
}

/** Separate roles listen about 10,000 above `--port`, which must be below the ports that the system gives to clients. */
function listenOnLowPort(port = 6_400): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer().listen(port, "127.0.0.1");
    server.once("listening", () => resolve(server));
    server.once("error", (error) => (port < 6_500 ? resolve(listenOnLowPort(port + 1)) : reject(error)));
  });
}

it("says that custom security settings leave out the HTTP services, and still starts", async () => {
  const up = new Up("-o", "listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-256");
  await up.ready();
  await up.end();
  expect(up.stderr).toMatch(/^note: some HTTP services .* custom security settings; run each with --command-config/m);
  expect(up.stderr).not.toMatch(/^http: /m);
}, 60_000);

it("prints when it is ready, serves, stops with status 0 on SIGTERM, and keeps its data", async () => {
  const first = new Up();
  const { bootstrap, admin } = await first.ready();
  expect((await fetch(`${admin}/readyz`)).status).toBe(200);
  const [, registry, rest] = /^http: registry=(\S+) rest=(\S+)$/m.exec(first.stderr)!;
  const get = async (url: string): Promise<unknown> => (await fetch(url)).json();
  expect(await get(`${rest}/topics`)).toEqual([]);
  expect(await get(`${registry}/subjects`)).toEqual([]);
  expect(await get(`${rest}/topics`)).toContain("_schemas");
  await roundTrip(bootstrap, "kept", "one");
  expect(await (await fetch(`${admin}/metrics`)).text()).toContain(
    'kafka_server_brokertopicmetrics_messagesin_total{topic="kept"} 1',
  );
  first.signal("SIGTERM");
  expect(await first.exit).toBe(0);
  expect(first.stdout.trim().split("\n")).toHaveLength(1);

  const second = new Up();
  expect(await offsets((await second.ready()).bootstrap, "kept")).toBe(1);
});

it("runs each role in its own process, restarts a killed one, and loses no data", async () => {
  const logs = ["-o", "moldau.log.file.max.bytes=1000", "-o", "moldau.log.file.max.count=2"];
  const up = new Up("--split", "--brokers", "2", "--gateways", "2", "--coordinators", "2", ...logs);
  const { bootstrap, admin } = await up.ready();
  expect(bootstrap).toHaveLength(2);
  const run = join(dir, "data/run");
  const names = readdirSync(run).filter((file) => /-\d+\.pid$/.test(file));
  expect(names.sort()).toEqual(
    ["broker-1", "broker-2", "controller-201", "coordinator-101", "coordinator-102", "gateway-301", "gateway-302"].map(
      (name) => `${name}.pid`,
    ),
  );
  await roundTrip(bootstrap, "split", "one");
  const pidOf = (name: string) => Number(readFileSync(join(run, `${name}.pid`), "utf8"));
  for (const name of ["broker-1", "broker-2"]) {
    const before = pidOf(name);
    process.kill(before, "SIGKILL");
    // The file is missing until the restart.
    await eventually(() => expect(pidOf(name)).not.toBe(before));
    await until(
      () => `${name} is back: ${up.stderr}`,
      async () => (await fetch(`${admin}/readyz`)).ok,
    );
  }
  await roundTrip(bootstrap, "split", "two");
  expect(await offsets(bootstrap, "split")).toBe(2);
  expect(await (await fetch(`${admin}/metrics`)).text()).toMatch(/role="gateway",node="301"/);
  up.signal("SIGINT");
  expect(await up.exit).toBe(0);
  expect(readdirSync(run).filter((file) => file.endsWith(".pid"))).toEqual([]);
  const ofBroker = readdirSync(join(dir, "data/log")).filter((file) => file.startsWith("broker-1."));
  expect(ofBroker.sort()).toEqual(["broker-1.log", "broker-1.log.1"]);
  expect(readFileSync(join(dir, "data/log/broker-1.log"), "utf8")).toMatch(/"msg":"stopped"}\n$/);
}, 60_000);

it("runs a broker for each processor core with --brokers auto", async () => {
  const up = new Up("--brokers", "auto");
  const { bootstrap } = await up.ready();
  expect(bootstrap).toHaveLength(availableParallelism());
  await roundTrip(bootstrap, "spread", "one");
  up.signal("SIGTERM");
  expect(await up.exit).toBe(0);
}, 60_000);

it("starts even if the pid of a killed cluster now belongs to another process", async () => {
  const run = join(dir, "data/run");
  mkdirSync(run, { recursive: true });
  for (const name of ["up", "broker-7"]) writeFileSync(join(run, `${name}.pid`), `${process.pid}\n`);
  await new Up().ready();
  expect(readdirSync(run).filter((file) => file.endsWith(".pid"))).toEqual(["up.pid"]);
  expect(readFileSync(join(run, "up.pid"), "utf8")).not.toBe(`${process.pid}\n`);
});

describe("reports in one line, with status 2,", () => {
  const refusal = async (up: Up) => {
    expect(await up.exit).toBe(2);
    expect(up.stdout).toBe("");
    const lines = up.stderr.trim().split("\n");
    expect(lines).toHaveLength(1);
    return lines[0]!;
  };

  it("an unknown option", async () => {
    expect(await refusal(new Up("--broker", "3"))).toMatch(/unknown option '--broker'.*--brokers/);
  });

  it("an unknown key", async () => {
    expect(await refusal(new Up("-o", "num.partition=3"))).toMatch(/num\.partition.*num\.partitions/);
  });

  it("a quorum of two", async () => {
    expect(await refusal(new Up("--controllers", "2"))).toBe(
      "moldau: --controllers 2: a quorum has 1, 3 or 5 controllers",
    );
  });

  it("a port that is taken, for clients and for the admin", async () => {
    const squatter = await listenOnLowPort();
    const port = String((squatter.address() as AddressInfo).port);
    try {
      expect(await refusal(new Up("--admin-port", port))).toContain(`admin port 127.0.0.1:${port} is in use`);
      for (const mode of [[], ["--split"]]) {
        expect(await refusal(new Up("--port", port, ...mode))).toContain(`127.0.0.1:${port} is in use`);
      }
    } finally {
      squatter.close();
    }
  }, 60_000);

  it("a data directory that another cluster is using", async () => {
    const first = new Up();
    await first.ready();
    expect(await refusal(new Up())).toMatch(/is in use by the cluster of process \d+/);
  });

  it("a data directory that is a file", async () => {
    writeFileSync(join(dir, "data"), "");
    expect(await refusal(new Up())).toMatch(/cannot use .*data as the data directory/);
  });

  it("a broker's directory of another cluster, without changing its data", async () => {
    const first = new Up();
    await first.ready();
    first.signal("SIGTERM");
    await first.exit;
    const file = join(dir, "data/broker-1/meta.properties");
    const text = readFileSync(file, "utf8").replace(/cluster\.id=.*/, "cluster.id=AAAAAAAAAAAAAAAAAAAAAw");
    writeFileSync(file, text);
    expect(await refusal(new Up())).toMatch(/broker-1.*cluster/);
    expect(readFileSync(file, "utf8")).toBe(text);
  });
});
