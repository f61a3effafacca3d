import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { VIEW_CHANGES_PATH, VIEW_COMMIT_PATH } from "@moldau/extensions";
import {
  createAuthenticator,
  createForwarder,
  createHandler,
  type Handler,
  HttpError,
  NotLeader,
  rejectCrossSiteRequests,
  type Route,
  tracesRoute,
} from "@moldau/services-kit";
import type { PostgresServer, ViewCopyRoutes } from "@moldau/sql-postgres";
import { type QueryHost, TransientQueries } from "@moldau/sql-queries";
import { StreamsRuntime } from "@moldau/streams";
import { CaptureWatch } from "./captures/capture-watch";
import { CommitMarks } from "./captures/commit-marks";
import { CommandStore } from "./commands/command-store";
import { ConnectClient } from "./connectors/connect-client";
import { reportHealth } from "./health-report";
import { errorBodyOf, httpErrorOf } from "./http/errors";
import { StatementRoutes } from "./http/statement-routes";
import { statusRoutes } from "./http/status-routes";
import { loadFunctions } from "./load-functions";
import { createMetrics } from "./metrics";
import { type NodeOptions, type NodeSettings, withDefaults } from "./options";
import { ClusterCleaner } from "./persistent/clean-up";
import { pauseWithReason, startOneByOne } from "./persistent/probation";
import { Incidents } from "./persistent/incidents";
import { ProcessingLog } from "./persistent/processing-log";
import { holderOfQueryGroups } from "./persistent/query-groups";
import { QueryRunner } from "./persistent/query-runner";
import { SharedIncidents } from "./persistent/shared-incidents";
import { postgresStatementsOf } from "./postgres-statements";
import { queryHostOf } from "./query-host";
import { AclWatch } from "./security/acl-watch";
import { Authorizer } from "./security/authorizer";
import { CallerClients } from "./security/caller-clients";
import { followWiderColumns } from "./persistent/widening";
import { Admission } from "./shared-views/admission";
import { SharedViews } from "./shared-views/shared-views";
import { updateSharedViews } from "./shared-views/view-updates";
import type { SqlNode } from "./sql-node";
import { defineProcessingLog, replaceQueryOfView } from "./statements/run-command";
import { finishTransaction, runPlannedSteps } from "./statements/run-transaction";

export interface OpenSqlServer {
  readonly handle: Handler;
  readonly renderMetrics: () => Promise<string>;
  readonly routes: readonly Route[];
  /** Takes a connection of a PostgreSQL client. */
  accept(socket: Socket): Promise<void>;
  /** Rejects when the server cannot continue. */
  readonly failed: Promise<never>;
  stop(): Promise<void>;
}

const KSQL_JSON = "application/vnd.ksql.v1+json";
/** The size of the cache for all queries together. */
const CACHE_BYTES = 32 * 1024 * 1024;
/** The size limit for the state of one key. */
const STATE_BYTES_MAX = 16 * 1024 * 1024;

