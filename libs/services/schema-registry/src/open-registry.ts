import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import {
  createForwarder,
  createHandler,
  createServiceMetrics,
  type Handler,
  HttpError,
  type Log,
  rejectCrossSiteRequests,
  reportToCluster,
  type Route,
  tracesRoute,
} from "@moldau/services-kit";
import { Code, RegistryError } from "@moldau/schemas";
import { CONTENT_TYPE } from "./http/content-types";
import { Dispatcher } from "./http/dispatcher";
import { type NodeOptions, withDefaults } from "./options";
import { registryRoutes, topicRoutes } from "./routes";
import { RegistryStore } from "./store";
import { requireServableTenants } from "./tenants/startup-check";
import { TenantStores } from "./tenants/tenant-stores";

export interface OpenRegistry {
  readonly handle: Handler;
  readonly renderMetrics: () => Promise<string>;
  /** Rejects when the node cannot go on. */
  readonly failed: Promise<never>;
  stop(): Promise<void>;
}

/** A node of the registry without a listener. Resolves when it has read all schemas. */
export async function openRegistry(options: NodeOptions): Promise<OpenRegistry> {
  const settings = withDefaults({ ...options, names: [new URL(options.url).hostname, ...(options.names ?? [])] });
  if (settings.servesTenants) await requireServableTenants(settings);
  const metrics = createServiceMetrics("moldau_registry");
  const forwarder = await createForwarder(settings);
  const store = await RegistryStore.open(settings).catch((error: unknown) => {
    forwarder.close();
    throw error;
  });
  const { election } = store;
  const tenants = settings.servesTenants ? new TenantStores(store) : undefined;
  const dispatcher = new Dispatcher(store, forwarder, tenants);
  const hasLeader = (): boolean => election.leader !== undefined;
  metrics.gauge("is_leader", "1 in the node that writes.", () => Number(election.isLeader));
  metrics.gauge("has_leader", "1 while this node knows a leader.", () => Number(hasLeader()));
  metrics.gauge("subjects", "Subjects, soft-deleted ones included.", () => store.schemas.counts.subjects);
  metrics.gauge("schemas", "Registered schema ids.", () => store.schemas.counts.schemas);
  metrics.gauge("loaded_tenants", "Tenants whose schemas this node has in memory.", () => tenants?.count ?? 0);
  metrics.gauge("loaded_tenant_bytes", "The estimated memory of the loaded tenants.", () => tenants?.bytes ?? 0);
  metrics.counter("elections_total", "Elections in which this node took part.", () => election.term);
  metrics.counter(
    "forwarded_total",
    "Requests that this node forwarded to the leader.",
    () => dispatcher.leader.forwarded,
  );

  let failure: Error | undefined;
  store.failed.catch((error: Error) => (failure = error));
  // A node without a leader, or without the cluster, stays ready: consumers need only the schemas that it has.
  const health = () => ({ role: election.isLeader ? "leader" : "follower", hasLeader: hasLeader() });
  const probes: Route[] = [
    { method: "GET", path: "/livez", handle: health },
    { method: "GET", path: "/readyz", handle: health },
    { method: "GET", path: "/metrics", handle: () => metrics.reply() },
    // Karapace's followers send this request to their leader.
    { method: "GET", path: "/master_available", handle: () => ({ master_available: hasLeader() }) },
  ];
  const served = [...registryRoutes, ...(tenants ? topicRoutes : [])].map((route): Route => ({
    ...route,
    handle: (exchange) => dispatcher.serve(route, exchange),
  }));
  const endReports = reportToCluster({
    kind: "registry",
    client: settings.client,
    log: settings.log,
    groupId: settings.groupId,
    instance: settings.url,
    internalTopics: [settings.topic, settings.keyTopic],
    contents: ["schemas", "other"],
    replicationFactor: settings.replicationFactor,
    standalone: settings.standalone,
    failed: store.failed,
    state: () => ({
      isLeader: store.election.isLeader,
      problem: hasLeader() ? undefined : "has no leader, so schemas cannot be registered",
    }),
  });
  return {
    renderMetrics: () => metrics.registry.render(),
    handle: createHandler({
      routes: [...probes, tracesRoute(settings, dispatcher.authenticator), ...served],
      contentType: CONTENT_TYPE,
      before(request) {
        rejectCrossSiteRequests(request, { names: settings.names, authenticates: settings.requiresAuthentication });
        if (failure !== undefined) throw new HttpError(503, `this node has stopped: ${failure.message}`);
      },
      errorOf: (error) => httpErrorOf(error, settings.log),
      telemetry: settings,
      onCompleted: metrics.onCompleted,
    }),
    failed: store.failed,
    async stop() {
      // The next leader finds the tenants' groups without this node.
      await tenants?.close();
      await Promise.all([endReports(), store.close()]).finally(() => forwarder.close());
    },
  };
}

function httpErrorOf(error: unknown, log: Log): HttpError | undefined {
  if (error instanceof RegistryError) return new HttpError(error.code, error.message);
  if (!(error instanceof KafkaClientError)) return undefined;
  log("warn", `a request failed: ${String(error)}`);
  return new HttpError(error.code === KafkaError.REQUEST_TIMED_OUT ? Code.timedOut : Code.storeFailed, error.message);
}
