// The least that a broker has to do for the load generator: it checks a batch's CRC, appends it to a file, and sends ranges of that file
// with sendfile. It has no index, no replica, no producer state, no quota and no metric.
//   bare-broker DIR PORT
import { join } from "node:path";
import { KafkaError, type Piece } from "@moldau/base";
import { createKafkaServer, type ExchangeMemory } from "@moldau/net";
import * as protocol from "@moldau/protocol";
import { batchesOf, checkCrc } from "@moldau/record-batch";
import { BareLog } from "./bare-log";

const { ApiKey } = protocol;
const host = "127.0.0.1";
const dir = process.argv[2]!;
const port = Number(process.argv[3]);
const topics = new Map<string, BareLog[]>();

interface Exchange {
  reader: protocol.Reader;
  writer: protocol.Writer;
  version: number;
}

async function produce({ reader, writer, version }: Exchange): Promise<void> {
  const { name, partitionData } = protocol.readProduceRequest(reader, version).topicData[0]!;
  const { index, records } = partitionData[0]!;
  const { header } = batchesOf(records!).next().value!;
  if (!checkCrc(records!, 0, header)) throw new Error("a batch has a wrong CRC");
  await topics.get(name)![index]!.append(records!, header.recordCount);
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
    partitions: topics.get(name!)!.map((_, partitionIndex) => ({ partitionIndex, leaderId: 1 })),
  }));
  protocol.writeMetadataResponse(writer, { brokers: [{ nodeId: 1, host, port }], topics: described }, version);
}

function listOffsets({ writer, version }: Exchange): void {
  protocol.writeListOffsetsResponse(writer, { topics: [{ partitions: [] }] }, version);
}

function createTopic({ reader, writer, version }: Exchange): void {
  const { name, numPartitions: length } = protocol.readCreateTopicsRequest(reader, version).topics[0]!;
  const logs = Array.from({ length }, (_, partition) => new BareLog(join(dir, "logs", `${name}-${partition}`)));
  topics.set(name, logs);
  protocol.writeCreateTopicsResponse(writer, { topics: [{ name, errorCode: KafkaError.NONE }] }, version);
}

function deleteTopic({ reader, writer, version }: Exchange): void {
  const name = protocol.readDeleteTopicsRequest(reader, version).topicNames[0]!;
  for (const log of topics.get(name)!) log.delete();
  topics.delete(name);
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
  await handlers.get(apiKey)!({ reader, writer, version });
  memory.frameIsFree();
  return writer.pieces();
}

void createKafkaServer({
  open: () => undefined,
  handle,
  pipeline: (frame) => (frame[1] === ApiKey.Produce ? ApiKey.Produce : undefined),
}).listen({ host, port, label: "PLAINTEXT" });
