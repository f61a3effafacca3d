import { type Endpoint, HttpError, listen, type Listener, reachable, sendError, urlOf } from "@moldau/services-kit";
import { openRestProxy, type RestProxy } from "./open-rest-proxy";
import type { PeerOptions, RestProxyOptions } from "./options";

export interface StartOptions extends Omit<RestProxyOptions, "peers"> {
  readonly listeners: readonly Endpoint[];
  /** Absent for a proxy that works alone. `url` is by default that of its listener, with `host` if that is given. */
  readonly peers?: (Partial<PeerOptions> & { readonly host?: string }) | undefined;
}

export interface RunningRestProxy {
  /** The URL of the first listener. */
  readonly url: string;
  close(): Promise<void>;
}

/** Starts the proxy with its own listeners. */
export async function startRestProxy(options: StartOptions): Promise<RunningRestProxy> {
  const listeners: Listener[] = [];
  let proxy: RestProxy | undefined;
  const close = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.close()));
    await proxy?.stop();
  };
  const handle: RestProxy["handle"] = (request, response) =>
    proxy ? proxy.handle(request, response) : sendError(response, new HttpError(503, "the proxy is starting"));
  try {
    for (const endpoint of options.listeners) {
      listeners.push(await listen({ ...endpoint, handle, requestMs: 0, onProblem: options.onProblem }));
    }
    const bound = options.listeners.map((endpoint, i) => ({ ...endpoint, port: listeners[i]!.port }));
    // Forwarded requests carry passwords.
    const own = bound.find(({ tls }) => tls !== undefined) ?? bound[0]!;
    const { peers } = options;
    const url = peers?.url ?? urlOf({ ...own, host: peers?.host ?? reachable(own.host) });
    proxy = await openRestProxy({ ...options, peers: peers && { ...peers, url, tls: peers.tls ?? own.tls } });
  } catch (error) {
    await close();
    throw error;
  }
  return { url: listeners[0]!.url, close };
}
