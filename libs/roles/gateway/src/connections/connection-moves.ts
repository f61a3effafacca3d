import type { Connection } from "@moldau/net";

/** Connections are moved over this time, in steps, so that their clients do not all connect to the other gateway at once. */
const SPREAD_MS = 1_000;
const STEP_MS = 50;

/** A connection to the port of a node. */
export interface MovableConnection {
  readonly connection: Pick<Connection, "closed" | "leave">;
  /** The node, and the share of the clients that the client belongs to, as one key. */
  readonly address: string;
}

export interface ConnectionMovesOptions {
  connections(): Iterable<MovableConnection>;
  /** The addresses that are advertised at this gateway. */
  addressesHere(): ReadonlySet<string>;
}

/**
 * When an address of a node moves to another gateway, because one came, the clients that reach the node through this gateway would
 * stay: they look for a new address only when they lose their connection. So these connections are closed, each between two requests.
 * Clients that come back with old metadata may stay until they renew it.
 */
export class ConnectionMoves {
  private here: ReadonlySet<string> = new Set();
  private moving: MovableConnection["connection"][] = [];
  private perStep = 0;
  private isStopped = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: ConnectionMovesOptions) {}

  /** Call it whenever addresses may have changed. */
  follow(): void {
    if (this.isStopped) return;
    const before = this.here;
    this.here = this.options.addressesHere();
    if (before === this.here || [...before].every((address) => this.here.has(address))) return;
    this.move((address) => before.has(address) && !this.here.has(address));
  }

  private move(isGone: (address: string) => boolean): void {
    for (const { connection, address } of this.options.connections()) if (isGone(address)) this.moving.push(connection);
    if (this.moving.length === 0) return;
    this.perStep = Math.ceil((this.moving.length * STEP_MS) / SPREAD_MS);
    this.timer ??= this.step();
  }

  stop(): void {
    this.isStopped = true;
    clearTimeout(this.timer);
  }

  private step(): NodeJS.Timeout {
    return setTimeout(() => {
      // The latest first: of two gateways that come together, the second does not wait for all clients of the first.
      for (const connection of this.moving.splice(-this.perStep)) {
        if (!connection.closed) connection.leave("another gateway has the node's address");
      }
      this.timer = this.moving.length > 0 ? this.step() : undefined;
    }, STEP_MS);
  }
}
