import { hasStateTopicName, STOPPED_BY_RESTORE } from "@moldau/extensions";
import { reviewApplications } from "./applications";
import { reviewConnectors } from "./connectors";
import type { Findings } from "./findings";
import { type LoadSql, reviewQueries } from "./queries";
import type { RestoredCluster } from "./restored-cluster";
import { skipSchemaIds } from "./schema-ids";
import { findServiceTopics } from "./service-topics";

/** Only reads. The restore must write the findings' records and markers before any service can use the topics. */
export async function reviewWorkloads(cluster: RestoredCluster, loadSql?: LoadSql): Promise<Findings> {
  const findings: Findings = { workloads: [], rebuilds: [], notes: [], appends: new Map(), markers: [] };
  const services = await findServiceTopics(cluster);
  const ofServices = new Set(Object.values(services).flat());
  const dataTopics = [...cluster.topics.values()].filter(
    ({ name }) =>
      !ofServices.has(name) &&
      !hasStateTopicName(name) &&
      !name.endsWith(STOPPED_BY_RESTORE) &&
      !name.endsWith("ksql_processing_log"),
  );
  for (const topic of services.schemas) await skipSchemaIds(cluster, topic, findings);
  const reviewed = new Set<string>();
  for (const topic of services.commands) {
    for (const applicationId of await reviewQueries(cluster, { topic, loadSql }, findings)) reviewed.add(applicationId);
  }
  reviewApplications(cluster, { reviewed, dataTopics }, findings);
  await reviewConnectors(cluster, { services, dataTopics }, findings);
  return findings;
}
