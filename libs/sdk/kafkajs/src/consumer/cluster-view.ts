import { type Cluster, KafkaJSNotImplemented } from "../api";
import { EARLIEST, LATEST } from "../arguments";
import { nameOf, partitionMetadataOf } from "../partitions";
import type { Session } from "../session";

function notImplemented(): never {
  throw new KafkaJSNotImplemented("An assigner has no access to connections; use an admin client instead");
}

/** The metadata that a consumer and its assigners read. */
export function clusterViewOf(session: Session, options: { autoCreate: boolean }): Cluster {
  const targets = new Set<string>();
  const partitionsOf = (topic: string) => partitionMetadataOf(session.parts?.topic(topic));
  const defaultOffset = ({ fromBeginning }: { fromBeginning?: boolean }) => (fromBeginning ? EARLIEST : LATEST);

  async function addTopics(topics: string[]): Promise<void> {
    for (const topic of topics) targets.add(topic);
    await session.use((parts) => parts.findTopics(topics, options));
  }

  /** A deleted topic is not created again, and does not keep the group from consuming the others. */
  const refresh = () => session.use((parts) => parts.refreshTopics([...targets]));

  return {
    isConnected: () => session.parts !== undefined,
    getNodeIds: () => session.parts?.nodeIds() ?? [],
    metadata: () =>
      session.use(async ({ admin }) => ({
        brokers: (await admin.describeCluster()).nodes.map(({ rack, ...node }) => ({
          rack: rack ?? undefined,
          ...node,
        })),
        topicMetadata: (await admin.describeTopics()).map((topic) => ({
          topic: topic.name,
          topicErrorCode: 0,
          partitionMetadata: partitionMetadataOf(topic),
        })),
      })),
    addTargetTopic: (topic) => addTopics([topic]),
    addMultipleTargetTopics: addTopics,
    refreshMetadata: refresh,
    refreshMetadataIfNecessary: refresh,
    findTopicPartitionMetadata: partitionsOf,
    findLeaderForPartitions(topic, partitions) {
      const byLeader: Record<string, number[]> = {};
      for (const { leader, partitionId } of partitionsOf(topic)) {
        if (partitions.includes(partitionId)) (byLeader[leader] ??= []).push(partitionId);
      }
      return byLeader;
    },
    defaultOffset,
    fetchTopicsOffset: (queries) =>
      Promise.all(
        queries.map(async ({ topic, partitions, ...from }) => {
          const wanted = partitions.map(({ partition }) => ({ topic, partition }));
          const found = await session.use(({ admin }) =>
            admin.listOffsets(wanted, from.fromTimestamp ?? defaultOffset(from)),
          );
          return {
            topic,
            partitions: wanted.map((at) => ({ partition: at.partition, offset: String(found.get(nameOf(at))) })),
          };
        }),
      ),
    connect: notImplemented,
    disconnect: notImplemented,
    removeBroker: notImplemented,
    findBroker: notImplemented,
    findControllerBroker: notImplemented,
    findGroupCoordinator: notImplemented,
    findGroupCoordinatorMetadata: notImplemented,
  };
}
