import { hasStateTopicName, STOPPED_BY_RESTORE } from "@moldau/extensions";
import { reviewApplications } from "./applications";
import { reviewConnectors } from "./connectors";
import type { Findings } from "./findings";
import { reviewQueries } from "./queries";
import type { Reading } from "./reading";
import type { RestoredContents } from "./restored-cluster";
import { skipSchemaIds } from "./schema-ids";
import { findServiceTopics } from "./service-topics";

/** Decides what a restore or a failover has to stop, write and report. */
export function* reviewRestore(cluster: RestoredContents): Reading<Findings> {
  const findings: Findings = { workloads: [], rebuilds: [], notes: [], appends: new Map(), markers: [] };
  const services = yield* findServiceTopics(cluster);
  const ofServices = new Set(Object.values(services).flat());
  const dataTopics = [...cluster.topics.values()].filter(
    ({ name }) =>
      !ofServices.has(name) &&
      !hasStateTopicName(name) &&
      !name.endsWith(STOPPED_BY_RESTORE) &&
      !name.endsWith("ksql_processing_log"),
  );
  for (const topic of services.schemas) yield* skipSchemaIds(topic, findings);
  const reviewed = new Set<string>();
  for (const topic of services.commands) {
    for (const applicationId of yield* reviewQueries(cluster, topic, findings)) reviewed.add(applicationId);
  }
  reviewApplications(cluster, { reviewed, dataTopics }, findings);
  yield* reviewConnectors(cluster, { services, dataTopics }, findings);
  return findings;
}
