import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { type Config, ConfigError, listenerSecurity } from "@moldau/config";
import type { ClusterSource, ConsoleOptions, ConsoleSettings } from "@moldau/console-api";
import { parseAddressRanges } from "@moldau/net";
import type { FinishedSpan, Logger } from "@moldau/telemetry";

interface OpenConsole {
  handle(request: IncomingMessage, response: ServerResponse): void | Promise<void>;
  close(): Promise<void>;
}

type ServiceUrls = Partial<Record<"registry" | "sql" | "connect", string>>;

/** `() => import("@moldau/console")`. The console is a client of the cluster, which the host may not import. */
export type LoadConsole = () => Promise<{ openConsole(options: ConsoleOptions<FinishedSpan>): OpenConsole }>;

export interface ConsoleMount extends OpenConsole {
  /** Why an admin port does not serve it; undefined if it does. */
  refusal(isBeyondLoopback: boolean): string | undefined;
}

/** Whether a request is for one of the console's paths, or is a browser's request for the root. */
export function isForConsole({ url = "/", headers }: IncomingMessage): boolean {
  return /^\/console(\/|$)/.test(url) || (url === "/" && headers.accept?.includes("text/html") === true);
}

/** A console that is loaded at the first request for it. */
export function mountConsole(
  load: LoadConsole,
  {
    config,
    serviceUrls,
    ...parts
  }: {
    config: Config;
    cluster: ClusterSource<FinishedSpan>;
    log: Logger;
    /** Used for each service that the configuration does not name. */
    serviceUrls?: () => ServiceUrls;
  },
): ConsoleMount {
  const access = config.string("moldau.console.access");
  try {
    parseAddressRanges("moldau.tls.proxies", config.list("moldau.tls.proxies"));
  } catch (error) {
    throw new ConfigError((error as Error).message);
  }
  let opened: Promise<OpenConsole> | undefined;
  return {
    refusal(isBeyondLoopback) {
      if (access === "off") return "the console is disabled: moldau.console.access=off";
      if (access === "network" || !isBeyondLoopback) return undefined;
      return "other machines can reach this admin port, so it serves the console only with moldau.console.access=network";
    },
    async handle(request, response) {
      opened ??= load().then(({ openConsole }) =>
        openConsole({ ...parts, settings: settingsOf(config, serviceUrls?.()) }),
      );
      await (await opened).handle(request, response);
    },
    close: async () => (await opened?.catch(() => undefined))?.close(),
  };
}

function settingsOf(config: Config, { registry = "", sql = "", connect = "" }: ServiceUrls = {}): ConsoleSettings {
  const isForNetwork = config.string("moldau.console.access") === "network";
  const certificates = config.string("moldau.cluster.certificates");
  return {
    requiresLogin: isForNetwork && !config.boolean("moldau.cluster.insecure"),
    tlsProxies: config.list("moldau.tls.proxies"),
    isForNetwork,
    allowsWrites: config.boolean("moldau.console.writes"),
    hosts: isForNetwork ? config.list("moldau.console.hosts") : [],
    hasAuthorizer: config.string("authorizer.class.name") !== "",
    subjectClaimOf: (listener) =>
      listenerSecurity(config, listener).read("sasl.oauthbearer.sub.claim.name", "OAUTHBEARER"),
    clientConfig: config.string("moldau.console.client.config"),
    authority: certificates && join(certificates, "ca.crt"),
    registryUrl: config.string("moldau.console.schema.registry.url") || registry,
    sqlUrl: config.string("moldau.console.sql.url") || sql,
    connectUrl: config.string("moldau.console.connect.url") || connect,
    tenantUrls: config.list("moldau.console.tenant.urls"),
    traceUrls: [
      ...(["schema.registry", "sql", "connect"] as const).flatMap((name) =>
        config.string(`moldau.console.${name}.url`).split(","),
      ),
      ...config.list("moldau.console.trace.urls"),
    ].filter((url) => url !== ""),
  };
}
