/** After this long in one turn, each connection may hand over only one more request in it. */
const TURN_MS = 5;
/** Requests that are read this far apart count as separate. */
const PAUSE_MS = 1;
/** After this many turns in a row in which new connections had priority, one turn is left to requests. */
const ARRIVAL_TURNS = 32;

/**
 * The current turn (event-loop iteration), shared by all connections of a server, so that many connections with many requests cannot
 * occupy it for long.
 */
export class SharedTurn {
  private currentNumber = 0;
  private beganMs: number | undefined;
  private lastArrival = -Infinity;
  private arrivalsInRow = 0;
  private lastReadMs = -Infinity;

  constructor(private readonly nowMs: () => number) {}

  /**
   * Whether a request that was read at `readMs` is the first after a pause. It competes with none, so it need not begin a turn, whose
   * end would cost a further call from the event loop.
   */
  followsPause(readMs: number): boolean {
    const pauseMs = readMs - this.lastReadMs;
    if (pauseMs > 0) this.lastReadMs = readMs;
    return pauseMs >= PAUSE_MS && this.beganMs === undefined && !this.isForArrivalsIn(this.currentNumber);
  }

  /** Identifies the turn. */
  get number(): number {
    if (this.beganMs === undefined) {
      this.beganMs = this.nowMs();
      // It runs after the sockets of this turn. Without `unref` it would keep the event loop from sleeping.
      setImmediate(() => {
        this.currentNumber++;
        this.beganMs = undefined;
      }).unref();
    }
    return this.currentNumber;
  }

  get isLong(): boolean {
    return this.beganMs !== undefined && this.nowMs() - this.beganMs >= TURN_MS;
  }

  /** Notes that a client has connected. */
  arrived(): void {
    this.arrivalsInRow = this.isBehindArrival(this.number) ? this.arrivalsInRow + 1 : 1;
    this.lastArrival = this.number;
  }

  /**
   * Whether requests wait for new connections. Node accepts one connection in each turn, so the hundredth client would wait for a
   * hundred turns full of requests.
   */
  get isForArrivals(): boolean {
    return this.isForArrivalsIn(this.number);
  }

  private isForArrivalsIn(turn: number): boolean {
    return this.isBehindArrival(turn) && this.arrivalsInRow % (ARRIVAL_TURNS + 1) !== 0;
  }

  private isBehindArrival(turn: number): boolean {
    return turn - this.lastArrival <= 1;
  }
}
