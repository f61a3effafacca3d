import { KafkaError, type Uuid } from "@moldau/base";
import type { FindTransactionsReply, FindTransactionsRequest } from "@moldau/contracts";
import { eventually, until, useStallFreeTime } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { TestCluster } from "../testing/test-cluster";
import { appendTo, consumeCommitted, endTransaction, transactionalBatch } from "../testing/transactional";

useStallFreeTime();

const COORDINATOR = 50;
const UNKNOWN = { errorCode: KafkaError.NONE, transactions: [] };

let cluster: TestCluster;
let topic: Uuid;
/** The requests to the coordinator, which the test answers one by one. */
let questions: { request: FindTransactionsRequest; answer(reply: FindTransactionsReply): void }[];

const write = (producerId: number, baseSequence: number) =>
  appendTo(cluster, 1, topic, transactionalBatch(`${producerId}:${baseSequence}`, { producerId, baseSequence }), {
    transactionalId: "billing",
    produceVersion: 11,
  });
const nextQuestion = () => until("a request to the coordinator", () => questions.shift());

beforeEach(async () => {
  cluster = new TestCluster({ "transaction.max.timeout.ms": "100" });
  questions = [];
  cluster.coordinators.set(COORDINATOR, {
    verifyTransaction: ({ partitions }) =>
      Promise.resolve({ partitions: partitions.map((at) => ({ ...at, errorCode: 0 })) }),
    findTransactions: (request) => new Promise((answer) => questions.push({ request, answer })),
  });
  await cluster.startBroker(1);
  const state = cluster.createTopic("__transaction_state", 1, [1]);
  cluster.apply([record("ShardOwnerRecord", { topicId: state, partition: 0, ownerId: COORDINATOR, ownerEpoch: 3 })]);
  topic = cluster.createTopic("orders", 1, [1]);
});

afterEach(() => {
  cluster.coordinators.clear();
  for (const question of questions) question.answer(UNKNOWN);
  return cluster.stop();
});

it("aborts only the transaction that a loaded coordinator does not list for the partition", async () => {
  for (const producerId of [7, 8]) await write(producerId, 0);
  const first = await nextQuestion();
  expect(first.request.shards).toEqual([{ partition: 0, ownerEpoch: 3 }]);
  first.answer({ errorCode: KafkaError.COORDINATOR_LOAD_IN_PROGRESS, transactions: [] });
  const second = await nextQuestion();
  expect(await consumeCommitted(cluster, 1, topic)).toEqual({ values: [], end: 0 });
  const transactions = [
    { producerId: 7, partitions: [{ topicId: topic, partition: 1 }] },
    { producerId: 8, partitions: [{ topicId: topic, partition: 0 }] },
  ];
  second.answer({ errorCode: KafkaError.NONE, transactions });
  await eventually(async () => expect(await consumeCommitted(cluster, 1, topic)).toEqual({ values: [], end: 1 }));
  expect(await endTransaction(cluster, 1, topic, { producerId: 8, commit: true })).toBe("NONE");
  expect((await consumeCommitted(cluster, 1, topic)).values).toEqual(["8:0"]);
  await until(() => cluster.losses.length > 0);
  expect(cluster.losses).toEqual([{ topicId: topic, partition: 0, from: 0, to: 1, isAborted: true }]);
});

it("keeps a transaction to which its producer has written since the coordinator was asked", async () => {
  await write(7, 0);
  const question = await nextQuestion();
  await write(7, 1);
  question.answer(UNKNOWN);
  questions.push(await nextQuestion());
  expect(await endTransaction(cluster, 1, topic, { producerId: 7, commit: true })).toBe("NONE");
  expect((await consumeCommitted(cluster, 1, topic)).values).toEqual(["7:0", "7:1"]);
  expect(cluster.losses).toEqual([]);
});
