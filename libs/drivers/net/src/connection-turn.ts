import type { SharedTurn } from "./shared-turn";

/** After this many requests of one connection, other connections get their turn. */
const TURN_REQUESTS = 64;

/** One connection's share of an event-loop iteration, so that a client with many pipelined requests does not delay the others. */
export class ConnectionTurn {
  /** The requests that were taken in the iteration `turnNumber`. */
  private taken = 0;
  private turnNumber = -1;
  private isWaiting = false;

  constructor(
    private readonly shared: SharedTurn,
    private readonly onTurn: () => void,
  ) {}

  noteTaken(): void {
    this.taken++;
  }

  /** Whether other connections go first. If so, `onTurn` is called after them. */
  givesWay(lastReadMs: number): boolean {
    const { shared } = this;
    if (shared.followsPause(lastReadMs)) return false;
    if (this.turnNumber !== shared.number) {
      this.turnNumber = shared.number;
      this.taken = 0;
    }
    const hasHadTurn = this.taken >= TURN_REQUESTS || (this.taken > 0 && shared.isLong);
    if (!hasHadTurn && !shared.isForArrivals) return false;
    if (!this.isWaiting) {
      this.isWaiting = true;
      setImmediate(() => {
        this.isWaiting = false;
        this.onTurn();
      });
    }
    return true;
  }
}
