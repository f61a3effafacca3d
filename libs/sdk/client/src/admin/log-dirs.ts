import { KafkaError } from "@moldau/base";
import type { DescribeLogDirsResponse } from "@moldau/protocol";
import type { Admin, BrokerLogDirs, RemoteLog } from "../api";
import { calls } from "../calls";
import { check, isClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { partitionName } from "../topic-partition";

/** Volume size where the broker is too old to report it. */
const UNKNOWN_BYTES = -1;
/** The first version that reports the size of a volume (KIP-827). */
const VOLUME_SINCE_VERSION = 4;

/** Each broker reports its own directories. Source: KIP-113, KIP-827. */
export function describeLogDirs(
  cluster: Cluster,
  brokerIds?: readonly number[],
  { upload }: Parameters<Admin["describeLogDirs"]>[1] = {},
): Promise<BrokerLogDirs[]> {
  return cluster.retry(async () => {
    await cluster.metadata([]);
    const asked = brokerIds ?? cluster.nodes().map(({ nodeId }) => nodeId);
    return Promise.all(
      asked.map(async (brokerId): Promise<BrokerLogDirs> => {
        let requestVersion = 0;
        const answer = await cluster.call(brokerId, calls.describeLogDirs, (version) => {
          requestVersion = version;
          return { topics: null, uploadId: upload?.id ?? null, verifiesUploads: upload?.verify ?? false };
        });
        check(`log directories of broker ${brokerId}`, answer.errorCode);
        return {
          brokerId,
          dirs: answer.results.map(
            ({ logDir, errorCode, totalBytes, usableBytes, topics, tieredGrowthBytesPerSecond }) => ({
              path: logDir,
              error: errorCode === 0 ? null : refused(`log directory ${logDir} of broker ${brokerId}`, errorCode),
              totalBytes: requestVersion >= VOLUME_SINCE_VERSION ? totalBytes : UNKNOWN_BYTES,
              usableBytes: requestVersion >= VOLUME_SINCE_VERSION ? usableBytes : UNKNOWN_BYTES,
              ...(tieredGrowthBytesPerSecond > 0 && { tieredGrowthBytesPerSecond }),
              replicas: topics.flatMap(({ name, partitions }) => partitions.map((each) => replicaOf(name, each))),
            }),
          ),
        };
      }),
    );
  });
}

type ReplicaFields = DescribeLogDirsResponse["results"][number]["topics"][number]["partitions"][number];

/** Converts one replica of a response. Only Moldau reports tiered storage, damaged offsets and the progress of an upload. */
function replicaOf(topic: string, fields: ReplicaFields): BrokerLogDirs["dirs"][number]["replicas"][number] {
  const { damageState, damagedFrom, damagedTo, isUploading, missingOffsets } = fields;
  return {
    topic,
    partition: fields.partitionIndex,
    bytes: fields.partitionSize,
    offsetLag: fields.offsetLag,
    isFuture: fields.isFutureKey,
    ...remoteLogOf(fields),
    ...(damageState !== null && { damage: { state: damageState, from: damagedFrom, to: damagedTo } }),
    ...(missingOffsets >= 0 && { upload: { isRunning: isUploading, missingOffsets } }),
  };
}

/** Returns the state of a replica in tiered storage, or no property if the broker reports none. */
function remoteLogOf(fields: {
  remoteSizeBytes: number;
  uploadLagBytes: number;
  uploadLagMs: number;
  remoteError: string | null;
}): { remote?: RemoteLog } {
  const { remoteSizeBytes: bytes, uploadLagBytes, uploadLagMs, remoteError: error } = fields;
  if (bytes < 0 && error === null) return {};
  return {
    remote: { bytes, uploadLagBytes: Math.max(0, uploadLagBytes), uploadLagMs: Math.max(0, uploadLagMs), error },
  };
}

/** Each broker moves its own replicas; if a broker cannot be reached, all of its moves fail. Source: KIP-113. */
export async function alterReplicaLogDirs(
  cluster: Cluster,
  moves: Parameters<Admin["alterReplicaLogDirs"]>[0],
): ReturnType<Admin["alterReplicaLogDirs"]> {
  const resultsByBroker = await Promise.all(
    [...Map.groupBy(moves, ({ brokerId }) => brokerId)].map(async ([brokerId, brokerMoves]) => {
      const what = (topic: string, partition: number): string =>
        `move ${partitionName({ topic, partition })} on broker ${brokerId}`;
      try {
        const { results } = await cluster.retry(() =>
          cluster.call(brokerId, calls.alterReplicaLogDirs, {
            dirs: [...Map.groupBy(brokerMoves, ({ path }) => path)].map(([path, list]) => ({
              path,
              topics: [...Map.groupBy(list, ({ topic }) => topic)].map(([name, of]) => ({
                name,
                partitions: of.map(({ partition }) => partition),
              })),
            })),
          }),
        );
        const codes = new Map(
          results.flatMap(({ topicName, partitions }) =>
            partitions.map(({ partitionIndex, errorCode }) => [`${topicName}-${partitionIndex}`, errorCode]),
          ),
        );
        return brokerMoves.map(({ topic, partition }) => {
          const code = codes.get(partitionName({ topic, partition })) ?? KafkaError.UNKNOWN_SERVER_ERROR;
          return { topic, partition, brokerId, error: code === 0 ? null : refused(what(topic, partition), code) };
        });
      } catch (error) {
        if (!isClientError(error)) throw error;
        return brokerMoves.map(({ topic, partition }) => ({ topic, partition, brokerId, error }));
      }
    }),
  );
  return resultsByBroker.flat();
}
