import { addTo, KafkaError, kafkaErrorName } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { resourceProblem } from "@moldau/config";
import { ConfigResourceType, copiedConfigsOf, hasRole, type MetadataImage, type SourceTopic } from "@moldau/metadata";
import { selectConfigs } from "@moldau/mirror";
import { withoutAddingReplicas } from "@moldau/client";
import { listed, mirrorNote, mirrorNotes } from "@moldau/problems";
import { asInfo, grantRemedy } from "../access/notes";
import { calls } from "../calls";
import type { LocalCluster } from "../local-cluster";
import { followingTopics } from "../mirrored-partitions";
import type { Source } from "../source/source";
import { readTopicDefaults } from "./broker-settings";

const TOPICS_PER_REQUEST = 200;

/** The settings whose omission from a copy deserves a warning, each with the reason and its consequence. */
const HARMFUL_OMISSIONS: ReadonlyMap<string, string> = new Map([
  [
    "min.insync.replicas",
    "this cluster has too few brokers. After a takeover, acks=all waits for fewer replicas than at the source",
  ],
  ["remote.storage.enable", "this cluster has no tiered storage. The whole history will be on the brokers' disks"],
]);

/** The topics of the source's last metadata, with the settings that their copies get. Those that cannot be read are omitted. */
export async function readSourceTopics(
  source: Source,
  local: LocalCluster,
  names: readonly string[],
): Promise<{ topics: SourceTopic[]; notes: MirrorNote[] }> {
  if (names.length === 0) return { topics: [], notes: [] };
  const target = await readTopicDefaults(local);
  const topics: SourceTopic[] = [];
  const skippedIn = new Map<string, string[]>();
  const failedWith = new Map<number, string[]>();
  const add = <K>(lists: Map<K, string[]>, key: K, name: string) => addTo(lists, key, name);
  const brokers = [...local.image.brokers.values()].filter((node) => hasRole(node, "broker")).length;
  const settled = await settledFactors(source, names);
  for (let from = 0; from < names.length; from += TOPICS_PER_REQUEST) {
    const resources = names.slice(from, from + TOPICS_PER_REQUEST).map((resourceName) => {
      return { resourceType: ConfigResourceType.TOPIC, resourceName, configurationKeys: null };
    });
    const { results } = await source.client.requestAny(calls.describeConfigs, { resources });
    for (const { resourceName: name, errorCode, configs } of results) {
      const { topicId, partitions = [] } = source.topic(name) ?? {};
      if (errorCode !== KafkaError.NONE) add(failedWith, errorCode, name);
      if (errorCode !== KafkaError.NONE || partitions.length === 0) continue;
      const replicationFactor =
        partitions.reduce((least, { replicas }) => Math.min(least, replicas), settled.get(name) ?? Infinity) || 1;
      const accepts = (key: string, value: string) => {
        // Only controllers and brokers know whether the cluster has tiered storage.
        if (key === "remote.storage.enable") return true;
        // With fewer replicas, the loss of one broker would stop the writes.
        if (key === "min.insync.replicas" && brokers < replicationFactor && Number(value) >= Math.max(2, brokers))
          return false;
        const wanted = { type: ConfigResourceType.TOPIC, name, values: new Map([[key, value]]) };
        return resourceProblem(wanted, local.context.config) === undefined;
      };
      const { copied, skipped } = selectConfigs(configs, { ...target, accepts });
      for (const key of skipped) add(skippedIn, key, name);
      const leaderEpochs = partitions.map(({ leaderEpoch }) => leaderEpoch);
      topics.push({ name, sourceTopicId: topicId!, replicationFactor, leaderEpochs, configs: copied });
    }
  }
  const skipped = [...skippedIn].map(([key, topics]): MirrorNote => {
    const reason = HARMFUL_OMISSIONS.get(key) ?? "it does not apply to this cluster";
    const note = mirrorNote("topic-setting-omitted", { subject: key, list: listed(topics), reason });
    return HARMFUL_OMISSIONS.has(key) ? note : asInfo(note);
  });
  return { topics, notes: [...[...failedWith].flatMap((each) => unreadNotes(source, ...each)), ...skipped] };
}

/** Copied settings that an administrator has changed here. A shorter retention deletes nothing until the takeover. */
export function overrideNotes(image: MetadataImage, name: string): MirrorNote[] {
  const changedIn = new Map<string, string[]>();
  for (const { topic } of followingTopics(image, name)) {
    const own = image.configs(ConfigResourceType.TOPIC, topic.name);
    for (const [key, value] of Object.entries(copiedConfigsOf(image, topic.id))) {
      if (own.get(key) !== value) addTo(changedIn, key, topic.name);
    }
  }
  return [...changedIn].map(([key, topics]) =>
    mirrorNote("topic-setting-overridden", { subject: key, list: listed(topics) }),
  );
}

function unreadNotes(source: Source, errorCode: number, names: readonly string[]): MirrorNote[] {
  const isDenied = errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED;
  const remedy = isDenied
    ? grantRemedy(source, ["DescribeConfigs"], { type: "topic", names })
    : "The mirror tries again.";
  return mirrorNotes("topic-settings-unread", { names, error: kafkaErrorName(errorCode), advice: remedy });
}

/** The replication factors of the topics whose partitions may all have additional replicas, because they are being moved. */
async function settledFactors(source: Source, names: readonly string[]): Promise<Map<string, number | undefined>> {
  const unsure = names.filter((name) => {
    const { partitions = [] } = source.topic(name) ?? {};
    return partitions.length > 0 && partitions.every(({ inSync, replicas }) => inSync < replicas);
  });
  const described = unsure.length === 0 ? [] : await source.admin.describeTopics(unsure).catch(() => []);
  const topics = await withoutAddingReplicas(source.admin, described);
  return new Map(topics.map(({ name, partitions }) => [name, partitions[0]?.replicas.length]));
}
