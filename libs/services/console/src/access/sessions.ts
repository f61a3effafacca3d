import { randomBytes } from "node:crypto";

const IDLE_MS = 30 * 60_000;
const AGE_MS_MAX = 12 * 3_600_000;
const SESSIONS_MAX = 1_000;
const PER_USER_MAX = 20;

interface Session {
  principal: string;
  authorization: string;
  startedMs: number;
  usedMs: number;
}

/** Sessions by random id, in memory only. The browser stores the id, never the password. */
export class Sessions {
  /** The sessions, oldest first. */
  private readonly byId = new Map<string, Session>();

  open(login: Pick<Session, "principal" | "authorization">, nowMs: number): string {
    // One user's sessions do not evict the sessions of other users.
    const own = [...this.byId].filter(([, { principal }]) => principal === login.principal);
    if (own.length >= PER_USER_MAX) this.end(own[0]![0]);
    if (this.byId.size >= SESSIONS_MAX) this.end(this.byId.keys().next().value!);
    const id = randomBytes(32).toString("base64url");
    this.byId.set(id, { ...login, startedMs: nowMs, usedMs: nowMs });
    return id;
  }

  /** The credentials of a session; undefined if it has ended. */
  use(id: string, nowMs: number): string | undefined {
    this.expire(nowMs);
    const session = this.byId.get(id);
    if (session !== undefined) session.usedMs = nowMs;
    return session?.authorization;
  }

  /** Continues a session with other credentials of the same user. */
  renew(id: string, authorization: string): void {
    const session = this.byId.get(id);
    if (session !== undefined) session.authorization = authorization;
  }

  /** The credentials of all sessions of a user. */
  credentialsOf(principal: string): string[] {
    return [...this.byId.values()].filter((each) => each.principal === principal).map((each) => each.authorization);
  }

  end(id: string): void {
    this.byId.delete(id);
  }

  expire(nowMs: number): void {
    for (const [id, { startedMs, usedMs }] of this.byId)
      if (nowMs - usedMs > IDLE_MS || nowMs - startedMs > AGE_MS_MAX) this.end(id);
  }
}
