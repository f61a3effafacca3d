import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import { type Clock, formatAddress, type NodeId, timerMs } from "@moldau/base";
import type { Config } from "@moldau/config";
import type { KnownNode, ReportPart } from "@moldau/console-api";
import {
  clusterAclPolicy,
  isMarker,
  type MetadataImage,
  nodeNamesOf,
  type NodeRegistration,
  poolOf,
} from "@moldau/metadata";
import { type MetadataObserver, type RunningMetadataObserver, startMetadataObserver } from "@moldau/metadata-observer";
import { type ClusterRole, noContext, type PeersOf } from "@moldau/rpc";
import type { Telemetry } from "@moldau/telemetry";
import { controllersOf } from "../parse-listeners";
import type { ActivityReport, ClientSource, ClusterActivity } from "./cluster-activity";
import { ClusterFacts, type ProcessPart } from "./cluster-facts";
import { settingDigests } from "./common-settings";
import { LoadHistory, STEP_MS } from "./load-history";
import { registerNodeMetrics } from "./node-metrics";
import { processFacts } from "./process-facts";
import { processReport } from "./process-report";

export interface ClusterViewParts {
  /** The nodes of this process. */
  nodes: readonly { nodeId: NodeId; config: Config }[];
  telemetry: Telemetry;
  clock: Clock;
  peers: PeersOf<ClusterRole>;
  /** Undefined in a process that has only controllers. */
  observer(): MetadataObserver | undefined;
}

/**
 * A process's response. `kept` has the load reports that gateways without an RPC listener have left with this process
 * (`cluster-facts.ts`).
 */
type OwnReport = ActivityReport & { pipeline?: ProcessPart[]; kept?: ActivityReport[] };

const RESPONSE_MS = 2_000;
const POLL_MS = 20;
/** A gateway without an RPC listener sends its clients unasked, so their number is limited. */
const DEPOSITED_CLIENTS_MAX = 1_000;
/** A shorter sampling step is joined with the next one. It would say little, and a timer may fire just before its time. */
const STEP_MS_MIN = 1_000;
// The ids of Kafka's SecurityProtocol.
const SSL = 1;
const SASL_PLAINTEXT = 2;
const SASL_SSL = 3;

/** The cluster as one process sees it: the nodes, its own load, and the reports of the processes that it can ask. */
export class ClusterView implements ClusterActivity {
  readonly facts: ClusterFacts;
  lastAwaitedId: NodeId | undefined;
  private readonly history: LoadHistory;
  private readonly ownIds: NodeId[];
  private readonly clientSources: ClientSource[] = [];
  private controllerIds: NodeId[] = [];
  private ownObserver: RunningMetadataObserver | undefined;
  private timer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(private readonly parts: ClusterViewParts) {
    this.history = new LoadHistory(parts.telemetry.metrics);
    this.ownIds = parts.nodes.map(({ nodeId }) => nodeId);
    this.learnControllers(controllersOf(parts.nodes[0]!.config));
    const { ownIds, history } = this;
    const { clock, peers } = parts;
    const { metrics } = parts.telemetry;
    this.facts = new ClusterFacts({
      ownIds,
      clock,
      peers,
      image: () => this.image,
      nodes: () => this.nodes(),
      onAwaited: (nodeId) => (this.lastAwaitedId = nodeId),
      loadReport: () => processReport("load", { nodeIds: ownIds, metrics, history }),
      busiestClients: () => this.ownClients(DEPOSITED_CLIENTS_MAX),
    });
    this.facts.provide(() => processFacts({ nodeId: ownIds[0]!, metrics, history, nowMs: clock.nowMs() }));
    this.facts.provide(() => ({ settings: parts.nodes.flatMap((node) => settingDigests(node, this.image)) }));
    registerNodeMetrics(metrics, ownIds, () => this.image);
  }

  get image(): MetadataImage | undefined {
    return (this.parts.observer() ?? this.ownObserver)?.image;
  }

  provideClients(source: ClientSource): void {
    this.clientSources.push(source);
  }

  learnControllers(controllers: readonly { id: NodeId }[]): void {
    if (controllers.length > 0) this.controllerIds = controllers.map(({ id }) => id).filter((id) => id >= 0);
  }

  /** Samples the load after each step of `STEP_MS`. Steps are aligned to the wall clock, so that all processes sample together. */
  startSampling(): void {
    const { clock } = this.parts;
    const startMs = clock.monotonicMs();
    const loop = performance.eventLoopUtilization();
    const endStep = () => {
      const busy = performance.eventLoopUtilization(loop).utilization;
      this.history.sample({ nowMs: clock.nowMs(), seconds: (clock.monotonicMs() - startMs) / 1000, busy });
      this.startSampling();
    };
    const leftMs = STEP_MS - (clock.nowMs() % STEP_MS);
    this.timer = setTimeout(endStep, timerMs(leftMs < STEP_MS_MIN ? leftMs + STEP_MS : leftMs)).unref();
  }

