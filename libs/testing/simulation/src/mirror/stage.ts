import { SeededRandom } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import type { TopicPartition } from "../clients/client";
import { KafkaPorts } from "../network/kafka-ports";
import { Network } from "../network/network";
import { type Route, type SocketOptions, VirtualSocket } from "../network/virtual-socket";
import { SimulatedProcess } from "../node/process";
import type { SimulatedNode } from "../node/simulated-node";
import type { LogLine } from "../node/simulated-telemetry";
import type { VirtualTime } from "../time/virtual-time";
import { Trace } from "../trace";
import type { SimulationViolation } from "../world";
import { Link } from "./link";
import type { MirrorPlan } from "./mirror-plan";
import { type MirrorInvariant, Violation, type Write } from "./model";
import { Site } from "./site";

/** Longer than all faults of a seed together. */
export const TIMEOUT_MS = 150_000;
/** How long the effects of a fault may outlast it. */
const RECOVERY_MS = 3_000;
const CALM_MS = 1_500;
const CLIENT_ID = 901;
const DIRECT: Route = { toServer: (arrive) => arrive(), toClient: (arrive) => arrive() };

/** The clusters of a run, and what was observed. The operator and all applications share one process. */
export class Stage {
  readonly sites: Site[];
  readonly network: Network;
  readonly link: Link;
  readonly process = new SimulatedProcess(CLIENT_ID, 1);
  readonly trace = new Trace();
  /** For the choices of the operator and the applications. */
  readonly random: SeededRandom;
  readonly writes: Write[] = [];
  /** The partitions that the applications use. */
  partitions: readonly TopicPartition[] = [];
  readonly violations: SimulationViolation[] = [];
  /** What the summary counts. */
  readonly counted: string[] = [];
  readonly lines: string[] = [];
  readonly #ports: KafkaPorts;
  /** Ends the pause of an application. */
  readonly #idle = new Set<() => void>();
  #stirredMs = 0;
  #faults = 0;
  #calmSinceMs = -Infinity;

  constructor(
    readonly plan: MirrorPlan,
    readonly time: VirtualTime,
    private readonly keepsLines: boolean,
  ) {
    this.random = new SeededRandom(plan.seed ^ 0xb5c0fbcf);
    const random = new SeededRandom(plan.seed ^ 0x3956c25b);
    const network = (this.network = new Network(time, random, this.trace));
    network.throughTheWire = plan.throughTheWire;
    const ports = (this.#ports = new KafkaPorts(network));
    this.link = new Link(time, plan.latencyMs);
    const onLog = (node: SimulatedNode, line: LogLine) => this.#onLog(node, line);
    const onFatal = ({ role, nodeId }: SimulatedNode, error: Error) =>
      this.violation("gave-up", `${role} ${nodeId}: ${error.stack}`);
    const environment = { time, network, ports, random, roleOf: () => undefined, onLog, onFatal };
    this.sites = plan.sites.map((_, index) => new Site(index, plan, environment));
  }

  get nowMs(): number {
    return this.time.nowMs;
  }

  /** Nodes open sockets only to the other clusters. */
  connect(options: SocketOptions): VirtualSocket {
    const { current } = this.time;
    if (current === this.process.owner) return new VirtualSocket(this.#ports, this.process, options, DIRECT);
    const node = this.sites.flatMap(({ nodes }) => nodes).find(({ process }) => process?.owner === current);
    return new VirtualSocket(this.#ports, node!.process!, options, this.link.route());
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.time.after(ms, resolve, this.process.owner));
  }

  /** An application's pause. It is longer while nothing happens, because writes take most of a run's CPU time. */
  idle(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => void (this.#idle.delete(end) && resolve());
      this.#idle.add(end);
      this.time.after(this.nowMs - this.#stirredMs > CALM_MS ? 4 * ms : ms, end, this.process.owner);
    });
  }

  /** Makes the applications write now, so that their requests race with a transition or a fault. */
  stir(): void {
    this.#stirredMs = this.nowMs;
    for (const end of this.#idle) this.time.after(this.random.pick([0, 0, 1, 5, 30]), end, this.process.owner);
  }

  /** The first result that is neither undefined nor false. An error of the client counts as none. */
  async until<T>(
    what: string | (() => string),
    attempt: () => Promise<T | undefined | false> | T | undefined | false,
    invariant: MirrorInvariant = "unfinished",
  ): Promise<T> {
    let failure = "";
    for (const beganMs = this.nowMs; this.nowMs < beganMs + TIMEOUT_MS;) {
      try {
        const result = await attempt();
        if (result !== undefined && result !== false) return result;
      } catch (error) {
        if (!(error instanceof KafkaClientError)) throw error;
        failure = `; last error: ${error.message}`;
      }
      await this.sleep(30 + (this.nowMs - beganMs) / 10);
    }
    throw new Violation(invariant, `timed out waiting for ${typeof what === "string" ? what : what()}${failure}`);
  }

  /** Waits until the gateways know what the controller knows now, as they do before a person has typed the next command. */
  async spread(site: Site): Promise<void> {
    const { offset } = site.image;
    const knows = ({ image }: SimulatedNode) => image !== undefined && image.offset >= offset;
    await this.until(`the metadata of ${site.name}`, () => site.nodesOf("gateway").every(knows));
  }

  /** Runs `work` beside the procedure. */
  background(work: () => Promise<unknown>): void {
    this.time.after(0, () => void work().catch((error: unknown) => this.fail(error)), this.process.owner);
  }

  /** A fault begins. Returns the function that ends it. */
  disturb(): () => void {
    this.#faults++;
    this.stir();
    return () => {
      this.#faults--;
      this.#calmSinceMs = this.nowMs;
    };
  }

  get isCalm(): boolean {
    return this.#faults === 0;
  }

  /** Whether a fault can explain the failure of something that began at `beganMs`. */
  wasDisturbed(beganMs: number): boolean {
    return !this.isCalm || beganMs < this.#calmSinceMs + RECOVERY_MS;
  }

  fail(error: unknown): void {
    if (error instanceof Violation) this.violation(error.invariant, error.message);
    else this.violation("escaped-error", (error as Error).stack ?? String(error));
  }

  violation(invariant: MirrorInvariant | "gave-up" | "escaped-error", message: string): void {
    this.violations.push({ invariant, message: `${(this.nowMs / 1000).toFixed(3)} s: ${message}` });
  }

  count(what: string): void {
    this.counted.push(what);
    this.note(what);
  }

  note(line: string): void {
    this.trace.note(this.nowMs, line);
    this.#keep(`-- ${line}`);
  }

  #onLog({ role, nodeId }: SimulatedNode, { level, message, fields }: LogLine): void {
    if (level !== "debug") this.trace.note(this.nowMs, message, nodeId);
    if (!this.keepsLines) return;
    const facts = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? String(value) : value));
    this.#keep(`${role} ${nodeId} ${level} ${message} ${facts}`);
  }

  #keep(line: string): void {
    if (this.keepsLines) this.lines.push(`${(this.nowMs / 1000).toFixed(3)} ${line}`);
  }
}
