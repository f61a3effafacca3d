/**
 * DescribeLogDirs, versions 0–5. The body does not name a node: a client asks each one at its own address, so the port (or, under
 * `self`, this process) determines the broker that responds. A decommission cordons its directories (v5). KIPs: 113, 827, 1066.
 * Moldau's tagged field `uploadId` makes the leaders upload to tiered storage, and needs Alter on the cluster.
 */
import { KafkaError } from "@moldau/base";
import type { LogDirReplica } from "@moldau/contracts";
import { isCordoned, type MetadataImage } from "@moldau/metadata";
import {
  type DescribeLogDirsRequest,
  type DescribeLogDirsResponseDescribeLogDirsTopic,
  readDescribeLogDirsRequest,
  writeDescribeLogDirsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode, callContext } from "../requests/call";
import { CLUSTER_DENIED, mayUseCluster } from "../requests/authorization";
import { unavailabilityOf } from "../routing/forward";
import type { Gateway } from "../gateway";
import { waitForRole } from "../requests/waits";

const timeoutMs = 30_000;
/** The length of an upload id is limited, because each partition remembers it. */
const UPLOAD_ID_LENGTH_MAX = 64;

export async function describeLogDirs(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeLogDirsRequest);
  const { uploadId: id, verifiesUploads: verifies } = request;
  const upload = id === null ? undefined : { id, verifies };
  if (!mayUseCluster(call, gateway, upload ? AclOperation.ALTER : AclOperation.DESCRIBE)) {
    return encodeResponse(call, writeDescribeLogDirsResponse, { errorCode: CLUSTER_DENIED, results: [] });
  }
  if (upload && upload.id.length > UPLOAD_ID_LENGTH_MAX) {
    return encodeResponse(call, writeDescribeLogDirsResponse, { errorCode: KafkaError.INVALID_REQUEST, results: [] });
  }
  const nodeId = call.targetNode ?? gateway.homeNode();
  const { image } = gateway;
  // Tools ask every node, also coordinators in processes of their own, which store nothing.
  if (image.brokers.get(nodeId)?.roles.includes("broker") === false) {
    return encodeResponse(call, writeDescribeLogDirsResponse, { errorCode: 0, results: [] });
  }
  const wanted = request.topics === null ? undefined : partitionsById(image, request.topics);
  try {
    const replying = gateway.context.peers
      .broker(nodeId)
      .describeLogDirs({ topicIds: [...(wanted?.keys() ?? [])], upload }, callContext(call, gateway, timeoutMs));
    const reply = await waitForRole(call, gateway.context, { kind: "broker", nodeId }, replying);
    return encodeResponse(call, writeDescribeLogDirsResponse, {
      errorCode: 0,
      results: reply.dirs.map(({ errorCode, path, replicas, totalBytes, usableBytes, tieredGrowthBytesPerSecond }) => ({
        errorCode,
        logDir: path,
        topics: byTopic(wanted ? replicas.filter((each) => wanted.get(each.topicId)?.has(each.partition)) : replicas),
        totalBytes,
        usableBytes,
        isCordoned: isCordoned(image, nodeId),
        tieredGrowthBytesPerSecond,
      })),
    });
  } catch (error) {
    const trouble = unavailabilityOf(call, gateway, error, `broker ${nodeId}`);
    const errorCode = trouble ? KafkaError.BROKER_NOT_AVAILABLE : KafkaError.UNKNOWN_SERVER_ERROR;
    return encodeResponse(call, writeDescribeLogDirsResponse, { errorCode, results: [] });
  }
}

function partitionsById(
  image: MetadataImage,
  topics: NonNullable<DescribeLogDirsRequest["topics"]>,
): Map<string, Set<number>> {
  const wanted = new Map<string, Set<number>>();
  for (const { topic, partitions } of topics) {
    const id = image.topicsByName.get(topic)?.id;
    if (id === undefined) continue;
    const known = wanted.get(id) ?? new Set<number>();
    for (const partition of partitions) known.add(partition);
    wanted.set(id, known);
  }
  return wanted;
}

function byTopic(replicas: readonly LogDirReplica[]): DescribeLogDirsResponseDescribeLogDirsTopic[] {
  const topics = new Map<string, DescribeLogDirsResponseDescribeLogDirsTopic>();
  for (const { topicName: name, partition, sizeBytes, offsetLag, isFuture, ...extensions } of replicas) {
    const { remoteSizeBytes = -1, uploadLagBytes = -1, uploadLagMs = -1, remoteError = null } = extensions;
    let topic = topics.get(name);
    if (!topic) {
      topic = { name, partitions: [] };
      topics.set(name, topic);
    }
    topic.partitions.push({
      partitionIndex: partition,
      partitionSize: sizeBytes,
      offsetLag,
      isFutureKey: isFuture,
      remoteSizeBytes,
      uploadLagBytes,
      uploadLagMs,
      remoteError,
      isUploading: extensions.isUploading ?? false,
      missingOffsets: extensions.missingOffsets ?? -1,
      damageState: extensions.damageState ?? null,
      damagedFrom: extensions.damagedFrom ?? -1,
      damagedTo: extensions.damagedTo ?? -1,
    });
  }
  return [...topics.values()];
}
