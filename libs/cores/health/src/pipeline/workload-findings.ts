// The findings that follow from the stored record of a workload (a service, query, connector, streams application or queue):
// its open incidents, which are reports of lost or incorrect data, and state topics with too few replicas.

import {
  guardingGroupOf,
  type HealthFinding,
  openIncidentsOf,
  repairOf,
  WORKLOAD_TITLES,
  type WorkloadRecord,
} from "@moldau/extensions";
import { isActive, isGrowing, replicationFactorOf, type MetadataImage } from "@moldau/metadata";
import { finding, incidentIdOf } from "@moldau/problems";
import { ownedBy } from "./tenant-findings";

export function workloadFindings(record: WorkloadRecord, image: MetadataImage): HealthFinding[] {
  const subject = record.name;
  const title = `${WORKLOAD_TITLES[record.kind]} ${subject}`;
  const incidents = openIncidentsOf(record).map((incident) => {
    const found = finding("incident-open", {
      subject,
      title,
      message: incident.message,
      repair: repairOf(record, incident),
    });
    return { ...found, id: incidentIdOf(incident.key) ?? found.id };
  });
  const lacking = [...Map.groupBy(lackingReplicas(record, image), ({ replicas }) => String(replicas)).values()].map(
    (topics) =>
      finding("state-topics-lack-replicas", { subject, title, names: topics.map(({ topic }) => topic), ...topics[0]! }),
  );
  return [...incidents, ...lacking].map((each) =>
    ownedBy({ ...each, message: printable(each.message) }, image, guardingGroupOf(record)),
  );
}

/**
 * The state topics with too few replicas. Those that the balancer is about to give more replicas are left out.
 * The wanted number is the declared replication factor, or else the lowest among the inputs, but at most the number of brokers.
 */
function lackingReplicas(record: WorkloadRecord, image: MetadataImage) {
  if (record.target === "retired" || record.stateTopics.length === 0) return [];
  const { topicsByName, brokers } = image;
  const replicasOf = (name: string) =>
    topicsByName.has(name) ? replicationFactorOf(topicsByName.get(name)!) : undefined;
  const ofInputs = record.inputs.flatMap((topic) => replicasOf(topic) ?? []);
  const wanted = Math.min(
    record.replicationFactor ?? ofInputs.sort((a, b) => a - b)[0] ?? 1,
    [...brokers.values()].filter((node) => isActive(node) && node.roles.includes("broker")).length,
  );
  return record.stateTopics
    .filter((topic) => topicsByName.has(topic) && !isGrowing(image, topicsByName.get(topic)!.id))
    .map((topic) => ({ topic, wanted, replicas: replicasOf(topic) ?? wanted }))
    .filter(({ replicas }) => replicas < wanted);
}

/** Removes control characters, because any user can write these texts, and an administrator's terminal prints them. */
function printable(text: string): string {
  return text.replace(/\p{Cc}/gu, " ");
}
