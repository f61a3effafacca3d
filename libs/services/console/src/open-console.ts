import type { IncomingMessage, ServerResponse } from "node:http";
import { PROLONG_EVENT } from "@moldau/console-api";
import { createHandler, HttpError, readJson, type Route } from "@moldau/services-kit";
import { guard } from "./access/guard";
import type { UserContext } from "./access/user-context";
import { UserContexts } from "./access/user-contexts";
import { assetRoutes } from "./assets";
import { httpErrorOf } from "./errors";
import { ClusterReports, type Options } from "./cluster-reports";
import { connectorConfigReads, connectorRuns } from "./connect/configuration";
import { connectorReads } from "./connect/status";
import { accountReads, accountWrites } from "./pages/accounts";
import { clusterReads } from "./pages/cluster";
import { consumerReads } from "./pages/consumers";
import { dependentReads } from "./pages/dependents";
import { groupReads, groupWrites } from "./pages/groups";
import { jobReads, jobWrites } from "./pages/jobs";
import { balancerReads } from "./pages/balancer";
import { healthReads } from "./pages/health";
import { mirrorReads } from "./pages/mirrors";
import type { Readers, Writers } from "./pages/page";
import { queueWrites } from "./pages/queues";
import { clientReads } from "./pages/clients";
import { scheduleReads, scheduleWrites } from "./pages/schedules";
import { settingReads, settingWrites } from "./pages/settings";
import { skewReads } from "./pages/skew";
import { topicWrites } from "./pages/topic-changes";
import { topicReads } from "./pages/topics";
import { traceReads } from "./pages/traces";
import { pipelineReads } from "./pipeline/stages";
import { recordReads } from "./records/detail";
import { Downloads } from "./records/downloads";
import { recordWrites } from "./records/produce";
import { replayReads, replayWrites } from "./records/replays";
import { Searches } from "./records/searches";
import { checkSchema, comparisonReads } from "./schemas/comparison";
import { schemaReads, schemaWrites } from "./schemas/subjects";
import { sqlReads } from "./sql/catalog";
import { Scripts } from "./sql/scripts";

const reads: Readers = {
  ...clusterReads,
  ...healthReads,
  ...balancerReads,
  ...mirrorReads,
  ...pipelineReads,
  ...topicReads,
  ...skewReads,
  ...recordReads,
  ...replayReads,
  ...groupReads,
  ...jobReads,
  ...consumerReads,
  ...dependentReads,
  ...scheduleReads,
  ...clientReads,
  ...settingReads,
  ...accountReads,
  ...schemaReads,
  ...comparisonReads,
  ...traceReads,
  ...sqlReads,
  ...connectorReads,
  ...connectorConfigReads,
};
const writes: Writers = {
  ...topicWrites,
  ...recordWrites,
  ...replayWrites,
  ...schemaWrites,
  ...groupWrites,
  ...jobWrites,
  ...queueWrites,
  ...settingWrites,
  ...accountWrites,
  ...scheduleWrites,
};

const BODY_BYTES_MAX = 4 * 1024 * 1024;
const LOGIN_BYTES_MAX = 16 * 1024;
const PROLONG_MS = 10_000;

/**
 * The console as a request handler. It connects to the cluster with each user's own credentials, so the cluster
 * enforces the ACLs.
 */
