import { type Clock, type NodeId, randomUuid, type SeededRandom } from "@moldau/base";
import { type Config, loadConfig } from "@moldau/config";
import { NodeDefinition } from "@moldau/contracts";
import type { OperatingSystem } from "@moldau/disk";
import {
  createAccess,
  followDynamicConfig,
  openAccess,
  type HostContext,
  type Role,
  type RunningRole,
} from "@moldau/host";
import { MemoryDisk, type Survival } from "@moldau/memory-disk";
import { clusterFeatures, type MetadataImage } from "@moldau/metadata";
import { type RunningMetadataObserver, startMetadataObserver } from "@moldau/metadata-observer";
import { brokerRole } from "@moldau/roles-broker";
import { controllerRole } from "@moldau/roles-controller";
import { coordinatorRole } from "@moldau/roles-coordinator";
import { createGatewayRole } from "@moldau/roles-gateway";
import { systemClock } from "@moldau/timers";
import { guardedPeers } from "../network/guarded-peers";
import type { KafkaPorts } from "../network/kafka-ports";
import type { Network } from "../network/network";
import { SimulatedProcess } from "./process";
import { type LogLine, simulatedTelemetry } from "./simulated-telemetry";
import { WALL_START_MS } from "../time/virtual-globals";
import type { VirtualTime } from "../time/virtual-time";

export type NodeRole = "controller" | "broker" | "coordinator" | "gateway";

export interface NodeSpec {
  readonly nodeId: NodeId;
  readonly role: NodeRole;
  /** Where the process accepts Kafka clients; undefined if it has no gateway. */
  readonly bootstrapPort: number | undefined;
  readonly config: ReadonlyMap<string, string>;
  readonly voters: readonly NodeId[];
  /** Whose file system rules the disk follows. */
  readonly system: OperatingSystem;
}

export interface NodeEnvironment {
  readonly time: VirtualTime;
  readonly network: Network;
  readonly ports: KafkaPorts;
  readonly random: SeededRandom;
  /** Replaces the node's role by one that uses the simulated object store. */
  roleOf(node: SimulatedNode): Role | undefined;
  onLog(node: SimulatedNode, line: LogLine): void;
  /** The active controller has committed metadata. */
  onControllerImage?(this: void, image: MetadataImage): void;
  /** A role gave up, or failed to start. */
  onFatal(node: SimulatedNode, error: Error): void;
}

const roles: Readonly<Record<Exclude<NodeRole, "gateway">, Role>> = {
  controller: controllerRole,
  broker: brokerRole,
  coordinator: coordinatorRole,
};

/** Disk problems set by a schedule. Latencies in ms. */
export interface DiskTrouble {
  latencyMinMs: number;
  latencyMaxMs: number;
  /** Error code of random failures of reads, writes and syncs. */
  errno: string | undefined;
  errorChance: number;
}

const calmDisk: DiskTrouble = { latencyMinMs: 0.02, latencyMaxMs: 0.4, errno: undefined, errorChance: 0 };

/** A machine with a disk. Its process has one role, or is a broker with a gateway; it dies and is restarted. */
export class SimulatedNode {
  /** By name, over all labels and all of the node's processes. */
  readonly counters = new Map<string, { value: number }>();
  readonly nodeId: NodeId;
  readonly role: NodeRole;
  disk: MemoryDisk;
  trouble: DiskTrouble = { ...calmDisk };
  /** The disk has failed since the process started, so the role may give up. */
  hadDiskTrouble = false;
  /** Offset of this machine's wall clock. */
  wallSkewMs = 0;
  process: SimulatedProcess | undefined;
  /** In the order of their start. */
  #running: readonly RunningRole[] | undefined;
  #observer: RunningMetadataObserver | undefined;
  #starts = 0;
  readonly #diskBytes: number;
  #config: Config;