  /** Builds one part of this process's report. `deposit` has the facts that the calling process wants this one to keep. */
  async ownReport(part: string, deposit?: string): Promise<OwnReport> {
    if (deposit) this.facts.keep(deposit);
    const { metrics } = this.parts.telemetry;
    const report = await processReport(part, { nodeIds: this.ownIds, metrics, history: this.history });
    const kept = this.facts.keptReports();
    if (part === "load") return { kept: kept.map((each) => ({ ...each, gateways: undefined })), ...report };
    if (part === "clients") {
      const latest = kept.map((each) => ({ ...each, load: each.load.slice(-1) }));
      return { kept: latest, gateways: await this.ownClients(), ...report };
    }
    return part === "pipeline" ? { pipeline: await this.facts.parts(), ...report } : report;
  }

  /** Whether the cluster enforces ACLs. It is also true while the metadata is unknown. */
  async mayEnforceAcls(): Promise<boolean> {
    const image = (await this.observer())?.image;
    return image === undefined || image.offset < 0 || clusterAclPolicy(image) !== undefined;
  }

  async nodes(): Promise<KnownNode[]> {
    const observer = await this.observer();
    const ids = new Set([...(observer?.image.brokers.keys() ?? []), ...this.controllerIds]);
    const names = observer && nodeNamesOf(observer.image);
    return [...ids]
      .sort((a, b) => a - b)
      .map((nodeId) => {
        const node = observer?.image.brokers.get(nodeId);
        const unfencedState = node?.inControlledShutdown ? "stopping" : "up";
        return {
          nodeId,
          name: names?.get(nodeId),
          roles: [...new Set([...(this.controllerIds.includes(nodeId) ? ["controller"] : []), ...(node?.roles ?? [])])],
          rack: node?.rack ?? null,
          state: node?.fenced ? "fenced" : unfencedState,
          isActiveController: nodeId === observer?.leaderId,
          pool: (node && poolOf(node)) || undefined,
          listeners: node === undefined ? [] : listenersOf(node),
        };
      });
  }

  /** Collects the reports of all processes. A node that does not respond, or whose release has no reports, is left out. */
  async reports(part: ReportPart | "clients"): Promise<ActivityReport[]> {
    const others = (await this.nodes()).filter(
      ({ nodeId, state }) => !this.ownIds.includes(nodeId) && state !== "fenced",
    );
    const ask = async ({ nodeId }: KnownNode): Promise<OwnReport[]> => {
      try {
        const { report } = await this.parts.peers
          .node(nodeId)
          .report({ part }, { ...noContext, deadlineMs: RESPONSE_MS });
        return [JSON.parse(report) as OwnReport];
      } catch {
        return [];
      } finally {
        this.lastAwaitedId = nodeId;
      }
    };
    const responses = (await Promise.all([this.ownReport(part), ...others.map(ask)])).flat();
    // Several processes may keep a report of the same gateway. The newest comes last, so that it wins in the map below.
    const lastStepMs = ({ load }: ActivityReport) => load.at(-1)?.atMs ?? 0;
    const kept = responses.flatMap((each) => each.kept ?? []).sort((a, b) => lastStepMs(a) - lastStepMs(b));
    const reports = [...kept, ...responses];
    // Several nodes may share a process.
    return [...new Map(reports.map((report) => [report.nodeIds.join(), report])).values()];
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    clearTimeout(this.timer);
    this.facts.stop();
    await this.ownObserver?.stop();
  }

  private ownClients(limit?: number) {
    return Promise.all(this.clientSources.map((source) => source(limit)));
  }

  /**
   * Returns the metadata observer. A controller gets an observer only once its console is used, and one of its own, so that
   * its role is not affected.
   */
  private async observer(): Promise<MetadataObserver | undefined> {
    const shared = this.parts.observer();
    if (shared !== undefined || this.isStopped) return shared;
    const { peers, clock, telemetry } = this.parts;
    this.ownObserver ??= startMetadataObserver({
      peers,
      clock,
      nodeId: this.ownIds[0]!,
      log: telemetry.log,
      onControllers: (controllers) => this.learnControllers(controllers),
    });
    for (let waitedMs = 0; !this.ownObserver.caughtUp && waitedMs < RESPONSE_MS; waitedMs += POLL_MS)
      await delay(POLL_MS);
    return this.ownObserver;
  }
}

function listenersOf({ endpoints }: NodeRegistration): KnownNode["listeners"] {
  return [...endpoints]
    .filter(([name]) => name !== "RPC" && !isMarker(name))
    .map(([name, { host, port, securityProtocol }]) => ({
      name,
      address: formatAddress(host, port),
      hasTls: securityProtocol === SSL || securityProtocol === SASL_SSL,
      hasLogins: securityProtocol === SASL_PLAINTEXT || securityProtocol === SASL_SSL,
    }));
}
