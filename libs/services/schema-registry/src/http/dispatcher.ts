import type { IncomingMessage } from "node:http";
import {
  auditChange,
  type Exchange,
  type Caller,
  createAuthenticator,
  type Forwarder,
  HttpError,
  type LeaderElection,
  LeaderForwarder,
  NotLeader,
  type Authenticator,
  PermissionCache,
  readBody,
} from "@moldau/services-kit";
import { RegistryError } from "@moldau/schemas";
import { createError, type RegistryStore } from "../store";
import { sourceFor } from "../tenants/caller-sources";
import { SharedTopics } from "../tenants/shared-topics";
import type { TenantStores } from "../tenants/tenant-stores";
import { RequestContext, type RegistryRoute, type Source } from "./request-context";
import { negotiate } from "./content-types";
import { allowAll, permissionsOf } from "./permissions";

const BODY_BYTES_MAX = 4 * 1024 * 1024;
/** The limit for the bodies of all requests in progress. */
const HELD_BYTES_MAX = 128 * 1024 * 1024;
/** The part of that limit which one tenant can use. */
const TENANT_HELD_BYTES_MAX = HELD_BYTES_MAX / 4;
/**
 * Bodies up to this size are always accepted, so that large ones cannot keep them out. The connection limit bounds their
 * memory.
 */
const SMALL_BODY_BYTES = 16 * 1024;

interface Call {
  readonly route: RegistryRoute;
  readonly exchange: Exchange;
  readonly caller: Caller;
  readonly body: Buffer | undefined;
}

/** Authenticates and authorizes a request, and passes it to its route or to the leader. */
export class Dispatcher {
  readonly leader: LeaderForwarder;
  readonly authenticator: Authenticator;
  private readonly permissions = new PermissionCache();
  private readonly sharedTopics: SharedTopics;
  private heldBytes = 0;
  private readonly heldBytesByTenant = new Map<string, number>();

  constructor(
    private readonly store: RegistryStore,
    private readonly forwarder: Forwarder,
    /** Undefined unless the node serves tenants. */
    private readonly tenants: TenantStores | undefined,
  ) {
    const { client, requiresAuthentication, subjectClaim, tlsProxies } = store.settings;
    this.authenticator = createAuthenticator({
      client,
      required: requiresAuthentication,
      subjectClaim,
      tlsProxies,
      rejectsOtherTenants: tenants === undefined,
    });
    this.sharedTopics = new SharedTopics(store.admin);
    this.leader = this.forwarderTo(store.election, (leader) => this.whyUntrusted(leader));
  }

  async serve(route: RegistryRoute, exchange: Exchange): Promise<unknown> {
    const { request, response } = exchange;
    response.setHeader("content-type", negotiate(request));
    const caller = await this.authenticator.authenticate(request);
    const handle = (body?: Buffer) => {
      const call = { route, exchange, caller, body };
      const { tenants } = this;
      return this.leader.serve(exchange, body, () =>
        tenants ? this.handleWithTenants(call, tenants) : this.handleWithoutTenants(call),
      );
    };
    if (route.method !== "POST" && route.method !== "PUT") return handle();
    const tenant = this.tenants && (await this.permissions.of(caller).tenant());
    return this.withBody(request, tenant?.name, async (body) => {
      // The body may have taken minutes to arrive.
      await caller.confirm();
      return handle(body);
    });
  }

  /** An immutable route is tried on the current state first. Any other request, and one that has failed, refreshes the state. */
  private async handleWithoutTenants(call: Call): Promise<unknown> {
    const { store } = this;
    const { caller, route } = call;
    const permissions = this.authenticator.required ? permissionsOf(caller, this.permissions.of(caller)) : allowAll;
    if (route.isImmutable) {
      try {
        return await this.handle(call, { store, permissions });
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error;
      }
    }
    await store.refresh();
    return this.handle(call, { store, permissions });
  }

