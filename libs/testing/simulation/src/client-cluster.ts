// A small cluster in virtual time for programs that use the real `moldau/client`. Their sockets end at the simulated gateway.
import crypto from "node:crypto";
import { EventEmitter } from "node:events";
import net from "node:net";
import timers from "node:timers/promises";
import { SeededRandom } from "@moldau/base";
import { KafkaPorts, type KafkaSocket } from "./network/kafka-ports";
import { Network } from "./network/network";
import { SimulatedProcess } from "./node/process";
import { type NodeRole, SimulatedNode } from "./node/simulated-node";
import { replaceGlobals } from "./time/virtual-globals";
import { type Owner, VirtualTime } from "./time/virtual-time";
import { Trace } from "./trace";

const PORT = 9001;
const NODE_IDS = { broker: 1, coordinator: 101, controller: 201 } as const;
const FIRST_CLIENT = 901;
/** Without a cost, a loop that polls the clock would never end. */
const ITERATION_MS = 0.2;

interface SocketOptions {
  readonly port: number;
  readonly onread: { buffer(): Uint8Array; callback(bytes: number): boolean };
}

/** The part of `net.Socket` that the client uses. */
class VirtualSocket extends EventEmitter {
  private connection: KafkaSocket | undefined;
  private unsent = Buffer.alloc(0);

  constructor(
    ports: KafkaPorts,
    process: SimulatedProcess,
    { port, onread }: SocketOptions,
    private readonly transmit: (arrive: () => void) => void,
  ) {
    super();
    const onResponse = (frame: Uint8Array): void => {
      const bytes = Buffer.concat([Buffer.alloc(4), frame]);
      bytes.writeInt32BE(frame.length);
      for (let at = 0; at < bytes.length && this.connection;) {
        const count = bytes.copy(onread.buffer(), 0, at);
        at += count;
        onread.callback(count);
      }
    };
    this.connection = ports.connect(port, { process, onResponse, onClose: () => this.emit("close") });
    setTimeout(() => this.emit(this.connection ? "connect" : "close"));
  }

  write(chunk: Uint8Array, written?: () => void): void {
    this.unsent = Buffer.concat([this.unsent, chunk]);
    if (this.unsent.length < 4 || this.unsent.length < 4 + this.unsent.readInt32BE()) return;
    const { connection, unsent } = this;
    this.transmit(() => connection?.request(unsent.subarray(4)));
    this.unsent = Buffer.alloc(0);
    written?.();
  }

  destroy(): void {
    const { connection } = this;
    this.transmit(() => connection?.hangUp());
    this.connection = undefined;
  }

  setKeepAlive(): void {}
  cork(): void {}
  uncork(): void {}
}

function replace(module: object, replacements: Record<string, unknown>): () => void {
  const before = Object.entries(module).filter(([name]) => name in replacements);
  Object.assign(module, replacements);
  return () => void Object.assign(module, Object.fromEntries(before));
}

export class ClientCluster {
  readonly bootstrap: string[] = [`sim:${PORT}`];
  readonly time: VirtualTime = new VirtualTime();
  private readonly random: SeededRandom;
  private readonly network: Network;
  private readonly ports: KafkaPorts;
  private readonly nodes = new Map<NodeRole, SimulatedNode>();
  private readonly clients = new Map<Owner, SimulatedProcess>();
  /** What the network holds back, by sender. */
  private readonly held = new Map<Owner, (() => void)[]>();
  private readonly errors: unknown[] = [];

  /** `config` applies to all nodes: one controller, one coordinator, and one broker with its gateway. */
  constructor(seed: number, config: Readonly<Record<string, string>>) {
    const { time } = this;
    const random = (this.random = new SeededRandom(seed));
    const network = (this.network = new Network(time, random, new Trace()));
    const ports = (this.ports = new KafkaPorts(network));
    network.throughTheWire = false;
    const onFatal = (_node: SimulatedNode, error: Error): void => void this.errors.push(error);
    const environment = { time, network, ports, random, onFatal, roleOf: () => undefined, onLog() {} };
    for (const role of ["controller", "broker", "coordinator"] as const) {
      const nodeId = NODE_IDS[role];
      const isBroker = role === "broker";
      const own = {
        "node.id": String(nodeId),
        "process.roles": isBroker ? "broker,gateway" : role,
        listeners: `${isBroker ? `PLAINTEXT://sim:${PORT},` : ""}RPC://sim:${19_000 + nodeId}`,
        "controller.quorum.voters": `${NODE_IDS.controller}@sim:${19_000 + NODE_IDS.controller}`,
        [role === "controller" ? "metadata.log.dir" : "log.dirs"]: "/data",
        "moldau.disk.reserve.bytes": "4096",
      };
      const spec = { nodeId, role, bootstrapPort: isBroker ? PORT : undefined, voters: [NODE_IDS.controller] };
      const all = new Map(Object.entries({ ...own, ...config }));
      this.nodes.set(role, new SimulatedNode({ ...spec, system: "linux", config: all }, environment));
    }
  }

  /** Runs `main` in a client process when the cluster is ready. Rejects with the first error that any process does not handle. */
  async run<T>(main: () => Promise<T>, timeoutMs: number): Promise<T> {
    const { time, errors } = this;
    const restores = [replaceGlobals(time, this.random), ...this.replaceModules()];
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
    const node = this.nodes.get(role)!;
    node.crash("process");
    this.time.after(afterMs, () => node.start());
  }

  private replaceModules(): (() => void)[] {
    const { time, random, ports, clients } = this;
    const sleep = (ms: number, value?: unknown, { signal }: { signal?: AbortSignal } = {}) =>
      new Promise((resolve, reject) => {
        const abort = (): void => reject(new DOMException("The operation was aborted", "AbortError"));
        if (signal?.aborted) return abort();
        signal?.addEventListener("abort", abort);
        time.after(Math.max(ms, ITERATION_MS), () => {
          signal?.removeEventListener("abort", abort);
          resolve(value);
        });
      });
    return [
      replace(timers, { setTimeout: sleep, setImmediate: () => sleep(0) }),
      replace(net, {
        connect: (options: SocketOptions) => {
          const owner = time.current;
          const transmit = (arrive: () => void): void => void (this.held.get(owner)?.push(arrive) ?? arrive());
          return new VirtualSocket(ports, clients.get(owner)!, options, transmit);
        },
      }),
      replace(crypto, {
        randomUUID: () => "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replace(/x/g, () => random.below(16).toString(16)),
        randomInt: (a: number, b = 0) => Math.min(a, b) + Math.floor(random.next() * Math.abs(a - b)),
      }),
    ];
  }
}
