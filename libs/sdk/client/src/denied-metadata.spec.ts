// A client that has lost its connection requests metadata first, so it may learn of a denial only there.
import type { Socket } from "node:net";
import { KafkaError } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import {
  readFetchRequest,
  readMetadataRequest,
  readProduceRequest,
  writeFetchResponse,
  writeMetadataResponse,
  writeProduceResponse,
} from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import { calls } from "./calls";
import { createConsumer, createProducer } from "./index";
import { type ScriptedNode, serve, startScriptedNode } from "./testing/scripted-node";

const host = "127.0.0.1";
const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
const DENIED = { code: KafkaError.TOPIC_AUTHORIZATION_FAILED, message: expect.stringContaining("topic t") as string };

let node: ScriptedNode;
afterEach(() => node.close());

/** The first Fetch or Produce request loses its connection, and from then on the topic's metadata have the error. */
async function startNode(errorCode: number) {
  const state = { errorCode: 0, hasDisconnected: false, errorsSent: 0 };
  function unlessFirst<Response>(socket: Socket, response: Response): Response | undefined {
    if (state.hasDisconnected && state.errorCode === 0) return response;
    if (!state.hasDisconnected) Object.assign(state, { errorCode, hasDisconnected: true });
    socket.destroy();
    return undefined;
  }
  const records = buildBatch({ records: [{ value: Buffer.from("v"), timestamp: 1 }] });
  node = await startScriptedNode([
    serve(calls.metadata, readMetadataRequest, writeMetadataResponse, ({ topics }) => {
      const brokers = [{ nodeId: 1, host, port: node.port }];
      if (topics?.length === 0) return { brokers };
      if (state.errorCode === 0)
        return { brokers, topics: [{ name: "t", topicId, partitions: [{ partitionIndex: 0, leaderId: 1 }] }] };
      state.errorsSent++;
      return { brokers, topics: [{ name: "t", errorCode }] };
    }),
    serve(calls.produce, readProduceRequest, writeProduceResponse, (_request, _version, socket) =>
      unlessFirst(socket, { responses: [{ topicId, partitionResponses: [{ index: 0 }] }] }),
    ),
    serve(calls.fetch, readFetchRequest, writeFetchResponse, ({ topics }, _version, socket) =>
      topics[0]!.partitions[0]!.fetchOffset > 0
        ? undefined
        : unlessFirst(socket, { responses: [{ topicId, partitions: [{ partitionIndex: 0, records }] }] }),
    ),
  ]);
  return { options: { bootstrap: [`${host}:${node.port}`] }, state };
}

it("a consumer reports the denial in each poll, and resumes when it ends", async () => {
  const { options, state } = await startNode(KafkaError.TOPIC_AUTHORIZATION_FAILED);
  await using consumer = createConsumer(options);
  await consumer.assign([{ topic: "t", partition: 0, offset: 0 }]);
  await expect(consumer.poll(20_000)).rejects.toMatchObject(DENIED);
  await expect(consumer.poll(20_000)).rejects.toMatchObject(DENIED);
  state.errorCode = 0;
  await eventually(async () => expect(await consumer.poll(20_000)).toHaveLength(1));
});

it("a consumer waits without an error for a topic that a node does not know yet", async () => {
  const { options, state } = await startNode(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
  await using consumer = createConsumer(options);
  await consumer.assign([{ topic: "t", partition: 0, offset: 0 }]);
  await eventually(() => expect(state.errorsSent).toBeGreaterThan(2));
  state.errorCode = 0;
  expect(await consumer.poll(20_000)).toHaveLength(1);
});

it("a producer rejects its waiting records with the denial instead of a timeout", async () => {
  const { options, state } = await startNode(KafkaError.TOPIC_AUTHORIZATION_FAILED);
  await using producer = createProducer({ idempotent: false, ...options });
  await expect(producer.send({ topic: "t", partition: 0, value: "v" })).rejects.toMatchObject(DENIED);
  state.errorCode = 0;
  expect(await producer.send({ topic: "t", partition: 0, value: "v" })).toMatchObject({ offset: 0 });
});
