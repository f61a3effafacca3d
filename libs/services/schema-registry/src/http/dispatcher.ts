import type { IncomingMessage } from "node:http";
import {
  auditChange,
  type Exchange,
  createAuthenticator,
  type Forwarder,
  HttpError,
  LeaderForwarder,
  NotLeader,
  type Authenticator,
  PermissionCache,
  readBody,
} from "@moldau/services-kit";
import { RegistryError } from "@moldau/schemas";
import { createError, type RegistryStore } from "../store";
import { RequestContext, type RegistryRoute } from "./request-context";
import { negotiate } from "./content-types";
import { allowAll, type Permissions, permissionsOf } from "./permissions";

const BODY_BYTES_MAX = 4 * 1024 * 1024;
/** The limit for the bodies of all requests in progress. */
const HELD_BYTES_MAX = 128 * 1024 * 1024;
/** Always taken: the number of connections bounds these, and large ones must not keep them out. */
const SMALL_BODY_BYTES = 16 * 1024;

/** Authenticates and authorizes a request, and passes it to its route or to the leader. */
export class Dispatcher {
  readonly leader: LeaderForwarder;
  readonly authenticator: Authenticator;
  private readonly permissions = new PermissionCache();
  private heldBytes = 0;

  constructor(
    private readonly store: RegistryStore,
    forwarder: Forwarder,
  ) {
    const { client, requiresAuthentication, subjectClaim } = store.settings;
    this.authenticator = createAuthenticator({
      client,
      required: requiresAuthentication,
      subjectClaim,
      rejectsOtherTenants: true,
    });
    this.leader = new LeaderForwarder({
      election: store.election,
      forwarder,
      whyUntrusted: (leader) => this.whyUntrusted(leader),
      // A deletion that may have arrived is not repeated, because "latest" would then be another version.
      isIdempotent: ({ method, url }) => method === "PUT" || /\/versions\/?(?:\?|$)/.test(url!),
      // Other registries accept fewer content types.
      contentType: "application/json",
      createError,
    });
  }

  async serve(route: RegistryRoute, exchange: Exchange): Promise<unknown> {
    const { request, response } = exchange;
    response.setHeader("content-type", negotiate(request));
    const caller = await this.authenticator.authenticate(request);
    const permissions = this.authenticator.required ? permissionsOf(caller, this.permissions) : allowAll;
    const handle = (body?: Buffer) =>
      this.leader.serve(exchange, body, () =>
        this.handleLocally(route, exchange, { principal: caller.principal, permissions }, body),
      );
    if (route.method !== "POST" && route.method !== "PUT") return handle();
    return this.withBody(request, async (body) => {
      // The body may have taken minutes to arrive.
      await caller.confirm();
      return handle(body);
    });
  }

  private async handleLocally(
    route: RegistryRoute,
    exchange: Exchange,
    { principal, permissions }: { principal: string; permissions: Permissions },
    body: Buffer | undefined,
  ): Promise<unknown> {
    const handle = async (): Promise<unknown> => {
      const ctx = new RequestContext(this.store, permissions, exchange, body, route.alias);
      if (route.permission !== "authenticated") await permissions.require(route.permission, [ctx.subject]);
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
          const names = Object.values({ ...ctx.params, context: "", subject: ctx.subject });
          const api = `${route.method} ${route.path}`;
          auditChange(this.store.settings.log, { request: exchange.request, principal, api, names });
        }
      }
    };
    if (route.isImmutable) {
      try {
        return await handle();
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error;
      }
    }
    await this.store.refresh();
    return handle();
  }

  private whyUntrusted(leader: string): string | undefined {
    const { settings, schemas } = this.store;
    if (!settings.requiresAuthentication || schemas.note.leader === leader || settings.trustedLeaders?.includes(leader))
      return undefined;
    return `it has not written its URL to ${settings.topic}, and is not in moldau.trusted.leaders`;
  }

  private async withBody(request: IncomingMessage, use: (body: Buffer) => Promise<unknown>): Promise<unknown> {
    let bytes = 0;
    let count!: (chunk: Buffer) => void;
    const body = new Promise<Buffer>((resolve, reject) => {
      count = ({ length }) => {
        bytes += length;
        this.heldBytes += length;
        if (bytes <= SMALL_BODY_BYTES || this.heldBytes <= HELD_BYTES_MAX) return;
        request.pause();
        reject(new HttpError(429, "too many large requests at once; try again", { connection: "close" }));
      };
      readBody(request.on("data", count), BODY_BYTES_MAX).then(resolve, reject);
    });
    try {
      return await use(await body);
    } finally {
      request.off("data", count);
      this.heldBytes -= bytes;
    }
  }
}
