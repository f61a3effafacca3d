import type { IncomingMessage } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { ConsoleSettings, Session } from "@moldau/console-api";
import { basicAuthorization } from "@moldau/http-client";
import {
  type Caller,
  createAuthenticator,
  HttpError,
  type Authenticator,
  PermissionCache,
  validateInput,
} from "@moldau/services-kit";
import { nullable, Type } from "@moldau/validation";
import { text } from "../input";
import type { ClusterReports } from "../cluster-reports";
import { TtlCache } from "../ttl-cache";
import { chooseConnection } from "./cluster-connection";
import { Sessions } from "./sessions";
import { servicesOf } from "./tenant-services";
import { UserContext } from "./user-context";

const CONTEXTS_MAX = 32;
/** A user's connections are closed after this idle time, which is longer than any request. */
const IDLE_MS = 60_000;
/** A gateway learns of a new password shortly after the controller has stored it. */
const PROPAGATION_WAITS_MS = [100, 400, 1_500];

const tokenInput = Type.Object({ token: Type.Optional(text) });
const passwordInput = Type.Object({ user: text, password: text });
const changeInput = Type.Object({ user: text, password: nullable(text) });

/** Identifies the user of a request, and keeps a `UserContext` for each active user. */
export class UserContexts {
  private readonly sessions = new Sessions();
  private readonly cache = new TtlCache();
  private readonly memberships = new PermissionCache();
  /** Least recently used first. */
  private readonly active = new Map<string, { ctx: UserContext; usedMs: number }>();
  private readonly sweeping = setInterval(() => this.sweep(), IDLE_MS).unref();
  private current: { connection: string; authenticator: Authenticator } | undefined;
  private isClosed = false;

  constructor(
    private readonly settings: ConsoleSettings,
    private readonly clusterReports: ClusterReports,
  ) {}

  /** Rejects with 401 if authentication is required and the request has no valid session. */
  async of(request: IncomingMessage): Promise<UserContext> {
    const authorization = this.sessions.use(sessionIdOf(request), performance.now());
    const caller = await this.verify(request, authorization);
    const { settings, clusterReports } = this;
    const needsTenant = settings.tenantUrls.length > 0 && authorization !== undefined;
    const tenant = needsTenant ? (await this.memberships.of(caller).tenant())?.name : undefined;
    if (this.isClosed) throw new HttpError(503, "this process is stopping");
    const key = `${caller.key} ${caller.client.bootstrap.join()} ${tenant ?? ""}`;
    const ofTenant = tenant === undefined ? undefined : servicesOf(settings, tenant);
    const ctx =
      this.active.get(key)?.ctx ?? new UserContext({ caller, authorization, settings, clusterReports, ofTenant });
    this.active.delete(key);
    this.active.set(key, { ctx, usedMs: performance.now() });
    if (this.active.size > CONTEXTS_MAX) void this.evict(this.active.keys().next().value!);
    return ctx;
  }

  /** Works like `of`, but verifies the credentials with the cluster even if it has accepted them within the last minute. */
  async verifiedOf(request: IncomingMessage): Promise<UserContext> {
    const authorization = this.sessions.use(sessionIdOf(request), performance.now());
    if (authorization !== undefined) (await this.authenticator()).expire(authorization);
    return this.of(request);
  }

  /** The browser requests this after each 401, to learn whether the session has ended or only one service rejects it. */
  async sessionOf(request: IncomingMessage): Promise<Session> {
    const ctx = await this.verifiedOf(request).catch((error: unknown) => {
      if (!isUnauthorized(error)) throw error;
    });
    return {
      hasLogins: (await this.authenticator()).required,
      user: ctx?.principal.replace(/^User:/, "") ?? null,
      allowsWrites: this.settings.allowsWrites,
      mayQuery: ctx?.mayQuery ?? false,
      whyCannotRun: ctx?.whyCannotRun ?? null,
    };
  }

  async logIn(request: IncomingMessage, input: unknown): Promise<{ session: string }> {
    if (!(await this.authenticator()).required) throw new HttpError(400, "this cluster does not use authentication");
    const authorization = authorizationOf(input);
    const { principal } = await this.verify(request, authorization);
    return { session: this.sessions.open({ principal, authorization }, performance.now()) };
  }

