import { LEDGER_REPORT_MS } from "@moldau/base";
import { LedgerExchange, type RoleContext } from "@moldau/host";
import { admittedAlone } from "@moldau/tenants";
import { sleep } from "@moldau/timers";
import { countLiveNodes } from "../live-nodes";
import type { TenantTraffic } from "./tenant-traffic";

/** Bounds the calls that a tenant causes by connecting again and again. */
const PAUSE_MS = 10;

type Decide = (isAdmitted: boolean) => void;

/**
 * Enforces the tenants' limits on connections for all gateways together. The active controller admits each new connection
 * of a tenant with a limit. One call is in flight at a time, so the counts that it reports include all earlier decisions.
 */
export class ConnectionAdmission {
  private waiting = new Map<TenantTraffic, Decide[]>();
  private isCalling = false;
  private isReportDue = false;
  private hadConnections = false;
  private isOn = false;
  private readonly exchange: LedgerExchange;

  constructor(
    private readonly context: Pick<RoleContext<"gateway">, "nodeId" | "observer" | "peers" | "telemetry">,
    private readonly tenants: ReadonlyMap<string, TenantTraffic>,
  ) {
    this.exchange = new LedgerExchange(context, {
      deadlineMs: LEDGER_REPORT_MS,
      fallback: "this gateway admits an equal part of each tenant's connections",
    });
  }

  /** Reports regularly while any tenant has a limit. */
  report(isOn: boolean): void {
    if (isOn === this.isOn) return;
    this.isOn = isOn;
    if (!isOn) return this.exchange.stop();
    this.exchange.repeat(LEDGER_REPORT_MS, () => {
      this.isReportDue = true;
      return this.runCalls();
    });
  }

  /** `decide` must count an admitted connection before it returns. */
  request(tenant: TenantTraffic, decide: Decide): void {
    if (tenant.connections >= (tenant.limits.connections ?? Infinity)) return decide(false);
    const waiting = this.waiting.get(tenant);
    if (waiting === undefined) this.waiting.set(tenant, [decide]);
    else waiting.push(decide);
    void this.runCalls();
  }

  private async runCalls(): Promise<void> {
    if (this.isCalling) return;
    this.isCalling = true;
    while (this.isReportDue || this.waiting.size > 0) {
      await this.decideWaiting();
      await sleep(PAUSE_MS);
    }
    this.isCalling = false;
  }

  /**
   * Sends this gateway's counts to the controller, and decides the waiting connections by its response. Without a response,
   * the gateway decides alone. A periodic report (`isComplete`) lists all tenants with a limit and connections, and any
   * other only those that wait.
   */
  private async decideWaiting(): Promise<void> {
    const { waiting, isReportDue: isComplete } = this;
    this.waiting = new Map();
    this.isReportDue = false;
    const others = isComplete ? [...this.tenants.values()] : [];
    const tenants = [
      ...waiting.keys(),
      ...others.filter((each) => each.connections > 0 && each.limits.connections !== undefined && !waiting.has(each)),
    ];
    // One empty report releases the last connections.
    if (tenants.length === 0 && !this.hadConnections) return;
    this.hadConnections = tenants.length > 0;
    const counts = tenants.map((each) => ({
      tenant: each.name,
      open: each.connections,
      waiting: waiting.get(each)?.length ?? 0,
    }));
    const { nodeId, peers } = this.context;
    const reply = await this.exchange.send((call) =>
      peers.controller().admitConnections({ nodeId, counts, isComplete }, call),
    );
    const gateways = Math.max(1, countLiveNodes(this.context.observer.image, "gateway"));
    tenants.forEach((tenant, i) => {
      const room =
        reply?.admitted[i] ?? admittedAlone(counts[i]!, { limit: tenant.limits.connections ?? Infinity, gateways });
      waiting.get(tenant)?.forEach((decide, position) => decide(position < room));
    });
  }
}
