// The cluster's processes. Each is started directly, not by `moldau up`: its supervisor would restart processes that a fault has
// killed, and it cannot put a process into a network namespace.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync } from "node:fs";
import { join } from "node:path";
import { holdsWithin } from "@moldau/e2e-support";
import { formatControllers, type NodePlan, planTopology, type RoleName } from "@moldau/host";
import { Program, ServerNode } from "../../../support/cluster";
import type { LoopDisk } from "../faults/disks";
import { monotonicMs } from "./machine";
import type { Network } from "../faults/network";
import type { RunSlot } from "./slot";

export interface ClusterPlan {
  directory: string;
  port: number;
  network: Network;
  slot: RunSlot;
  /** Configuration of every node; takes precedence. */
  overrides: ReadonlyMap<string, string>;
  /** Path of the bundled program that the process runs from its next start on. */
  programOf(role: RoleName, name: string): string;
  /** Additional environment of a process, e.g. LD_PRELOAD. */
  environmentOf(name: string): Record<string, string>;
  /** The file system of a process; undefined: it uses a folder of the run's directory. */
  diskOf(name: string): LoopDisk | undefined;
  brokers: number;
  /** Number of gateways; 2 by default. */
  gateways?: number;
  say(line: string): void;
}

/** A process that should be `running` is restarted a second after it ends. */
type Wanted = "running" | "down";

const restartDelayMs = 1_000;
const refusalsMax = 5;
const adminPort = 900;

/** One process of the cluster, across restarts. */
export class Node {
  /** The latest run, which may have ended. */
  private server: ServerNode | undefined;
  private child: ChildProcess | undefined;
  private ended: Promise<void> = Promise.resolve();
  private wanted: Wanted = "down";
  private paused = false;
  private readonly admin: string;
  /** Exits that the run did not cause; `expected` if a disk fault explains them. */
  readonly ownEnds: { how: string; expected: boolean }[] = [];
  private mayEndUntilMs = 0;
  /** It has been ready since its last start. */
  private served = false;

  constructor(
    readonly name: string,
    readonly plan: NodePlan,
    private readonly cluster: ClusterPlan,
    index: number,
  ) {
    this.admin = `${cluster.network.addressOf(name)}:${cluster.port + adminPort + index}`;
  }

  get role(): RoleName {
    return this.plan.role;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  get isRunning(): boolean {
    return this.child !== undefined && !this.paused;
  }

  get isUp(): boolean {
    return this.child !== undefined;
  }

  /**
   * Whether the last starts all failed with status 2 and without a disk fault. Call `notReady` first: it notices when the process has
   * become ready.
   */
  get isRefusing(): boolean {
    return !this.served && refusedToStart(this.ownEnds);
  }

  /** For `forMs` its disk has a fault, so that an exit is no violation. */
  mayEnd(forMs: number): void {
    this.mayEndUntilMs = monotonicMs() + forMs;
  }

  start(): void {
    this.wanted = "running";
    if (this.child === undefined) this.launch();
  }

  /** kill -9; resolves when the process has ended. */
  async kill(): Promise<void> {
    this.wanted = "down";
    this.paused = false;
    this.child?.kill("SIGKILL");
    await this.ended;
  }

  pause(): void {
    if (this.child !== undefined && this.child.kill("SIGSTOP")) this.paused = true;
  }

  resume(): void {
    this.paused = false;
    this.child?.kill("SIGCONT");
  }

  /** Stops the process cleanly, or kills it after `timeoutMs`. Returns how long it took, and whether it ended by itself. */
  async stop(timeoutMs: number): Promise<{ tookMs: number; clean: boolean }> {
    const fromMs = monotonicMs();
    this.wanted = "down";
    this.resume();
    this.child?.kill("SIGTERM");
    const clean = await holdsWithin(() => this.child === undefined, timeoutMs);
    if (!clean) await this.kill();
    return { tookMs: monotonicMs() - fromMs, clean };
  }

  /** Why it is not ready; empty if it is. */
  async notReady(): Promise<string> {
    if (this.child === undefined) return `${this.name}: not running`;
    const reason = await this.server!.whyNotReady(1_000);
    this.served ||= reason === undefined;
    return reason === undefined ? "" : `${this.name}: ${reason}`;
  }

  /** Reads its metrics. The result gives the sum of a metric's series, and 0 for a metric that the process lacks. */
  async metrics(): Promise<(name: string) => number> {
    const sum = await this.server!.metrics();
    return (name) => sum(new RegExp(`^${name}[ {]`));
  }

  private launch(): void {
    const { directory, overrides, slot } = this.cluster;
    this.server = new ServerNode({
      name: this.name,
      config: Object.fromEntries([...this.plan.config, ["moldau.admin.listener", this.admin], ...overrides]),
      file: join(directory, "config", `${this.name}.properties`),
      launch: (args) => this.spawnInNamespace(args),
    });
    const { child } = this.server.program;
    this.child = child;
    this.served = false;
    if (child.pid !== undefined) slot.noteProcess(child.pid);
    this.ended = new Promise((resolve) => {
      child.on("error", (error) => this.cluster.say(`${this.name} cannot be started: ${error.message}`));
      child.on("exit", (code, signal) => {
        this.child = undefined;
        this.paused = false;
        if (this.wanted === "running") {
          const how = signal ?? `status ${code}`;
          this.ownEnds.push({ how, expected: monotonicMs() < this.mayEndUntilMs });
          this.cluster.say(`${this.name} ended unexpectedly (${how}); restarting it`);
          setTimeout(() => {
            if (this.wanted === "running" && this.child === undefined) this.launch();
          }, restartDelayMs);
        }
        resolve();
      });
    });
  }

  private spawnInNamespace(serverArgs: string[]): Program {
    const { directory, network } = this.cluster;
    const log = openSync(join(directory, "log", `${this.name}.log`), "a");
    const bundle = this.cluster.programOf(this.role, this.name);
    const [command, args] = network.command(this.name, process.execPath, [bundle, ...serverArgs]);
    const child = spawn(command, args, {
      stdio: ["ignore", log, log],
      detached: true,
      // Without --enable-source-maps, as in production: at its first error a process would block for half a second to read the map.
      env: { ...process.env, ...this.cluster.environmentOf(this.name) },
    });
    closeSync(log);
    return new Program(child);
  }
}

/** Whether the last exits are all failed starts (status 2) that no disk fault explains. */
export function refusedToStart(ends: readonly { how: string; expected: boolean }[]): boolean {
  const last = ends.slice(-refusalsMax);
  return last.length === refusalsMax && last.every(({ how, expected }) => how === "status 2" && !expected);
}

/** The processes of a run. */
export class Cluster {
  readonly nodes: readonly Node[];
  /** `host:port` for clients, one of each gateway. */
  readonly bootstrap: readonly string[];