  /**
   * Serves a request from the store of the caller's tenant. A change goes to the leader of the cluster's registry first, and
   * from there to the leader of the tenant's own group, if that is another registry.
   */
  private async handleWithTenants(call: Call, tenants: TenantStores): Promise<unknown> {
    const { caller, route, exchange, body } = call;
    const ofCaller = this.permissions.of(caller);
    const tenant = await ofCaller.tenant();
    const lease = tenants.lease();
    const storeOf = (prefix: string) =>
      prefix === "" ? this.store.refresh().then(() => this.store) : lease.storeOf(prefix);
    const handle = async (): Promise<unknown> => {
      const store = await storeOf(tenant?.prefix ?? "");
      const permissions = permissionsOf(caller, ofCaller);
      const parts = { tenant: tenant?.name, store, permissions, sharedTopics: this.sharedTopics, storeOf };
      const { params, query } = exchange;
      const isRead = route.method === "GET" || route.permission === "describe";
      return this.handle(call, await sourceFor(parts, { params, query, isRead }), tenant?.prefix);
    };
    try {
      if (tenant === undefined || !this.store.election.isLeader) return await handle();
      const store = await lease.storeOf(tenant.prefix);
      return await this.forwarderTo(store.election, (leader) => store.whyUntrusted(leader)).serve(
        exchange,
        body,
        handle,
      );
    } finally {
      lease.release();
    }
  }

  /** Authorizes and runs a route. `prefix` is the tenant's, because the audit log has full names. */
  private async handle({ route, exchange, caller, body }: Call, source: Source, prefix = ""): Promise<unknown> {
    const ctx = new RequestContext(source, exchange, body, route.alias);
    if (route.permission !== "authenticated") await ctx.permissions.require(route.permission, [ctx.subject]);
    try {
      return await route.handle(ctx);
    } catch (error) {
      // While a mirror copies the topic, no leader can write its URL there, and so none is trusted.
      const { leader } = this.store.election;
      if (error instanceof NotLeader && leader !== undefined && this.whyUntrusted(leader) !== undefined)
        await this.store.rejectIfMirrored();
      throw error;
    } finally {
      if (ctx.hasChanged) {
        const names = Object.values({ ...ctx.params, context: "", topic: "", subject: prefix + ctx.subject });
        const api = `${route.method} ${route.path}`;
        auditChange(this.store.settings.log, { request: exchange.request, principal: caller.principal, api, names });
      }
    }
  }

  private forwarderTo(election: LeaderElection, whyUntrusted: (leader: string) => string | undefined): LeaderForwarder {
    return new LeaderForwarder({
      election,
      forwarder: this.forwarder,
      whyUntrusted,
      // A deletion that may have arrived is not repeated, because "latest" would then be another version.
      isIdempotent: ({ method, url }) => method === "PUT" || /\/versions\/?(?:\?|$)/.test(url!),
      // Other registries accept fewer content types.
      contentType: "application/json",
      createError,
    });
  }

  /**
   * Why a request with the caller's credentials must not go to this leader. Writing its URL to the topic proves that it may
   * change schemas.
   */
  private whyUntrusted(leader: string): string | undefined {
    const { settings, schemas } = this.store;
    if (!settings.requiresAuthentication || schemas.note.leader === leader || settings.trustedLeaders?.includes(leader))
      return undefined;
    return `it has not written its URL to ${settings.topic}, and is not in moldau.trusted.leaders`;
  }

  private async withBody(
    request: IncomingMessage,
    tenant: string | undefined,
    use: (body: Buffer) => Promise<unknown>,
  ): Promise<unknown> {
    let bytes = 0;
    let count!: (chunk: Buffer) => void;
    const body = new Promise<Buffer>((resolve, reject) => {
      count = ({ length }) => {
        bytes += length;
        const isWithinLimits = this.hold(length, tenant);
        if (bytes <= SMALL_BODY_BYTES || isWithinLimits) return;
        request.pause();
        reject(new HttpError(429, "too many large requests at once; try again", { connection: "close" }));
      };
      readBody(request.on("data", count), BODY_BYTES_MAX).then(resolve, reject);
    });
    try {
      return await use(await body);
    } finally {
      request.off("data", count);
      this.hold(-bytes, tenant);
    }
  }

  /** Counts bytes of a body, or releases them. Returns false if a limit is exceeded. */
  private hold(bytes: number, tenant: string | undefined): boolean {
    this.heldBytes += bytes;
    if (tenant === undefined) return this.heldBytes <= HELD_BYTES_MAX;
    const ofTenant = (this.heldBytesByTenant.get(tenant) ?? 0) + bytes;
    if (ofTenant === 0) this.heldBytesByTenant.delete(tenant);
    else this.heldBytesByTenant.set(tenant, ofTenant);
    return this.heldBytes <= HELD_BYTES_MAX && ofTenant <= TENANT_HELD_BYTES_MAX;
  }
}
