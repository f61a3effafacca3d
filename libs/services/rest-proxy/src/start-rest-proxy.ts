import { type Endpoint, reachable, type RunningService, startService, unavailable, urlOf } from "@moldau/services-kit";
import { openRestProxy } from "./open-rest-proxy";
import type { PeerOptions, RestProxyOptions } from "./options";

export interface StartOptions extends Omit<RestProxyOptions, "peers"> {
  readonly listeners: readonly Endpoint[];
  /** Absent for a proxy that works alone. `url` is by default that of its listener, with `host` if that is given. */
  readonly peers?: (Partial<PeerOptions> & { readonly host?: string }) | undefined;
}

export type RunningRestProxy = RunningService;

/** Starts the proxy with its own listeners. */
export function startRestProxy(options: StartOptions): Promise<RunningRestProxy> {
  const { peers } = options;
  return startService({
    endpoints: options.listeners,
    log: options.log,
    requestMs: 0,
    starting: unavailable("the proxy is starting"),
    open(bound, standalone) {
      // Forwarded requests carry passwords.
      const own = bound.find(({ tls }) => tls !== undefined) ?? bound[0]!;
      const url = peers?.url ?? urlOf({ ...own, host: peers?.host ?? reachable(own.host) });
      return openRestProxy({ ...options, standalone, peers: peers && { ...peers, url, tls: peers.tls ?? own.tls } });
    },
  });
}
