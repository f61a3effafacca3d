import type { WorkloadReport } from "@moldau/extensions";
import { reportToCluster } from "@moldau/services-kit";
import { DIALECT, FAILS_ON_EXPRESSION, semanticsOf, type QueryDefinition } from "@moldau/sql";
import type { HostedQuery } from "./persistent/hosted-query";
import { topicsOfQuery } from "./security/authorizer";
import type { SqlNode } from "./sql-node";

const STATES = { RUNNING: "running", PAUSED: "paused", ERROR: "failed" } as const;

/** Reports this server and its queries to the cluster. Returns the function that ends the reports. */
export function reportHealth({ settings, store, runner }: SqlNode, failed: Promise<never>): () => Promise<void> {
  return reportToCluster({
    kind: "sql",
    client: settings.client,
    log: settings.log,
    groupId: `${settings.prefix}servers`,
    instance: settings.url,
    internalTopics: [store.topic, settings.processingLogTopic],
    contents: ["commands", "other"],
    groups: [`${settings.prefix}servers`, `${settings.prefix}tasks`],
    replicationFactor: settings.replicationFactor,
    standalone: settings.standalone,
    failed,
    state: () => ({
      // A query that this server does not host yet must keep its record.
      isLeader: store.election.isLeader && runner.queries.size === store.state.queries.size,
      problem: store.election.leader === undefined ? "has no leader" : undefined,
      workloads: [...runner.queries.values()].map((hosted) => ({
        ...workloadOf(hosted),
        replicationFactor: settings.queryReplicationFactor,
      })),
    }),
  });
}

/** What the query does only because that was the default when it was created. A source table computes nothing. */
function formerDefaultsOf(query: QueryDefinition): string | undefined {
  const { kind, dialect, properties, sink } = query;
  if (kind === "SOURCE" || sink.view) return undefined;
  if (dialect === undefined) return DIALECT in properties ? undefined : "ksqlDB's dialect";
  const hasChosen = semanticsOf(query).stopsAtFailures || FAILS_ON_EXPRESSION in properties;
  return hasChosen ? undefined : "ksqlDB's handling of failed records";
}

function workloadOf(hosted: HostedQuery): WorkloadReport {
  const { query, plan } = hosted;
  const changelogs = plan?.subtopologies.flatMap(({ stores }) => stores.flatMap(({ changelog }) => changelog ?? []));
  const { state, errors, rate, lag, failedRecords } = hosted.status();
  // A query has a reason for its pause only if no user has asked for the pause.
  const hasFailed = state === "ERROR" || query.pauseReason !== undefined;
  return {
    name: query.id,
    detail: query.sink.kind.toLowerCase(),
    state: hasFailed ? "failed" : STATES[state],
    error: hasFailed ? errors.at(-1)?.errorMessage : undefined,
    groupId: query.applicationId,
    stateTopics: [...(plan?.repartitionTopics ?? []), ...(changelogs ?? [])].map(({ name }) => name),
    rate,
    lag,
    errors: failedRecords,
    formerDefaults: formerDefaultsOf(query),
    ...topicsOfQuery(query),
  };
}
