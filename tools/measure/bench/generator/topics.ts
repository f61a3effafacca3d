import { KafkaError } from "@moldau/base";
import {
  ApiKey,
  type Reader,
  readCreateTopicsResponse,
  readDeleteTopicsResponse,
  readListOffsetsResponse,
  readMetadataResponse,
  type Writer,
  writeCreateTopicsRequest,
  writeDeleteTopicsRequest,
  writeListOffsetsRequest,
  writeMetadataRequest,
} from "@moldau/protocol";
import { sameWay, WireConnection } from "./connection";
import { frameOf, readerOf } from "./requests";

/** The leaders of a topic's partitions. */
export interface Topic {
  name: string;
  /** Partitions by address, ascending. */
  leaders: Map<string, number[]>;
  partitions: number;
}

export interface TopicPlan {
  name: string;
  partitions: number;
  replicationFactor: number;
  configs?: Record<string, string>;
}

/** Sends one request on a new connection. */
export function askOnce<S>(
  address: string,
  apiKey: number,
  version: number,
  write: (writer: Writer) => void,
  read: (reader: Reader) => S,
): Promise<S> {
  return new Promise((resolve, reject) => {
    WireConnection.open(address, reject).then((connection) => {
      connection.request(frameOf(apiKey, version, write), (answer) => {
        try {
          resolve(read(readerOf(Buffer.from(answer), apiKey, version)));
        } catch (error) {
          reject(error as Error);
        } finally {
          connection.close();
        }
      });
    }, reject);
  });
}

/** Returns the error code. */
export async function createTopic(bootstrap: string, plan: TopicPlan): Promise<number> {
  const configs = Object.entries(plan.configs ?? {}).map(([name, value]) => ({ name, value }));
  const topic = { name: plan.name, numPartitions: plan.partitions, replicationFactor: plan.replicationFactor, configs };
  const created = await askOnce(
    bootstrap,
    ApiKey.CreateTopics,
    5,
    (writer) => writeCreateTopicsRequest(writer, { topics: [topic], timeoutMs: 60_000 }, 5),
    (reader) => readCreateTopicsResponse(reader, 5),
  );
  return created.topics[0]!.errorCode;
}

/** Metadata of these topics from the broker at this address. */
function metadataOf(address: string, names: readonly string[]) {
  const topics = names.map((name) => ({ name }));
  return askOnce(
    address,
    ApiKey.Metadata,
    9,
    (writer) => writeMetadataRequest(writer, { topics, allowAutoTopicCreation: false }, 9),
    (reader) => readMetadataResponse(reader, 9),
  );
}

/** The number of brokers that the one at this address knows, including itself. */
export async function countBrokers(bootstrap: string): Promise<number> {
  return (await metadataOf(bootstrap, [])).brokers.length;
}

/** The leaders of a topic; undefined while a partition does not exist or has no leader. */
export async function findTopic(bootstrap: string, name: string, partitions: number): Promise<Topic | undefined> {
  const metadata = await metadataOf(bootstrap, [name]);
  const found = metadata.topics[0]?.partitions ?? [];
  if (found.length !== partitions || !found.every(({ leaderId }) => leaderId >= 0)) return undefined;
  const doors = new Map(
    metadata.brokers.map(({ nodeId, host, port }) => [nodeId, sameWay(bootstrap, `${host}:${port}`)]),
  );
  const leaders = new Map<string, number[]>();
  for (const { partitionIndex, leaderId } of found.sort((a, b) => a.partitionIndex - b.partitionIndex)) {
    const door = doors.get(leaderId);
    if (door === undefined) return undefined;
    leaders.set(door, [...(leaders.get(door) ?? []), partitionIndex]);
  }
  return { name, leaders, partitions };
}

/** Whether each leader serves its partitions: metadata may be ahead of it. */
async function isServed(topic: Topic): Promise<boolean> {
  for (const [address, indexes] of topic.leaders) {
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
    const message = { replicaId: -1, isolationLevel: 0, topics: [{ name: topic.name, partitions }] };
    const answered = await askOnce(
      address,
      ApiKey.ListOffsets,
      5,
      (writer) => writeListOffsetsRequest(writer, message, 5),
      (reader) => readListOffsetsResponse(reader, 5),
    );
    if (answered.topics[0]!.partitions.some(({ errorCode }) => errorCode !== KafkaError.NONE)) return false;
  }
  return true;
}

const waitMs = 50;
const createTimeoutMs = 120_000;
/** Each replica flushes its first files, and all brokers share one disk. */
const replicaTimeoutMs = 10;

/** Creates a topic and waits until all of its partitions are served. */
export async function makeTopic(bootstrap: string, plan: TopicPlan): Promise<Topic> {
  let code = await createTopic(bootstrap, plan);
  // Behind a gateway, Metadata lists coordinators too: a cluster can look complete before its brokers are.
  for (const deadline = performance.now() + createTimeoutMs; performance.now() < deadline;) {
    if (code !== KafkaError.INVALID_REPLICATION_FACTOR) break;
    await new Promise((resolve) => setTimeout(resolve, waitMs));
    code = await createTopic(bootstrap, plan);
  }
  if (code !== KafkaError.NONE) throw new Error(`topic ${plan.name} was not created: error ${code}`);
  const readyTimeoutMs = createTimeoutMs + replicaTimeoutMs * plan.partitions * plan.replicationFactor;
  for (const deadline = performance.now() + readyTimeoutMs; performance.now() < deadline;) {
    const topic = await findTopic(bootstrap, plan.name, plan.partitions);
    if (topic !== undefined && (await isServed(topic))) return topic;
    // Asking about thousands of partitions costs the brokers time that they need to create them.
    await new Promise((resolve) => setTimeout(resolve, Math.max(waitMs, plan.partitions / 5)));
  }
  throw new Error(`topic ${plan.name} was not served after ${readyTimeoutMs / 1000} s`);
}

export async function deleteTopic(bootstrap: string, name: string): Promise<void> {
  const deleted = await askOnce(
    bootstrap,
    ApiKey.DeleteTopics,
    4,
    (writer) => writeDeleteTopicsRequest(writer, { topicNames: [name], timeoutMs: 60_000 }, 4),
    (reader) => readDeleteTopicsResponse(reader, 4),
  );
  const { errorCode } = deleted.responses[0]!;
  if (errorCode !== KafkaError.NONE) throw new Error(`topic ${name} was not deleted: error ${errorCode}`);
}
