// The least that a broker has to do for the load generator: it checks a batch's CRC, appends it to a file, and sends ranges of that file
// with sendfile. It has no index, no producer state, no high watermark, no quota and no metric. In a cluster, a leader sends each
// produce request to its followers and waits for their answers. Kafka's followers fetch instead.
//   bare-broker DIR ID PORT...      ID: which of the ports is its own, from 0
import { join } from "node:path";
import { KafkaError, type Piece } from "@moldau/base";
import { createKafkaServer, type ExchangeMemory } from "@moldau/net";
import * as protocol from "@moldau/protocol";
import { batchesOf, checkCrc } from "@moldau/record-batch";
import { BareLog } from "./bare-log";
import { BarePeer } from "./bare-peer";

const { ApiKey } = protocol;
/** The broker that gets the requests to create and delete topics. */
const BOOTSTRAP_ID = 0;
const host = "127.0.0.1";
const dir = process.argv[2]!;
const ownId = Number(process.argv[3]);
const brokers = process.argv.slice(4).map((port, nodeId) => ({ nodeId, host, port: Number(port) }));
const peers = brokers.filter(({ nodeId }) => nodeId !== ownId).map((address) => new BarePeer(address));
const topics = new Map<string, BareLog[]>();

interface Exchange {
  frame: Uint8Array;
  reader: protocol.Reader;
  writer: protocol.Writer;
  version: number;
}

const leaderOf = (partition: number): number => partition % brokers.length;

/** Has the other brokers do the same, if the request came from a client to the broker that is in charge. */
function replicate(frame: Uint8Array, inChargeId: number): Promise<unknown> | undefined {
  return inChargeId === ownId && peers.length > 0 ? Promise.all(peers.map((peer) => peer.repeat(frame))) : undefined;
}

async function produce({ frame, reader, writer, version }: Exchange): Promise<void> {
  const { name, partitionData } = protocol.readProduceRequest(reader, version).topicData[0]!;
  const { index, records } = partitionData[0]!;
  const { header } = batchesOf(records!).next().value!;
  if (!checkCrc(records!, 0, header)) throw new Error("a batch has a wrong CRC");
  await topics.get(name)![index]!.append(records!, header.recordCount);
  await replicate(frame, leaderOf(index));
  protocol.writeProduceResponse(writer, { responses: [{ name, partitionResponses: [{ index }] }] }, version);
}

/** Opens no session, so each request names all its partitions. */
async function fetch({ reader, writer, version }: Exchange): Promise<void> {
  const { topic, partitions } = protocol.readFetchRequest(reader, version).topics[0]!;
  const logs = partitions.map(({ partition }) => topics.get(topic)![partition]!);
  if (partitions.every(({ fetchOffset }, i) => fetchOffset >= logs[i]!.endOffset)) await nextAppend(logs);
  const read = partitions.flatMap(({ partition: partitionIndex, fetchOffset, partitionMaxBytes }, i) => {
    const records = logs[i]!.read(fetchOffset, partitionMaxBytes);
    return records === undefined ? [] : [{ partitionIndex, records }];
  });
  protocol.writeFetchResponse(writer, { responses: [{ topic, partitions: read }] }, version);
}

function nextAppend(logs: readonly BareLog[]): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      for (const { waiting } of logs) waiting.delete(wake);
      resolve();
    };
    for (const { waiting } of logs) waiting.add(wake);
  });
}

function metadata({ reader, writer, version }: Exchange): void {
  const described = protocol.readMetadataRequest(reader, version).topics!.map(({ name }) => ({
    name,
    partitions: topics.get(name!)!.map((_, partitionIndex) => ({ partitionIndex, leaderId: leaderOf(partitionIndex) })),
  }));
  protocol.writeMetadataResponse(writer, { brokers, topics: described }, version);
}

function listOffsets({ writer, version }: Exchange): void {
  protocol.writeListOffsetsResponse(writer, { topics: [{ partitions: [] }] }, version);
}

async function createTopic({ frame, reader, writer, version }: Exchange): Promise<void> {
  const { name, numPartitions: length } = protocol.readCreateTopicsRequest(reader, version).topics[0]!;
  const logs = Array.from(
    { length },
    (_, partition) => new BareLog(join(dir, `broker-${ownId}`, `${name}-${partition}`)),
  );
  topics.set(name, logs);
  await replicate(frame, BOOTSTRAP_ID);
  protocol.writeCreateTopicsResponse(writer, { topics: [{ name, errorCode: KafkaError.NONE }] }, version);
}

async function deleteTopic({ frame, reader, writer, version }: Exchange): Promise<void> {
  const name = protocol.readDeleteTopicsRequest(reader, version).topicNames[0]!;
  for (const log of topics.get(name)!) log.delete();
  topics.delete(name);
  await replicate(frame, BOOTSTRAP_ID);
  protocol.writeDeleteTopicsResponse(writer, { responses: [{ name, errorCode: KafkaError.NONE }] }, version);
}

const handlers = new Map<number, (exchange: Exchange) => void | Promise<void>>([
  [ApiKey.Produce, produce],
  [ApiKey.Fetch, fetch],
  [ApiKey.Metadata, metadata],
  [ApiKey.ListOffsets, listOffsets],
  [ApiKey.CreateTopics, createTopic],
  [ApiKey.DeleteTopics, deleteTopic],
]);

async function handle(frame: Uint8Array, _: unknown, memory: ExchangeMemory): Promise<Piece[]> {
  const reader = new protocol.Reader(frame);
  const writer = new protocol.Writer();
  const { apiKey, apiVersion: version, correlationId } = protocol.readRequestHeader(reader);
  protocol.writeResponseHeader(writer, apiKey, version, { correlationId });
  await handlers.get(apiKey)!({ frame, reader, writer, version });
  memory.frameIsFree();
  return writer.pieces();
}

void createKafkaServer({
  open: () => undefined,
  handle,
  pipeline: (frame) => (frame[1] === ApiKey.Produce ? ApiKey.Produce : undefined),
}).listen({ host, port: brokers[ownId]!.port, label: "PLAINTEXT" });
