/**
 * ApiVersions, versions 0–5: the APIs that this gateway serves, and the finalized features. The response header is always v0. An
 * unknown version gets a v0 response with UNSUPPORTED_VERSION and the range that is served. From v3 the request names the client
 * software, which must be well formed. Before v4, features whose minimum level is 0 are left out. From v5 a client may name the
 * cluster and the node that it expects, and must bootstrap again if it has reached others. KIPs: 35, 511, 584, 1022, 1242.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { clusterFeatures, type MetadataImage } from "@moldau/metadata";
import {
  ApiKey,
  type ApiVersionsRequest,
  readApiVersionsRequest,
  Writer,
  writeApiVersionsResponse,
  writeResponseHeader,
} from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, decode, relay, type Request } from "../requests/call";
import type { Gateway } from "../gateway";

const FIRST_VERSION_WITH_SOFTWARE = 3;
const featuresWithZeroMinimumFrom = 4;
const SOFTWARE_PATTERN = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

/** The part of a call that the response depends on. It has no identity, because clients send ApiVersions before they authenticate. */
export type VersionsCall = Request & Pick<Call, "client" | "targetNode">;

/** The kind of node that a listener serves (KIP-919). */
export type Endpoint = "brokers" | "controllers";

export interface AdvertisedApi {
  apiKey: number;
  minVersion: number;
  maxVersion: number;
}

export function apiVersions(
  call: VersionsCall,
  gateway: Gateway,
  advertised: () => AdvertisedApi[],
  endpoint: Endpoint = "brokers",
): ResponseFrame {
  const request = decode(call, readApiVersionsRequest);
  if (
    call.version >= FIRST_VERSION_WITH_SOFTWARE &&
    !(SOFTWARE_PATTERN.test(request.clientSoftwareName) && SOFTWARE_PATTERN.test(request.clientSoftwareVersion))
  ) {
    return encodeResponse(call, writeApiVersionsResponse, { errorCode: KafkaError.INVALID_REQUEST });
  }
  const errorCode = checkExpectedNode(request, call, gateway, endpoint);
  if (errorCode !== KafkaError.NONE) return encodeResponse(call, writeApiVersionsResponse, { errorCode });
  if (call.version >= FIRST_VERSION_WITH_SOFTWARE) {
    call.client.softwareName = request.clientSoftwareName;
    call.client.softwareVersion = request.clientSoftwareVersion;
  }
  const terms = { endpoint, version: call.version, isOwnClient: request.clientSoftwareName === "moldau-client" };
  return relay(call, encodedResponse(terms, gateway, advertised));
}

/**
 * A gateway compares with the node that the port or host name stands for. A bootstrap address and a listener of
 * controllers serve any node, so only the cluster id is compared there.
 */
function checkExpectedNode(
  { clusterId, nodeId }: ApiVersionsRequest,
  call: VersionsCall,
  gateway: Gateway,
  endpoint: Endpoint,
): KafkaErrorCode {
  if (clusterId === null && nodeId === -1) return KafkaError.NONE;
  if (clusterId === null || nodeId === -1) return KafkaError.INVALID_REQUEST;
  const addressed = endpoint === "brokers" ? gateway.addressedNode(call) : undefined;
  // A listener of controllers is open before the metadata is loaded, so the cluster id may still be unknown.
  const isRightCluster = gateway.image.clusterId === "" || gateway.image.clusterId === clusterId;
  const isRightNode = addressed === undefined || addressed === nodeId;
  return isRightCluster && isRightNode ? KafkaError.NONE : KafkaError.REBOOTSTRAP_REQUIRED;
}

/**
 * Encoded responses by endpoint and version, for the newest image. They are cached, because every connection begins with this
 * request.
 */
const encodedResponses = new WeakMap<Gateway, { image: MetadataImage; encoded: Map<string, Uint8Array> }>();

function encodedResponse(
  { endpoint, version, isOwnClient }: { endpoint: Endpoint; version: number; isOwnClient: boolean },
  gateway: Gateway,
  advertised: () => AdvertisedApi[],
): Uint8Array {
  const { image } = gateway;
  const key = `${endpoint} ${version} ${isOwnClient}`;
  let known = encodedResponses.get(gateway);
  if (known?.image !== image) {
    known = { image, encoded: new Map() };
    encodedResponses.set(gateway, known);
  }
  let body = known.encoded.get(key);
  if (body === undefined) {
    const writer = new Writer();
    const message = {
      errorCode: 0,
      apiKeys: advertised(),
      throttleTimeMs: 0,
      // Only Moldau's own client gets this tagged field, because some clients cannot skip unknown ones.
      delaysJobs: isOwnClient,
      supportedFeatures: [...clusterFeatures]
        .filter(([, { min }]) => min > 0 || version >= featuresWithZeroMinimumFrom)
        .map(([name, { min, max }]) => ({ name, minVersion: min, maxVersion: max })),
      finalizedFeaturesEpoch: image.offset,
      finalizedFeatures: [...image.features].map(([name, level]) => ({
        name,
        maxVersionLevel: level,
        minVersionLevel: level,
      })),
    };
    writeApiVersionsResponse(writer, message, version);
    body = writer.toBytes();
    known.encoded.set(key, body);
  }
  return body;
}

/** The response to an unknown version: the client picks a version from it and asks again. */
export function unsupportedApiVersions(correlationId: number, served: { min: number; max: number }): Uint8Array[] {
  const writer = new Writer();
  writeResponseHeader(writer, ApiKey.ApiVersions, 0, { correlationId });
  const apiKeys = [{ apiKey: ApiKey.ApiVersions, minVersion: served.min, maxVersion: served.max }];
  writeApiVersionsResponse(writer, { errorCode: KafkaError.UNSUPPORTED_VERSION, apiKeys }, 0);
  return writer.chunks();
}
