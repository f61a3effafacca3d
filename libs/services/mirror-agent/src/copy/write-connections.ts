/** The limit for each broker of the source. Beyond it, producers share connections. */
const CONNECTIONS_MAX = 256;

/**
 * Lends the connections to one broker to local producers. Kafka handles one request of a connection at a time, so a
 * producer gets an idle one, and keeps it while it has writes in flight, which preserves their order.
 */
export class WriteConnections {
  /** The writes in flight on each connection. */
  readonly #loads: number[] = [];
  readonly #byChannel = new Map<number, { connection: number; writes: number }>();

  async use<T>(channel: number, write: (connection: number) => Promise<T>): Promise<T> {
    const lent = this.#byChannel.get(channel) ?? { connection: this.#leastBusy(), writes: 0 };
    this.#byChannel.set(channel, lent);
    lent.writes++;
    this.#loads[lent.connection]!++;
    try {
      return await write(lent.connection);
    } finally {
      this.#loads[lent.connection]!--;
      if (--lent.writes === 0) this.#byChannel.delete(channel);
    }
  }

  #leastBusy(): number {
    const least = Math.min(...this.#loads);
    if (least === 0 || this.#loads.length >= CONNECTIONS_MAX) return this.#loads.indexOf(least);
    this.#loads.push(0);
    return this.#loads.length - 1;
  }
}
