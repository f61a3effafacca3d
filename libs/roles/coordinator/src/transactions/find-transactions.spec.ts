import { KafkaError } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import { findTransactions } from "./find-transactions";
import type { TransactionShards } from "./transaction-kind";

const image = () => ({ topicsByName: new Map([["orders", { id: "orders-id" }]]) }) as unknown as MetadataImage;
const replies = {
  list: { transactionStates: [{ transactionalId: "billing", producerId: 7 }] },
  describe: {
    topics: [
      { topic: "orders", partitions: [2] },
      { topic: "deleted", partitions: [0] },
    ],
  },
};
const active = {
  identity: { partition: 0, ownerEpoch: 4 },
  ask: (call: keyof typeof replies) => ({ reply: replies[call] }),
};
const loading = {
  identity: { partition: 1, ownerEpoch: 4 },
  ask: () => ({ refused: KafkaError.COORDINATOR_LOAD_IN_PROGRESS }),
};
const owned = { all: () => [active, loading] } as unknown as TransactionShards;
const find = (...shards: { partition: number; ownerEpoch: number }[]) =>
  findTransactions({ producerIds: [7], shards }, owned, image);

it("lists the partitions that await a marker", async () => {
  const transactions = [{ producerId: 7, partitions: [{ topicId: "orders-id", partition: 2 }] }];
  expect(await find(active.identity)).toEqual({ errorCode: KafkaError.NONE, transactions });
});

it.each([
  ["is loading", loading.identity, KafkaError.COORDINATOR_LOAD_IN_PROGRESS],
  ["has moved", { partition: 2, ownerEpoch: 4 }, KafkaError.NOT_COORDINATOR],
  ["has had another owner since", { partition: 0, ownerEpoch: 6 }, KafkaError.NOT_COORDINATOR],
])("lists nothing if one shard %s", async (_, shard, errorCode) => {
  expect(await find(active.identity, shard)).toEqual({ errorCode, transactions: [] });
});
