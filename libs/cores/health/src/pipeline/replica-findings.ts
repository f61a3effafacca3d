import type { HealthFinding } from "@moldau/extensions";
import {
  automaticFactorOf,
  earlierTopicsLackingReplicas,
  type MetadataImage,
  replicationFactorOf,
} from "@moldau/metadata";
import { finding } from "@moldau/problems";

/** Further topics are named once these have their replicas. */
const FINDINGS_MAX = 100;

/** Names the topics that an earlier release has created with fewer replicas than a new topic gets. */
export function replicaFindings(image: MetadataImage): HealthFinding[] {
  const wanted = automaticFactorOf(image);
  return earlierTopicsLackingReplicas(image)
    .slice(0, FINDINGS_MAX)
    .map((topic) =>
      finding("topic-lacks-replicas", { subject: topic.name, replicas: replicationFactorOf(topic), wanted }),
    );
}
