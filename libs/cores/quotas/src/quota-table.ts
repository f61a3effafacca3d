import { CLIENT_ID, type QuotaClient, type QuotaEntry, USER } from "./quota-entry";

/** The quota that applies to a client. All clients with the same `user` and `clientId` in this result share it. */
export interface AppliedQuota {
  /** Empty if the quota does not distinguish users. */
  readonly user: string;
  /** Empty if the quota does not distinguish client ids. */
  readonly clientId: string;
  /** The limit in the unit of the key; undefined for no quota. */
  readonly limit: number | undefined;
}

/** Quotas of one user, or the defaults of users. */
interface UserQuotas {
  /** The quota of the user as a whole, without a client id. */
  own: number | undefined;
  readonly byClientId: Map<string, number>;
  anyClientId: number | undefined;
}

/**
 * Finds the quota that applies to a client, for one quota key. The most specific one applies:
 *
 * 1. user and client id        4. any user and this client id    7. client id
 * 2. user and any client id    5. any user and any client id     8. any client id
 * 3. user                      6. any user
 *
 * "Any" means the defaults; each user or client id under a default has the whole quota for itself.
 * Source: ClientQuotaManager.DefaultQuotaCallback, KIP-55.
 */
export class QuotaTable {
  private readonly users = new Map<string, UserQuotas>();
  private readonly anyUser: UserQuotas = newUserQuotas();
  private readonly clientIds = new Map<string, number>();
  private anyClientId: number | undefined;
  /** Levels with at least one quota. */
  private readonly levels = { user: false, clientId: false, both: false };

  constructor(key: string, entries: Iterable<QuotaEntry>) {
    for (const { entity, values } of entries) {
      const limit = values.get(key);
      if (limit !== undefined) this.add(entity, limit);
    }
  }

  get empty(): boolean {
    const { user, clientId, both } = this.levels;
    return !user && !clientId && !both;
  }

  /** The quota of a client. If none applies, the names say under which its traffic is counted. */
  of(client: QuotaClient): AppliedQuota {
    const { user } = client;
    const clientId = client.clientId ?? "";
    const own = this.users.get(user);
    if (own !== undefined) {
      if (own.byClientId.has(clientId) || own.anyClientId !== undefined) return this.ofBoth(user, clientId);
      if (own.own !== undefined) return this.ofUser(user);
    }
    const { anyUser } = this;
    if (anyUser.byClientId.has(clientId) || anyUser.anyClientId !== undefined) return this.ofBoth(user, clientId);
    if (anyUser.own !== undefined) return this.ofUser(user);
    // No user quota applies. If all quotas are at one level, Kafka counts the traffic at that level, and otherwise by client id.
    const { levels } = this;
    const hasOneUserLevel = !levels.clientId && levels.user !== levels.both;
    if (hasOneUserLevel) {
      return levels.user ? this.ofUser(user) : this.ofBoth(user, clientId);
    }
    return this.ofClientId(clientId);
  }

  private ofBoth(user: string, clientId: string): AppliedQuota {
    // An empty name matches no quota: without a client id, no quota of client ids applies.
    if (clientId === "") return this.ofUser(user);
    const own = this.users.get(user);
    const { anyUser } = this;
    const limit =
      own?.byClientId.get(clientId) ?? own?.anyClientId ?? anyUser.byClientId.get(clientId) ?? anyUser.anyClientId;
    return { user, clientId, limit };
  }

  private ofUser(user: string): AppliedQuota {
    return { user, clientId: "", limit: this.users.get(user)?.own ?? this.anyUser.own };
  }

  private ofClientId(clientId: string): AppliedQuota {
    const limit = clientId === "" ? undefined : (this.clientIds.get(clientId) ?? this.anyClientId);
    return { user: "", clientId, limit };
  }

  /** In `entity`, null stands for the default, and a missing key for a quota that ignores this name. */
  private add(entity: ReadonlyMap<string, string | null>, limit: number): void {
    const user = entity.get(USER);
    const clientId = entity.get(CLIENT_ID);
    if (user === undefined) {
      if (clientId === undefined) return; // an address
      this.levels.clientId = true;
      if (clientId === null) this.anyClientId = limit;
      else this.clientIds.set(clientId, limit);
      return;
    }
    const quotas = user === null ? this.anyUser : this.quotasOf(user);
    if (clientId === undefined) {
      this.levels.user = true;
      quotas.own = limit;
      return;
    }
    this.levels.both = true;
    if (clientId === null) quotas.anyClientId = limit;
    else quotas.byClientId.set(clientId, limit);
  }

  private quotasOf(user: string): UserQuotas {
    let quotas = this.users.get(user);
    if (quotas === undefined) {
      quotas = newUserQuotas();
      this.users.set(user, quotas);
    }
    return quotas;
  }
}

function newUserQuotas(): UserQuotas {
  return { own: undefined, byClientId: new Map(), anyClientId: undefined };
}
