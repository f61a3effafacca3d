import { LEDGER_REPORT_MS } from "@moldau/base";
import type { HealthFinding, Tenant } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { finding } from "@moldau/problems";
import { rateLimited } from "@moldau/telemetry";
import {
  type Amounts,
  limitMessage,
  type MeasuredAmount,
  TENANT_LIMIT_OPTIONS,
  tenantNamed,
  tenantOwning,
  tenantsOf,
} from "@moldau/tenants";
import { LedgerExchange } from "./ledger-exchange";
import type { RoleContext } from "./role";

/** Without a limit, the amount is only displayed, so it is reported less often. */
const UNLIMITED_REPORT_MS = 5_000;
/** The health check reports a rejection for this long, unless the tenant is below its limit again. */
const REJECTION_KEPT_MS = 300_000;

type Context = Pick<
  RoleContext<"broker" | "coordinator">,
  "nodeId" | "observer" | "peers" | "clock" | "telemetry" | "facts"
>;

/**
 * Enforces the tenants' limits on an amount that is spread over many nodes. This node's part is exact, and the others' parts are
 * up to two reports old. Without an active controller, their last known parts apply. Nothing runs while there are no tenants.
 */
export class TenantMeter {
  /** Each tenant's amount on this node, and the sum on all other nodes as the controller last returned it. */
  #own = new Map<string, number>();
  #elsewhere: Amounts = new Map();
  /** The time of each tenant's last rejection. */
  readonly #rejectedMs = new Map<string, number>();
  readonly #rejections;
  readonly #exchange: LedgerExchange;
  readonly #unsubscribe: () => void;
  #tenants: object | undefined;
  /** Whether any tenant has this limit. */
  isLimited = false;

  /** `measure` returns this node's part. */
  constructor(
    private readonly context: Context,
    private readonly limit: MeasuredAmount,
    private readonly measure: (image: MetadataImage) => Amounts,
  ) {
    const help = "Batches, new groups and new transactional ids that were rejected because of a tenant's limit.";
    this.#rejections = context.telemetry.metrics.counter("moldau_tenant_limit_rejections_total", help, [
      "tenant",
      "limit",
    ]);
    this.#exchange = new LedgerExchange(context, {
      deadlineMs: LEDGER_REPORT_MS,
      fallback: `this node enforces the tenants' ${TENANT_LIMIT_OPTIONS[limit]} with the last known usage of other nodes`,
    });
    this.#unsubscribe = context.observer.subscribe((_delta, image) => this.#follow(image));
    context.facts?.provide(() => ({ findings: this.#findings() }));
  }

  /**
   * Counts an amount for the tenant whose prefix begins `fullName`. If that tenant is at its limit, it counts nothing, and
   * returns the error message.
   */
  take(fullName: string, amount: number): string | undefined {
    const tenant = tenantOwning(this.context.observer.image, fullName);
    if (tenant?.limits[this.limit] === undefined) return undefined;
    const { name } = tenant;
    if (!this.#isAtLimit(tenant)) {
      this.#own.set(name, (this.#own.get(name) ?? 0) + amount);
      return undefined;
    }
    const message = limitMessage(this.limit, tenant.limits[this.limit]!);
    this.#rejectedMs.set(name, this.context.clock.monotonicMs());
    this.#rejections.cell(name, this.limit).value++;
    rateLimited(this.context.telemetry.log).warn(
      { tenant: name, name: fullName, reason: message },
      "a tenant's request was rejected",
    );
    return message;
  }

  /** Whether any tenant that has a part on this node is at a limit. */
  get isAnyAtLimit(): boolean {
    if (!this.isLimited) return false;
    const tenants = Array.from(this.#own.keys(), (name) => tenantNamed(this.context.observer.image, name));
    return tenants.some((tenant) => tenant !== undefined && this.#isAtLimit(tenant));
  }

  usedBy(tenant: string): number {
    return (this.#own.get(tenant) ?? 0) + (this.#elsewhere.get(tenant) ?? 0);
  }

  stop(): void {
    this.#unsubscribe();
    this.#exchange.stop();
  }

  #isAtLimit({ name, limits }: Tenant): boolean {
    return this.usedBy(name) >= (limits[this.limit] ?? Infinity);
  }

  #follow(image: MetadataImage): void {
    const tenants = tenantsOf(image);
    if (tenants === this.#tenants) return;
    this.#tenants = tenants;
    const existing = [...tenants.values()].filter(({ isDeleted }) => !isDeleted);
    this.isLimited = existing.some(({ limits }) => limits[this.limit] !== undefined);
    for (const name of this.#rejectedMs.keys()) {
      if (tenantNamed(image, name) !== undefined) continue;
      this.#rejectedMs.delete(name);
      this.context.telemetry.metrics.forget("tenant", name);
    }
    this.#exchange.stop();
    if (existing.length === 0) return;
    this.#exchange.repeat(this.isLimited ? LEDGER_REPORT_MS : UNLIMITED_REPORT_MS, () => this.#report());
    void this.#report();
  }

  async #report(): Promise<void> {
    if (this.#exchange.isSending) return;
    const { nodeId, observer, peers } = this.context;
    this.#own = new Map(this.measure(observer.image));
    const own = [{ limit: this.limit, amounts: Array.from(this.#own, ([tenant, value]) => ({ tenant, value })) }];
    const reply = await this.#exchange.send((call) => peers.controller().exchangeTenantUsage({ nodeId, own }, call));
    const totals = reply?.elsewhere[0];
    if (totals) this.#elsewhere = new Map(totals.amounts.map(({ tenant, value }) => [tenant, value]));
  }

  #findings(): HealthFinding[] {
    const { observer, clock } = this.context;
    return [...this.#rejectedMs].flatMap(([name, atMs]) => {
      const tenant = tenantNamed(observer.image, name);
      if (!tenant || !this.#isAtLimit(tenant) || clock.monotonicMs() - atMs > REJECTION_KEPT_MS) return [];
      const check = this.limit === "storedBytes" ? "disks" : "coordinators";
      const message = limitMessage(this.limit, tenant.limits[this.limit]!);
      return {
        ...finding("tenant-limit-reached", { check, subject: TENANT_LIMIT_OPTIONS[this.limit], message }),
        tenant: name,
      };
    });
  }
}
