import { splitAddress } from "@moldau/base";
import type { DynamicConfig } from "@moldau/config";
import { type ConnectionLimits, defaultLimits, type Limits } from "@moldau/net";
import { lookup } from "node:dns/promises";

const SEND_BUFFER = "socket.send.buffer.bytes";
const LOGIN_TIMEOUT = "moldau.login.timeout.ms";
const TOTAL = "max.connections";
const PER_ADDRESS = "max.connections.per.ip";
const OVERRIDES = "max.connections.per.ip.overrides";

/**
 * The limits for clients of this process, from its configuration. `isApart` is set for a standalone gateway, whose clients can
 * move to other gateways.
 */
export function clientLimits(
  config: Pick<DynamicConfig, "number" | "list" | "isSet">,
  { isApart = false } = {},
): Limits {
  const idleMs = config.number("connections.max.idle.ms");
  const ageMs = config.number("moldau.connection.max.age.ms");
  return {
    ...defaultLimits,
    maxFrameBytes: config.number("socket.request.max.bytes"),
    // Source: org.apache.kafka.common.network.Selector, where a negative time means never.
    maxIdleMs: idleMs < 0 ? Infinity : idleMs,
    maxAgeMs: isApart && ageMs >= 0 ? ageMs : Infinity,
    maxStallMs: config.number("moldau.connection.stall.ms"),
    loginTimeoutMs: config.isSet(LOGIN_TIMEOUT) ? config.number(LOGIN_TIMEOUT) : Infinity,
    maxHandshakeRate: config.number("moldau.tls.max.handshake.rate"),
    maxQueuedBytes: queuedBytesMax(config),
    // With sendfile the buffer holds only references to pages, and a large one saves wake-ups.
    sendBufferBytes: config.isSet(SEND_BUFFER) ? config.number(SEND_BUFFER) : -1,
    tlsSendBufferBytes: config.number(SEND_BUFFER),
    receiveBufferBytes: config.number("socket.receive.buffer.bytes"),
    ...connectionLimits(config),
  };
}

/** The memory for the requests and the unread responses of all connections. */
export function queuedBytesMax(config: Pick<DynamicConfig, "number">): number {
  const memoryBytes = config.number("queued.max.request.bytes");
  return memoryBytes > 0 ? memoryBytes : defaultLimits.maxQueuedBytes;
}

/** The current limits on the number of connections; overrides by IP address only, not by host name. */
export function connectionLimits(config: Pick<DynamicConfig, "number" | "list">): ConnectionLimits {
  return {
    maxConnections: config.number(TOTAL),
    maxConnectionsPerIp: config.number(PER_ADDRESS),
    maxConnectionsOf: new Map(overridesOf(config)),
  };
}

/**
 * Calls `limit` whenever the limits on connections change, and again when host names among the overrides are resolved. Returns a
 * function that stops that. Source: kafka.network.ConnectionQuotas.
 */
export function followConnectionLimits(config: DynamicConfig, limit: (limits: ConnectionLimits) => void): () => void {
  let changes = 0;
  const apply = (): void => {
    const change = ++changes;
    const limits = connectionLimits(config);
    limit(limits);
    void resolved(limits.maxConnectionsOf).then((maxConnectionsOf) => {
      if (change === changes) limit({ ...limits, maxConnectionsOf });
    });
  };
  apply();
  const stop = config.onChange([TOTAL, PER_ADDRESS, OVERRIDES], apply);
  return () => {
    changes++;
    stop();
  };
}

function overridesOf(config: Pick<DynamicConfig, "list">): [host: string, count: number][] {
  return config.list(OVERRIDES).map((item) => {
    // An override is written `host:count`, so it parses like an address.
    const { host, port: count } = splitAddress(item);
    return [host.trim(), count];
  });
}

/** Adds the addresses of the host names. A name that cannot be resolved is ignored. */
async function resolved(overrides: ReadonlyMap<string, number>): Promise<ReadonlyMap<string, number>> {
  const found = await Promise.all(
    [...overrides].map(async ([host, count]) => {
      const addresses = await lookup(host, { all: true }).catch(() => []);
      return addresses.map(({ address }): [string, number] => [address, count]);
    }),
  );
  return new Map([...overrides, ...found.flat()]);
}
