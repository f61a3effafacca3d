import { KafkaError } from "@moldau/base";
import { ApiKey, readProduceResponse, writeProduceRequest } from "@moldau/protocol";
import { buildBatch, readBatchHeader } from "@moldau/record-batch";
import { appended, read, image, startGateway, topicId } from "../testing/one-gateway";
import { AppendOrder } from "./append-order";

const { NONE, NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, OUT_OF_ORDER_SEQUENCE_NUMBER: GAP } = KafkaError;
const settle = () => new Promise(setImmediate);
const batchAt = (baseSequence: number, more: object = {}) =>
  buildBatch({ records: [{ value: null, timestamp: 1 }], producerId: 7, producerEpoch: 0, baseSequence, ...more });

/** One connection to a gateway whose brokers respond when the test says so. Broker 1 leads partition 0. */
function connect({ addressed = undefined as number | undefined, transactionalId = null as string | null } = {}) {
  /** "broker:sequence" of each call. */
  const calls: string[] = [];
  const open = new Map<string, (errorCode: number) => void>();
  let moveLeader = (): void => undefined;
  const send = startGateway({
    append: (brokerId, request, observer) => {
      moveLeader = () => void (observer.image = image({ leaderOf0: 2, epochsLater: 1 }));
      const name = `${brokerId}:${readBatchHeader(request.partitions[0]!.records, 0).baseSequence}`;
      calls.push(name);
      return new Promise((resolve) => open.set(name, (errorCode) => resolve(appended(request, 0, errorCode))));
    },
  });
  /** Resolves with the error code of the first batch. */
  const produce = async (...batches: (number | Uint8Array)[]) => {
    const partitionData = batches.map((each) => ({
      index: 0,
      records: typeof each === "number" ? batchAt(each) : each,
    }));
    const request = {
      transactionalId,
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: "t", topicId, partitionData }],
    };
    const answer = await send(
      ApiKey.Produce,
      12,
      (writer) => writeProduceRequest(writer, request, 12),
      "PLAINTEXT",
      addressed,
    );
    return read(answer, true, readProduceResponse, 12).responses[0]!.partitionResponses[0]!.errorCode;
  };
  const respond = (name: string, errorCode: number) => {
    open.get(name)!(errorCode);
    return settle();
  };
  return { calls, produce, respond, moveLeader: () => moveLeader() };
}

it("pipelines a producer's batches to one leader", () => {
  const { calls, produce } = connect();
  for (const sequence of [5, 6, 7]) void produce(sequence);
  expect(calls).toEqual(["1:5", "1:6", "1:7"]);
});

it("holds later batches until a producer's first one has succeeded, and then pipelines them", async () => {
  const { calls, produce, respond } = connect();
  for (const sequence of [0, 1, 2]) void produce(sequence);
  await settle();
  expect(calls).toEqual(["1:0"]);
  await respond("1:0", NONE);
  expect(calls).toEqual(["1:0", "1:1", "1:2"]);
});

it("does not hold the second batch of a transaction whose leader checks the first sequence number", () => {
  const { calls, produce } = connect({ transactionalId: "mine" });
  for (const sequence of [0, 1]) void produce(batchAt(sequence, { transactional: true }));
  expect(calls).toEqual(["1:0", "1:1"]);
});

it("does not let a batch overtake one at the old leader, although the client has addressed the new one", async () => {
  const { calls, produce, respond, moveLeader } = connect({ addressed: 2 });
  const first = produce(5);
  moveLeader();
  const second = produce(6);
  await settle();
  expect(calls).toEqual(["1:5"]);
  await respond("1:5", NOT_LEADER_OR_FOLLOWER);
  expect(calls).toEqual(["1:5", "2:5", "2:6"]);
  await respond("2:5", NONE);
  await respond("2:6", NONE);
  expect([await first, await second]).toEqual([NONE, NONE]);
});

it("resends batches in their order, whichever fails first", async () => {
  const { calls, produce, respond, moveLeader } = connect();
  for (const sequence of [5, 6]) void produce(sequence);
  moveLeader();
  await respond("1:6", NOT_LEADER_OR_FOLLOWER);
  await respond("1:5", NOT_LEADER_OR_FOLLOWER);
  expect(calls).toEqual(["1:5", "1:6", "2:5", "2:6"]);
});

it.each([
  [REQUEST_TIMED_OUT, NOT_LEADER_OR_FOLLOWER],
  [KafkaError.NOT_ENOUGH_REPLICAS, KafkaError.NOT_ENOUGH_REPLICAS],
])("rejects the successors of a batch that failed with %i, until the client retries", async (failure, expected) => {
  const { calls, produce, respond } = connect();
  void produce(5);
  await respond("1:5", failure);
  expect([await produce(6), await produce(7), calls]).toEqual([expected, expected, ["1:5"]]);
  for (const sequence of [5, 6]) void produce(sequence);
  expect(calls).toEqual(["1:5", "1:5", "1:6"]);
});

it.each([{ producerId: 8 }, { producerEpoch: 1 }])("does not hold the batch of another producer (%j)", (other) => {
  const { calls, produce } = connect();
  void produce(0);
  void produce(batchAt(1, other));
  expect(calls).toEqual(["1:0", "1:1"]);
});

it("responds to a request with two consecutive batches for one partition", async () => {
  const { produce, respond } = connect();
  const response = produce(0, 1);
  await respond("1:0", GAP);
  expect(await response).toBe(GAP);
});

it.each([
  [REQUEST_TIMED_OUT, NOT_LEADER_OR_FOLLOWER],
  [NONE, NOT_LEADER_OR_FOLLOWER],
  [KafkaError.MESSAGE_TOO_LARGE, GAP],
])("reports a gap after a predecessor that ends with %i as %i", async (earlier, expected) => {
  const { produce, respond } = connect();
  void produce(5);
  const second = produce(6);
  await respond("1:6", GAP);
  await respond("1:5", earlier);
  expect(await second).toBe(expected);
});

it("reports a real gap when the client retries", async () => {
  const { produce, respond } = connect();
  void produce(5);
  await respond("1:5", REQUEST_TIMED_OUT);
  await produce(6);
  const retry = produce(6);
  await respond("1:6", GAP);
  expect(await retry).toBe(GAP);
});

it("bounds what a connection remembers, and forgets failed batches last", () => {
  const order = new AppendOrder();
  const complete = (partition: number, sequence: number, errorCode: number) => {
    order.beginRequest();
    const batch = order.enter("t", partition, batchAt(sequence), false)!;
    const hasPredecessor = batch.predecessor !== undefined;
    batch.complete(errorCode);
    order.trim();
    return hasPredecessor;
  };
  complete(0, 5, REQUEST_TIMED_OUT);
  for (let partition = 1; partition < 2_100; partition++) complete(partition, 5, NONE);
  expect(complete(0, 6, REQUEST_TIMED_OUT)).toBe(true);
  for (let partition = 1; partition < 2_100; partition++) complete(partition, 5, REQUEST_TIMED_OUT);
  expect(complete(0, 7, NONE)).toBe(false);
});
