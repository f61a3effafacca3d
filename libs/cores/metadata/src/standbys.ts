// What a cluster knows about its standbys: the clusters that mirror its connectors' configurations, and may run those connectors.
// Before a Connect worker starts tasks, it asks the standbys to confirm that they have not taken over. Each such request is a
// question, and has a number.
import type { Uuid } from "@moldau/base";
import type { Standby, StandbyReport } from "@moldau/extensions";
import type { MetadataImage } from "./image";
import { storedDocuments } from "./stored/stored-documents";
import { workloadsOf } from "./workloads";

const { connectorWriters } = storedDocuments;

/** The names of the topics with the configurations of connectors. The default name counts before its record is copied. */
export function connectConfigTopics(image: MetadataImage): Set<string> {
  const declared = workloadsOf(image).flatMap(({ kind, stateTopics, contents = [] }) =>
    kind === "connect" ? stateTopics.filter((_, i) => contents[i] === "configs") : [],
  );
  return new Set(["_moldau-connect-configs", ...declared]);
}

export function standbyKeyOf({ clusterId, mirror }: Pick<Standby, "clusterId" | "mirror">): string {
  return `${mirror}/${clusterId}`;
}

export function standbysOf(image: MetadataImage, topicId: Uuid): Standby[] {
  return [...connectorWriters.standby.all(image, topicId).values()];
}

/** The number of the latest question to the standbys of a topic. */
export function questionOf(image: MetadataImage, topicId: Uuid): number {
  return connectorWriters.question.read(image, topicId) ?? 0;
}

/** Whether a worker that starts needs a new question, because a standby has already confirmed the latest one. */
export function needsQuestion(image: MetadataImage, topicId: Uuid): boolean {
  return standbysOf(image, topicId).some(({ confirmed }) => confirmed >= questionOf(image, topicId));
}

/**
 * Whether a report adds to what is stored. A takeover matters only if the standby is known: this cluster forgets it when
 * it takes the topic back, or at an operator's request, and the standby's ended mirror continues to report.
 */
export function isNews(image: MetadataImage, report: StandbyReport): boolean {
  const known = connectorWriters.standby.read(image, report.topicId, standbyKeyOf(report));
  if (known === undefined) return report.state === "following";
  if (report.state === "deleted") return true;
  if (report.state === "taken-over") return !known.hasTakenOver;
  return (
    known.hasTakenOver ||
    known.primaryWaits !== report.primaryWaits ||
    known.confirmed < questionOf(image, report.topicId)
  );
}
