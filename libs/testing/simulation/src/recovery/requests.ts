// The requests of the recovery test's client. Each topic has one partition.
import { gunzipSync } from "node:zlib";
import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { AppendResult, LogDirReplica } from "@moldau/contracts";
import { ConfigResourceType, GROUP_METADATA_TOPIC } from "@moldau/metadata";
import {
  ApiKey,
  readOffsetCommitResponse,
  writeDeleteTopicsRequest,
  writeIncrementalAlterConfigsRequest,
  writeOffsetCommitRequest,
  Writer,
} from "@moldau/protocol";
import { batchesOf, buildBatch, isControl, lastOffset, readRecords } from "@moldau/record-batch";
import { kafkaCall } from "../clients/admin";
import { askCoordinator } from "../clients/ask-coordinator";
import { readCommittedOffset } from "../clients/read-committed-offset";
import type { Cluster } from "./cluster";
import { check, type Entry } from "./model";

const TIMEOUT_MS = 30_000;
const GROUP = "billing";
const LATEST = -1;
export const EARLIEST_LOCAL = -4;

/** What appending and reading need. The profile `volumes` has a cluster of its own. */
export type Reachable = Pick<Cluster, "admin" | "until"> & { readonly site: Pick<Cluster["site"], "note" | "time"> };

type Broker = ReturnType<Cluster["admin"]["client"]["peers"]["broker"]>;
type Send<R> = (
  broker: Broker,
  place: { topicId: string; partition: number },
  call: Parameters<Broker["read"]>[1],
) => Promise<{ partitions: R[] }>;

/** Repeats a request until the leader responds without an error, or with `finalError`. */
function toLeader<R extends { errorCode: number }>(
  cluster: Reachable,
  topic: string,
  send: Send<R>,
  finalError?: number,
): Promise<R> {
  const { client } = cluster.admin;
  return cluster.until(`a request to the leader of ${topic}`, async () => {
    const found = client.imageOf({ topic, partition: 0 });
    if (!found || found.image.leader < 0) return undefined;
    const response = await send(
      client.peers.broker(found.image.leader),
      { topicId: found.topicId, partition: 0 },
      client.call(2 * TIMEOUT_MS),
    );
    const result = response.partitions[0]!;
    if (result.errorCode === KafkaError.NONE || result.errorCode === finalError) return result;
    return void cluster.site.note(`${topic}: ${kafkaErrorName(result.errorCode)}`);
  });
}

function appending(batch: Uint8Array, acks: number): Send<AppendResult> {
  const request = { acks, timeoutMs: TIMEOUT_MS, transactionalId: "", produceVersion: 9, internal: false };
  const unfenced = { leaderEpoch: -1, ownerEpoch: -1, claimOffset: -1 };
  return (broker, place, call) =>
    broker.append({ ...request, partitions: [{ ...place, ...unfenced, records: new Uint8Array(batch) }] }, call);
}

export async function append(cluster: Reachable, topic: string, batch: Uint8Array): Promise<number> {
  return (await toLeader(cluster, topic, appending(batch, -1))).baseOffset;
}

/** Sends one record, once. */
export async function acceptsRecord({ admin: { client } }: Cluster, topic: string): Promise<boolean> {
  const found = client.imageOf({ topic, partition: 0 });
  if (!found || found.image.leader < 0) return false;
  const send = appending(buildBatch({ records: [{ key: Buffer.of(0), value: null, timestamp: Date.now() }] }), 1);
  return send(client.peers.broker(found.image.leader), { topicId: found.topicId, partition: 0 }, client.call(200)).then(
    ({ partitions }) => partitions[0]!.errorCode === KafkaError.NONE,
    () => false,
  );
}

export async function endTransaction(
  cluster: Cluster,
  topic: string,
  end: { producerId: number; commit: boolean },
): Promise<void> {
  const marker = { ...end, producerEpoch: 0, coordinatorEpoch: 1, transactionVersion: 1 };
  await toLeader(cluster, topic, async (broker, place, call) => {
    const request = { timeoutMs: TIMEOUT_MS, markers: [{ ...marker, partitions: [place] }] };
    return (await broker.writeMarkers(request, call)).markers[0]!;
  });
}

export async function offsetOf(cluster: Reachable, topic: string, timestamp: number): Promise<number> {
  const request = { replicaId: -1, isolationLevel: 0, timeoutMs: TIMEOUT_MS };
  const result = await toLeader(cluster, topic, (broker, place, call) =>
    broker.listOffsets({ ...request, partitions: [{ ...place, currentLeaderEpoch: -1, timestamp }] }, call),
  );
  return result.offset;
}

export async function deleteRecords(cluster: Cluster, topic: string, offset: number): Promise<void> {
  await toLeader(cluster, topic, (broker, place, call) =>
    broker.deleteRecords({ timeoutMs: TIMEOUT_MS, partitions: [{ ...place, offset }] }, call),
  );
}