  private constructor(nodes: Node[], bootstrap: string[]) {
    this.nodes = nodes;
    this.bootstrap = bootstrap;
  }

  static async create(plan: ClusterPlan): Promise<Cluster> {
    for (const folder of ["config", "log", "data"]) mkdirSync(join(plan.directory, folder), { recursive: true });
    const plans = planTopology({
      split: true,
      controllers: 3,
      brokers: plan.brokers,
      coordinators: 2,
      gateways: plan.gateways ?? 2,
      dataDir: join(plan.directory, "data"),
      port: plan.port,
      advertise: "ports",
      overrides: new Map(),
    });
    const nameOf = (node: NodePlan) => `${node.role}-${node.nodeId}`;
    for (const node of plans) await plan.network.add(nameOf(node));
    // The plan has all processes on the loopback interface; this replaces each address by that of the process with this port.
    const hostOfPort = new Map<string, string>();
    for (const node of plans) {
      for (const [, port] of node.config.get("listeners")!.matchAll(/:(\d+)(?:,|$)/g)) {
        hostOfPort.set(port!, plan.network.addressOf(nameOf(node)));
      }
    }
    const relocate = (text: string) =>
      text.replaceAll(/127\.0\.0\.1:(\d+)/g, (_, port: string) => `${hostOfPort.get(port) ?? "127.0.0.1"}:${port}`);
    const bootstrap: string[] = [];
    const nodes = plans.map((node, index) => {
      const name = nameOf(node);
      for (const key of ["listeners", "controller.quorum.voters"]) {
        node.config.set(key, relocate(node.config.get(key)!));
      }
      const disk = plan.diskOf(name);
      if (disk !== undefined) node.config.set(node.role === "broker" ? "log.dirs" : "metadata.log.dir", disk.dataPath);
      const endpoint = /PLAINTEXT:\/\/([^,]+)/.exec(node.config.get("listeners")!);
      if (node.role === "gateway" && endpoint) bootstrap.push(endpoint[1]!);
      return new Node(name, node, plan, index);
    });
    formatControllers(plans);
    return new Cluster(nodes, bootstrap);
  }

  node(name: string): Node {
    const node = this.nodes.find((candidate) => candidate.name === name);
    if (node === undefined)
      throw new Error(`there is no ${name}; there are ${this.nodes.map((n) => n.name).join(", ")}`);
    return node;
  }

  nodeOf(nodeId: number): Node | undefined {
    return this.nodes.find(({ plan }) => plan.nodeId === nodeId);
  }

  startAll(): void {
    for (const node of this.nodes) {
      node.resume();
      node.start();
    }
  }

  /** Waits until every process is ready; returns the reasons of those that are not. */
  async becomeReady(timeoutMs: number): Promise<string[]> {
    let missing: string[] = [];
    await holdsWithin(async () => {
      missing = (await Promise.all(this.nodes.map((node) => node.notReady()))).filter((reason) => reason !== "");
      // Waiting for a process that refuses to start is useless.
      const refusing = this.nodes.filter((node) => node.isRefusing);
      if (refusing.length > 0) {
        missing = refusing.map(({ name }) => `${name}: refuses to start, see log/${name}.log`);
        return true;
      }
      return missing.length === 0;
    }, timeoutMs);
    return missing;
  }

  async stop(): Promise<void> {
    for (const role of ["gateway", "coordinator", "broker", "controller"] as const) {
      await Promise.all(this.nodes.filter((node) => node.role === role).map((node) => node.stop(10_000)));
    }
  }
}
