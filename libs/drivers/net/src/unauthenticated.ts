// Anyone can open connections and never authenticate. A deadline would also disconnect Java's consumer, which advances a handshake
// only inside poll(), and Apache Kafka has none. So the number and the memory of these connections are limited instead.
import type { Limits } from "./limits";

/** A connection whose client has not finished its TLS handshake, or has not authenticated. */
export interface Unauthenticated {
  readonly remoteAddress: string;
  /** Unit: ms of the server's clock. */
  readonly openedAtMs: number;
  /** Memory of its requests and responses. */
  readonly heldBytes: number;
  evict(reason: string): void;
}

/** Leaves room for all clients of a large gateway, which authenticate together after its restart. */
const COUNT_MAX = 10_000;
/** A connection that is unauthenticated for this long is slow. Far fewer of those are allowed. */
const SLOW_MS = 10_000;
const SLOW_COUNT_MAX = 1_000;
/** The part of max.connections for slow connections, and of queued.max.request.bytes for all unauthenticated ones. */
const SHARE = 0.1;

/** Closes the connections that exceed a limit. */
export function limitUnauthenticated(
  connections: readonly Unauthenticated[],
  { maxConnections, maxQueuedBytes }: Pick<Limits, "maxConnections" | "maxQueuedBytes">,
  nowMs: number,
): void {
  const open = new Set(connections);
  const evict = (excess: Unauthenticated[], reason: string): void => {
    for (const connection of excess) {
      open.delete(connection);
      connection.evict(reason);
    }
  };
  const slowMax = Math.min(SLOW_COUNT_MAX, Math.ceil(SHARE * maxConnections));
  const slow = connections.filter(({ openedAtMs }) => nowMs - openedAtMs >= SLOW_MS);
  evict(beyondCount(slow, slowMax), `more than ${slowMax} clients have not authenticated within ${SLOW_MS} ms`);
  evict(beyondCount([...open], COUNT_MAX), `more than ${COUNT_MAX} clients have not authenticated`);
  const bytesMax = Math.ceil(SHARE * maxQueuedBytes);
  evict(
    beyondBytes([...open], bytesMax),
    `clients that have not authenticated hold more than ${bytesMax} bytes, a tenth of queued.max.request.bytes`,
  );
}

/** The oldest connections of the addresses that have the most, so that one address cannot displace the clients of others. */
function beyondCount(connections: readonly Unauthenticated[], countMax: number): Unauthenticated[] {
  if (connections.length <= countMax) return [];
  const counts = new Map<string, number>();
  const ranked = connections
    .toSorted((a, b) => b.openedAtMs - a.openedAtMs)
    .map((connection) => {
      const rank = counts.get(connection.remoteAddress) ?? 0;
      counts.set(connection.remoteAddress, rank + 1);
      return { connection, rank };
    });
  return ranked
    .sort((a, b) => a.rank - b.rank)
    .slice(countMax)
    .map(({ connection }) => connection);
}

/** The connections that hold the most. */
function beyondBytes(connections: readonly Unauthenticated[], bytesMax: number): Unauthenticated[] {
  let bytes = 0;
  return connections
    .toSorted((a, b) => a.heldBytes - b.heldBytes)
    .filter((each) => (bytes += each.heldBytes) > bytesMax);
}
