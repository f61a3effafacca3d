import { KafkaClientError } from "@moldau/client";
import { errorKindOf } from "@moldau/connect";
import {
  createForwarder,
  createHandler,
  type Handler,
  HttpError,
  rejectCrossSiteRequests,
  Reply,
  type Route,
  tracesRoute,
} from "@moldau/services-kit";
import { reportHealth } from "./health-report";
import { Herder } from "./herder/herder";
import type { WorkerRoute } from "./http/call";
import { Dispatcher } from "./http/dispatcher";
import type { Logger } from "./loggers";
import { createWorkerMetrics } from "./metrics";
import { captureRoutes } from "./routes/captures";
import { connectorRoutes } from "./routes/connectors";
import { lifecycleRoutes } from "./routes/lifecycle";
import { loggerRoutes } from "./routes/loggers";
import { offsetRoutes } from "./routes/offsets";
import { pluginRoutes } from "./routes/plugins";
import { recordRoutes } from "./routes/records";
import { statisticsRoutes } from "./routes/statistics";
import { tableRoutes } from "./routes/tables";
import type { WorkerConfig, WorkerSettings } from "./settings/worker-settings";

export interface OpenOptions extends WorkerConfig, Pick<WorkerSettings, "url" | "log" | "onWork"> {
  /** The default is the host and port of `url`. */
  readonly instanceId?: string | undefined;
  /** If the topics do not exist, they are created with the first connector instead of at the start. */
  readonly startsOnDemand?: boolean | undefined;
}

export interface OpenWorker {
  readonly handle: Handler;
  readonly renderMetrics: () => Promise<string>;
  /** Rejects when the worker cannot continue. */
  readonly failed: Promise<never>;
  /** Resolves when the worker has joined its group. */
  joined(): Promise<void>;
  stop(): Promise<void>;
}

/** The release of Kafka whose API is served. Tools choose their requests by it. */
const API_VERSION = "4.4.0";
const JOIN_CHECK_MS = 60_000;

/**
 * Starts a Connect worker, and returns the handler of its REST API, for which the caller provides the HTTP listener. Resolves
 * when the worker has read its internal topics.
 */
export async function openWorker(options: OpenOptions): Promise<OpenWorker> {
  const { hostname, port, protocol } = new URL(options.url);
  const workerId = `${hostname}:${port || (protocol === "https:" ? 443 : 80)}`;
  const herder = new Herder({ ...options, workerId, instanceId: options.instanceId ?? workerId });
  for (const warning of herder.runtime.warnings) herder.log("warn", warning);
  const forwarder = await createForwarder({ tls: options.listeners[0]?.tls });
  const stop = () => herder.stop().finally(() => forwarder.close());
  let clusterId: string;
  try {
    ({ clusterId } = await herder.store.admin.describeCluster());
    await (options.startsOnDemand ? herder.refresh() : herder.start());
  } catch (error) {
    await stop();
    throw error;
  }

  const dispatcher = new Dispatcher(herder, forwarder);
  const metrics = createWorkerMetrics(herder, dispatcher);
  const routes: WorkerRoute[] = [
    {
      method: "GET",
      path: "/",
      handle: () => ({ version: API_VERSION, commit: "moldau", kafka_cluster_id: clusterId }),
    },
    ...connectorRoutes,
    ...captureRoutes,
    ...lifecycleRoutes,
    ...offsetRoutes,
    ...pluginRoutes,
    ...recordRoutes,
    ...tableRoutes(),
    ...statisticsRoutes,
    ...(options.servesLoggers ? loggerRoutes : []),
  ];
  const probes: Route[] = [
    { method: "GET", path: "/health", handle: () => health(herder) },
    { method: "GET", path: "/readyz", handle: () => health(herder) },
    { method: "GET", path: "/livez", handle: () => ({}) },
    {
      method: "GET",
      path: "/metrics",
      handle: ({ request }) => dispatcher.authenticate(request).then(() => metrics.reply()),
    },
  ];
  const hostRule = { names: [hostname, ...options.hostNames], authenticates: options.requiresAuthentication };
  const { group } = herder;
  const endReports = reportHealth(herder);
  let hasFailed = false;
  herder.failed.catch(() => {
    hasFailed = true;
    group.changed.notify();
  });
  return {
    renderMetrics: () => metrics.registry.render(),
    handle: createHandler({
      routes: [
        ...probes,
        tracesRoute(options, dispatcher.authenticator),
        ...routes.map((route): Route => ({ ...route, handle: (exchange) => dispatcher.serve(route, exchange) })),
      ],
      before: (request) => rejectCrossSiteRequests(request, hostRule),
      errorOf: (error) => httpErrorOf(error as Error, herder.log),
      telemetry: { log: herder.log, tracing: options.tracing },
      onCompleted: metrics.onCompleted,
    }),
    failed: herder.failed,
    async joined() {
      const isDecided = (): boolean => group.rebalances > 0 || hasFailed;
      while (!isDecided()) await group.changed.until(isDecided, JOIN_CHECK_MS);
      if (hasFailed) await herder.failed;
    },
    stop: async () => void (await Promise.all([endReports(), stop()])),
  };
}

/** The response of the health check (KIP-1017). A dormant worker has not joined its group, because it has no connectors. */
function health({ group, isDormant }: Herder): Reply {
  if (isDormant || group.assignment !== undefined) {
    return Reply.json(200, {
      status: "healthy",
      message: "Worker has completed startup and is ready to handle requests.",
    });
  }
  if (group.rebalances === 0) return Reply.json(503, { status: "starting", message: "Worker is still starting up." });
  return Reply.json(500, { status: "unhealthy", message: `Worker is not in its group: ${group.problem}` });
}

function httpErrorOf(error: Error, log: Logger): HttpError | undefined {
  if (errorKindOf(error) === "config") return new HttpError(400, error.message);
  if (!(error instanceof KafkaClientError && error.retriable)) return undefined;
  log("warn", `a request failed: ${error.message}`);
  return new HttpError(503, error.message);
}
