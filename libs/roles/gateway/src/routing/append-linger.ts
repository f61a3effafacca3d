import type { NodeId } from "@moldau/base";
import type { Config } from "@moldau/config";

const WINDOW_MS = 100;
/** With this many connections in a window, a further append arrives about every millisecond, whatever the others wait for. */
const CONNECTIONS_MIN = 100;

interface Window {
  readonly startedMs: number;
  readonly connections: WeakSet<object>;
  count: number;
  readonly followsBusyWindow: boolean;
}

/**
 * Decides whether small appends wait for others to the same broker. A gRPC message costs a broker more than a client's small request
 * would, so a gateway relieves it only by combining requests. Connections are counted, not requests: a few fast producers wait for their
 * responses, and a delay would only slow them down.
 */
export class AppendLinger {
  private readonly lingerMs: number;
  private readonly windows = new Map<NodeId, Window>();

  constructor(config: Pick<Config, "number">) {
    this.lingerMs = config.number("moldau.gateway.linger.ms");
  }

  /** Counts an append, and returns how long it may wait. */
  lingerMsOf(brokerId: NodeId, connection: object, nowMs: number): number {
    let window = this.windows.get(brokerId);
    if (window === undefined || nowMs - window.startedMs >= WINDOW_MS) {
      const followsBusyWindow = window?.count === CONNECTIONS_MIN && nowMs - window.startedMs < 2 * WINDOW_MS;
      window = { startedMs: nowMs, connections: new WeakSet(), count: 0, followsBusyWindow };
      this.windows.set(brokerId, window);
    }
    if (window.count < CONNECTIONS_MIN && !window.connections.has(connection)) {
      window.connections.add(connection);
      window.count++;
    }
    return window.followsBusyWindow ? this.lingerMs : 0;
  }
}
