// Collects the facts of all processes, which are the inputs of the health checks and of the pipeline graph. Normally the
// collecting process asks each node. A gateway also sends its facts to two other nodes: such a copy is a deposit, and those
// nodes are its keepers. Deposits are needed because a gateway may have no RPC listener at which it could be asked, and because
// a lost service must still be reported after the gateway that knew it has restarted.

import { randomUUID } from "node:crypto";
import { BoundedMap, type Clock, type NodeId } from "@moldau/base";
import { SERVICE_REPORT_INTERVAL_MS } from "@moldau/extensions";
import type { KnownNode, ProcessReport } from "@moldau/console-api";
import { isActive, type MetadataImage } from "@moldau/metadata";
import { type ClusterRole, noContext, type PeersOf } from "@moldau/rpc";
import { differingSettings, type GatheredFacts, mergeFacts, type PipelineFacts } from "@moldau/health";
import type { ActivityReport, GatewayClients } from "./cluster-activity";
import type { FactExchange, FactSource } from "./fact-exchange";
import { repeatAligned, type Repetition } from "@moldau/timers";

/** The facts of one process. Without node ids, they are only a part, and do not stand in for a response. */
export interface ProcessPart {
  nodeIds: NodeId[];
  facts: Partial<PipelineFacts>;
}

interface Deposit extends ProcessPart {
  /** Identifies one run of the depositing process. */
  id: string;
  /** The load of a gateway that cannot be asked, for the console, and its busiest clients. */
  report?: ActivityReport | undefined;
}

interface Surroundings {
  ownIds: NodeId[];
  clock: Clock;
  peers: Pick<PeersOf<ClusterRole>, "node">;
  image: () => MetadataImage | undefined;
  nodes(): Promise<KnownNode[]>;
  /** Called when a node has responded, or has failed to. */
  onAwaited?(nodeId: NodeId): void;
  loadReport?(): Promise<ProcessReport>;
  busiestClients?(): Promise<GatewayClients[]>;
}

/** A missing response makes the cluster's health unknown, so a busy process gets some time. */
const RESPONSE_MS = 4_000;
const KEEPERS = 2;
/** Facts about clients are deposited less often than services. The interval grows with their number, to bound the cost. */
const CLIENTS_INTERVAL = { baseMs: 5_000, perFlowMs: 10 };
const DEPOSITS_MAX = 64;
const FRESH_MS = 4 * SERVICE_REPORT_INTERVAL_MS;

export class ClusterFacts implements FactExchange {
  private readonly sources: FactSource[] = [];
  private readonly deposits = new BoundedMap<string, ProcessPart & { atMs: number }>(DEPOSITS_MAX);
  private readonly reports = new BoundedMap<string, ActivityReport>(DEPOSITS_MAX);
  private clientsDueMs = 0;
  private reportedStepMs: number | undefined;
  private timer: Repetition | undefined;
  private services: (() => PipelineFacts["services"]) | undefined;

  constructor(private readonly surroundings: Surroundings) {}

  /** Adds a function that supplies some of this process's facts. */
  provide(source: FactSource): void {
    this.sources.push(source);
  }

  /**
   * Adds a function that supplies the last reports of HTTP services. These are always deposited, so that they outlive this
   * process.
   */
  preserve(services: () => PipelineFacts["services"]): void {
    const earlier = this.services;
    this.services = () => [...(earlier?.() ?? []), ...services()];
  }

  /** Call it after the roles have started. */
  startDepositing(): void {
    if (this.services === undefined) return;
    const id = randomUUID();
    // The next deposit replaces one that has failed.
    const deposit = () => void this.deposit(id).catch(() => undefined);
    this.timer = repeatAligned(SERVICE_REPORT_INTERVAL_MS, deposit);
  }

  stop(): void {
    this.timer?.stop();
  }

  /** Stores another process's deposit. It may have only some facts, so it is merged with the earlier one. */
  keep(deposit: string): void {
    const { id, nodeIds, facts, report } = JSON.parse(deposit) as Deposit;
    if (report !== undefined) this.reports.set(report.nodeIds.join(), report);
    const earlier = nodeIds.length > 0 ? this.deposits.get(id)?.facts : undefined;
    this.deposits.set(id, {
      nodeIds,
      facts: Object.assign({}, earlier, facts),
      atMs: this.surroundings.clock.monotonicMs(),
    });
  }

  /** The deposited load reports of the gateways that are still running. */
  keptReports(): ActivityReport[] {
    return [...this.reports.values()].filter(({ nodeIds }) =>
      isActive(this.surroundings.image()?.brokers.get(nodeIds[0]!)),
    );
  }

