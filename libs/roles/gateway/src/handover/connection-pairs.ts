import { timerMs } from "@moldau/base";
import { sleep } from "@moldau/timers";
import type { Call } from "../requests/call";

/**
 * Longer than the second between librdkafka's checks. A check tries a further address if the client has no connection. It
 * also requests metadata if the client has dropped its brokers and returned to the bootstrap address (seen with 2.16).
 */
const HOLD_MS = 1_200;
/** Time for the client to finish a handshake, or to request metadata. */
const REACTION_MS = 200;

export type Handshake = Pick<Call, "clientId" | "client" | "channel">;

/**
 * An idle librdkafka requests metadata when it loses a connection, but only if it has another one at that moment. It does not
 * request metadata when it connects. So a stopping gateway delays the handshake of a new connection until the client has opened a
 * second one, and closes the first when both are complete. Source: rd_kafka_broker_fail, rd_kafka_connect_any.
 *
 * A gateway cannot tell which connections belong to one client, since the processes of a host often share a client id.
 * It therefore treats each connection by itself:
 * 1. The first connection's handshake is held for HOLD_MS. Meanwhile the client opens a second connection.
 * 2. The second handshake is held for HOLD_MS too, so it is complete at most HOLD_MS after the first.
 * 3. The first connection is closed HOLD_MS + REACTION_MS after its handshake, and the client requests metadata on the second.
 *
 * A client that has the new addresses closes its other connections. Any other client connects again, which starts a further attempt.
 */
export class ConnectionPairs {
  private readonly held = new Map<string, () => void>();

  /** Resolves when the response to this ApiVersions request may be sent. Closes the connection later. */
  async hold({ channel }: Handshake): Promise<void> {
    await sleep(HOLD_MS);
    closeAfter(channel, HOLD_MS + REACTION_MS);
  }

  /**
   * Works like `hold`, but assumes that two handshakes with the same address and client id are a pair, and completes
   * them at once. A busy client reopens its connections together, so it does not wait. A wrong guess wastes the
   * attempt.
   */
  async holdUntilSecond({ clientId, client, channel }: Handshake): Promise<void> {
    const key = `${client.address} ${clientId}`;
    const releaseFirst = this.held.get(key);
    releaseFirst?.();
    const isFirstOfPair = releaseFirst === undefined && (await this.findsSecond(key));
    // The first connection of a pair closes REACTION_MS before the second.
    closeAfter(channel, isFirstOfPair ? HOLD_MS : HOLD_MS + REACTION_MS);
  }

  private findsSecond(key: string): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isFound: boolean) => {
        clearTimeout(timer);
        this.held.delete(key);
        resolve(isFound);
      };
      const timer = setTimeout(() => end(false), HOLD_MS);
      this.held.set(key, () => end(true));
    });
  }
}

function closeAfter(channel: Handshake["channel"], delayMs: number): void {
  setTimeout(() => channel.leave?.("the gateway is stopping"), timerMs(delayMs)).unref();
}
