import type { Connection } from "@moldau/net";

/** Connections are moved over this time, in steps, so that their clients do not all connect to the other gateway at once. */
const SPREAD_MS = 1_000;
const STEP_MS = 50;
/**
 * librdkafka connects to the old address again before it asks for the new one, and each refusal doubles its back-off, even for the new
 * address. If it had no other connection, it asks only when it loses one again. Source: rd_kafka_broker_update_reconnect_backoff,
 * rd_kafka_metadata_refresh_topics.
 */
const COME_BACK_MS = 250;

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
  private hasMovedAny = false;
  private timer: NodeJS.Timeout | undefined;
  private settle: (() => void)[] = [];

  constructor(private readonly options: ConnectionMovesOptions) {}

  /** Call it whenever addresses may have changed. */
  follow(): void {
    const before = this.here;
    this.here = this.options.addressesHere();
    if ([...before].every((address) => this.here.has(address))) return;
    this.move((address) => before.has(address) && !this.here.has(address));
  }

  /** For a gateway that stops. Resolves when its clients were told to leave, twice if they came back, and have had time to. */
  async settled(): Promise<void> {
    await this.pause();
    if (!this.hasMovedAny) return;
    this.move((address) => !this.here.has(address));
    await this.pause();
  }

  private async pause(): Promise<void> {
    if (this.timer !== undefined) await new Promise<void>((resolve) => this.settle.push(resolve));
    if (this.hasMovedAny) await new Promise((resolve) => setTimeout(resolve, COME_BACK_MS));
  }

  private move(isGone: (address: string) => boolean): void {
    for (const { connection, address } of this.options.connections()) if (isGone(address)) this.moving.push(connection);
    if (this.moving.length === 0) return;
    this.hasMovedAny = true;
    this.perStep = Math.ceil((this.moving.length * STEP_MS) / SPREAD_MS);
    this.timer ??= this.step();
  }

  stop(): void {
    clearTimeout(this.timer);
    this.moving = [];
    this.end();
  }

  private end(): void {
    this.timer = undefined;
    for (const resolve of this.settle.splice(0)) resolve();
  }

  private step(): NodeJS.Timeout {
    return setTimeout(() => {
      // The latest first: of two gateways that come together, the second does not wait for all clients of the first.
      for (const connection of this.moving.splice(-this.perStep)) {
        if (!connection.closed) connection.leave("another gateway has the node's address");
      }
      if (this.moving.length > 0) this.timer = this.step();
      else this.end();
    }, STEP_MS);
  }
}
