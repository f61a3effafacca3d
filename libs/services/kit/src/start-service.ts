import type { Socket } from "node:net";
import type { ClientOptions } from "@moldau/client";
import { HttpError } from "./http-error";
import { listen, type Listener, type ServerOptions } from "./listen";
import type { Log, ServiceTelemetry, StandaloneHost } from "./log";
import { type Handler, sendError } from "./routes";
import type { SettingSources } from "./settings/properties";
import type { Endpoint } from "./settings/service-settings";

/** What a service's package exports for `runService`. */
export interface ServiceDefinition {
  /** The name in logs and traces, such as `moldau-sql`. */
  readonly name: string;
  /** The name in the ready line, such as `SQL server`. */
  readonly title: string;
  /** Rejects with an error that names key and remedy. */
  configure(sources: SettingSources): Promise<ConfiguredService>;
}

export interface ConfiguredService extends ProcessSettings {
  readonly client: ClientOptions;
  start(telemetry: ServiceTelemetry & { log: Log }): Promise<RunningService>;
}

/** The part of a service's settings that is for its process. */
export interface ProcessSettings {
  readonly telemetryKeys: Readonly<Record<string, string>>;
  readonly warnings: string[];
}

export interface RunningService {
  /** The URL of the first listener. */
  readonly url: string;
  /** Rejects when the service cannot continue. */
  readonly failed: Promise<never>;
  /** The text of `GET /metrics`. */
  readonly renderMetrics?: (() => Promise<string>) | undefined;
  /** With `hasFailed`, health checks still expect the service to run. */
  close(options?: { hasFailed: boolean }): Promise<void>;
}

export interface OpenService {
  readonly handle: Handler;
  /** The text of `GET /metrics`, for a process that pushes its metrics. */
  readonly renderMetrics?: () => Promise<string>;
  /** Takes a paused connection of the service's second protocol. Rejects with the reason if it cannot. */
  accept?(socket: Socket): Promise<void>;
  readonly failed?: Promise<never>;
  /** This method is for a service that must serve other nodes before it is ready. */
  joined?(): Promise<void>;
  stop(): Promise<void>;
}

interface StartOptions extends Pick<ServerOptions, "http2" | "requestMs"> {
  readonly endpoints: readonly Endpoint[];
  readonly log: Log | undefined;
  /** Responds until the service is open, except to `/livez`. */
  readonly starting: Handler;
  /** For a service with endless responses, which only its stop completes: how long the listeners wait for them to end. */
  readonly streamsEndMs?: number;
  /** Gets the endpoints with the ports that they have bound. */
  open(bound: readonly Endpoint[], standalone: StandaloneHost): Promise<OpenService>;
}

/** Binds the ports before it opens the service: a second process with the same port must not replace the first in its group. */
export async function startService(options: StartOptions): Promise<RunningService> {
  const { endpoints, log, http2, requestMs, streamsEndMs } = options;
  const listeners: Listener[] = [];
  let service: OpenService | undefined;
  const handle: Handler = (request, response) => {
    if (service !== undefined) service.handle(request, response);
    else if (request.url === "/livez") response.end("{}");
    else options.starting(request, response);
  };
  const onProblem = ({ message }: Error) => log?.("warn", message);
  const certificateDays = () => listeners.flatMap((listener) => listener.certificateDays() ?? []);
  const standalone = { certificateDays, hasFailed: false };
  const close: RunningService["close"] = async (cause) => {
    standalone.hasFailed ||= cause?.hasFailed === true;
    const drained = Promise.all(listeners.map((listener) => listener.close(streamsEndMs)));
    if (streamsEndMs === undefined) await drained;
    await Promise.all([drained, service?.stop()]);
  };
  try {
    for (const { host, port, tls } of endpoints) {
      listeners.push(await listen({ host, port, tls, handle, onProblem, http2, requestMs }));
    }
    service = await options.open(
      endpoints.map(({ host, tls }, i) => ({ host, tls, port: listeners[i]!.port })),
      standalone,
    );
    await service.joined?.();
    return {
      url: listeners[0]!.url,
      failed: service.failed ?? new Promise(() => undefined),
      renderMetrics: service.renderMetrics,
      close,
    };
  } catch (error) {
    await close({ hasFailed: true });
    throw error;
  }
}

/** A handler for `starting`. */
export function unavailable(message: string, code = 503, bodyOf?: (error: HttpError) => unknown): Handler {
  return (_, response) => sendError(response, new HttpError(code, message, { "retry-after": "1" }), undefined, bodyOf);
}
