// Fills the cluster, so that requests for everything have large answers.
import type { Client } from "./requests";
import type { StopwatchOptions } from "./options";
import type { ClusterContents } from "./shapes";

/** Retriable errors while the coordinator is being found or loaded. */
const comingUp = new Set([14, 15, 16]);
/** Kafka refuses a request that creates more than 10,000 metadata records. */
const partitionsAtOnce = 4_000;
const attemptsMax = 1_200;

type Filling = Pick<StopwatchOptions, "topics" | "partitionsPerTopic" | "groups" | "transactionalIds" | "users">;

const named = (count: number, prefix: string) => Array.from({ length: count }, (_, i) => `${prefix}-${i}`);

/** Creates topics with configurations, groups with offsets, transactional ids, and quotas of users. */
export async function fillCluster(client: Client, options: Filling): Promise<ClusterContents> {
  const names = named(options.topics, "a-topic-with-a-name-of-usual-length");
  const topics: { name: string; id: string }[] = [];
  const topicsAtOnce = Math.max(1, Math.floor(partitionsAtOnce / options.partitionsPerTopic));
  for (let from = 0; from < names.length; from += topicsAtOnce) {
    const created = (await client.call("CreateTopics", {
      topics: names.slice(from, from + topicsAtOnce).map((name) => ({
        name,
        numPartitions: options.partitionsPerTopic,
        replicationFactor: 1,
        configs: [
          { name: "retention.ms", value: "86400000" },
          { name: "cleanup.policy", value: "delete" },
          { name: "max.message.bytes", value: "1000000" },
        ],
      })),
      timeoutMs: 60_000,
    })) as { topics: { name: string; topicId: string; errorCode: number }[] };
    for (const { name, topicId, errorCode } of created.topics) {
      if (errorCode !== 0) throw new Error(`topic ${name} was not created: error ${errorCode}`);
      topics.push({ name, id: topicId });
    }
  }
  const groups = named(options.groups, "group");
  const first = topics[0]!;
  // The first FindCoordinator creates the internal topic.
  await client.call("FindCoordinator", { keyType: 0, coordinatorKeys: ["group"] });
  await client.call("FindCoordinator", { keyType: 1, coordinatorKeys: ["transactional-id"] });
  for (const groupId of groups) {
    const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: "" }];
    await insist(async () => {
      const answer = (await client.call("OffsetCommit", {
        groupId,
        topics: [{ name: first.name, topicId: first.id, partitions }],
      })) as { topics: { partitions: { errorCode: number }[] }[] };
      return answer.topics[0]!.partitions[0]!.errorCode;
    });
  }
  const transactionalIds = named(options.transactionalIds, "transactional-id");
  for (const transactionalId of transactionalIds) {
    await insist(async () => {
      const answer = await client.call("InitProducerId", { transactionalId, transactionTimeoutMs: 60_000 });
      return (answer as { errorCode: number }).errorCode;
    });
  }
  await client.call("AlterClientQuotas", {
    entries: named(options.users, "user").map((entityName) => ({
      entity: [{ entityType: "user", entityName }],
      ops: [{ key: "producer_byte_rate", value: 1e9, remove: false }],
    })),
  });
  return { topics, partitionsPerTopic: options.partitionsPerTopic, groups, transactionalIds };
}

async function insist(attempt: () => Promise<number>): Promise<void> {
  for (let i = 0; ; i++) {
    const errorCode = await attempt();
    if (errorCode === 0) return;
    if (!comingUp.has(errorCode) || i === attemptsMax)
      throw new Error(`the cluster cannot be filled: error ${errorCode}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}
