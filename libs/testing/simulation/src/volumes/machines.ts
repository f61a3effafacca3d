import { type NodeId, SeededRandom } from "@moldau/base";
import { OPERATING_SYSTEMS } from "@moldau/disk";
import { Admin } from "../clients/admin";
import { KafkaPorts } from "../network/kafka-ports";
import { Network } from "../network/network";
import { type NodeRole, SimulatedNode } from "../node/simulated-node";
import { Violation } from "../recovery/model";
import type { Reachable } from "../recovery/requests";
import { SIMULATION } from "../time/virtual-time";
import { Trace } from "../trace";
import { Breach } from "./model";
import type { VolumesPlan } from "./volumes-plan";

const COORDINATOR = 101;
const FIRST_CLIENT = 901;
const TIMEOUT_MS = 60_000;
/** A supervisor such as Kubernetes restarts a node whatever its exit status was. */
const RESTART_MS = 2_000;
/** How a node rejects another cluster or history, or an empty directory. */
const REFUSALS = ["RegistrationRefused", "DataDirectoryError", "StorageError"];

/** The nodes of a run, with a supervisor that restarts those that exit. */
export class Machines implements Reachable {
  readonly nodes: ReadonlyMap<NodeId, SimulatedNode>;
  readonly trace = new Trace();
  readonly random: SeededRandom;
  admin: Admin;
  /** The first exit of a node that was not a refusal. */
  failure: Breach | undefined;
  readonly #network: Network;
  #nextClient = FIRST_CLIENT;

  constructor(
    readonly plan: VolumesPlan,
    readonly site: Reachable["site"],
  ) {
    this.random = new SeededRandom(plan.seed ^ 0x428a2f98);
    this.#network = new Network(site.time, this.random, this.trace);
    const nodes = [
      ...plan.controllers.map((nodeId) => this.#createNode(nodeId, "controller")),
      ...plan.brokers.map((nodeId) => this.#createNode(nodeId, "broker")),
      this.#createNode(COORDINATOR, "coordinator"),
    ];
    this.nodes = new Map(nodes.map((node) => [node.nodeId, node]));
    this.admin = this.#createAdmin();
  }

  get isReady(): boolean {
    return [...this.nodes.values()].every(({ isReady }) => isReady);
  }

  /** A client follows the metadata like a node, so it stays with the first history that it sees. */
  restartClient(): void {
    this.admin.client.kill();
    this.admin = this.#createAdmin();
  }

  async stop(nodes: readonly SimulatedNode[]): Promise<void> {
    const isClean = this.random.chance(0.3);
    if (isClean) {
      const processes = nodes.map(({ process }) => process);
      for (const node of nodes) node.stop(() => undefined);
      await this.until("the stop", () => processes.every((process) => !process?.alive));
    }
    // The supervisor may have restarted a node meanwhile.
    for (const node of nodes) node.crash("process");
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.site.time.after(ms, resolve, SIMULATION));
  }

  async until<T>(what: string, attempt: () => Promise<T | undefined | false> | T | undefined | false): Promise<T> {
    const { time } = this.site;
    for (const endMs = time.nowMs + TIMEOUT_MS; time.nowMs < endMs; await this.sleep(100)) {
      const result = await Promise.resolve(attempt()).catch(() => undefined);
      if (result !== undefined && result !== false) return result;
      if (this.failure) throw this.failure;
    }
    const waiting = [...this.nodes.values()].flatMap(({ nodeId, notReady }) =>
      notReady.map((why) => `${nodeId}: ${why}`),
    );
    throw new Violation("unavailable", `timed out: ${what}; ${waiting.join("; ")}`);
  }

  #createAdmin(): Admin {
    const { random } = this;
    const place = { nodeId: this.#nextClient++, voters: this.plan.controllers, time: this.site.time };
    const admin = new Admin({ ...place, network: this.#network, random, record() {}, violation() {} });
    admin.client.run(() => Promise.resolve());
    return admin;
  }

  #createNode(nodeId: NodeId, role: NodeRole): SimulatedNode {
    const { seed, controllers: voters, config } = this.plan;
    const settings = {
      "node.id": String(nodeId),
      "process.roles": role,
      listeners: `RPC://sim:${19_000 + nodeId}`,
      "controller.quorum.voters": voters.map((id) => `${id}@sim:${19_000 + id}`).join(),
      "log.dirs": "/data",
      ...config,
    };
    const system = OPERATING_SYSTEMS[seed % OPERATING_SYSTEMS.length]!;
    const spec = { nodeId, role, voters, system, bootstrapPort: undefined, config: new Map(Object.entries(settings)) };
    return new SimulatedNode(spec, {
      time: this.site.time,
      network: this.#network,
      random: this.random,
      ports: new KafkaPorts(this.#network),
      roleOf: () => undefined,
      onLog: (_, { level, message, fields }) => {
        if (level !== "debug") this.site.note(`${role} ${nodeId} ${level} ${message} ${JSON.stringify(fields)}`);
      },
      onFatal: (node, error) => void this.#supervise(node, error),
    });
  }

  async #supervise(node: SimulatedNode, error: Error): Promise<void> {
    const { process, role, nodeId } = node;
    this.site.note(`${role} ${nodeId} exits: ${error.message}`);
    if (!REFUSALS.includes(error.name)) this.failure ??= new Breach("gave-up", `${role} ${nodeId}: ${error.stack}`);
    await this.sleep(1);
    if (node.process !== process) return;
    node.crash("process");
    await this.sleep(RESTART_MS);
    node.start();
  }
}
