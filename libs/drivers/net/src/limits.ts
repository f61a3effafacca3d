/** How many connections are allowed. May change while the server runs. */
export interface ConnectionLimits {
  /**
   * All connections together (max.connections): above it new ones wait. Those of one client address (max.connections.per.ip):
   * above it new ones are closed. Source: kafka.network.ConnectionQuotas.
   */
  maxConnections: number;
  maxConnectionsPerIp: number;
  /** Exceptions from `maxConnectionsPerIp` by address (max.connections.per.ip.overrides). */
  maxConnectionsOf: ReadonlyMap<string, number>;
}

/** The limits that one process sets to its clients, shared by all its ports. */
export interface Limits extends ConnectionLimits {
  /** The longest request (socket.request.max.bytes). */
  maxFrameBytes: number;
  /** A connection without traffic and without a request in flight is closed after this time (connections.max.idle.ms). */
  maxIdleMs: number;
  /** How long a client may take for TLS handshake and login together (moldau.login.timeout.ms). Default: no limit. */
  loginTimeoutMs: number;
  /** TLS handshakes that may begin in a second (moldau.tls.max.handshake.rate); further clients wait. */
  maxHandshakeRate: number;
  /**
   * A connection that is older is closed between two requests (moldau.connection.max.age.ms, give or take 20 %), so that its
   * client chooses among the servers that there are now.
   */
  maxAgeMs: number;
  /**
   * A connection whose client stops in the middle of a request, or stops reading, is closed after this time
   * (moldau.connection.stall.ms).
   */
  maxStallMs: number;
  /** Requests of one connection that may be in flight at once; the next ones wait in the socket. */
  maxInFlight: number;
  /** Bytes of the requests in flight. A single request may be longer. */
  maxInFlightBytes: number;
  /**
   * While more bytes of responses than this wait in the process, no request of the connection is handed over. A single answer may
   * be longer.
   */
  maxUnsentBytes: number;
  /** Size of the kernel's buffers for a connection's responses and requests (socket.send.buffer.bytes, …); -1: the system's default. */
  sendBufferBytes: number;
  receiveBufferBytes: number;
  /** Takes the place of `sendBufferBytes` with TLS. */
  tlsSendBufferBytes?: number;
  /**
   * Memory of all connections together: requests, as far as they have arrived, and answers that clients have not read
   * (queued.max.request.bytes). One request at a time may exceed it, even one that is longer than the whole budget.
   */
  maxQueuedBytes: number;
}

export const defaultLimits: Limits = {
  maxFrameBytes: 100 * 1024 * 1024,
  maxConnections: Number.MAX_SAFE_INTEGER,
  maxConnectionsPerIp: Number.MAX_SAFE_INTEGER,
  maxConnectionsOf: new Map(),
  maxIdleMs: 10 * 60 * 1000,
  loginTimeoutMs: Infinity,
  maxHandshakeRate: 300,
  maxAgeMs: Infinity,
  maxStallMs: 60 * 1000,
  maxInFlight: 32,
  maxInFlightBytes: 32 * 1024 * 1024,
  maxUnsentBytes: 16 * 1024,
  sendBufferBytes: -1,
  receiveBufferBytes: -1,
  maxQueuedBytes: 256 * 1024 * 1024,
};
