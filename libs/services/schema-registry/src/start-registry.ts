import { type Endpoint, reachable, type RunningService, startService, unavailable, urlOf } from "@moldau/services-kit";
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

export type RunningRegistry = RunningService;

/** Serves the schemas in the topic _schemas over HTTP, as Confluent's registry does. */
export function startRegistry(options: RegistryOptions): Promise<RunningRegistry> {
  return startService({
    endpoints: [options, ...(options.alsoAt ?? [])],
    log: options.log,
    starting: unavailable("the registry is reading its schemas"),
    open([own], standalone) {
      const { host = reachable(options.host), port = own!.port } = options.advertised ?? {};
      return openRegistry({ ...options, standalone, url: options.url ?? urlOf({ host, port, tls: options.tls }) });
    },
  });
}