  logOut(request: IncomingMessage): void {
    this.sessions.end(sessionIdOf(request));
  }

  /**
   * Follows a change or removal of a password that `request` has made. Users who have changed their own password continue
   * with the new one. The user's other sessions are verified at their next request, which ends those with the old password.
   */
  async followPasswordChange(request: IncomingMessage, input: unknown): Promise<void> {
    const { user, password } = validateInput(changeInput, input);
    const id = sessionIdOf(request);
    const credentials = this.sessions.credentialsOf(`User:${user}`);
    const own = this.sessions.use(id, performance.now());
    if (password !== null && own?.startsWith("Basic ") && credentials.includes(own)) {
      const renewed = basicAuthorization(user, password);
      await this.waitUntilAccepted(request, renewed);
      this.sessions.renew(id, renewed);
    }
    const authenticator = await this.authenticator();
    for (const each of credentials) authenticator.expire(each);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.sweeping);
    await Promise.all([...this.active.keys()].map((key) => this.evict(key)));
  }

  /** The credentials are verified again every minute, so a removed user or a changed password ends the session. */
  private async verify(request: IncomingMessage, authorization: string | undefined): Promise<Caller> {
    try {
      return await (
        await this.authenticator()
      ).authenticateHeader({ authorization, from: request.socket.remoteAddress ?? "" });
    } catch (error) {
      if (!isUnauthorized(error)) throw error;
      this.logOut(request);
      // The response omits WWW-Authenticate, which would open the browser's own dialog.
      throw new HttpError(401, rejectionOf(authorization));
    }
  }

  /** Gives up silently, because the password has been changed either way, and the session's next request reports the failure. */
  private async waitUntilAccepted({ socket }: IncomingMessage, authorization: string): Promise<void> {
    const authenticator = await this.authenticator();
    for (const waitMs of PROPAGATION_WAITS_MS) {
      try {
        await authenticator.authenticateHeader({ authorization, from: socket.remoteAddress ?? "" });
        return;
      } catch {
        await delay(timerMs(waitMs));
      }
    }
  }

  /** Returns the authenticator for the current gateways. It is replaced when their addresses or listeners change. */
  private authenticator(): Promise<Authenticator> {
    return this.cache.get("logins", async () => {
      const { client, hasLogins, subjectClaim } = await chooseConnection(
        this.settings,
        await this.clusterReports.nodes(),
      );
      const connection = JSON.stringify([client, hasLogins, subjectClaim]);
      if (this.current?.connection !== connection)
        this.current = {
          connection,
          authenticator: createAuthenticator({ client, required: hasLogins, subjectClaim }),
        };
      return this.current.authenticator;
    });
  }

  private sweep(): void {
    const nowMs = performance.now();
    this.sessions.expire(nowMs);
    for (const [key, { usedMs }] of this.active) if (nowMs - usedMs > IDLE_MS) void this.evict(key);
  }

  private async evict(key: string): Promise<void> {
    const known = this.active.get(key);
    this.active.delete(key);
    await known?.ctx.close();
  }
}

function authorizationOf(input: unknown): string {
  const { token } = validateInput(tokenInput, input);
  if (token !== undefined) return `Bearer ${token.trim()}`;
  const { user, password } = validateInput(passwordInput, input);
  return basicAuthorization(user, password);
}

function rejectionOf(authorization: string | undefined): string {
  if (authorization === undefined) return "log in first";
  return authorization.startsWith("Bearer ")
    ? "authentication failed; use a token (JWT) that has not expired, and that was issued for this cluster"
    : "authentication failed; check the username and password";
}

/** The session id is in a header instead of a cookie, because browsers send cookies to all ports of a host. */
function sessionIdOf({ headers }: IncomingMessage): string {
  return String(headers["moldau-session"] ?? "");
}

function isUnauthorized(error: unknown): error is HttpError {
  return error instanceof HttpError && error.status === 401;
}
