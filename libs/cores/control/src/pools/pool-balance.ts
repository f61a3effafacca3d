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
/** Plans follow each other quickly after a change of the gateways. Later they are rare, so that bursts do not keep clients moving. */
const PLANS = { afterChange: 12, intervalMs: 300_000 };

/**
 * The active controller's view of one pool, which is a set of gateways that serve the same clients. Each gateway reports its
 * load periodically. The reports are averaged over a window, which ends when every gateway has sent enough of them. If an
 * imbalance lasts, the result is a plan that moves clients to other gateways. A change of the pool's members starts the
 * measurement again.
 */
export class PoolBalance {
  readonly #sums = new Map<NodeId, LoadSum>();
  #imbalances = new Imbalances();
  /** The node epochs of the running gateways, joined for comparison. */
  #members = "";
  /** Reports are ignored until this time. */
  #settledMs = 0;
  /** The next plan is allowed from this time on. Each plan adds an interval, so the time works like a token bucket. */
  #allowedMs = -Infinity;

  constructor(private readonly pool: string) {}

  /**
   * Adds a gateway's report, and returns a plan if one is due. None is due until all gateways have reported.
   */
  report(image: MetadataImage, nodeId: NodeId, load: GatewayLoad, nowMs: number): ClientPlan | undefined {
    const running = runningGateways(image, this.pool).sort((a, b) => a.nodeId - b.nodeId);
    const members = running.map(({ epoch }) => epoch).join();
    if (members !== this.#members) {
      this.#members = members;
      this.#allowedMs = -Infinity;
      this.#settledMs = nowMs + SETTLE_MS;
      this.#imbalances = new Imbalances();
      this.#sums.clear();
    }
    if (nowMs < this.#settledMs) return undefined;
    this.#sums.set(nodeId, (this.#sums.get(nodeId) ?? new LoadSum()).add(load));
    const sums = running.map((node) => this.#sums.get(node.nodeId));
    const reportsMin = nowMs < this.#settledMs + REPORTS.afterChangeMs ? REPORTS.afterChange : REPORTS.usual;
    if (sums.some((sum) => (sum?.reports ?? 0) < reportsMin)) return undefined;
    this.#sums.clear();
    const gateways = running.map(({ nodeId, rack }, i) => ({ nodeId, rack, ...sums[i]!.mean() }));
    return this.#endWindow(image, gateways, nowMs);
  }

  #endWindow(image: MetadataImage, gateways: readonly LoadedGateway[], nowMs: number): ClientPlan | undefined {
    const rackOf = (brokerId: NodeId) => image.brokers.get(brokerId)?.rack ?? null;
    const isUneven = (peers: readonly LoadedGateway[]) => this.#imbalances.isLasting(peers);
    this.#imbalances.observe(peersIn({ gateways, rackOf }));
    const brokers = [...image.brokers.values()].filter(({ roles }) => roles.includes("broker"));
    const brokerIds = brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b);
    const plan = planClients({ gateways, brokerIds, rackOf, isUneven, plan: clientPlanOf(image, this.pool) });
    if (plan === undefined || nowMs < this.#allowedMs) return undefined;
    this.#settledMs = nowMs + SETTLE_MS;
    this.#allowedMs = Math.max(this.#allowedMs, nowMs - (PLANS.afterChange - 1) * PLANS.intervalMs) + PLANS.intervalMs;
    return { round: image.offset, ...plan };
  }
}

/** Adds up one gateway's reports during a window. */
class LoadSum {
  reports = 0;
  last!: GatewayLoad;
  #total = 0;
  #shared = 0;
  readonly #routes = new Map<string, RouteLoad>();

  add(load: GatewayLoad): this {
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