/** A server without a listener. Resolves when it has read all commands, and has begun to start their queries. */
export async function openSqlServer(options: NodeOptions): Promise<OpenSqlServer> {
  const settings = withDefaults(options);
  const node = await openNode(settings);
  const { store, runner, cleaner, runtime } = node;
  store.events = {
    finishTransaction: (append) => runPlannedSteps(node, append),
    onCommand() {
      runner.reconcile();
      node.captures.startCheck();
    },
    onServer() {
      cleaner.request();
      runner.holdGroups();
    },
    onElected: () => void takeOver(node),
  };
  if (store.election.isLeader) void takeOver(node);
  runner.reconcile();
  await runner.released();
  // After repeated crashes, the queries start one at a time, so that the next crash identifies its cause.
  if (settings.probation !== undefined) void startOneByOne(node, settings.probation);

  const metrics = createMetrics(node);
  const statements = new StatementRoutes(node, () => transient);
  const host = queryHostOf(node, metrics, () => statements.caughtUp);
  const transient: TransientQueries = new TransientQueries(host);
  let postgres: Promise<PostgresServer> | undefined;
  const runtimeFailed = runtime.stopped.then((error) => new Promise<never>((_, reject) => error && reject(error)));
  const failed = Promise.race([store.failed, runtimeFailed]);
  let failure: Error | undefined;
  failed.catch((error: Error) => (failure = error));
  const endReports = reportHealth(node, failed);
  let stopped: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    cleaner.close();
    node.admission.close();
    (await postgres?.catch(() => undefined))?.close();
    await Promise.all([endReports(), node.sharedIncidents.close(), transient.close(), runner.close()]);
    await node.captures.close();
    await Promise.all([store.close(), node.clients.close(), node.processingLog.close()]);
    node.forwarder.close();
    node.connect.close();
  };
  const routes: Route[] = [
    ...statements.routes,
    ...transient.routes,
    ...viewCopyRoutes(node, host),
    ...statusRoutes(node),
    tracesRoute(settings, node.authenticator),
    { method: "GET", path: "/metrics", handle: () => metrics.reply() },
  ];
  return {
    routes,
    renderMetrics: () => metrics.registry.render(),
    handle: createHandler({
      routes,
      before(request, response) {
        rejectCrossSiteRequests(request, { names: settings.names, authenticates: settings.requiresAuthentication });
        if (failure !== undefined) throw new HttpError(503, `This server has stopped: ${failure.message}`);
        if (acceptsKsqlJson(request)) response.setHeader("content-type", KSQL_JSON);
      },
      telemetry: settings,
      errorOf: httpErrorOf,
      errorBodyOf,
      onCompleted: metrics.onCompleted,
    }),
    async accept(socket) {
      if (failure !== undefined || stopped !== undefined) throw new Error("This server has stopped.");
      (await (postgres ??= openPostgres(node, host, transient))).accept(socket);
    },
    failed,
    stop: () => (stopped ??= stop()),
  };
}

async function openPostgres(node: SqlNode, host: QueryHost, queries: TransientQueries): Promise<PostgresServer> {
  const { PostgresServer } = await import("@moldau/sql-postgres");
  return PostgresServer.open({
    tls: host.tls,
    log: host.log,
    authenticator: node.authenticator,
    session: (caller, needs) => host.session(caller, needs),
    ...postgresStatementsOf(node),
    authorize: (caller, operation, topics) => host.authorize(caller, operation, topics),
    permitted: (caller, operation, sources) =>
      node.authorizer.permitted(caller, operation, sources, ({ topic }) => [topic]),
    queries,
    httpErrorOf,
  });
}

/** The routes that serve copies of views. Their code is loaded with the first request. */
function viewCopyRoutes({ store: { admin }, forwarder }: SqlNode, queries: QueryHost): Route[] {
  let loaded: Promise<ViewCopyRoutes> | undefined;
  const load = async () => new (await import("@moldau/sql-postgres")).ViewCopyRoutes({ queries, admin, forwarder });
  const routes = () => (loaded ??= load());
  return [
    { method: "POST", path: VIEW_COMMIT_PATH, handle: async (exchange) => (await routes()).commit(exchange) },
    { method: "POST", path: VIEW_CHANGES_PATH, handle: async (exchange) => (await routes()).changes(exchange) },
  ];
}

