// The mirror stops copying a partition whose topic the source has deleted or recreated, or whose log it cannot continue. These
// functions handle such partitions without an administrator, as far as the option `deletedTopics` allows.
import { KafkaError } from "@moldau/base";
import { hasStateTopicName } from "@moldau/extensions";
import { handoverOf, type MetadataImage, mirrorStopOf, type SourceTopic, type TopicImage } from "@moldau/metadata";
import { followingTopics, partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";

function isDeletedAtSource(image: MetadataImage, topic: TopicImage): boolean {
  return partitionsOf(topic).some((partition) =>
    ["deleted", "recreated"].includes(mirrorStopOf(image, partition)?.kind ?? ""),
  );
}

/**
 * Removes the copies of deleted topics or, with "keep", takes them over. The state topics of an application are always removed,
 * because its reset has deleted them, and a kept copy would bring the old state back after a takeover.
 */
export async function followDeletions({ local, name, mirror }: Session): Promise<void> {
  const { deletedTopics = "stop" } = mirror.options;
  if (deletedTopics === "stop" || mirror.phase !== "mirroring") return;
  for (const { topic } of followingTopics(local.image, name).filter(({ topic }) =>
    isDeletedAtSource(local.image, topic),
  )) {
    const isKept = deletedTopics === "keep" && !hasStateTopicName(topic.name);
    await local.change(
      name,
      isKept ? { kind: "failover", topics: [topic.name] } : { kind: "remove-topic", topicId: topic.id },
    );
    local.context.telemetry.log.info({ mirror: name, topic: topic.name, isKept }, "the source has deleted a topic");
  }
}

/** Makes way for the source's new topic by saving the kept copy of its old one. Returns false if that copy is in use here. */
export async function followRecreated(
  { local, name, mirror }: Session,
  topic: TopicImage,
  { sourceTopicId }: SourceTopic,
): Promise<boolean> {
  if (mirror.options.deletedTopics !== "keep" || mirror.phase !== "mirroring" || !isDeletedAtSource(local.image, topic))
    return false;
  const partitions = partitionsOf(topic);
  const isUnused = (await local.describe(partitions)).every(({ errorCode, logEndOffset }, i) => {
    const { endOffset = 0, abortedProducerIds: aborted = [] } = handoverOf(local.image, partitions[i]!) ?? {};
    // The takeover itself has appended control records, which do not count as use.
    const controlRecords = aborted.length > 0 ? aborted.length + 2 : 1;
    return errorCode === KafkaError.NONE && logEndOffset <= endOffset + controlRecords;
  });
  if (isUnused) await local.change(name, { kind: "freeze-topic", topicId: topic.id, sourceTopicId });
  return isUnused;
}

/** No fetcher reports the source's end of a stopped partition, but the lag and a failover have to count its records. */
export async function reportEndsOfStopped({ local, name, source }: Session): Promise<void> {
  const stopped = followingTopics(local.image, name)
    .flatMap(({ topic }) => partitionsOf(topic))
    .filter((partition) =>
      ["expired", "unreadable", "missed-deletions"].includes(mirrorStopOf(local.image, partition)?.kind ?? ""),
    );
  const reports = (await source.offsets(stopped, "end")).flatMap((endOffset, i) =>
    typeof endOffset === "number"
      ? { ...stopped[i]!, report: { startOffset: -1, endOffset, ageMs: 0, problem: "" } }
      : [],
  );
  await local.describe(reports);
}
