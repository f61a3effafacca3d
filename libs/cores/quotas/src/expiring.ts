/** The state of one client. */
export interface Expiring {
  lastUsedMs: number;
  /** Whether to keep it when there are too many: a client without a limit loses nothing. */
  readonly limited: boolean;
}

/** Kafka's InactiveSensorExpirationTimeSeconds. */
const IDLE_MS_MAX = 3_600_000;
/** Maximum number of clients; above it, those unused for longest are removed. */
const CLIENTS_MAX = 10_000;
const SWEEP_MS = 30_000;
/** Share of the clients to remove at once when there are too many, so that not every new one causes a search. */
const SHARE_DROPPED = 0.1;

/**
 * State of clients by user and client id. Clients choose their ids freely, so memory is bounded: clients are removed after an
 * hour without use, and their number is limited.
 */
export class ExpiringClients<T extends Expiring> {
  private readonly byNames = new Map<string, Map<string, T>>();
  private known = 0;
  private nextSweepMs: number | undefined;

  constructor(private readonly clientsMax = CLIENTS_MAX) {}

  get size(): number {
    return this.known;
  }

  find(user: string, clientId: string): T | undefined {
    return this.byNames.get(user)?.get(clientId);
  }

  /** Finds or creates the state of a client, and marks it as used. */
  get(names: { user: string; clientId: string }, nowMs: number, make: () => T): T {
    const { user, clientId } = names;
    let ofUser = this.byNames.get(user);
    let found = ofUser?.get(clientId);
    if (found === undefined) {
      this.sweep(nowMs);
      if (this.known >= this.clientsMax) this.dropOldest();
      ofUser = this.byNames.get(user);
      if (ofUser === undefined) {
        ofUser = new Map();
        this.byNames.set(user, ofUser);
      }
      found = make();
      ofUser.set(clientId, found);
      this.known++;
    }
    found.lastUsedMs = nowMs;
    return found;
  }

  *entries(): Generator<[user: string, clientId: string, value: T]> {
    for (const [user, ofUser] of this.byNames) {
      for (const [clientId, value] of ofUser) yield [user, clientId, value];
    }
  }

  /** Removes clients that were unused for long; checks only at intervals. */
  sweep(nowMs: number): void {
    this.nextSweepMs ??= nowMs + SWEEP_MS;
    if (nowMs < this.nextSweepMs) return;
    this.nextSweepMs = nowMs + SWEEP_MS;
    for (const [user, clientId, { lastUsedMs }] of this.entries()) {
      if (nowMs - lastUsedMs >= IDLE_MS_MAX) this.forget(user, clientId);
    }
  }

  /** Removes a share of the clients: first those without a limit, and then those that were unused for longest. */
  private dropOldest(): void {
    const all = [...this.entries()].sort(
      ([, , a], [, , b]) => Number(a.limited) - Number(b.limited) || a.lastUsedMs - b.lastUsedMs,
    );
    for (const [user, clientId] of all.slice(0, Math.ceil(this.clientsMax * SHARE_DROPPED)))
      this.forget(user, clientId);
  }

  private forget(user: string, clientId: string): void {
    const ofUser = this.byNames.get(user);
    if (ofUser?.delete(clientId) !== true) return;
    this.known--;
    if (ofUser.size === 0) this.byNames.delete(user);
  }
}
