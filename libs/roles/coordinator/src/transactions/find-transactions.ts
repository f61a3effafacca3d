import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { FindTransactionsReply, FindTransactionsRequest, KnownTransaction } from "@moldau/contracts";
import type { MetadataImage } from "@moldau/metadata";
import type { TransactionShards } from "./transaction-kind";

const UNFINISHED = ["Ongoing", "PrepareCommit", "PrepareAbort"];

/**
 * The transactions of these producers that the shards will still end, with the partitions that await a marker (KIP-664). The caller
 * aborts what is not listed, so any shard that is loading, has moved or has another owner epoch fails the whole call.
 */
export async function findTransactions(
  { producerIds, shards: wanted }: FindTransactionsRequest,
  shards: TransactionShards,
  image: () => MetadataImage,
): Promise<FindTransactionsReply> {
  const failed = (errorCode: KafkaErrorCode) => ({ errorCode, transactions: [] });
  const transactions: KnownTransaction[] = [];
  const body = {
    stateFilters: UNFINISHED,
    producerIdFilters: producerIds,
    durationFilter: -1,
    transactionalIdPattern: null,
  };
  for (const { partition, ownerEpoch } of wanted) {
    const shard = [...shards.all()].find(({ identity }) => identity.partition === partition);
    if (shard?.identity.ownerEpoch !== ownerEpoch) return failed(KafkaError.NOT_COORDINATOR);
    const listed = await shard.ask("list", { body }, undefined);
    if ("refused" in listed) return failed(listed.refused);
    for (const { transactionalId = "", producerId = -1 } of listed.reply.transactionStates ?? []) {
      const described = await shard.ask("describe", { transactionalId }, undefined);
      if ("refused" in described) return failed(described.refused);
      const partitions = (described.reply.topics ?? []).flatMap(({ topic = "", partitions: numbers = [] }) => {
        const topicId = image().topicsByName.get(topic)?.id;
        return topicId === undefined ? [] : numbers.map((number) => ({ topicId, partition: number }));
      });
      transactions.push({ producerId, partitions });
    }
  }
  return { errorCode: KafkaError.NONE, transactions };
}
