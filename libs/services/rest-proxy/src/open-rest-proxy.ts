import { hostname } from "node:os";
import { type Admin, createAdmin } from "@moldau/client";
import {
  createForwarder,
  createHandler,
  createAuthenticator,
  createServiceMetrics,
  type Handler,
  HttpError,
  rejectCrossSiteRequests,
  Reply,
  reportToCluster,
  type Route,
  type ServiceMetrics,
  tracesRoute,
} from "@moldau/services-kit";
import { Memory } from "./api/memory";
import { describe } from "./api/openapi";
import { type Dependencies, routeOf } from "./api/serve";
import { ClientPool } from "./clients";
import { Instances } from "./consumers/instances";
import { DEFAULT_GROUP_ID, OWNER_PATH, PeerProxies } from "./consumers/peers";
import { defaultLimits, type RestProxyOptions } from "./options";
import { consumerOperations } from "./v2/consumers";
import { metadataOperations } from "./v2/metadata";
import { produceOperations } from "./v2/produce";
import { aclOperations } from "./v3/acls";
import { clusterOperations } from "./v3/clusters";
import { configOperations } from "./v3/configs";
import { groupOperations } from "./v3/groups";
import { partitionOperations } from "./v3/partitions";
import { recordOperations } from "./v3/produce";
import { topicOperations } from "./v3/topics";

export interface RestProxy {
  readonly handle: Handler;
  readonly renderMetrics: () => Promise<string>;
  /** Sends the records that wait, and has all consumer instances leave their groups. */
  stop(): Promise<void>;
}

const operations = [
  ...metadataOperations,
  ...produceOperations,
  ...consumerOperations,
  ...clusterOperations,
  ...topicOperations,
  ...partitionOperations,
  ...configOperations,
  ...aclOperations,
  ...groupOperations,
  ...recordOperations,
];

const READY_MS = 2_000;

/** The proxy without a listener. */
export async function openRestProxy(options: RestProxyOptions): Promise<RestProxy> {
  const { client } = options;
  const limits = { ...defaultLimits, ...options.limits };
  const authenticator = createAuthenticator({ client, ...options.authentication });
  const admin = createAdmin(client);
  // Without its own credentials, the proxy cannot send requests to a secured cluster.
  const probe = authenticator.required && !client.sasl ? undefined : createAdmin({ ...client, timeoutMs: READY_MS });
  const peers = await peersOf(options, { admin, requiresAuthentication: authenticator.required });
  const instances = new Instances(options, limits, peers);
  const parts = {
    authenticator,
    limits,
    instances,
    pool: new ClientPool(options),
    memory: new Memory(limits.bufferBytesMax),
  };
  const metrics = metricsOf(parts);
  const names = [...(options.names ?? []), ...(options.peers ? [new URL(options.peers.url).hostname] : [])];
  const get = (path: string, handle: Route["handle"]): Route => ({ method: "GET", path, handle });
  const routes = [
    ...operations.map((operation) => routeOf(operation, parts)),
    ...(["GET", "POST"] as const).map((method): Route => ({ method, path: "/", handle: () => ({}) })),
    get("/livez", () => ({ status: "alive" })),
    get("/readyz", async () => {
      await probe?.describeCluster().catch((error: Error) => {
        throw new HttpError(503, error.message);
      });
      return { status: "ready" };
    }),
    get("/metrics", ({ request }) => authenticator.authenticate(request).then(() => metrics.reply())),
    tracesRoute(options, authenticator),
    get("/openapi.json", () => describe(operations, { requiresAuthentication: authenticator.required })),
    get(`${OWNER_PATH}/:key`, async ({ params, query }) => {
      if (peers === undefined || !instances.has(params.key!)) return undefined;
      return new Reply(200, await peers.proof(query.get("nonce") ?? ""), { "content-type": "text/plain" });
    }),
  ];
  const reporter = options.reportingClient ?? (probe && client);
  if (reporter === undefined)
    options.log?.("info", "health checks do not cover this proxy; give it credentials with client.sasl.jaas.config");
  const endReports =
    reporter &&
    reportToCluster({
      kind: "rest-proxy",
      client: reporter,
      log: options.log,
      groupId: peers?.groupId ?? DEFAULT_GROUP_ID,
      instance: options.peers?.url ?? hostname(),
      internalTopics: [],
      standalone: options.standalone,
    });
  return {
    renderMetrics: () => metrics.registry.render(),
    handle: createHandler({
      routes,
      before: (request) => rejectCrossSiteRequests(request, { names, authenticates: authenticator.required }),
      telemetry: options,
      onCompleted: metrics.onCompleted,
    }),
    async stop() {
      await Promise.all([instances.close(), endReports?.()]);
      await Promise.all([parts.pool.close(), peers?.close(), admin.close(), probe?.close()]);
    },
  };
}

async function peersOf(
  { peers, client }: RestProxyOptions,
  { admin, requiresAuthentication }: { admin: Admin; requiresAuthentication: boolean },
): Promise<PeerProxies | undefined> {
  if (peers === undefined) return undefined;
  const secret = peers.secret ?? (client.sasl && "password" in client.sasl ? client.sasl.password : "");
  if (requiresAuthentication && secret === "") {
    throw new Error(
      "proxies without their own password cannot authenticate each other; set moldau.peers.secret, or moldau.peers.enable=false for a single proxy",
    );
  }
  return new PeerProxies({ ...peers, secret }, { client, admin, forwarder: await createForwarder({ tls: peers.tls }) });
}

function metricsOf({ pool, instances, memory }: Dependencies): ServiceMetrics {
  const metrics = createServiceMetrics("moldau_rest");
  metrics.counter("records_produced_total", "Records that the cluster acknowledged.", () => pool.records.produced);
  metrics.counter("records_failed_total", "Records that were sent and not acknowledged.", () => pool.records.failed);
  metrics.counter("records_consumed_total", "Records delivered to callers.", () => instances.delivered);
  metrics.counter("forwarded_total", "Requests that were forwarded to another proxy.", () => instances.forwarded);
  metrics.gauge("consumer_instances", "Consumer instances of this proxy.", () => instances.size);
  metrics.gauge("buffer_bytes", "Bytes of the requests that are being served.", () => memory.bytes);
  return metrics;
}