/** Creates the parts of a server. They depend on each other, so some receive callbacks that refer to parts created later. */
async function openNode(settings: NodeSettings): Promise<SqlNode> {
  const { client, requiresAuthentication: required, subjectClaim, tlsProxies } = settings;
  const functions = await loadFunctions(settings.functionsDir);
  const marks = new CommitMarks(() => store.admin, settings);
  const runtime = createRuntime(settings, () => node.runner);
  const forwarder = await createForwarder(settings);
  const store: CommandStore = await runtime
    .start()
    .then(() => CommandStore.open(settings))
    .catch(async (error: unknown) => {
      forwarder.close();
      await runtime.close();
      throw error;
    });
  const internalTopicConfigs = await internalTopicConfigsOf(store);
  const clients = new CallerClients(settings);
  const processingLog = new ProcessingLog(settings, store.state);
  const acls = new AclWatch(store.admin);
  const { registry } = clients.own.ports;
  const groups = holderOfQueryGroups(settings, store);
  const incidents = new Incidents(store, settings.log);
  const sharedViews = new SharedViews({
    ...{ settings, store, marks, registry },
    beforeCommit: () => incidents.flush(),
    onPublished: () => node.cleaner.onPublished(),
  });
  const node: SqlNode = {
    settings,
    functions,
    store,
    runner: new QueryRunner(store, acls, groups, {
      settings,
      admin: store.admin,
      runtime,
      sharedViews,
      functions,
      registry,
      processingLog,
      incidents,
      internalTopicConfigs,
      awaitRelease: (sequence) => node.cleaner.awaitRelease(sequence),
      rebuild: async (queryId) =>
        store.election.isLeader ? replaceQueryOfView(node, queryId, { kind: "rebuildView", queryId }) : undefined,
      pause: (queryId, reason) => pauseWithReason(node, { queryId, reason }),
      onUnfitRow: () => node.admission.startMove(),
    }),
    runtime,
    sharedViews,
    admission: new Admission(store, marks, incidents, { ...settings, functions, registry }, () =>
      finishTransaction(node)
        .then(() => updateSharedViews(node))
        .then(() => followWiderColumns(node)),
    ),
    captures: new CaptureWatch(marks, store, settings.log),
    sharedIncidents: new SharedIncidents(store, incidents, settings),
    cleaner: new ClusterCleaner(store, groups, settings, sharedViews),
    processingLog,
    authenticator: createAuthenticator({ client, required, subjectClaim, tlsProxies, rejectsOtherTenants: true }),
    authorizer: new Authorizer(settings),
    acls,
    clients,
    forwarder,
    connect: new ConnectClient(settings.connect),
  };
  return node;
}

/**
 * The configs of internal topics. They allow large records and any timestamp, because a store cannot skip a write to its
 * changelog.
 */
async function internalTopicConfigsOf({ admin, topic }: CommandStore): Promise<Record<string, string>> {
  const key = "message.timestamp.after.max.ms";
  // Kafka rejects the key before 3.6.
  const isKnown = await admin.topicConfigValues([topic], key).then(
    (values) => values.has(topic),
    () => false,
  );
  return { "max.message.bytes": `${STATE_BYTES_MAX}`, ...(isKnown && { [key]: `${Number.MAX_SAFE_INTEGER}` }) };
}

function createRuntime(settings: NodeSettings, runner: () => QueryRunner): StreamsRuntime {
  const { client, prefix, stateDir, url, sessionTimeoutMs, heartbeatIntervalMs, runtime, log } = settings;
  return new StreamsRuntime({
    ...client,
    ...runtime,
    processingGuarantee: runtime?.processingGuarantee ?? "exactly_once_v2",
    cacheBytesMax: runtime?.cacheBytesMax ?? CACHE_BYTES,
    groupId: `${prefix}tasks`,
    chainsTime: true,
    // The server's reports declare the queries.
    declaresWorkloads: false,
    beforeCommit: () => runner().beforeCommit(),
    stateDir,
    applicationServer: url,
    sessionTimeoutMs,
    heartbeatIntervalMs,
    // A table's topic would return without compaction, and with the default number of partitions.
    allowAutoTopicCreation: false,
    onWarning(warning) {
      log("warn", `${warning.applicationId}: ${warning.message}`);
      runner().onWarning(warning);
    },
  });
}

/** The duties of a new leader. Its change is queued before those of the requests that have waited for the election. */
async function takeOver(node: SqlNode): Promise<void> {
  node.runner.reconcile();
  try {
    await node.store.change((append) => defineProcessingLog(node, append));
  } catch (error) {
    if (error instanceof NotLeader || node.store.events === undefined) return;
    node.settings.log("warn", `cannot create the processing log: ${(error as Error).message}`);
  }
  node.cleaner.request();
  node.admission.startMove();
}

function acceptsKsqlJson({ headers, url }: IncomingMessage): boolean {
  return url === "/ksql" && headers.accept?.includes(KSQL_JSON) === true;
}
