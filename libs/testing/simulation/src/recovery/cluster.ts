import { SeededRandom } from "@moldau/base";
import { OPERATING_SYSTEMS } from "@moldau/disk";
import type { MemoryDisk } from "@moldau/memory-disk";
import { enforcesConditions } from "@moldau/object-store";
import { createBrokerRole } from "@moldau/roles-broker";
import { createControllerRole } from "@moldau/roles-controller";
import { Admin } from "../clients/admin";
import { KafkaPorts } from "../network/kafka-ports";
import { Network } from "../network/network";
import { type NodeRole, SimulatedNode } from "../node/simulated-node";
import type { SimulatedStore } from "../tiering/simulated-store";
import { SIMULATION, type VirtualTime } from "../time/virtual-time";
import type { Trace } from "../trace";
import { Violation } from "./model";

/** What the clusters of one run share. */
export interface Site {
  readonly seed: number;
  readonly time: VirtualTime;
  readonly trace: Trace;
  readonly store: SimulatedStore;
  readonly brokers: readonly number[];
  readonly controllers: readonly number[];
  readonly config: Readonly<Record<string, string>>;
  /** Whether segments, intervals and compaction have their default settings. */
  readonly hasDefaults: boolean;
  readonly segmentsPerPage: number;
  note(line: string): void;
}

/** By node id. */
export type Disks = ReadonlyMap<number, MemoryDisk>;

/** Copies the disks at one instant. */
export function copyOf(disks: Disks, kind: "backup" | "snapshot"): Disks {
  return new Map([...disks].map(([nodeId, disk]) => [nodeId, disk.copy(kind)]));
}

const COORDINATOR = 101;
const CLIENT = 901;
/** Longer than the interval at which a controller checks the bucket. */
const TIMEOUT_MS = 150_000;

/** One life of a cluster, from its start to its stop, with a network of its own. */
export class Cluster {
  readonly admin: Admin;
  /** Why a node has given up. */
  failure: Error | undefined;
  readonly #nodes: SimulatedNode[];
  readonly #network: Network;

  constructor(
    readonly site: Site,
    { disks, config }: { disks?: Disks; config?: Record<string, string> } = {},
  ) {
    const { seed, time, trace, store, controllers: voters, segmentsPerPage } = site;
    const random = new SeededRandom(seed ^ time.steps);
    const network = (this.#network = new Network(time, random, trace));
    const objects = store.connect();
    const roles = {
      controller: createControllerRole({ openStore: async () => objects }),
      broker: createBrokerRole({
        sizes: { chunkBytes: 200, segmentsPerPage, requestTimeoutMs: 60_000 },
        openStore: async () => ({ objects, enforcesConditions: (options) => enforcesConditions(objects, options) }),
      }),
    };
    const nodeOf = (role: NodeRole) => (nodeId: number) => {
      const settings = {
        "node.id": String(nodeId),
        "process.roles": role,
        listeners: `RPC://sim:${19_000 + nodeId}`,
        "controller.quorum.voters": voters.map((id) => `${id}@sim:${19_000 + id}`).join(),
        "log.dirs": "/data",
        ...site.config,
        ...config,
      };
      const system = OPERATING_SYSTEMS[seed % OPERATING_SYSTEMS.length]!;
      const spec = {
        nodeId,
        role,
        voters,
        system,
        bootstrapPort: undefined,
        config: new Map(Object.entries(settings)),
      };
      return new SimulatedNode(spec, {
        time,
        network,
        random,
        ports: new KafkaPorts(network),
        roleOf: () => (role === "controller" || role === "broker" ? roles[role] : undefined),
        onLog: (_, { level, message, fields }) => {
          if (level !== "debug") site.note(`${role} ${nodeId} ${level} ${message} ${JSON.stringify(fields)}`);
        },
        onFatal: (_, error) => void (this.failure ??= error),
      });
    };
    this.#nodes = [
      ...voters.map(nodeOf("controller")),
      ...site.brokers.map(nodeOf("broker")),
      nodeOf("coordinator")(COORDINATOR),
    ];
    for (const node of this.#nodes) {
      node.disk = disks?.get(node.nodeId)?.crash("process") ?? node.disk;
      node.start();
    }
    this.admin = new Admin({ nodeId: CLIENT, voters, time, network, random, record() {}, violation() {} });
    this.admin.client.run(() => Promise.resolve());
  }

  get isReady(): boolean {
    return this.#nodes.every(({ isReady }) => isReady);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.site.time.after(ms, resolve, SIMULATION));
  }

  /** The first result that is neither undefined nor false. */
  async until<T>(what: string, attempt: () => Promise<T | undefined | false> | T | undefined | false): Promise<T> {
    const { time } = this.site;
    for (
      const beganMs = time.nowMs;
      time.nowMs < beganMs + TIMEOUT_MS;
      await this.sleep(20 + (time.nowMs - beganMs) / 5)
    ) {
      const result = await attempt();
      if (result !== undefined && result !== false) return result;
      if (this.failure) throw new Violation("unavailable", `a node gave up: ${this.failure.stack}`);
    }
    throw new Violation("unavailable", `timed out: ${what}`);
  }

  /** Keeps the coordinator from reaching the leader of a topic for a while. */
  delayMarkers(topic: string, ms: number): void {
    const { leader } = this.admin.client.imageOf({ topic, partition: 0 })!.image;
    this.#network.cut(COORDINATOR, leader);
    void this.sleep(ms).then(() => this.#network.mend(COORDINATOR, leader));
  }

  /** Stops the brokers one after another, or all at once. */
  async stop({ isRolling }: { isRolling: boolean }): Promise<Disks> {
    for (const role of ["coordinator", "broker", "controller"]) {
      const stopping: Promise<void>[] = [];
      for (const node of this.#nodes.filter((each) => each.role === role)) {
        stopping.push(new Promise((resolve) => node.stop(resolve)));
        if (isRolling) await stopping.at(-1);
      }
      await Promise.all(stopping);
    }
    return this.kill();
  }

  get disks(): Disks {
    return new Map(this.#nodes.map(({ nodeId, disk }) => [nodeId, disk]));
  }

  async kill(): Promise<Disks> {
    for (const node of this.#nodes) node.crash("process");
    this.admin.client.kill();
    // Requests that are on their way to the store take effect.
    await this.sleep(50);
    return this.disks;
  }
}
