// A local cluster for the conformance run and the benchmark, started with `moldau up`.
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { launcher, startLocalCluster, until } from "../../support/cluster/index.ts";
import { Skip } from "./harness.mjs";

export const moldau = launcher;

export const shapes = {
  one: { title: "one process", args: [], replicationFactor: 1 },
  split: {
    title: "split: 1 controller, 3 brokers, 2 coordinators, 2 gateways",
    args: ["--split", "--brokers", "3", "--coordinators", "2", "--gateways", "2"],
    replicationFactor: 3,
  },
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
    this.local = await startLocalCluster({ data, port, adminPort, args: [...this.shape.args, ...this.options] });
    this.process = this.local.program.child;
    this.bootstrap = this.local.bootstrap.join();
    this.admin = this.local.adminUrl;
    return this.local.readyMs;
  }

  /** Stops the cluster cleanly; resolves with the time it took in milliseconds. */
  async stop() {
    if (!this.process || this.process.exitCode !== null) return 0;
    const started = performance.now();
    const code = await this.local.stop();
    if (code !== 0) throw new Error(`moldau up stopped with status ${code}`);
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