/** Reads as a read_committed consumer does. Returns undefined if it meets a damaged object. */
export async function readAll(cluster: Reachable, topic: string, startOffset: number): Promise<Entry[] | undefined> {
  const entries: Entry[] = [];
  const request = {
    replicaId: -1,
    replicaEpoch: -1,
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 100_000,
    isolationLevel: 1,
    rackId: "",
  };
  const unknown = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1, highWatermark: -1 };
  const deadlineMs = cluster.site.time.nowMs + 4 * TIMEOUT_MS;
  for (let [fetchOffset, endOffset] = [startOffset, await offsetOf(cluster, topic, LATEST)]; fetchOffset < endOffset;) {
    check(cluster.site.time.nowMs < deadlineMs, "unavailable", `${topic} cannot be read at offset ${fetchOffset}`);
    const wanted = { ...unknown, fetchOffset, maxBytes: request.maxBytes };
    const result = await toLeader(
      cluster,
      topic,
      (broker, place, call) => broker.read({ ...request, partitions: [{ ...place, ...wanted }] }, call),
      KafkaError.CORRUPT_MESSAGE,
    );
    if (result.errorCode !== KafkaError.NONE) return undefined;
    const bytes = Buffer.concat(result.records);
    for (const { header, position } of batchesOf(bytes)) {
      // Each transaction has a producer id of its own.
      const isAborted = result.aborted.some(
        ({ producerId, firstOffset }) => producerId === header.producerId && firstOffset <= header.baseOffset,
      );
      for (const { offset, timestamp, key, value } of isAborted || isControl(header.attributes)
        ? []
        : readRecords(bytes, position, (_, packed) => gunzipSync(packed))) {
        check(timestamp <= header.maxTimestamp, "wrong-records", `searches by time miss offset ${offset} of ${topic}`);
        if (offset >= fetchOffset)
          entries.push({ offset, key: String(Buffer.from(key!)), value: value && String(Buffer.from(value)) });
      }
      fetchOffset = lastOffset(header) + 1;
    }
  }
  return entries;
}

/** What health shows of the partitions that use the bucket. */
export async function remoteLogs(
  cluster: Cluster,
  upload?: { id: string; verifies: boolean },
): Promise<LogDirReplica[]> {
  const { client } = cluster.admin;
  const responses = await Promise.all(
    cluster.site.brokers.map((nodeId) =>
      client.peers.broker(nodeId).describeLogDirs({ topicIds: [], upload }, client.call(TIMEOUT_MS)),
    ),
  );
  return responses
    .flatMap(({ dirs }) => dirs[0]!.replicas)
    .filter(({ remoteSizeBytes }) => remoteSizeBytes !== undefined);
}

/** `moldau cluster upload`. */
export async function upload(cluster: Cluster, { verifies } = { verifies: false }): Promise<void> {
  const request = { id: String(cluster.site.time.nowMs), verifies };
  await cluster.until("the upload", async () =>
    (await remoteLogs(cluster, request)).every((each) => !each.isUploading && each.missingOffsets === 0),
  );
}

export async function commitOffset(cluster: Cluster, committedOffset: number): Promise<void> {
  const api = { key: ApiKey.OffsetCommit, version: 8, write: writeOffsetCommitRequest, read: readOffsetCommitResponse };
  const request = { groupId: GROUP, topics: [{ name: "plain", partitions: [{ partitionIndex: 0, committedOffset }] }] };
  await cluster.until("the commit of an offset", async () => {
    const response = await askCoordinator(
      cluster.admin.client,
      { shardTopic: GROUP_METADATA_TOPIC, id: GROUP },
      api,
      request,
    );
    return response?.topics[0]?.partitions[0]?.errorCode === KafkaError.NONE;
  });
}

export function committedOffset(cluster: Cluster): Promise<number> {
  return cluster.until("the committed offset", () =>
    readCommittedOffset(cluster.admin.client, GROUP, { topic: "plain", partition: 0 }),
  );
}

/** Without a topic, it sets the default of all brokers. A null value removes the setting. */
export async function configure(
  cluster: Cluster,
  { topic = "", name, value }: { topic?: string; name: string; value: string | null },
): Promise<void> {
  const resourceType = topic === "" ? ConfigResourceType.BROKER : ConfigResourceType.TOPIC;
  const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
  const writer = new Writer();
  writeIncrementalAlterConfigsRequest(writer, { resources: [{ resourceType, resourceName: topic, configs }] }, 1);
  const { admin } = cluster;
  await admin.ask(kafkaCall(ApiKey.IncrementalAlterConfigs, 1, writer.toBytes()));
  await cluster.until(
    `${name}=${value}`,
    () => (admin.client.observer.image.configs(resourceType, topic).get(name) ?? null) === value,
  );
}

export async function deleteTopic(cluster: Cluster, topic: string): Promise<void> {
  const writer = new Writer();
  writeDeleteTopicsRequest(writer, { topicNames: [topic], timeoutMs: TIMEOUT_MS }, 5);
  await cluster.admin.ask(kafkaCall(ApiKey.DeleteTopics, 5, writer.toBytes()));
  await cluster.until(`the deletion of ${topic}`, () => !cluster.admin.client.imageOf({ topic, partition: 0 }));
}
