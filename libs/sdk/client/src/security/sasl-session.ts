interface HeldRequest {
  send(): void;
  fail(error: Error): void;
}

/** Brokers reject a reauthentication within a second of the previous one. Source: SaslServerAuthenticator. */
const RENEWAL_MS_MIN = 1_100;

/**
 * A connection's authentication, which is repeated before the session ends (KIP-368). It is repeated when a request is to be
 * sent, so that an idle connection stays silent. The responses to requests in flight are awaited first, and new requests wait.
 *
 *     valid --request after 85-95% of the lifetime--> due --all answered--> renewing --logged in--> valid
 */
export class SaslSession {
  private state: "valid" | "due" | "renewing" = "valid";
  private renewAtMs = Infinity;
  private held: HeldRequest[] = [];

  constructor(
    /** Authenticates, and resolves with the session's lifetime in ms, 0 for no limit. */
    private readonly authenticate: () => Promise<number>,
    /** The session could not be renewed: the connection is of no use any more. */
    private readonly onLost: (error: unknown) => void,
  ) {}

  async begin(): Promise<void> {
    const lifetimeMs = await this.authenticate();
    // The random factor keeps a client's connections from reauthenticating at the same time.
    const renewalMs = Math.max(RENEWAL_MS_MIN, lifetimeMs * (0.85 + 0.1 * Math.random()));
    this.renewAtMs = lifetimeMs > 0 ? performance.now() + renewalMs : Infinity;
  }

  /** Sends a request now, or after the reauthentication. `pending` is the number of requests in flight. */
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
