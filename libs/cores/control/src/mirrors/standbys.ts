/**
 * Decides which cluster runs the connectors whose configurations are in a topic. A standby is a cluster that mirrors the topic,
 * and a term is a period in which this cluster writes to the connectors' targets. At its source, a standby has these states:
 *
 * - (unknown) -> following: it has reported that it copies the topic.
 * - following -> taken over: it has reported a promotion or failover.
 * - taken over -> following: a rehearsal has ended. A new term begins here.
 * - following -> (unknown): its mirror was deleted.
 * - any -> (unknown): an operator forgets it, or this cluster takes the topic over. A new term begins here.
 */
import type { Uuid } from "@moldau/base";
import type { StandbyReport } from "@moldau/extensions";
import {
  connectConfigTopics,
  isNews,
  type MetadataRecord,
  needsQuestion,
  questionOf,
  type StandbyChange,
  standbyKeyOf,
  standbysOf,
  storedDocuments,
  type TopicOfMirror,
} from "@moldau/metadata";
import { type MirrorContext, type MirrorOutcome, rejected } from "./mirror-decision";

const { connectorWriters } = storedDocuments;
const STANDBYS_MAX = 16;

export function changeStandbys(context: MirrorContext, change: StandbyChange): MirrorOutcome {
  const { image } = context;
  switch (change.kind) {
    case "ask-standbys": {
      const { topicId } = change;
      // A Connect worker that starts asks whether the standbys still follow. Questions are numbered, and each standby reports
      // the highest number that it confirms.
      if (!needsQuestion(image, topicId)) return [];
      return [connectorWriters.question.record(questionOf(image, topicId) + 1, topicId)];
    }
    case "standby-report":
      return acceptReport(context, change.report);
    case "forget-standbys":
      return connectorWriters.ids(image).flatMap((topicId) => {
        const forgotten = standbysOf(image, topicId).filter(({ mirror }) => mirror === (change.mirror ?? mirror));
        if (forgotten.length === 0) return [];
        return [
          ...forgotten.map((each) => connectorWriters.standby.record(undefined, topicId, standbyKeyOf(each))),
          termRecord(context, topicId, forgotten),
        ];
      });
  }
}

/** Stores a standby's reported state. A new term begins if the standby had taken over before this report. */
function acceptReport(context: MirrorContext, report: StandbyReport): MirrorOutcome {
  const { image } = context;
  const { topicId, clusterId, mirror, primaryWaits, state, confirms = 0 } = report;
  if (!image.topicsById.has(topicId) || !isNews(image, report)) return [];
  const key = standbyKeyOf(report);
  if (state === "deleted") return [connectorWriters.standby.record(undefined, topicId, key)];
  const known = connectorWriters.standby.read(image, topicId, key);
  if (known === undefined && standbysOf(image, topicId).length >= STANDBYS_MAX)
    return rejected(`The source knows ${STANDBYS_MAX} standbys. Run moldau mirror forget-standby there.`);
  const hasTakenOver = state === "taken-over";
  const confirmed = Math.max(known?.confirmed ?? 0, Math.min(confirms, questionOf(image, topicId)));
  const standby = { clusterId, mirror, primaryWaits, hasTakenOver, confirmed };
  return [
    connectorWriters.standby.record(standby, topicId, key),
    ...(known?.hasTakenOver ? [termRecord(context, topicId, [known])] : []),
  ];
}

/** Returns the records for the entry in which this cluster takes these topics over. */
export function writerRecords(context: MirrorContext, topics: readonly TopicOfMirror[]): MetadataRecord[] {
  const { image } = context;
  const names = connectConfigTopics(image);
  return topics
    .filter(({ topic }) => names.has(topic.name))
    .flatMap(({ topic: { id }, mirrored }) => [
      ...standbysOf(image, id).map((each) => connectorWriters.standby.record(undefined, id, standbyKeyOf(each))),
      termRecord(context, id, [{ clusterId: mirrored.sourceClusterId }]),
    ]);
}

/**
 * Returns the record that begins a new term of a topic's connector writers. A connector's target may not have seen the previous
 * term, so the new term also replaces the clusters that the previous one replaced.
 */
function termRecord(
  { image, nowMs }: MirrorContext,
  topicId: Uuid,
  replaced: readonly { clusterId: string }[],
): MetadataRecord {
  const { sinceMs = 0, replaces = [] } = connectorWriters.term.read(image, topicId) ?? {};
  const all = new Set([...replaced.map(({ clusterId }) => clusterId), ...replaces]);
  return connectorWriters.term.record(
    { sinceMs: Math.max(nowMs, sinceMs + 1), replaces: [...all].slice(0, STANDBYS_MAX) },
    topicId,
  );
}
