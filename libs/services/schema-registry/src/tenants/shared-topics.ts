// Finds the topics whose schemas are in another store than the caller's. For a tenant, these are its "aliases": the names under
// which it reads topics that other tenants, or the cluster, offer to it. For a user of the cluster, they are the topics of
// tenants under their full names, which begin with the prefix of the tenant.
import type { Admin } from "@moldau/client";
import type { TopicNames } from "@moldau/schemas";

export interface SharedTopic extends TopicNames {
  /** Empty for a topic of the cluster. */
  readonly ownerPrefix: string;
  /** False if the owner has revoked its offer. */
  readonly isOffered: boolean;
}

/** A new tenant has no schemas at first, so the users of the cluster miss nothing during this time. */
const PREFIXES_VALID_MS = 1_000;

/** Requests the tenants from the cluster, with the registry's own credentials. */
export class SharedTopics {
  /** By tenant: the lookup that is running, and the one that begins after it. */
  private readonly lookups = new Map<string, { running: Promise<unknown>; next?: Promise<SharedTopic[]> }>();
  private prefixes: { all: Promise<string[]>; untilMs: number } | undefined;

  constructor(private readonly admin: Pick<Admin, "describeTenant" | "listTenants">) {}

  /**
   * The result is never older than the call, because an id of a topic that was just accepted would otherwise be taken for the
   * reader's own. Concurrent calls share a request.
   */
  aliasesOf(tenant: string): Promise<SharedTopic[]> {
    const known = this.lookups.get(tenant);
    if (known !== undefined) return (known.next ??= known.running.then(() => this.aliasesOf(tenant)));
    const result = this.lookUp(tenant);
    const end = (): boolean => this.lookups.delete(tenant);
    this.lookups.set(tenant, { running: result.then(end, end) });
    return result;
  }

  /** Undefined unless the name begins with a tenant's prefix. */
  async withFullName(name: string): Promise<SharedTopic | undefined> {
    if (this.prefixes === undefined || performance.now() > this.prefixes.untilMs) {
      const all = this.admin
        .listTenants()
        .then((tenants) => tenants.flatMap((each) => (each.isDeleted ? [] : each.prefix)));
      this.prefixes = { all, untilMs: performance.now() + PREFIXES_VALID_MS };
    }
    const ownerPrefix = (await this.prefixes.all).find((prefix) => name.startsWith(prefix));
    if (ownerPrefix === undefined) return undefined;
    return { name, topic: name.slice(ownerPrefix.length), ownerPrefix, isOffered: true };
  }

  private async lookUp(tenant: string): Promise<SharedTopic[]> {
    const { aliases = [] } = (await this.admin.describeTenant(tenant)) ?? {};
    const owners = [...new Set(aliases.flatMap(({ owner, isOffered }) => (isOffered && owner) || []))];
    const described = await Promise.all(owners.map((owner) => this.admin.describeTenant(owner)));
    return aliases.map(({ name, topic, owner, isOffered }) => {
      const prefix = owner === undefined ? "" : described[owners.indexOf(owner)]?.prefix;
      return { name, topic, ownerPrefix: prefix ?? "", isOffered: isOffered && prefix !== undefined };
    });
  }
}
