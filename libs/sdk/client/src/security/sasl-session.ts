interface HeldRequest {
  send(): void;
  fail(error: Error): void;
}

/** Another login within a second of the last one is rejected. Source: SaslServerAuthenticator. */
const RENEWAL_MS_MIN = 1_100;

/**
 * A connection's login, which is repeated before the session ends (KIP-368). It is repeated when a request is to be sent, so that an
 * idle connection stays silent. Requests on their way are answered first, new ones wait.
 *
 *     valid --request after 85-95% of the lifetime--> due --all answered--> renewing --logged in--> valid
 */
export class SaslSession {
  private state: "valid" | "due" | "renewing" = "valid";
  private renewAtMs = Infinity;
  private held: HeldRequest[] = [];

  constructor(
    /** Logs in, and resolves to the session's lifetime in ms, 0 for no limit. */
    private readonly authenticate: () => Promise<number>,
    /** The session could not be renewed: the connection is of no use any more. */
    private readonly onLost: (error: unknown) => void,
  ) {}

  async begin(): Promise<void> {
    const lifetimeMs = await this.authenticate();
    // Not all of a client's connections at the same time.
    const renewalMs = Math.max(RENEWAL_MS_MIN, lifetimeMs * (0.85 + 0.1 * Math.random()));
    this.renewAtMs = lifetimeMs > 0 ? performance.now() + renewalMs : Infinity;
  }

  /** Sends a request now, or after the next login. `pending`: requests that are not answered yet. */
  pass(request: HeldRequest, pending: number): void {
    if (this.state === "valid" && performance.now() < this.renewAtMs) return request.send();
    this.held.push(request);
    if (this.state === "valid") this.state = "due";
    if (pending === 0) this.allAnswered();
  }

  /** Call this when the last pending request has its response. */
  allAnswered(): void {
    if (this.state !== "due") return;
    this.state = "renewing";
    this.begin().then(() => {
      this.state = "valid";
      for (const { send } of this.held.splice(0)) send();
    }, this.onLost);
  }

  close(reason: Error): void {
    for (const { fail } of this.held.splice(0)) fail(reason);
  }
}
