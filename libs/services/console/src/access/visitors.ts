import type { IncomingMessage } from "node:http";
import type { ConsoleSettings, Session } from "@moldau/console-api";
import { type Caller, createAuthenticator, HttpError, type Authenticator } from "@moldau/services-kit";
import type { Given } from "../given";
import type { Inside } from "../inside";
import { Recent } from "../recent";
import { findEntrance } from "./entrance";
import { Sessions } from "./sessions";
import { Visitor } from "./visitor";

const VISITORS_MAX = 32;
/** After so long without a request, a visitor's connections are closed. Longer than any request. */
const IDLE_MS = 60_000;

/** Finds out who sends a request, and keeps a client for each user who is looking. */
export class Visitors {
  private readonly sessions = new Sessions();
  private readonly recent = new Recent();
  /** Least recently used first. */
  private readonly present = new Map<string, { visitor: Visitor; usedMs: number }>();
  private readonly sweeping = setInterval(() => this.sweep(), IDLE_MS).unref();
  private current: { entrance: string; authenticator: Authenticator } | undefined;
  private isClosed = false;

  constructor(
    private readonly settings: ConsoleSettings,
    private readonly inside: Inside,
  ) {}

  /** Rejects with 401 if the request needs a login and has none. */
  async of(request: IncomingMessage): Promise<Visitor> {
    const authorization = this.sessions.use(sessionIdOf(request), performance.now());
    const caller = await this.verify(request, authorization);
    if (this.isClosed) throw new HttpError(503, "this process is stopping");
    const key = `${caller.key} ${caller.client.bootstrap.join()}`;
    const visitor =
      this.present.get(key)?.visitor ??
      new Visitor({ caller, authorization, settings: this.settings, inside: this.inside });
    this.present.delete(key);
    this.present.set(key, { visitor, usedMs: performance.now() });
    if (this.present.size > VISITORS_MAX) void this.dismiss(this.present.keys().next().value!);
    return visitor;
  }

  async sessionOf(request: IncomingMessage): Promise<Session> {
    const visitor = await this.of(request).catch((error: unknown) => {
      if (!isUnauthorized(error)) throw error;
    });
    return {
      hasLogins: (await this.authenticator()).required,
      user: visitor?.principal.replace(/^User:/, "") ?? null,
      allowsWrites: this.settings.allowsWrites,
    };
  }

  async logIn(
    request: IncomingMessage,
    given: Given<Record<"user" | "password" | "token", string>>,
  ): Promise<{ session: string }> {
    if (!(await this.authenticator()).required) throw new HttpError(400, "this cluster has no logins");
    const authorization = given.has("token")
      ? `Bearer ${given.text("token").trim()}`
      : `Basic ${Buffer.from(`${given.text("user")}:${given.text("password")}`).toString("base64")}`;
    const { principal } = await this.verify(request, authorization);
    return { session: this.sessions.open({ principal, authorization }, performance.now()) };
  }

  logOut(request: IncomingMessage): void {
    this.sessions.end(sessionIdOf(request));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.sweeping);
    await Promise.all([...this.present.keys()].map((key) => this.dismiss(key)));
  }

  /** The cluster is asked again every minute, so a removed user or a changed password ends the session. */
  private async verify(request: IncomingMessage, authorization: string | undefined): Promise<Caller> {
    try {
      return await (
        await this.authenticator()
      ).authenticateHeader({ authorization, from: request.socket.remoteAddress ?? "" });
    } catch (error) {
      if (!isUnauthorized(error)) throw error;
      this.logOut(request);
      // Without WWW-Authenticate, which would open the browser's own dialog.
      throw new HttpError(401, authorization === undefined ? "log in first" : error.message);
    }
  }

  /** Follows the gateways as they come and go. */
  private authenticator(): Promise<Authenticator> {
    return this.recent.get("logins", async () => {
      const { client, hasLogins, subjectClaim } = await findEntrance(this.settings, await this.inside.nodes());
      const entrance = JSON.stringify([client, hasLogins, subjectClaim]);
      if (this.current?.entrance !== entrance)
        this.current = { entrance, authenticator: createAuthenticator({ client, required: hasLogins, subjectClaim }) };
      return this.current.authenticator;
    });
  }

  private sweep(): void {
    const nowMs = performance.now();
    this.sessions.expire(nowMs);
    for (const [key, { usedMs }] of this.present) if (nowMs - usedMs > IDLE_MS) void this.dismiss(key);
  }

  private async dismiss(key: string): Promise<void> {
    const known = this.present.get(key);
    this.present.delete(key);
    await known?.visitor.close();
  }
}

/** A header and no cookie: browsers send cookies to all ports of a host. */
function sessionIdOf({ headers }: IncomingMessage): string {
  return String(headers["moldau-session"] ?? "");
}

function isUnauthorized(error: unknown): error is HttpError {
  return error instanceof HttpError && error.status === 401;
}
