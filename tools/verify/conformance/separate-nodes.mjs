// A cluster of `moldau server` processes. Unlike with `moldau up`, a node that stops is not started again.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { holdsWithin } from "@moldau/e2e-support";
import { moldau } from "./cluster.mjs";
import { assert } from "./harness.mjs";

const START_MS = 120_000;
const COORDINATOR_ID = 4;

/** Node 1 is the controller and a broker; further brokers and the coordinator follow. Uses 60 ports from `port` on. */
export class SeparateNodes {
  #children = new Map();
  #killAll = () => this.#children.forEach((child) => child.kill("SIGKILL"));

  constructor({ dir, port, brokers }) {
    Object.assign(this, { dir, port, brokers, shape: { replicationFactor: brokers } });
  }

  async start() {
    mkdirSync(this.dir, { recursive: true });
    process.on("exit", this.#killAll);
    const rpc = (id) => `listeners=RPC://127.0.0.1:${this.port + id}`;
    const broker = (id) =>
      this.#start(id, id === 1 ? "controller,broker" : "broker", rpc(id), `log.dirs=${join(this.dir, String(id))}`);
    await Promise.all([
      ...Array.from({ length: this.brokers }, (_, i) => broker(1 + i)),
      this.#start(COORDINATOR_ID, "coordinator", rpc(COORDINATOR_ID), "group.initial.rebalance.delay.ms=0"),
    ]);
  }

  /** Gateways have the ids 10 and 20, which are also the distances of their ports. */
  addressOf(id) {
    return `127.0.0.1:${this.port + id}`;
  }

  startGateway(id) {
    const offsets = [`offsets.topic.replication.factor=${this.brokers}`, "offsets.topic.num.partitions=2"];
    return this.#start(
      id,
      "gateway",
      `listeners=PLAINTEXT://${this.addressOf(id)}`,
      "moldau.advertise=ports",
      ...offsets,
    );
  }

  /** Stops a node with SIGTERM, if it runs. */
  async stopNode(id) {
    const child = this.#children.get(id);
    if (child === undefined) return;
    child.kill("SIGTERM");
    const [status] = await once(child, "exit");
    assert(status === 0, `node ${id} exited with status ${status}`);
  }

  async kill() {
    const exits = [...this.#children.values()].map((child) => once(child, "exit"));
    this.#killAll();
    await Promise.all(exits);
    process.off("exit", this.#killAll);
  }

  async #start(id, roles, ...settings) {
    const admin = `127.0.0.1:${this.port + 30 + id}`;
    const options = [
      `node.id=${id}`,
      `process.roles=${roles}`,
      `controller.quorum.voters=1@127.0.0.1:${this.port + 1}`,
      `moldau.admin.listener=${admin}`,
      `moldau.log.file=${join(this.dir, `${id}.log`)}`,
      ...settings,
    ];
    const child = spawn(process.execPath, [moldau, "server", ...options.flatMap((option) => ["-o", option])], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    let errors = "";
    child.stderr.on("data", (data) => (errors = `${errors}${data}`.slice(-2000)));
    this.#children.set(id, child);
    child.on("exit", () => this.#children.delete(id));
    const isReady = async () => (await fetch(`http://${admin}/readyz`).catch(() => undefined))?.ok;
    const isInTime = await holdsWithin(() => !this.#children.has(id) || isReady(), START_MS);
    if (!isInTime || !this.#children.has(id)) {
      // The directory is removed after the run, so the message carries the evidence.
      const log = await readFile(join(this.dir, `${id}.log`), "utf8").catch(() => "");
      throw new Error(
        `node ${id} did not start (exit: ${child.exitCode ?? child.signalCode}): ${errors}${log.slice(-2000)}`,
      );
    }
  }
}
