/** The audit log's entries for destructive and privileged requests that do not reach the controller, which writes its own. */
import { KafkaError } from "@moldau/base";
import { auditedNames, type AuditEvent, type AuditLog } from "@moldau/host";
import { ConfigResourceType } from "@moldau/metadata";
import {
  ApiKey,
  apis,
  chunksOf,
  readAlterReplicaLogDirsResponse,
  readAlterShareGroupOffsetsRequest,
  readAlterShareGroupOffsetsResponse,
  readDeleteGroupsResponse,
  readDeleteRecordsResponse,
  readDeleteShareGroupOffsetsRequest,
  readDeleteShareGroupOffsetsResponse,
  readDeleteShareGroupStateRequest,
  readDeleteShareGroupStateResponse,
  readDescribeDelegationTokenResponse,
  Reader,
  readIncrementalAlterConfigsRequest,
  readIncrementalAlterConfigsResponse,
  readInitializeShareGroupStateRequest,
  readInitializeShareGroupStateResponse,
  readLeaveGroupRequest,
  readLeaveGroupResponse,
  readOffsetCommitRequest,
  readOffsetCommitResponse,
  readOffsetDeleteRequest,
  readOffsetDeleteResponse,
  readResponseHeader,
  readWriteShareGroupStateRequest,
  readWriteShareGroupStateResponse,
  readWriteTxnMarkersResponse,
  readResponseTag,
  receiveCall,
} from "@moldau/protocol";
import { NODE_PRINCIPAL } from "@moldau/security";
import { CountedLog } from "../counted-log";
import { type ResponseFrame, type Call, decode } from "./call";

type Decode = <T>(read: (reader: Reader, version: number) => T) => T;
/** What a request has changed or read; nothing if it has failed or is routine. */
type Describe = (exchange: { request: Decode; response: Decode }) => string[];

/** Senders of offsets that are counted separately. */
const COMMITTERS_MAX = 1_000;

const succeeded = <T extends { errorCode: number }>(results: readonly T[]): T[] =>
  results.filter(({ errorCode }) => errorCode === KafkaError.NONE);

function partitionsOf(topic: string, partitions: readonly { partitionIndex: number; errorCode: number }[]): string[] {
  return succeeded(partitions).map(({ partitionIndex }) => `${topic}-${partitionIndex}`);
}

/** Nodes change share state without a gateway, so a request for it that arrives here is an administrator's. */
function shareStateChange(
  readRequest: (reader: Reader, version: number) => { groupId: string },
  readResponse: (
    reader: Reader,
    version: number,
  ) => { results: readonly { topicId: string; partitions: readonly { partition: number; errorCode: number }[] }[] },
): Describe {
  return ({ request, response }) => {
    const { groupId } = request(readRequest);
    return response(readResponse).results.flatMap(({ topicId, partitions }) =>
      succeeded(partitions).map(({ partition }) => `group ${groupId} ${topicId}-${partition}`),
    );
  };
}

