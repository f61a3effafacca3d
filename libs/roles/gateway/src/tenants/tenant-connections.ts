import type { HealthFinding } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { type MetadataImage, storedDocuments } from "@moldau/metadata";
import type { Connection } from "@moldau/net";
import { finding } from "@moldau/problems";
import type { QuotaShares } from "@moldau/quotas";
import {
  isSameMembership,
  type Membership,
  TENANT_LIMIT_OPTIONS,
  tenantNamed,
  tenantOf,
  tenantsOf,
} from "@moldau/tenants";
import { sleep } from "@moldau/timers";
import type { Identity } from "../connections/identity";
import type { ClientInformation } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { ConnectionAdmission } from "./connection-admission";
import { TenantTraffic, trafficCounters } from "./tenant-traffic";

/**
 * A client that has authenticated resets its back-off, and so reconnects at once. Each of its TLS handshakes delays the requests
 * of all tenants, so a rejected connection stays open for this long.
 */
const REJECTED_OPEN_MS = 500;
/** Health reports a rejection for this long, unless the limit changes. */
const REJECTION_KEPT_MS = 300_000;

/** What is stored with a connection. */
export interface TenantSession {
  readonly identity: Identity;
  readonly client: ClientInformation;
  /** Set by its first request after the authentication. `decided` is set while the limit on connections is checked. */
  tenancy?: { principal: string; membership: Membership | undefined; decided: Promise<void> | undefined };
}

type TenantConnection = Pick<Connection<TenantSession>, "data" | "closed" | "close">;

/**
 * Binds each connection to its user's tenant, within the tenant's limit. A connection is closed when its user's membership
 * changes, because its sessions and its client's metadata hold the former names.
 */
export class TenantConnections {
  private readonly traffic = new Map<string, TenantTraffic>();
  private readonly admission: ConnectionAdmission;
  private readonly counters: ReturnType<typeof trafficCounters>;
  private known: { tenants: object; members: object } | undefined;
  /** Whether any tenant has a limit on a byte rate or on request time. */
  hasRates = false;
  limitsRequestTime = false;

  constructor(
    private readonly context: Pick<
      RoleContext<"gateway">,
      "nodeId" | "observer" | "peers" | "telemetry" | "clock" | "facts"
    >,
    private readonly shares: QuotaShares,
    private readonly connections: () => Iterable<TenantConnection>,
  ) {
    const { metrics } = context.telemetry;
    this.admission = new ConnectionAdmission(context, this.traffic);
    this.counters = trafficCounters(metrics);
    context.facts?.provide(() => ({ findings: this.findings() }));
    metrics.gauge("moldau_tenant_connections", "Open connections of a tenant's users.", ["tenant"], () =>
      [...this.traffic.values()].map(({ name, connections }) => [[name], connections]),
    );
  }

  /** Whether a request may be served at once. All others go to `admit`. */
  admits({ tenancy, identity }: TenantSession): boolean {
    return tenancy?.principal === identity.requester.principal && tenancy.decided === undefined;
  }

  /** Returns undefined if the request may be served at once. Throws, or rejects with, CloseConnection. */
  admit(connection: TenantConnection): Promise<void> | undefined {
    const { data } = connection;
    const { principal } = data.identity.requester;
    if (data.tenancy?.principal === principal) return data.tenancy.decided;
    const membership = tenantOf(this.context.observer.image, principal);
    if (membership?.isBlocked)
      throw new CloseConnection(`${principal} is blocked, because its tenant ${membership.name} was deleted`);
    this.release(data);
    const tenancy: TenantSession["tenancy"] = (data.tenancy = { principal, membership, decided: undefined });
    if (membership === undefined) return undefined;
    const tenant = this.trafficOf(membership.name);
    const limit = tenant.limits.connections;
    if (limit === undefined) return void bind(connection, tenant);
    const decided = new Promise<void>((resolve, reject) =>
      this.admission.request(tenant, (isAdmitted) => {
        if (isAdmitted) return resolve(bind(connection, tenant));
        tenant.rejected.value++;
        tenant.lastRejection = { atMs: this.context.clock.monotonicMs(), limit };
        const reason = `the tenant ${tenant.name} has reached its limit of ${limit} connections`;
        void sleep(REJECTED_OPEN_MS, { ref: false }).then(() => reject(new CloseConnection(reason)));
      }),
    );
    return (tenancy.decided = decided.then(() => (tenancy.decided = undefined)));
  }

  /** Releases a connection that has ended. */
  release({ client }: TenantSession): void {
    if (client.tenantTraffic !== undefined) client.tenantTraffic.connections--;
    client.tenantTraffic = undefined;
  }

  follow(image: MetadataImage): void {
    const tenants = tenantsOf(image);
    const members = storedDocuments.tenantMembers.values(image);
    if (tenants === this.known?.tenants && members === this.known.members) return;
    this.known = { tenants, members };
    for (const connection of this.connections()) {
      const { tenancy } = connection.data;
      if (tenancy && !isSameMembership(tenancy.membership, tenantOf(image, tenancy.principal)))
        connection.close(`the tenant of ${tenancy.principal}, or its role there, has changed`);
    }
    for (const [name, traffic] of this.traffic) {
      const tenant = tenantNamed(image, name);
      if (tenant !== undefined) traffic.limits = tenant.limits;
      else {
        this.traffic.delete(name);
        this.context.telemetry.metrics.forget("tenant", name);
      }
    }
    const limits = [...tenants.values()].flatMap((each) => (each.isDeleted ? [] : each.limits));
    this.limitsRequestTime = limits.some(({ requestPercentage }) => requestPercentage !== undefined);
    this.hasRates =
      this.limitsRequestTime ||
      limits.some(({ produceRate, consumeRate }) => (produceRate ?? consumeRate) !== undefined);
    this.admission.report(limits.some(({ connections }) => connections !== undefined));
  }

  stop(): void {
    this.admission.report(false);
  }

  private findings(): HealthFinding[] {
    const sinceMs = this.context.clock.monotonicMs() - REJECTION_KEPT_MS;
    return [...this.traffic.values()].flatMap(({ name, limits, lastRejection: last }) => {
      if (last === undefined || last.atMs < sinceMs || last.limit !== limits.connections) return [];
      const details = { subject: TENANT_LIMIT_OPTIONS.connections, limit: last.limit };
      return { tenant: name, ...finding("tenant-connections-rejected", details) };
    });
  }

  private trafficOf(name: string): TenantTraffic {
    let traffic = this.traffic.get(name);
    if (traffic === undefined) {
      this.traffic.set(name, (traffic = new TenantTraffic(name, this.shares, this.counters)));
      traffic.limits = tenantNamed(this.context.observer.image, name)!.limits;
    }
    return traffic;
  }
}

function bind({ closed, data }: TenantConnection, tenant: TenantTraffic): void {
  if (closed) return;
  tenant.connections++;
  data.client.tenantTraffic = tenant;
}
