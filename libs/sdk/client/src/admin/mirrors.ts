import { KafkaError } from "@moldau/base";
import type { MirrorRequest, MirrorResponse } from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import { calls } from "../calls";
import { check, KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";

/** Sends a mirror request. Every action can be repeated, so retries are safe. */
export function mirror(cluster: Cluster, request: MirrorRequest): Promise<MirrorResponse> {
  return cluster.retry(async () => {
    const response = await cluster.callAny(calls.describeCluster, { unknownTags: [callTag("mirror", request)] });
    check(request.name === undefined ? "mirrors" : `mirror ${request.name}`, response.errorCode, response.errorMessage);
    const result = readResponseTag("mirror", response.unknownTags);
    if (result) return result;
    const message = "this cluster is Apache Kafka, which can only be a mirror's source";
    throw new KafkaClientError(message, KafkaError.UNSUPPORTED_VERSION);
  });
}
