import { createHash } from "node:crypto";
import { KafkaError, kafkaErrorName, timerMs } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { type QuotaShares, SHARE_INTERVAL_MS } from "@moldau/quotas";
import type { Cell } from "@moldau/telemetry";
import { countLiveNodes } from "../live-nodes";

const SCOPE = "moldau.quota.scope";
/** Longer names are hashed: clients choose their ids, and must not be able to make a report too large. */
const NAME_LENGTH_MAX = 128;
/** A controller failover takes fewer attempts, and needs no warning. */
const FAILURES_BEFORE_WARNING = 5;

/**
 * Lets a quota apply to all gateways together. Each gateway regularly reports its *demand*, the fraction of each quota that
 * its clients want, and the active controller responds with a *grant*, the share that this gateway may use. This runs under
 * `moldau.quota.scope=cluster`, or while a tenant has a rate limit.
 */
export class ClusterQuotas {
  private readonly failures: Cell;
  private readonly stopFollowing: () => void;
  private timer: NodeJS.Timeout | undefined;
  private isReporting = false;
  private hasTenantRates = false;
  private hadDemands = false;
  private failuresInRow = 0;

  constructor(
    private readonly context: Pick<
      RoleContext<"gateway">,
      "nodeId" | "config" | "clock" | "observer" | "peers" | "telemetry"
    >,
    private readonly shares: QuotaShares,
  ) {
    const help = "Reports of the use of cluster-wide quotas that no active controller accepted.";
    this.failures = context.telemetry.metrics.counter("moldau_gateway_quota_report_failures_total", help).cell();
    this.stopFollowing = context.config.onChange([SCOPE], () => this.followScope());
    this.followScope();
  }

  stop(): void {
    this.stopFollowing();
    clearInterval(this.timer);
  }

  followTenants(hasRates: boolean): void {
    if (hasRates === this.hasTenantRates) return;
    this.hasTenantRates = hasRates;
    this.followScope();
  }

  private followScope(): void {
    clearInterval(this.timer);
    this.shares.enabled = this.context.config.string(SCOPE) === "cluster";
    if (!this.shares.enabled && !this.hasTenantRates) return;
    this.countGateways();
    this.timer = setInterval(() => void this.report(), timerMs(SHARE_INTERVAL_MS)).unref();
  }

  private countGateways(): void {
    this.shares.gateways = Math.max(1, countLiveNodes(this.context.observer.image, "gateway"));
  }

  private async report(): Promise<void> {
    if (this.isReporting) return;
    const { nodeId, clock, peers } = this.context;
    this.countGateways();
    const wanted = this.shares.demands(clock.monotonicMs());
    // One empty report releases the last shares.
    if (wanted.length === 0 && !this.hadDemands) return;
    this.hadDemands = wanted.length > 0;
    this.isReporting = true;
    try {
      const demands = wanted.map(({ quota, fraction }) => ({ quota: shortened(quota), fraction }));
      const call = { traceparent: "", deadlineMs: 3 * SHARE_INTERVAL_MS, callerNodeId: nodeId };
      const { errorCode, grants } = await peers.controller().divideQuotas({ nodeId, demands }, call);
      if (errorCode !== KafkaError.NONE) return this.failed(kafkaErrorName(errorCode));
      this.failuresInRow = 0;
      grants.forEach((grant, i) => (wanted[i]!.share.grant = grant));
    } catch (error) {
      this.failed((error as Error).message);
    } finally {
      this.isReporting = false;
    }
  }

  private failed(reason: string): void {
    this.failures.value++;
    if (++this.failuresInRow !== FAILURES_BEFORE_WARNING) return;
    this.context.telemetry.log.warn(
      { reason },
      "this gateway keeps its shares of cluster-wide quotas, because no controller divides them: " +
        "check that the quorum has a leader",
    );
  }
}

function shortened(name: string): string {
  return name.length <= NAME_LENGTH_MAX ? name : createHash("sha256").update(name).digest("base64");
}
