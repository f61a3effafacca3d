import type { ServiceMetrics } from "@moldau/services-kit";
import type { QueryHost } from "@moldau/sql-queries";
import { Freshness } from "./persistent/freshness";
import { atOneCut, runningTableOf } from "./persistent/running-tables";
import { sessionOf, type SqlNode } from "./sql-node";
import { queryPropertiesOf, STREAM_TIME } from "./statements/query-properties";

/** The server as push and pull queries see it. `caughtUp` resolves when the commands that it has forwarded are applied. */
export function queryHostOf(node: SqlNode, metrics: ServiceMetrics, caughtUp: () => Promise<void>): QueryHost {
  const { settings, store, clients, runner } = node;
  const freshness = new Freshness(store.state, runner, node.sharedIncidents, node.captures);
  return {
    client: settings.client,
    registry: clients.own.ports.registry,
    tls: settings.tls,
    limits: settings.limits,
    log: settings.log,
    metrics,
    authenticate: (request) => node.authenticator.authenticate(request),
    acceptProperties: queryPropertiesOf,
    async session(caller, { names = [], commandSequenceNumber = -1 } = {}) {
      await Promise.all([caughtUp(), store.reach(commandSequenceNumber)]);
      if (names.some((name) => !store.state.catalog.sources.has(name))) await store.refresh();
      await store.untilSettled();
      return sessionOf(node, caller, {});
    },
    authorize: (caller, operation, topics) =>
      node.authorizer.permit(caller, operation === "READ" ? "read" : "write", topics),
    send: (caller, record) => clients.of(caller).send(record, store.state.sequence),
    runningQueryOf: (table) => runningTableOf(node, table),
    progressOf: (view) => freshness.progressOf(view),
    faultOf: (view) => freshness.faultOf(view),
    whyUnreadable: (view) => freshness.whyUnreadable(view),
    omissionOf: (sources) => node.captures.omissionOf(sources),
    atOneCut: (applicationIds, waitMs, read) => atOneCut(node, applicationIds, waitMs, read),
    upstreamPlansOf(topics) {
      const reached = new Set(topics);
      const plans = [];
      for (const topic of reached) {
        for (const { query, plan } of runner.queries.values()) {
          if (query.sink.topic !== topic || plan === undefined || query.properties[STREAM_TIME] === "java") continue;
          plans.push(plan);
          for (const source of query.sources) reached.add(source.topic);
        }
      }
      return plans;
    },
    checkFreshness(source, isPull) {
      if (isPull && source.kind === "TABLE") freshness.requireTrusted(source);
      return freshness.warningsOf(source, { isPull });
    },
    isPeer: (url) => store.isServer(url),
    onRecordError: (entry, topics) => node.processingLog.write("transient", entry, topics),
  };
}
