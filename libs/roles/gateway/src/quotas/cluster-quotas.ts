import { createHash } from "node:crypto";
import { LEDGER_REPORT_MS } from "@moldau/base";
import { LedgerExchange, type RoleContext } from "@moldau/host";
import type { QuotaShares } from "@moldau/quotas";
import type { Cell } from "@moldau/telemetry";
import { countLiveNodes } from "../live-nodes";

const SCOPE = "moldau.quota.scope";
/** Longer names are hashed: clients choose their ids, and must not be able to make a report too large. */
const NAME_LENGTH_MAX = 128;

/**
 * Lets a quota apply to all gateways together. Each gateway regularly reports its *demand*, the fraction of each quota that
 * its clients want, and the active controller responds with a *grant*, the share that this gateway may use. This runs under
 * `moldau.quota.scope=cluster`, or while a tenant has a rate limit.
 */
export class ClusterQuotas {
  private readonly failures: Cell;
  private readonly stopFollowing: () => void;
  private readonly exchange: LedgerExchange;
  private hasTenantRates = false;
  private hadDemands = false;

  constructor(
    private readonly context: Pick<
      RoleContext<"gateway">,
      "nodeId" | "config" | "clock" | "observer" | "peers" | "telemetry"
    >,
    private readonly shares: QuotaShares,
  ) {
    const help = "Reports of the use of cluster-wide quotas that no active controller accepted.";
    this.failures = context.telemetry.metrics.counter("moldau_gateway_quota_report_failures_total", help).cell();
    this.exchange = new LedgerExchange(context, {
      deadlineMs: 3 * LEDGER_REPORT_MS,
      fallback: "this gateway keeps its shares of cluster-wide quotas",
    });
    this.stopFollowing = context.config.onChange([SCOPE], () => this.followScope());
    this.followScope();
  }

  stop(): void {
    this.stopFollowing();
    this.exchange.stop();
  }

  followTenants(hasRates: boolean): void {
    if (hasRates === this.hasTenantRates) return;
    this.hasTenantRates = hasRates;
    this.followScope();
  }

  private followScope(): void {
    this.exchange.stop();
    this.shares.enabled = this.context.config.string(SCOPE) === "cluster";
    if (!this.shares.enabled && !this.hasTenantRates) return;
    this.countGateways();
    this.exchange.repeat(LEDGER_REPORT_MS, () => this.report());
  }

  private countGateways(): void {
    this.shares.gateways = Math.max(1, countLiveNodes(this.context.observer.image, "gateway"));
  }

  private async report(): Promise<void> {
    if (this.exchange.isSending) return;
    const { nodeId, clock, peers } = this.context;
    this.countGateways();
    const wanted = this.shares.demands(clock.monotonicMs());
    // One empty report releases the last shares.
    if (wanted.length === 0 && !this.hadDemands) return;
    this.hadDemands = wanted.length > 0;
    const demands = wanted.map(({ quota, fraction }) => ({ quota: shortened(quota), fraction }));
    const reply = await this.exchange.send((call) => peers.controller().divideQuotas({ nodeId, demands }, call));
    if (reply === undefined) this.failures.value++;
    reply?.grants.forEach((grant, i) => (wanted[i]!.share.grant = grant));
  }
}

function shortened(name: string): string {
  return name.length <= NAME_LENGTH_MAX ? name : createHash("sha256").update(name).digest("base64");
}