  /** This process's own facts, followed by those that it keeps for others. */
  async parts(): Promise<ProcessPart[]> {
    const nowMs = this.surroundings.clock.monotonicMs();
    const kept = Array.from(this.deposits.values(), ({ nodeIds, facts, atMs }): ProcessPart => {
      const keptMs = nowMs - atMs;
      const services = facts.services?.map(({ report, ageMs, knownMs }) => ({
        report,
        ageMs: ageMs + keptMs,
        knownMs: knownMs + keptMs,
      }));
      // An outdated deposit no longer stands for its process. Only its reports of services remain useful.
      return keptMs > FRESH_MS
        ? { nodeIds: [], facts: { services } }
        : { nodeIds, facts: Object.assign({}, facts, { services }) };
    });
    return [await this.ownPart(), ...kept.reverse()];
  }

  /** Asks all running nodes, and merges their facts. `missing` lists the nodes that neither a response nor a deposit covers. */
  async gather(): Promise<GatheredFacts> {
    const { ownIds } = this.surroundings;
    const others = (await this.surroundings.nodes()).filter(
      ({ nodeId, state }) => state === "up" && !ownIds.includes(nodeId),
    );
    const [own, responses] = await Promise.all([
      this.parts(),
      Promise.all(others.map(({ nodeId }) => this.ask(nodeId))),
    ]);
    const covered = new Set<NodeId>();
    const parts = [own, ...responses].flatMap((response) => (typeof response === "string" ? [] : response));
    // Nodes share processes, and a deposit has two keepers. Only the sightings of services may be repeated.
    const distinct = parts.map(({ nodeIds, facts }) => {
      if (nodeIds.some((id) => covered.has(id))) return { services: facts.services };
      for (const id of nodeIds) covered.add(id);
      return facts;
    });
    const missing = others.flatMap(({ nodeId, roles }, i) => {
      const reason = responses[i]!;
      return typeof reason === "string" && !covered.has(nodeId) ? { nodeId, roles, reason } : [];
    });
    const facts = mergeFacts(distinct);
    facts.findings.push(...differingSettings(facts.settings));
    return { missing, ...facts };
  }

  private async ownPart(): Promise<ProcessPart> {
    const provided = await Promise.all(this.sources.map(async (source) => source()));
    return { nodeIds: this.surroundings.ownIds, facts: mergeFacts([...provided, { services: this.services?.() }]) };
  }

  private async ask(nodeId: NodeId): Promise<ProcessPart[] | GatheredFacts["missing"][number]["reason"]> {
    const { peers, image } = this.surroundings;
    if (image()?.brokers.get(nodeId)?.endpoints.has("RPC") === false) return "no listener";
    try {
      const { report } = await peers.node(nodeId).report({ part: "pipeline" }, withDeadline(RESPONSE_MS));
      return (JSON.parse(report) as { pipeline: ProcessPart[] }).pipeline;
    } catch {
      return "no response";
    } finally {
      this.surroundings.onAwaited?.(nodeId);
    }
  }

  private async newLoadReport(): Promise<ActivityReport | undefined> {
    const report = await this.surroundings.loadReport?.();
    const stepMs = report?.load.at(-1)?.atMs;
    if (stepMs === this.reportedStepMs) return undefined;
    this.reportedStepMs = stepMs;
    return report;
  }

  /**
   * Sends the reports of services to the keepers. A process that cannot be asked also sends its load, and its other facts if
   * another gateway may need them.
   */
  private async deposit(id: string): Promise<void> {
    const { ownIds, peers, image, clock } = this.surroundings;
    const nodes = [...(image()?.brokers.values() ?? [])].filter(isActive).sort((a, b) => a.nodeId - b.nodeId);
    const others = nodes.filter(({ nodeId }) => !ownIds.includes(nodeId));
    const keepers = others.filter(({ endpoints }) => endpoints.has("RPC")).slice(0, KEEPERS);
    const canBeAsked = nodes.some(({ nodeId, endpoints }) => ownIds.includes(nodeId) && endpoints.has("RPC"));
    const depositsAll = !canBeAsked && others.some(({ roles }) => roles.includes("gateway"));
    const services = this.services!();
    if (keepers.length === 0) return;
    const report = canBeAsked ? undefined : await this.newLoadReport();
    if (!depositsAll && services.length === 0 && report === undefined) return;
    if (depositsAll && report !== undefined) report.gateways = await this.surroundings.busiestClients?.();
    let part: ProcessPart = { nodeIds: depositsAll ? ownIds : [], facts: { services } };
    if (depositsAll && clock.monotonicMs() >= this.clientsDueMs) {
      part = await this.ownPart();
      const { baseMs, perFlowMs } = CLIENTS_INTERVAL;
      this.clientsDueMs = clock.monotonicMs() + baseMs + perFlowMs * part.facts.flows!.length;
    }
    const deposit = JSON.stringify({ id, report, ...part } satisfies Deposit);
    await Promise.all(
      keepers.map(async ({ nodeId }) => peers.node(nodeId).report({ part: "", deposit }, withDeadline(RESPONSE_MS))),
    );
  }
}

function withDeadline(deadlineMs: number) {
  return Object.assign({}, noContext, { deadlineMs });
}
