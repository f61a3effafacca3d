import type { NodeId } from "@moldau/base";
import {
  type ClientPlan,
  clientPlanOf,
  LOAD_REPORT_INTERVAL_MS,
  type MetadataImage,
  routeKey,
  runningGateways,
} from "@moldau/metadata";
import { Imbalances } from "./imbalances";
import { peersIn, planClients } from "./plan-clients";
import type { GatewayLoad, LoadedGateway, RouteLoad } from "./pool-load";

/** Reports count once the moved clients have reconnected. */
const SETTLE_MS = 2 * LOAD_REPORT_INTERVAL_MS;
/**
 * The number of reports of each gateway in a window. Windows are shorter after a change or a plan, when an imbalance is expected.
 */
const REPORTS = { usual: 10, afterChange: 2, afterChangeMs: 120_000 };
/** A gateway that has sent no report for this long has stopped reporting. */
const SILENT_MS = 3 * LOAD_REPORT_INTERVAL_MS;
/** Plans follow each other quickly after a change of the gateways. Later they are rare, so that bursts do not keep clients moving. */
const PLANS = { afterChange: 12, intervalMs: 300_000 };

interface Report extends GatewayLoad {
  /** The gateway has not enabled balancing. */
  readonly keepsClients?: boolean;
}

/** The controller either moves clients by a plan, or warns once that these gateways keep their clients and so prevent the plan. */
type Action = { kind: "move"; plan: ClientPlan } | { kind: "warn"; gatewayIds: NodeId[] };

/** An imbalance that a plan would correct: the loads of the busiest gateway, and of its least busy peer. */
interface Uncorrected {
  readonly pool: string;
  readonly busiest: { nodeId: NodeId; load: number };
  readonly lightest: { nodeId: NodeId; load: number };
}

/**
 * The active controller's view of one pool, which is a set of gateways that serve the same clients. Each gateway reports its
 * load periodically. The reports are averaged over a window, which ends when every gateway has sent enough of them. If an
 * imbalance lasts, the result is a plan that moves clients to other gateways. A change of the pool's members starts the
 * measurement again.
 */
export class PoolBalance {
  readonly #sums = new Map<NodeId, LoadSum>();
  /** The gateways that keep their clients, with the times of their last reports. */
  readonly #keeping = new Map<NodeId, number>();
  #imbalances = new Imbalances();
  #uncorrected: Uncorrected | undefined;
  /** The node epochs of the running gateways, joined for comparison. */
  #members = "";
  /** Reports are ignored until this time. */
  #settledMs = 0;
  /** The next plan is allowed from this time on. Each plan adds an interval, so the time works like a token bucket. */
  #allowedMs = -Infinity;
  #hasWarned = false;

  constructor(private readonly pool: string) {}

  /**
   * Adds a gateway's report, and returns an action if one is due. None is due until all gateways have reported.
   */
  report(image: MetadataImage, nodeId: NodeId, load: Report, nowMs: number): Action | undefined {
    const running = runningGateways(image, this.pool).sort((a, b) => a.nodeId - b.nodeId);
    const members = running.map(({ epoch }) => epoch).join();
    if (members !== this.#members) {
      this.#members = members;
      this.#allowedMs = -Infinity;
      this.#settledMs = nowMs + SETTLE_MS;
      this.#imbalances = new Imbalances();
      this.#uncorrected = undefined;
      this.#sums.clear();
      this.#keeping.clear();
    }
    if (load.keepsClients) this.#keeping.set(nodeId, nowMs);
    else this.#keeping.delete(nodeId);
    if (nowMs < this.#settledMs) return undefined;
    this.#sums.set(nodeId, (this.#sums.get(nodeId) ?? new LoadSum()).add(load));
    const sums = running.map((node) => this.#sums.get(node.nodeId));
    const reportsMin = nowMs < this.#settledMs + REPORTS.afterChangeMs ? REPORTS.afterChange : REPORTS.usual;
    if (sums.some((sum) => (sum?.reports ?? 0) < reportsMin)) return undefined;
    this.#sums.clear();
    const gateways = running.map(({ nodeId, rack }, i) => ({ nodeId, rack, ...sums[i]!.mean() }));
    return this.#endWindow(image, gateways, nowMs);
  }

  /** The imbalance that only `moldau.gateway.balance.enable` prevents from being corrected. */
  uncorrected(nowMs: number): Uncorrected | undefined {
    // A gateway stops reporting once the key is set to false, which accepts the imbalance.
    const areReporting = [...this.#keeping.values()].every((atMs) => nowMs - atMs < SILENT_MS);
    return this.#keeping.size > 0 && areReporting ? this.#uncorrected : undefined;
  }

  #endWindow(image: MetadataImage, gateways: readonly LoadedGateway[], nowMs: number): Action | undefined {
    const rackOf = (brokerId: NodeId) => image.brokers.get(brokerId)?.rack ?? null;
    const isUneven = (peers: readonly LoadedGateway[]) => this.#imbalances.isLasting(peers);
    const groups = peersIn({ gateways, rackOf });
    this.#imbalances.observe(groups);
    this.#uncorrected = undefined;
    const brokers = [...image.brokers.values()].filter(({ roles }) => roles.includes("broker"));
    const brokerIds = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    const plan = planClients({ gateways, brokerIds, rackOf, isUneven, plan: clientPlanOf(image, this.pool) });
    if (plan === undefined) return undefined;
    if (this.#keeping.size > 0) {
      const ranked = groups.find(isUneven)!.map(({ nodeId, total }) => ({ nodeId, load: total }));
      ranked.sort((a, b) => b.load - a.load);
      this.#uncorrected = { pool: this.pool, busiest: ranked[0]!, lightest: ranked.at(-1)! };
      if (this.#hasWarned) return undefined;
      this.#hasWarned = true;
      return { kind: "warn", gatewayIds: [...this.#keeping.keys()] };
    }
    if (nowMs < this.#allowedMs) return undefined;
    this.#settledMs = nowMs + SETTLE_MS;
    this.#allowedMs = Math.max(this.#allowedMs, nowMs - (PLANS.afterChange - 1) * PLANS.intervalMs) + PLANS.intervalMs;
    return { kind: "move", plan: { round: image.offset, ...plan } };
  }
}

/** Adds up one gateway's reports during a window. */
class LoadSum {
  reports = 0;
  last!: Report;
  #total = 0;
  #shared = 0;
  readonly #routes = new Map<string, RouteLoad>();

  add(load: Report): this {
    this.reports++;
    this.last = load;
    this.#total += load.total;
    this.#shared += load.shared;
    for (const route of load.routes) {
      const key = routeKey(route);
      this.#routes.set(key, { ...route, load: route.load + (this.#routes.get(key)?.load ?? 0) });
    }
    return this;
  }

  mean(): GatewayLoad {
    const { reports } = this;
    const { connections, sharedAddress } = this.last;
    const routes = Array.from(this.#routes.values(), (route) => ({ ...route, load: route.load / reports }));
    return { connections, sharedAddress, routes, total: this.#total / reports, shared: this.#shared / reports };
  }
}