/** The audited APIs. Each function returns the names of what a request has successfully changed or read. */
export const describers: ReadonlyMap<number, Describe> = new Map<number, Describe>([
  [
    ApiKey.OffsetCommit,
    ({ request, response }) => {
      // An administrator who resets offsets is not a member of the group.
      const { groupId, memberId } = request(readOffsetCommitRequest);
      if (memberId !== "") return [];
      return response(readOffsetCommitResponse)
        .topics.flatMap(({ name, topicId, partitions }) => partitionsOf(name || topicId, partitions))
        .map((partition) => `group ${groupId} ${partition}`);
    },
  ],
  [
    ApiKey.LeaveGroup,
    ({ request, response }) => {
      // An administrator names static members without their ids, or gives a reason that says so (KIP-345, KIP-800).
      const { groupId, members } = request(readLeaveGroupRequest);
      if (!members.some(({ memberId, reason }) => memberId === "" || reason?.includes("admin"))) return [];
      return succeeded(response(readLeaveGroupResponse).members).map(
        ({ memberId, groupInstanceId }) => `group ${groupId} member ${groupInstanceId ?? memberId}`,
      );
    },
  ],
  [
    ApiKey.DeleteRecords,
    ({ response }) =>
      response(readDeleteRecordsResponse).topics.flatMap(({ name, partitions }) =>
        succeeded(partitions).map((each) => `${name}-${each.partitionIndex} before offset ${each.lowWatermark}`),
      ),
  ],
  [
    ApiKey.WriteTxnMarkers,
    ({ response }) =>
      response(readWriteTxnMarkersResponse).markers.flatMap(({ producerId, topics }) =>
        topics
          .flatMap(({ name, partitions }) => partitionsOf(name, partitions))
          .map((partition) => `producer ${producerId} ${partition}`),
      ),
  ],
  [
    ApiKey.AlterReplicaLogDirs,
    ({ response }) =>
      response(readAlterReplicaLogDirsResponse).results.flatMap((each) =>
        partitionsOf(each.topicName, each.partitions),
      ),
  ],
  [
    // The response contains the tokens' passwords.
    ApiKey.DescribeDelegationToken,
    ({ response }) =>
      response(readDescribeDelegationTokenResponse).tokens.map(
        ({ tokenId, principalType, principalName }) => `token ${tokenId} of ${principalType}:${principalName}`,
      ),
  ],
  [
    ApiKey.DeleteGroups,
    ({ response }) => succeeded(response(readDeleteGroupsResponse).results).map(({ groupId }) => groupId),
  ],
  [
    ApiKey.IncrementalAlterConfigs,
    ({ request, response }) =>
      request(readIncrementalAlterConfigsRequest).validateOnly
        ? []
        : succeeded(response(readIncrementalAlterConfigsResponse).responses)
            .filter(({ resourceType }) => resourceType === ConfigResourceType.BROKER_LOGGER)
            .map(({ resourceName }) => `BrokerLogger ${resourceName}`),
  ],
  [
    ApiKey.OffsetDelete,
    ({ request, response }) => {
      const { groupId } = request(readOffsetDeleteRequest);
      return response(readOffsetDeleteResponse)
        .topics.flatMap(({ name, partitions }) => partitionsOf(name, partitions))
        .map((partition) => `group ${groupId} ${partition}`);
    },
  ],
  [
    ApiKey.AlterShareGroupOffsets,
    ({ request, response }) => {
      const { groupId, unknownTags } = request(readAlterShareGroupOffsetsRequest);
      const result = response(readAlterShareGroupOffsetsResponse);
      const job = receiveCall("changeJob", unknownTags)?.request;
      if (job && readResponseTag("changeJob", result.unknownTags) === "done")
        return [
          `group ${groupId} ${job.action} job ${job.offset} of topic id ${job.topicId} partition ${job.partition}`,
        ];
      return result.responses
        .flatMap(({ topicName, partitions }) => partitionsOf(topicName, partitions))
        .map((partition) => `group ${groupId} ${partition}`);
    },
  ],
  [
    ApiKey.DeleteShareGroupOffsets,
    ({ request, response }) => {
      const { groupId } = request(readDeleteShareGroupOffsetsRequest);
      const { responses } = response(readDeleteShareGroupOffsetsResponse);
      return succeeded(responses).map(({ topicName }) => `group ${groupId} ${topicName}`);
    },
  ],
  [
    ApiKey.InitializeShareGroupState,
    shareStateChange(readInitializeShareGroupStateRequest, readInitializeShareGroupStateResponse),
  ],
  [ApiKey.WriteShareGroupState, shareStateChange(readWriteShareGroupStateRequest, readWriteShareGroupStateResponse)],
  [ApiKey.DeleteShareGroupState, shareStateChange(readDeleteShareGroupStateRequest, readDeleteShareGroupStateResponse)],
]);

export class CallAudit {
  /** Consumers that assign their partitions themselves commit like administrators, and may do so for each record. */
  private readonly commits: CountedLog;

  constructor(private readonly audit: AuditLog) {
    const write = (event: object): void => audit.write(event as AuditEvent);
    this.commits = new CountedLog({ debug: write, warn: write, error: write }, COMMITTERS_MAX);
  }

  /** Writes an audit entry for a completed request, if its API is audited and it has had an effect. */
  record(call: Call, answer: ResponseFrame): void {
    const { apiKey, version, requester } = call;
    const describe = describers.get(apiKey);
    // A mirror copies offsets continuously.
    if (describe === undefined || answer === null || requester.principal === NODE_PRINCIPAL) return;
    const names = describe({
      request: (read) => decode(call, read),
      response(read) {
        const reader = new Reader(Buffer.concat(chunksOf(answer)));
        readResponseHeader(reader, apiKey, version);
        return read(reader, version);
      },
    });
    if (names.length === 0) return;
    const { principal, host } = requester;
    const event: AuditEvent = {
      event: apiKey === ApiKey.DescribeDelegationToken ? "read" : "change",
      principal,
      host,
      clientId: call.clientId ?? "",
      api: apis.get(apiKey)!.name,
      ...auditedNames(names),
    };
    if (apiKey !== ApiKey.OffsetCommit) this.audit.write(event);
    else this.commits.write("warn", `${principal} ${host} ${call.clientId} ${names[0]}`, event, "");
  }

  stop(): void {
    this.commits.stop();
  }
}
