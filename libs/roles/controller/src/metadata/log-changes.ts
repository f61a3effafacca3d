import type { MetadataDelta } from "@moldau/metadata";
import { type Logger, rateLimited } from "@moldau/telemetry";

/** Limits the log lines about topics, since one request may create thousands. */
const TOPICS_A_MINUTE = 100;

/** Logs the changes that the active controller has made. */
export function logChanges(log: Logger, delta: MetadataDelta): void {
  const { before, after, topics, nodes } = delta;
  const ofTopics = rateLimited(log, TOPICS_A_MINUTE);
  for (const topic of topics.values()) {
    const { name, id } = topic;
    if (topic.kind === "created")
      ofTopics.info({ topic: name, topicId: id, partitions: topic.partitions.size }, "topic created");
    else if (topic.kind === "deleted") ofTopics.info({ topic: name, topicId: id }, "topic deleted");
  }
  // The audit log names the principal that made these changes.
  if (delta.aclsChanged) log.info({ acls: after.acls.size }, "ACLs changed");
  if (delta.scramCredentialsChanged) log.info({ users: after.scramCredentials.size }, "SCRAM credentials changed");
  for (const nodeId of nodes) {
    const nodeBefore = before.brokers.get(nodeId);
    const nodeAfter = after.brokers.get(nodeId);
    if (nodeAfter === undefined) log.info({ nodeId }, "node unregistered");
    else if (nodeBefore !== undefined && nodeBefore.epoch === nodeAfter.epoch) {
      if (nodeAfter.inControlledShutdown && !nodeBefore.inControlledShutdown)
        log.info({ nodeId }, "node is shutting down; it is fenced");
      else if (nodeAfter.fenced !== nodeBefore.fenced)
        log.info({ nodeId }, nodeAfter.fenced ? "node fenced" : "node unfenced");
    }
  }
}
