// The routes that report on the server and its service.
import { type Caller, type Exchange, HttpError, Reply, type Route } from "@moldau/services-kit";
import { hostOf, localStatus, STATUS_PATH } from "../persistent/service-status";
import type { SqlNode } from "../sql-node";
import { QUERY_PROPERTY } from "../statements/query-properties";
import { graphOf } from "./graph";

/** The release of ksqlDB whose API is served. Clients choose their requests by it. */
const API_VERSION = "0.29.0";
const HEALTH_TIMEOUT_MS = 2_000;

export function statusRoutes(node: SqlNode): Route[] {
  const { settings, store, authenticator } = node;
  const open = (path: string, handle: () => unknown): Route => ({ method: "GET", path, handle });
  const authenticated = (path: string, handle: (caller: Caller, exchange: Exchange) => unknown): Route => ({
    method: "GET",
    path,
    handle: async (exchange) => handle(await authenticator.authenticate(exchange.request), exchange),
  });
  let clusterId: string | undefined;
  const kafkaClusterId = async (): Promise<string> => (clusterId ??= (await store.admin.describeCluster()).clusterId);
  const idOf = async () => ({
    scope: { path: [], clusters: { "kafka-cluster": await kafkaClusterId(), "ksql-cluster": settings.serviceId } },
    id: "",
  });
  const role = () => ({ role: store.election.isLeader ? "leader" : "follower" });
  /** Command ids contain names, so callers see only those of their own commands. */
  const statusesOf = ({ principal }: Caller) =>
    [...store.state.statuses].filter(
      ([, status]) => !settings.requiresAuthentication || status.principal === principal,
    );

  return [
    open("/", () => new Reply(307, undefined, { location: "/info" })),
    open("/livez", role),
    open("/readyz", role),
    open("/healthcheck", () => checkHealth(node)),
    open("/v1/metadata", async () => ({ version: API_VERSION, clusterId: await idOf() })),
    open("/v1/metadata/id", idOf),
    authenticated("/info", async () => ({
      KsqlServerInfo: {
        version: API_VERSION,
        kafkaClusterId: await kafkaClusterId(),
        ksqlServiceId: settings.serviceId,
        serverStatus: "RUNNING",
      },
    })),
    authenticated("/status", async (caller) => {
      await store.refresh();
      return { commandStatuses: Object.fromEntries(statusesOf(caller).map(([id, { status }]) => [id, status])) };
    }),
    authenticated("/status/*", async (caller, { params }) => {
      await store.refresh();
      const bare = (id: string): string => id.replaceAll("`", "");
      const found = statusesOf(caller).find(([id]) => bare(id) === bare(params["*"]!));
      if (found === undefined) throw new HttpError(404, "Command not found");
      const { status, message, queryId } = found[1];
      return { status, message, queryId };
    }),
    authenticated("/is_valid_property/:name", (_, { params }) => {
      if (QUERY_PROPERTY.test(params["name"]!)) return true;
      throw new HttpError(400, `The property ${params["name"]} cannot be set in a request.`);
    }),
    authenticated("/clusterStatus", async () => {
      const live = new Set((await store.liveServers()).map(({ url }) => url));
      const statusOf = (url: string) => ({
        hostAlive: live.has(url),
        lastStatusUpdateMs: Date.now(),
        activeStandbyPerQuery: {},
        hostStoreLags: { stateStoreLags: {}, updateTimeMs: 0 },
      });
      const servers = [...store.servers.values()].map(({ url }) => [hostOf(url), statusOf(url)] as const);
      return { clusterStatus: Object.fromEntries(servers) };
    }),
    authenticated("/graph", (caller, { request }) => graphOf(node, caller, request.headers.authorization)),
    authenticated(STATUS_PATH, (caller) => localStatus(node, caller)),
  ];
}

async function checkHealth({ store }: SqlNode): Promise<Reply> {
  let isReachable: boolean | undefined;
  const settle = (result: boolean) => (): void => {
    isReachable = result;
    store.changed.notify();
  };
  store.admin.describeTopics([store.topic]).then(settle(true), settle(false));
  await store.changed.until(() => isReachable !== undefined, HEALTH_TIMEOUT_MS);
  const isHealthy = isReachable === true;
  const details = { metastore: { isHealthy: true }, kafka: { isHealthy }, commandRunner: { isHealthy } };
  return Reply.json(isHealthy ? 200 : 503, { isHealthy, details, serverState: "READY" });
}
