import {
  type Endpoint,
  type Handler,
  HttpError,
  listen,
  type Listener,
  reachable,
  sendError,
  urlOf,
} from "@moldau/services-kit";
import { openRegistry } from "./open-registry";
import type { NodeOptions } from "./options";

export interface RegistryOptions extends Omit<NodeOptions, "url" | "tls">, Endpoint {
  /** Where the other nodes reach this one; by default where it listens. */
  url?: string | undefined;
  /** Replaces parts of that default. */
  advertised?: { host?: string | undefined; port?: number | undefined };
  /** Further listeners, for clients only. */
  alsoAt?: readonly Endpoint[];
}

export interface RunningRegistry {
  readonly url: string;
  /** Rejects when the registry cannot go on. */
  readonly failed: Promise<never>;
  close(): Promise<void>;
}

/** Serves the schemas in the topic _schemas over HTTP, as Confluent's registry does. */
export async function startRegistry(options: RegistryOptions): Promise<RunningRegistry> {
  let current: Handler = (request, response) => {
    if (request.url === "/livez") response.end("{}");
    else sendError(response, new HttpError(503, "the registry is reading its schemas", { "retry-after": "1" }));
  };
  const handle: Handler = (request, response) => current(request, response);
  const onProblem = ({ message }: Error) => options.log?.("warn", message);
  const listeners: Listener[] = [];
  const closeListeners = () => Promise.all(listeners.map((listener) => listener.close()));
  try {
    // Before the election: a second process with this port must not replace the first in the group.
    for (const { host, port, tls } of [options, ...(options.alsoAt ?? [])]) {
      listeners.push(await listen({ host, port, tls, handle, onProblem }));
    }
    const { url, port: bound } = listeners[0]!;
    const { host = reachable(options.host), port = bound } = options.advertised ?? {};
    const registry = await openRegistry({ ...options, url: options.url ?? urlOf({ host, port, tls: options.tls }) });
    current = registry.handle;
    return { url, failed: registry.failed, close: () => closeListeners().then(() => registry.stop()) };
  } catch (error) {
    await closeListeners();
    throw error;
  }
}
