// A cluster of `moldau server` processes. Unlike with `moldau up`, a node that stops is not started again.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { ServerNode } from "../../support/cluster/index.ts";
import { assert } from "./harness.mjs";

const COORDINATOR_ID = 4;

/** Node 1 is the controller and a broker; further brokers and the coordinator follow. Uses 60 ports from `port` on. */
export class SeparateNodes {
  #programs = new Map();

  /** With `isCombined`, each gateway shares its process with a further coordinator. */
  constructor({ dir, port, brokers, isCombined = false }) {
    Object.assign(this, { dir, port, brokers, isCombined, shape: { replicationFactor: brokers } });
  }

  async start() {
    mkdirSync(this.dir, { recursive: true });
    const rpc = (id) => `RPC://${this.addressOf(id)}`;
    const broker = (id) =>
      this.#start(id, id === 1 ? "controller,broker" : "broker", {
        listeners: rpc(id),
        "log.dirs": join(this.dir, String(id)),
      });
    await Promise.all([
      ...Array.from({ length: this.brokers }, (_, i) => broker(1 + i)),
      this.#start(COORDINATOR_ID, "coordinator", {
        listeners: rpc(COORDINATOR_ID),
        "group.initial.rebalance.delay.ms": 0,
      }),
    ]);
  }

  /** Gateways have the ids 10 and 20, which are also the distances of their ports. */
  addressOf(id) {
    return `127.0.0.1:${this.port + id}`;
  }

  startGateway(id) {
    const keys = {
      listeners: `PLAINTEXT://${this.addressOf(id)}`,
      "moldau.advertise": "ports",
      "offsets.topic.replication.factor": this.brokers,
      "offsets.topic.num.partitions": 2,
    };
    if (!this.isCombined) return this.#start(id, "gateway", keys);
    return this.#start(id, "coordinator,gateway", {
      ...keys,
      listeners: `${keys.listeners},RPC://${this.addressOf(id + 9)}`,
      // The default, the node id, would put the coordinator's port into the range of the other gateway.
      "moldau.node.port.offset": COORDINATOR_ID + id / 10,
    });
  }

  /** Stops a node with SIGTERM, if it runs. */
  async stopNode(id) {
    const program = this.#programs.get(id);
    if (program === undefined || program.exit !== undefined) return;
    assert((await program.stop()) === 0, `node ${id} ended with ${program.exit}`);
  }

  async kill() {
    await Promise.all([...this.#programs.values()].map((program) => program.stop("SIGKILL")));
  }

  async #start(id, roles, keys) {
    const config = {
      "node.id": id,
      "process.roles": roles,
      "controller.quorum.voters": `1@${this.addressOf(1)}`,
      "moldau.admin.listener": this.addressOf(30 + id),
      ...keys,
    };
    const node = new ServerNode({ name: `node ${id}`, config, file: join(this.dir, `${id}.properties`) });
    this.#programs.set(id, node.program);
    await node.untilReady();
  }
}