export function openConsole(options: Options): {
  handle(request: IncomingMessage, response: ServerResponse): void;
  close(): Promise<void>;
} {
  const { settings, log } = options;
  const clusterReports = new ClusterReports(options.cluster);
  const contexts = new UserContexts(settings, clusterReports);
  const searches = new Searches();
  const downloads = new Downloads();
  const scripts = new Scripts();
  const runnerOf = async (request: IncomingMessage): Promise<UserContext> => {
    const ctx = await contexts.of(request);
    if (ctx.whyCannotRun !== undefined) throw new HttpError(403, ctx.whyCannotRun);
    return ctx;
  };
  // The services see the console's address instead of the browser's.
  const logRun = (run: string, { principal }: UserContext, request: IncomingMessage): void =>
    log.info({ run, principal, from: request.socket.remoteAddress }, "requested in the console");
  const bodyOf = (request: IncomingMessage, bytesMax = BODY_BYTES_MAX) => readJson(request, bytesMax);
  const changes = {
    ...writes,
    async user(input: unknown, ctx: UserContext, request: IncomingMessage) {
      await writes.user(input, ctx);
      await contexts.followPasswordChange(request, input);
    },
  };
  const routes = [
    ...assetRoutes(),
    api("GET", "session", ({ request }) => contexts.sessionOf(request)),
    api("POST", "login", async ({ request }) => contexts.logIn(request, await bodyOf(request, LOGIN_BYTES_MAX))),
    api("POST", "logout", ({ request }) => contexts.logOut(request)),
    api("POST", "search", async ({ request, response }) =>
      searches.stream(await contexts.of(request), await bodyOf(request), response),
    ),
    api("POST", "tail", async ({ request, response }) =>
      searches.tail(await contexts.of(request), await bodyOf(request), response),
    ),
    api("POST", "download", async ({ request }) =>
      downloads.prepare(await contexts.of(request), await bodyOf(request), () => contexts.of(request)),
    ),
    api("GET", "download", ({ query, response }) => downloads.send(query.get("ticket") ?? "", response)),
    api("POST", "check-schema", async ({ request }) => {
      const ctx = await contexts.of(request);
      return checkSchema(await bodyOf(request), ctx);
    }),
    api("POST", "sql", async ({ request, response }) => {
      // Once the response streams, a rejected password could no longer lead to the login.
      const ctx = await contexts.verifiedOf(request);
      if (!ctx.mayQuery) throw new HttpError(403, ctx.whyCannotRun!);
      const input = await bodyOf(request);
      logRun("sql", ctx, request);
      await scripts.stream({ ctx, input, response, confirmSession: () => contexts.of(request) });
    }),
    ...Object.entries(connectorRuns).map(([name, run]) =>
      api("POST", name, async ({ request, response }) => {
        const ctx = await runnerOf(request);
        const input = await bodyOf(request);
        logRun(name, ctx, request);
        return prolonged(response, run(input, ctx)).finally(() => ctx.cache.clear());
      }),
    ),
    ...Object.entries(reads).map(([name, read]) =>
      api("GET", name, async ({ request, response, query }) =>
        prolonged(response, read(query, await contexts.of(request))),
      ),
    ),
    ...Object.entries(changes).map(([name, write]) =>
      api("POST", name, async ({ request, response }) => {
        const ctx = await contexts.of(request);
        if (!settings.allowsWrites)
          throw new HttpError(403, "this console is read-only; moldau.console.writes=true allows changes");
        const input = await bodyOf(request);
        // A change that fails may have been made in part.
        const result = await prolonged(response, write(input, ctx, request)).finally(() => ctx.cache.clear());
        // The cluster's audit log has the details, but the console's address instead of the browser's.
        log.info(
          { change: name, principal: ctx.principal, from: request.socket.remoteAddress },
          "changed in the console",
        );
        return result;
      }),
    ),
  ];
  return {
    handle: createHandler({
      routes,
      before: (request, response) => guard(request, response, settings),
      errorOf(error) {
        const known = httpErrorOf(error);
        if (known === undefined) log.error({ err: error }, "a console request failed");
        return known;
      },
    }),
    close() {
      scripts.close();
      return contexts.close();
    },
  };
}

/** A connection test, or a count or change of many jobs, can take longer than the admin port waits. Their requests have limits of their own. */
function prolonged(response: ServerResponse, work: Promise<unknown>): Promise<unknown> {
  const prolonging = setInterval(() => response.emit(PROLONG_EVENT), PROLONG_MS);
  return work.finally(() => clearInterval(prolonging));
}

function api(method: Route["method"], name: string, handle: Route["handle"]): Route {
  return { method, path: `/console/api/${name}`, handle };
}