  constructor(
    readonly spec: NodeSpec,
    private readonly around: NodeEnvironment,
  ) {
    this.nodeId = spec.nodeId;
    this.role = spec.role;
    this.disk = new MemoryDisk({ system: spec.system });
    this.#diskBytes = this.disk.totalBytes;
    this.#config = loadConfig({ overrides: spec.config });
    if (this.#config.list("controller.quorum.voters").length !== 1) this.format();
  }

  /** Lets a controller create a cluster on its current disk. */
  format(): void {
    if (this.role === "controller") this.disk.touch(`${this.#config.list("metadata.log.dir")[0]}/bootstrap.checkpoint`);
  }

  get alive(): boolean {
    return this.process !== undefined;
  }
  get incarnation(): number {
    return this.#starts;
  }
  /** The process runs and its roles are ready. */
  get isReady(): boolean {
    return this.#running !== undefined && this.#running.every((role) => role.notReady().length === 0);
  }
  get notReady(): string[] {
    return this.#running?.flatMap((role) => role.notReady()) ?? ["starting"];
  }

  /** The node's metadata; undefined while it is down, and for controllers, which do not expose it. */
  get image(): MetadataImage | undefined {
    return this.#running === undefined || this.role === "controller" ? undefined : this.#observer?.image;
  }

  /** Adds settings to those of the spec, from the next start on. */
  configure(settings: Readonly<Record<string, string>>): void {
    this.#config = loadConfig({ overrides: new Map([...this.spec.config, ...Object.entries(settings)]) });
  }

  start(): void {
    if (this.process !== undefined) return;
    const process = new SimulatedProcess(this.nodeId, ++this.#starts);
    this.hadDiskTrouble = this.trouble.errno !== undefined;
    this.process = process;
    this.around.network.attach(process);
    this.#useDisk(process);
    this.around.time.after(0, () => void this.#boot(process), process.owner);
  }

  #useDisk(process: SimulatedProcess): void {
    const { time, random } = this.around;
    this.disk.machine = `node-${this.nodeId}`;
    this.disk.latency = () => {
      const { latencyMinMs, latencyMaxMs } = this.trouble;
      const tookMs = latencyMinMs + random.next() * (latencyMaxMs - latencyMinMs);
      return new Promise((resolve) => time.after(tookMs, resolve, process.owner));
    };
    // With a page cache (small writes are buffered, cached reads are immediate) or without.
    const atOnce = random.chance(0.5);
    this.disk.isAtOnce = () => atOnce && this.trouble.latencyMaxMs <= calmDisk.latencyMaxMs;
    this.disk.failing = (operation) => {
      const { errno, errorChance } = this.trouble;
      if (errno === undefined || errno === "ENOSPC" || !failable.has(operation)) return undefined;
      return random.chance(errorChance) ? errno : undefined;
    };
  }

  async #boot(process: SimulatedProcess): Promise<void> {
    const { time, network, random, onLog, onFatal } = this.around;
    const fatal = (error: Error) => {
      if (process.alive) onFatal(this, error);
    };
    // The simulation has replaced the timers of the system.
    const clock: Clock = {
      ...systemClock,
      nowMs: () => WALL_START_MS + Math.floor(time.nowMs) + this.wallSkewMs,
      monotonicMs: () => time.nowMs,
    };
    const telemetry = simulatedTelemetry((line) => onLog(this, line), this.counters);
    const peers = network.peersOf(process, this.spec.voters);
    const observer = startMetadataObserver({ peers, nodeId: this.nodeId, log: telemetry.log, clock, paused: true });
    const config = followDynamicConfig(this.#config, this.nodeId, observer);
    const given = [...config.given()].map(([key, value]) => ({ key, value }));
    const features = [...clusterFeatures].map(([name, { max }]) => ({ name, maxLevel: max }));
    const unused = () => Promise.reject(new Error("not simulated"));
    process.services.offer(NodeDefinition, {
      describe: () => Promise.resolve({ given, loggers: [], features }),
      alterLoggers: unused,
      traces: unused,
      report: unused,
    });
    const context: HostContext = {
      nodeId: this.nodeId,
      incarnationId: randomUuid(random),
      config,
      clock,
      random,
      disk: this.disk,
      telemetry,
      peers,
      services: process.services,
      observer,
      access: config.isSet("authorizer.class.name")
        ? createAccess({ config, clock, telemetry }, () => observer.image)
        : openAccess,
      onControllerImage: (image) => this.around.onControllerImage?.(image),
      fatal,
    };
    try {
      if (this.role !== "controller") observer.resume();
      const running: RunningRole[] = [];
      const hosted = this.#rolesOf(process);
      const processRoles = hosted.map(({ name }) => name);
      for (const role of hosted) {
        const guarded = guardedPeers(peers, { nodeId: this.nodeId, role: role.name, processRoles }, fatal);
        running.push(await role.start({ ...context, peers: guarded }));
      }
      if (this.process !== process) return;
      this.#running = running;
      this.#observer = observer;
    } catch (error) {
      fatal(error as Error);
    }
  }

  #rolesOf(process: SimulatedProcess): Role[] {
    const own = this.role === "gateway" ? [] : [this.around.roleOf(this) ?? roles[this.role]];
    if (this.spec.bootstrapPort === undefined) return own;
    return [
      ...own,
      createGatewayRole({
        createServer: (options) => this.around.ports.serverOf(process, options),
        loadMirrorAgent: () => import("@moldau/mirror-agent"),
      }),
    ];
  }

  /** Simulates kill -9 or a power cut; `survival` determines what is left on the disk. */
  crash(survival: Survival): void {
    const { process } = this;
    if (process === undefined) return;
    this.process = undefined;
    this.#running = undefined;
    process.owner.alive = false;
    this.around.network.detach(process, survival !== "process");
    this.disk = this.disk.crash(survival);
  }

  /** Stops cleanly; `onEnd` is called when the process has ended. */
  stop(onEnd: () => void): void {
    const { process } = this;
    const running = this.#running;
    if (process === undefined || running === undefined) {
      this.crash("process");
      return onEnd();
    }
    this.#running = undefined;
    const end = () => {
      if (this.process !== process) return;
      this.crash("process");
      onEnd();
    };
    const stopping = async () => {
      const lastFirst = [...running].reverse();
      for (const role of lastFirst) await role.drain();
      for (const role of lastFirst) await role.stop();
      await this.#observer?.stop();
    };
    this.around.time.after(0, () => void stopping().then(end, end), process.owner);
  }

  /**
   * Pauses the process, as with SIGSTOP. Overlapping pauses are merged: if one ended early, later messages would overtake waiting
   * ones.
   */
  pause(untilMs: number): void {
    const owner = this.process?.owner;
    if (owner !== undefined) owner.pausedUntilMs = Math.max(owner.pausedUntilMs, untilMs);
  }

  /** From now on, reads, writes and syncs fail with this probability. With ENOSPC the disk is full instead. */
  fail(errno: string, errorChance: number): void {
    this.hadDiskTrouble = true;
    this.trouble = { ...this.trouble, errno, errorChance };
    if (errno === "ENOSPC") this.disk.totalBytes = 1;
  }

  endTrouble(): void {
    this.trouble = { ...calmDisk };
    this.disk.totalBytes = this.#diskBytes;
  }
}

const failable: ReadonlySet<string> = new Set(["read", "readNow", "write", "writeNow", "sync", "readFile"]);
