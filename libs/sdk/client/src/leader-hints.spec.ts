import { KafkaError } from "@moldau/base";
import {
  readFetchRequest,
  readMetadataRequest,
  readProduceRequest,
  writeFetchResponse,
  writeMetadataResponse,
  writeProduceResponse,
} from "@moldau/protocol";
import { buildBatch } from "@moldau/record-batch";
import type { ClientEvent } from "./api";
import { calls } from "./calls";
import { createConsumer, createProducer } from "./index";
import { type ScriptedNode, serve, startScriptedNode } from "./testing/scripted-node";

const host = "127.0.0.1";
const topicId = "AAAAAAAAAAAAAAAAAAAAAQ";
const nodes: ScriptedNode[] = [];
afterEach(() => Promise.all(nodes.splice(0).map((node) => node.close())));

/** Node 1 leads in epoch 4 by all metadata. It refuses the first request with a hint at node 2, which no metadata list, and serves later ones. */
async function startNodes(hintedEpoch: number) {
  const served: number[] = [];
  let hasRefused = false;
  const start = (nodeId: number) => {
    const verdict = () => {
      if (hasRefused) {
        served.push(nodeId);
        return { partition: {}, response: {} };
      }
      hasRefused = true;
      const currentLeader = { leaderId: 2, leaderEpoch: hintedEpoch };
      return {
        partition: { errorCode: KafkaError.NOT_LEADER_OR_FOLLOWER, currentLeader, records: null },
        response: { nodeEndpoints: [{ nodeId: 2, host, port: nodes[1]!.port }] },
      };
    };
    const records = buildBatch({ records: [{ value: Buffer.from("v"), timestamp: 1 }] });
    return startScriptedNode([
      serve(calls.metadata, readMetadataRequest, writeMetadataResponse, () => ({
        brokers: [{ nodeId: 1, host, port: nodes[0]!.port }],
        topics: [{ name: "t", topicId, partitions: [{ partitionIndex: 0, leaderId: 1, leaderEpoch: 4 }] }],
      })),
      serve(calls.produce, readProduceRequest, writeProduceResponse, () => {
        const { partition, response } = verdict();
        return { responses: [{ topicId, partitionResponses: [{ index: 0, ...partition }] }], ...response };
      }),
      serve(calls.fetch, readFetchRequest, writeFetchResponse, ({ topics }) => {
        if (topics[0]!.partitions[0]!.fetchOffset > 0) return undefined;
        const { partition, response } = verdict();
        return { responses: [{ topicId, partitions: [{ partitionIndex: 0, records, ...partition }] }], ...response };
      }),
    ]);
  };
  nodes.push(await start(1), await start(2));
  const hasPaused: boolean[] = [];
  const onEvent = (event: ClientEvent) => void (event.type === "retry" && hasPaused.push(event.pauseMs > 0));
  return { options: { bootstrap: [`${host}:${nodes[0]!.port}`], onEvent }, served, hasPaused };
}

describe.each([
  { hint: "goes at once to a leader of a newer epoch", epoch: 5, expected: { served: [2], hasPaused: [false] } },
  { hint: "pauses after a hint that is no news", epoch: 4, expected: { served: [1], hasPaused: [true] } },
])("$hint (KIP-951)", ({ epoch, expected }) => {
  it("as a producer", async () => {
    const { options, ...seen } = await startNodes(epoch);
    const producer = createProducer({ idempotent: false, ...options });
    await producer.send({ topic: "t", partition: 0, value: "v" });
    await producer.close();
    expect(seen).toEqual(expected);
  });

  it("as a consumer", async () => {
    const { options, ...seen } = await startNodes(epoch);
    const consumer = createConsumer(options);
    await consumer.assign([{ topic: "t", partition: 0, offset: 0 }]);
    expect(await consumer.poll(20_000)).toHaveLength(1);
    await consumer.close();
    expect(seen).toEqual(expected);
  });
});
