import { KafkaError } from "@moldau/base";
import { STOPPED_BY_RESTORE } from "@moldau/extensions";
import { isFollowing, mirrorReviewOf, mirrorsOf, topicsOfMirror } from "@moldau/metadata";
import { selectsTopic } from "@moldau/mirror";
import { calls } from "../calls";
import type { LocalCluster } from "../local-cluster";
import { MirrorError } from "../mirror-error";
import type { Source } from "../source/source";
import { succeeded } from "../supervise/compare-logs";
import { mirrorsAt } from "../supervise/failback-plan";

const DELETE_MS = 10_000;

/**
 * Makes a mirror follow its source again after a promotion or failover, such as a rehearsal. This only changes the metadata.
 * The mirror's supervisor then saves the records that were written here meanwhile, and removes them from the topics.
 */
export async function returnToStandby(local: LocalCluster, source: Source, name: string): Promise<void> {
  const mirror = mirrorsOf(local.image).get(name)!;
  if (isFollowing(mirror)) return;
  await source.refresh(null);
  const topics = topicsOfMirror(local.image, name).flatMap(({ topic, mirrored }) => {
    const atSource = source.topic(topic.name);
    const returns =
      atSource?.errorCode === KafkaError.NONE &&
      mirrored.savedFrom === undefined &&
      selectsTopic(mirror.options, topic.name);
    return returns ? { topicId: topic.id, sourceTopicId: atSource.topicId } : [];
  });
  const ids = new Set(topics.map(({ topicId }) => topicId));
  const failback = ((await source.isMoldau()) ? await mirrorsAt(source) : []).find(
    (each) => isFollowing(each) && each.topics.some(({ sourceTopicId }) => ids.has(sourceTopicId)),
  );
  if (failback)
    throw new MirrorError(
      `The source follows this cluster, with its mirror ${failback.name}. Promote that mirror first.`,
    );

  // Marker topics keep applications stopped after a failover. They are deleted, because the next failover checks the
  // applications again.
  const markers = (mirrorReviewOf(local.image, name)?.workloads ?? [])
    .map((each) => ({ name: each.name + STOPPED_BY_RESTORE }))
    .filter((each) => local.image.topicsByName.has(each.name) && !source.topic(each.name));
  await local.change(name, { kind: "standby", topics });
  if (markers.length === 0) return;
  for (const result of (await local.request(calls.deleteTopics, { topics: markers, timeoutMs: DELETE_MS })).responses)
    succeeded(result);
}
