import type { Call } from "../requests/call";

/** librdkafka tries a further address every second while it has no connection. */
const HOLD_MS = 1_200;
/** Time for the client to finish both handshakes, or to send a request. */
const REACTION_MS = 200;

/**
 * An idle librdkafka requests metadata when it loses a connection, but only if it has another one at that moment; it
 * does not when it connects. So a stopping gateway delays the handshake of a new connection until the same client opens
 * a second one, completes both, and closes the first. Source: rd_kafka_broker_fail, rd_kafka_connect_any.
 */
export class ConnectionPairs {
  private readonly held = new Map<string, () => void>();
  private closing = 0;

  /** Whether a client has yet to lose the first of its two connections, and to react. */
  get isBusy(): boolean {
    return this.held.size + this.closing > 0;
  }

  /** Resolves when the response to this ApiVersions request may be sent. */
  async hold({ clientId, client, channel }: Pick<Call, "clientId" | "client" | "channel">): Promise<void> {
    const key = `${client.address} ${clientId}`;
    const releaseFirst = this.held.get(key);
    if (releaseFirst !== undefined) return releaseFirst();
    const isPaired = await new Promise<boolean>((resolve) => {
      const end = (paired: boolean) => {
        clearTimeout(timer);
        this.held.delete(key);
        resolve(paired);
      };
      const timer = setTimeout(() => end(false), HOLD_MS);
      this.held.set(key, () => end(true));
    });
    if (!isPaired) return;
    this.closing++;
    setTimeout(() => channel.leave?.("the gateway is stopping"), REACTION_MS).unref();
    setTimeout(() => this.closing--, 2 * REACTION_MS).unref();
  }
}
