// A local cluster for the conformance run and the benchmark, started with `moldau up`.
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { launcher, startLocalCluster, until } from "../../support/cluster/index.ts";
import { Skip } from "./harness.mjs";

export const moldau = launcher;

/** Separate processes, each with a certificate for its own role only. Clients connect in plaintext, so every case can run. */
export function splitWithCertificates({ brokers, coordinators, gateways }) {
  const idsFrom = (first, count) => Array.from({ length: count }, (_, i) => `${first + i}`);
  return {
    title: `split with node certificates: 1 controller, ${brokers} brokers, ${coordinators} coordinators, ${gateways} gateways`,
    args: ["--split", "--brokers", `${brokers}`, "--coordinators", `${coordinators}`, "--gateways", `${gateways}`],
    replicationFactor: Math.min(3, brokers),
    certifiedNodes: {
      broker: idsFrom(1, brokers),
      coordinator: idsFrom(101, coordinators),
      controller: idsFrom(201, 1),
      gateway: idsFrom(301, gateways),
    },
  };
}

export const shapes = {
  one: { title: "one process", args: [], replicationFactor: 1 },
  split: {
    title: "split: 1 controller, 3 brokers, 2 coordinators, 2 gateways",
    args: ["--split", "--brokers", "3", "--coordinators", "2", "--gateways", "2"],
    replicationFactor: 3,
  },
  certificates: splitWithCertificates({ brokers: 3, coordinators: 2, gateways: 2 }),
};

/** A cluster that was started elsewhere, e.g. to repeat a case with Apache Kafka. */
export class RunningCluster {
  shape = { title: "a running cluster", args: [], replicationFactor: 1 };

  constructor(bootstrap) {
    this.bootstrap = bootstrap;
  }

  start() {
    return Promise.resolve(0);
  }

  stop() {
    return Promise.resolve(0);
  }

  crash() {
    return Promise.reject(new Skip("a cluster given with --bootstrap is not killed"));
  }

  remove() {}
}

export class Cluster {
  constructor(shape, { dir, port, adminPort, options = [] }) {
    Object.assign(this, { shape, dir, port, adminPort, options });
  }

  /** Starts the cluster; resolves when it serves clients, with the time it took in milliseconds. */
  async start() {
    mkdirSync(this.dir, { recursive: true });
    const { dir: data, port, adminPort } = this;
    const args = [...this.shape.args, ...(await this.#certificateArguments()), ...this.options];
    this.local = await startLocalCluster({ data, port, adminPort, args });
    this.process = this.local.program.child;
    this.bootstrap = this.local.bootstrap.join();
    this.admin = this.local.adminUrl;
    return this.local.readyMs;
  }

  /** Creates the certificates at the first start. */
  async #certificateArguments() {
    if (this.shape.certifiedNodes === undefined) return [];
    const folder = join(this.dir, "certificates");
    for (const [role, ids] of existsSync(folder) ? [] : Object.entries(this.shape.certifiedNodes))
      await promisify(execFile)(process.execPath, [moldau, "cert", "node", ...ids, "--roles", role, "--dir", folder]);
    return ["-o", `moldau.cluster.certificates=${folder}`];
  }

  /** Throws if a process has logged that the access table rejects one of its calls. A role that retries or ignores the failure would hide it. */
  #checkAccess() {
    if (this.shape.certifiedNodes === undefined) return;
    const folder = join(this.dir, "log");
    const lines = readdirSync(folder).flatMap((file) => readFileSync(join(folder, file), "utf8").split("\n"));
    const rejection = lines.find((line) => /but the caller's certificate|no role may call/.test(line));
    if (rejection !== undefined) throw new Error(`a call between roles was rejected: ${rejection}`);
  }

  /** Stops the cluster cleanly; resolves with the time it took in milliseconds. */
  async stop() {
    if (!this.process || this.process.exitCode !== null) return 0;
    const started = performance.now();
    const code = await this.local.stop();
    if (code !== 0) throw new Error(`moldau up stopped with status ${code}`);
    this.#checkAccess();
    return performance.now() - started;
  }

  /** Kills the single process of the cluster with kill -9, and starts it again with the same data. */
  async crash() {
    await this.local.stop("SIGKILL");
    await this.start();
  }

  /** Names of the processes of a split cluster. */
  roles() {
    return readdirSync(join(this.dir, "run"))
      .filter((file) => /^(controller|broker|coordinator|gateway)-\d+\.pid$/.test(file))
      .map((file) => file.replace(".pid", ""));
  }

  /** Kills the process of one role with kill -9, and waits until it and the cluster are ready again. */
  async kill(role) {
    const pid = Number(readFileSync(join(this.dir, "run", `${role}.pid`), "utf8"));
    process.kill(pid, "SIGKILL");
    await new Promise((resolve) => setTimeout(resolve, 1_200));
    const isReady = async () => (await fetch(`${this.admin}/readyz`).catch(() => undefined))?.ok;
    await until(`${role} is ready again after kill -9`, isReady, { timeoutMs: 30_000 });
  }

  remove() {
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/** Writes a record file (see drivers/driver-kit.mjs) and returns its records. */
export function writeRecords(file, records) {
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
  return records;
}
