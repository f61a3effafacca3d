// A cluster in virtual time for programs that use the real `moldau/client`. Their sockets end at the simulated gateway.
import { SeededRandom } from "@moldau/base";
import { KafkaPorts } from "./network/kafka-ports";
import { Network } from "./network/network";
import { replaceClientModules, type SocketOptions, VirtualSocket } from "./network/virtual-socket";
import { SimulatedProcess } from "./node/process";
import { type NodeRole, SimulatedNode } from "./node/simulated-node";
import { replaceGlobals } from "./time/virtual-globals";
import { type Owner, VirtualTime } from "./time/virtual-time";
import { Trace } from "./trace";

const PORT = 9001;
const NODE_IDS = { broker: 1, coordinator: 101, controller: 201, gateway: 301 } as const;
/** A standalone gateway opens a port for each broker above its own. */
const GATEWAY_PORTS = 1_000;
const FIRST_CLIENT = 901;

/** At most 100 brokers and 50 gateways. Without standalone gateways, each broker has its own. */
export interface ClusterSize {
  readonly controllers: number;
  readonly brokers: number;
  readonly gateways: number;
}

export class ClientCluster {
  readonly bootstrap: string[] = [`sim:${PORT}`];
  readonly time: VirtualTime = new VirtualTime();
  private readonly random: SeededRandom;
  readonly network: Network;
  private readonly ports: KafkaPorts;
  /** By node id. */
  readonly nodes: Map<number, SimulatedNode> = new Map();
  private readonly clients = new Map<Owner, SimulatedProcess>();
  /** What the network holds back, by sender. */
  private readonly held = new Map<Owner, (() => void)[]>();
  private readonly errors: unknown[] = [];

  /** `config` applies to all nodes. There is one coordinator. */
  constructor(
    seed: number,
    config: Readonly<Record<string, string>>,
    size: ClusterSize = { controllers: 1, brokers: 1, gateways: 0 },
  ) {
    const { time } = this;
    const random = (this.random = new SeededRandom(seed));
    const network = (this.network = new Network(time, random, new Trace()));
    const ports = (this.ports = new KafkaPorts(network));
    network.throughTheWire = false;
    const onFatal = (_node: SimulatedNode, error: Error): void => void this.errors.push(error);
    const environment = { time, network, ports, random, onFatal, roleOf: () => undefined, onLog() {} };
    const idsOf = (role: NodeRole) =>
      Array.from({ length: role === "coordinator" ? 1 : size[`${role}s`] }, (_, i) => NODE_IDS[role] + i);
    const voters = idsOf("controller");
    for (const role of ["controller", "broker", "coordinator", "gateway"] as const) {
      for (const [i, nodeId] of idsOf(role).entries()) {
        const isOwnGateway = role === "broker" && size.gateways === 0;
        const bootstrapPort = isOwnGateway ? PORT + i : role === "gateway" ? PORT + GATEWAY_PORTS * i : undefined;
        const own = {
          "node.id": String(nodeId),
          "process.roles": isOwnGateway ? "broker,gateway" : role,
          listeners: `${bootstrapPort ? `PLAINTEXT://sim:${bootstrapPort},` : ""}RPC://sim:${19_000 + nodeId}`,
          "controller.quorum.voters": voters.map((id) => `${id}@sim:${19_000 + id}`).join(),
          [role === "controller" ? "metadata.log.dir" : "log.dirs"]: "/data",
          "moldau.disk.reserve.bytes": "4096",
          ...(role === "gateway" && { "moldau.advertise": "ports" }),
        };
        const all = new Map(Object.entries({ ...own, ...config }));
        const spec = { nodeId, role, bootstrapPort, voters, system: "linux", config: all } as const;
        this.nodes.set(nodeId, new SimulatedNode(spec, environment));
      }
    }
  }

  /** Runs `main` in a client process when the cluster is ready. Rejects with the first error that any process does not handle. */
  async run<T>(main: () => Promise<T>, timeoutMs: number): Promise<T> {
    const { time, errors } = this;
    const restores = [
      replaceGlobals(time, this.random),
      replaceClientModules(time, this.random, (options) => this.connect(options)),
    ];
    const onEscaped = (error: unknown): void => void errors.push(error);
    process.on("unhandledRejection", onEscaped);
    try {
      const nodes = [...this.nodes.values()];
      for (const node of nodes) node.start();
      await time.run(timeoutMs, () => errors.length > 0 || nodes.every(({ isReady }) => isReady));
      const results: T[] = [];
      this.spawn(() => void main().then((result) => results.push(result), onEscaped));
      await time.run(timeoutMs, () => errors.length + results.length > 0);
      if (errors.length > 0) throw errors[0];
      if (results.length === 0) throw new Error(`the run did not end within ${timeoutMs} ms of virtual time`);
      return results[0]!;
    } finally {
      process.off("unhandledRejection", onEscaped);
      for (const restore of restores) restore();
    }
  }

  /** Starts a client process, which owns the timers and sockets that `main` and its callbacks create. */
  spawn(main: () => void): Owner {
    const process = new SimulatedProcess(FIRST_CLIENT + this.clients.size, 1);
    this.clients.set(process.owner, process);
    this.time.after(0, main, process.owner);
    return process.owner;
  }

  kill(owner: Owner): void {
    owner.alive = false;
    this.network.detach(this.clients.get(owner)!, false);
  }

  /** Delays everything that a client process sends, even on connections that it closes, until the returned function is called. */
  holdRequests(owner: Owner): () => void {
    if (!this.held.has(owner)) this.held.set(owner, []);
    return () => {
      const held = this.held.get(owner) ?? [];
      this.held.delete(owner);
      for (const arrive of held) arrive();
    };
  }

  /** Kills the process of a node, and starts it again. */
  restart(role: keyof typeof NODE_IDS, afterMs: number): void {
    const node = this.nodes.get(NODE_IDS[role])!;
    node.crash("process");
    this.time.after(afterMs, () => node.start());
  }

  private connect(options: SocketOptions): VirtualSocket {
    const owner = this.time.current;
    return new VirtualSocket(this.ports, this.clients.get(owner)!, options, {
      toServer: (arrive) => void (this.held.get(owner)?.push(arrive) ?? arrive()),
      toClient: (arrive) => arrive(),
    });
  }
}
