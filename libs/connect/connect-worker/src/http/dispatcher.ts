import { setTimeout as delay } from "node:timers/promises";
import {
  auditChange,
  type Authenticator,
  createAuthenticator,
  type Exchange,
  type Forwarder,
  HttpError,
  PermissionCache,
  readBody,
} from "@moldau/services-kit";
import type { Herder } from "../herder/herder";
import { Elsewhere } from "../herder/leadership";
import { Permissions } from "../security/permissions";
import { StatusKey } from "../state/status-state";
import type { Call, WorkerRoute } from "./call";

const BODY_BYTES_MAX = 1024 * 1024;
const PEER_BYTES_MAX = 16 * 1024 * 1024;
const PEER_TIMEOUT_MS = 3_000;
/** Kafka's limit for a request. */
const FORWARD_TIMEOUT_MS = 90_000;
const RETRY_MS = 200;
/** During a rebalance, a request may reach a worker that has just lost its responsibility. More hops indicate a loop. */
const HOPS_MAX = 2;
const HOPS_HEADER = "x-moldau-hops";

/** Authenticates a request, and runs its route here or on the worker that is responsible. */
export class Dispatcher {
  forwarded = 0;
  readonly authenticator: Authenticator;
  private readonly acls = new PermissionCache();

  constructor(
    private readonly herder: Herder,
    private readonly forwarder: Forwarder,
  ) {
    const { client, requiresAuthentication, subjectClaim, tlsProxies } = herder.settings;
    this.authenticator = createAuthenticator({
      client,
      required: requiresAuthentication,
      subjectClaim,
      tlsProxies,
      rejectsOtherTenants: true,
    });
  }

  async authenticate(request: Exchange["request"]): Promise<Permissions> {
    const caller = await this.authenticator.authenticate(request).catch((error: unknown) => {
      throw error instanceof HttpError ? new HttpError(error.status, error.message, error.headers) : error;
    });
    const identity = this.authenticator.required ? { caller, acls: this.acls.of(caller) } : undefined;
    return new Permissions(this.herder.settings.groupId, identity);
  }

  /** Runs the route. A route throws `Elsewhere` if another worker must handle the request, which is then forwarded to it. */
  async serve(route: WorkerRoute, exchange: Exchange): Promise<unknown> {
    const { herder } = this;
    const { request, response, params, query } = exchange;
    const permissions = await this.authenticate(request);
    if (route.needs !== undefined) await permissions.require(route.needs, params.connector!);
    const body = await readBody(request, BODY_BYTES_MAX);
    const getFrom: Call["getFrom"] = (worker, path) => this.get(worker, path, request.headers.authorization);

    // Retries continue for longer than the session of a dead leader.
    const deadlineMs = performance.now() + 2 * herder.settings.sessionTimeoutMs;
    for (;;) {
      await herder.refresh();
      try {
        const names = Object.values(params);
        const result = await route.handle({ herder, permissions, params, query, body, names, getFrom });
        if (route.method !== "GET" && !route.isReadOnly) {
          // The worker's loggers are bypassed, because callers can change their levels.
          const api = `${route.method} ${route.path}`;
          auditChange(herder.settings.log, { request, principal: permissions.principal, api, names });
        }
        return result;
      } catch (error) {
        if (!(error instanceof Elsewhere)) throw error;
        const problem = await this.forward(exchange, body, error.url, route.timeoutMs);
        if (problem === undefined) return undefined;
        if (performance.now() > deadlineMs || response.destroyed) throw new HttpError(409, problem);
        await delay(RETRY_MS);
      }
    }
  }

  /** Resolves with a reason if the request was not sent. */
  private async forward(
    exchange: Exchange,
    body: Buffer,
    to: string,
    timeoutMs = FORWARD_TIMEOUT_MS,
  ): Promise<string | undefined> {
    const hops = Number(exchange.request.headers[HOPS_HEADER] ?? 0);
    if (!(hops < HOPS_MAX) || exchange.query.get("forward") === "false") {
      throw new HttpError(409, "Cannot complete request because of a conflicting operation (e.g. worker rebalance)");
    }
    if (!this.isTrusted(to)) return `Cannot forward to ${to}, which has not written to the status topic`;
    try {
      const headers = { [HOPS_HEADER]: hops + 1 };
      await this.forwarder.forward(exchange, { to, body, headers, timeoutMs });
      this.forwarded++;
      return undefined;
    } catch (error) {
      const { message } = error as Error;
      // The connection was never made, so the request can safely be sent again.
      if (/\b(?:connect|getaddrinfo) E/.test(message))
        return `${message}; check that worker's rest.advertised.host.name`;
      throw error;
    }
  }

  private async get(worker: string, path: string, authorization: string | undefined): Promise<unknown> {
    if (!this.isTrusted(worker)) throw new Error(`${worker} has not written to the status topic`);
    const options = { headers: authorization === undefined ? {} : { authorization }, bytesMax: PEER_BYTES_MAX };
    const { status, text } = await this.forwarder.get(worker + path, PEER_TIMEOUT_MS, options);
    if (status !== 200) throw new Error(`${worker} responded with status ${status}`);
    return JSON.parse(text);
  }

  /**
   * Whether the worker has written to the status topic. Membership is no proof: any principal that may read the group can join
   * it, and must not receive the credentials of callers.
   */
  private isTrusted(url: string): boolean {
    return !this.authenticator.required || this.herder.store.statuses.text(StatusKey.worker(url)) !== null;
  }
}
