// Permissions are requested with the caller's own credentials (KIP-430). Super users, prefixes and any authorizer
// therefore apply as they do for records, and a service needs no permission to read ACLs.
import { KafkaError } from "@moldau/base";
import { type AclOperation, type Admin, createAdmin, KafkaClientError, type OwnTenant } from "@moldau/client";
import type { Caller } from "./authenticator";
import { HttpError } from "./http-error";

/** Stands for the cluster resource in a list of topics. */
export const CLUSTER = "";

/** How long permissions are cached. */
const VALID_MS = 5_000;
const CALLERS_MAX = 1_000;
/** The limit for the cached topic names of all callers together. Unit: characters. */
const CACHED_LENGTH_MAX = 8_000_000;

/** Caches what each caller may do with topics. The whole cache is cleared every few seconds, or when it is full. */
export class PermissionCache {
  private readonly callers = new Map<string, CallerPermissions>();
  private untilMs = 0;
  private cachedLength = 0;

  /** The result keeps what it has loaded, so use it for one request only. */
  of(caller: Caller): CallerPermissions {
    const nowMs = performance.now();
    if (nowMs > this.untilMs || this.callers.size >= CALLERS_MAX || this.cachedLength > CACHED_LENGTH_MAX) {
      this.callers.clear();
      this.cachedLength = 0;
      this.untilMs = nowMs + VALID_MS;
    }
    const permissions =
      this.callers.get(caller.key) ?? new CallerPermissions(caller, (topic) => (this.cachedLength += topic.length));
    this.callers.set(caller.key, permissions);
    return permissions;
  }
}

export class CallerPermissions {
  private readonly known = new Map<string, readonly AclOperation[]>();
  private readonly wanted = new Set<string>();
  private lastLookup: Promise<unknown> = Promise.resolve();
  private next: Promise<void> | undefined;
  private membership: Promise<OwnTenant | undefined> | undefined;

  constructor(
    private readonly caller: Caller,
    private readonly onCached: (topic: string) => void,
  ) {}

  /** Returns false for a topic that has not been loaded. */
  may(operation: AclOperation, topic: string): boolean {
    return this.known.get(topic)?.includes(operation) ?? false;
  }

  /**
   * Returns the tenant whose topics the names mean. A service for all tenants calls it before `load`, which otherwise
   * rejects the users of every tenant but the service's own.
   */
  tenant(): Promise<OwnTenant | undefined> {
    return (this.membership ??= this.withAdmin((admin) => admin.ownTenant()).catch((error: unknown) => {
      this.membership = undefined;
      throw error;
    }));
  }

  /** One request at a time looks up all topics that the caller's requests are waiting for. */
  async load(topics: readonly string[]): Promise<void> {
    const unknown = topics.filter((topic) => !this.known.has(topic));
    if (unknown.length === 0) return;
    for (const topic of unknown) this.wanted.add(topic);
    this.next ??= this.lastLookup.then(() => this.lookUp());
    this.lastLookup = this.next.catch(() => undefined);
    await this.next;
  }

  private async lookUp(): Promise<void> {
    const topics = [...this.wanted.difference(this.known)];
    this.wanted.clear();
    this.next = undefined;
    if (topics.length === 0) return;
    await this.withAdmin(async (admin) => {
      const reported = await admin.authorizedOperations(topics.filter((topic) => topic !== CLUSTER));
      // If the user has just joined a tenant, the reported permissions are for that tenant's topics, and must not be cached.
      await this.requireExpectedTenant(admin);
      for (const topic of topics) {
        this.known.set(topic, reported.topics.get(topic) ?? []);
        this.onCached(topic);
      }
      this.known.set(CLUSTER, reported.cluster);
    });
  }

  private async requireExpectedTenant(admin: Admin): Promise<void> {
    if (this.membership === undefined) return this.caller.requireSameTenant?.(admin);
    const [expected, actual] = await Promise.all([this.membership, admin.ownTenant()]);
    if (expected?.prefix !== actual?.prefix)
      throw new HttpError(503, "the caller's tenant has changed; try again in a few seconds");
  }

  private async withAdmin<Result>(work: (admin: Admin) => Promise<Result>): Promise<Result> {
    const admin = createAdmin(this.caller.client);
    try {
      return await work(admin);
    } catch (error) {
      if (error instanceof HttpError) throw error;
      const isUnauthenticated =
        error instanceof KafkaClientError && error.code === KafkaError.SASL_AUTHENTICATION_FAILED;
      throw new HttpError(
        isUnauthenticated ? 40101 : 503,
        `cannot get the caller's permissions from the cluster: ${(error as Error).message}`,
      );
    } finally {
      await admin.close();
    }
  }
}
