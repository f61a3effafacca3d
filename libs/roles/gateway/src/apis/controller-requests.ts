/**
 * Requests that change metadata: CreateTopics (19), DeleteTopics (20), CreatePartitions (37), ElectLeaders
 * (43), AlterPartitionReassignments (45), ListPartitionReassignments (46), AlterClientQuotas (49), DescribeQuorum (55),
 * UpdateFeatures (57), UnregisterBroker (64), AddRaftVoter (80), RemoveRaftVoter (81),
 * UnregisterController (94). The active controller responds in the
 * client's version. The gateway then waits until its own image contains the change, so that the client's next request sees it.
 * UpdateRaftVoter (82) is not served: in Kafka only controllers send it to each other.
 */
import type { KafkaErrorCode } from "@moldau/base";
import {
  readAddRaftVoterRequest,
  readAlterClientQuotasRequest,
  readAlterPartitionReassignmentsRequest,
  readCreatePartitionsRequest,
  readCreateTopicsRequest,
  readDeleteTopicsRequest,
  readElectLeadersRequest,
  readListPartitionReassignmentsRequest,
  readDescribeQuorumRequest,
  readRemoveRaftVoterRequest,
  readUnregisterBrokerRequest,
  readUnregisterControllerRequest,
  readUpdateFeaturesRequest,
  writeAddRaftVoterResponse,
  writeAlterClientQuotasResponse,
  writeAlterPartitionReassignmentsResponse,
  writeCreatePartitionsResponse,
  writeCreateTopicsResponse,
  writeDeleteTopicsResponse,
  writeDescribeQuorumResponse,
  writeElectLeadersResponse,
  writeListPartitionReassignmentsResponse,
  writeRemoveRaftVoterResponse,
  writeUnregisterBrokerResponse,
  writeUnregisterControllerResponse,
  writeUpdateFeaturesResponse,
} from "@moldau/protocol";
import { createTopicsInCutover } from "../mirrors/create-topics";
import { type ResponseFrame, encodeResponse, type Call, decode, relay } from "../requests/call";
import { askController, changeRecoveryMs } from "../routing/forward";
import type { Gateway, Handler } from "../gateway";

/** The timeout for requests that do not name a timeout. Unit: ms. */
export const defaultTimeoutMs = 30_000;
export const errorMessage = "the active controller cannot be reached; try again";

/** Forwards the request to the active controller, and relays its response. `refuse` creates the response if it cannot be reached. */
export async function toController(
  call: Call,
  gateway: Gateway,
  timeoutMs: number,
  refuse: (error: KafkaErrorCode) => Uint8Array[],
): Promise<ResponseFrame> {
  const reply = await askController(call, gateway, { timeoutMs, recoveryMs: changeRecoveryMs });
  return reply.error === undefined ? relay(call, reply.body) : refuse(reply.error);
}

export const createTopics: Handler = (call, gateway) => {
  const request = decode(call, readCreateTopicsRequest);
  if (gateway.mirrors.areForwarding && !request.validateOnly)
    return createTopicsInCutover(call, gateway, request).then((response) =>
      encodeResponse(call, writeCreateTopicsResponse, response),
    );
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeCreateTopicsResponse, {
      topics: request.topics.map(({ name }) => ({ name, errorCode, errorMessage })),
    }),
  );
};

export const deleteTopics: Handler = (call, gateway) => {
  const request = decode(call, readDeleteTopicsRequest);
  const named = [
    ...request.topicNames.map((name) => ({ name, topicId: undefined })),
    ...request.topics.map(({ name, topicId }) => ({ name, topicId })),
  ];
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeDeleteTopicsResponse, {
      responses: named.map((topic) => ({ ...topic, errorCode, errorMessage })),
    }),
  );
};

export const createPartitions: Handler = (call, gateway) => {
  const request = decode(call, readCreatePartitionsRequest);
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeCreatePartitionsResponse, {
      results: request.topics.map(({ name }) => ({ name, errorCode, errorMessage })),
    }),
  );
};

export const electLeaders: Handler = (call, gateway) => {
  const request = decode(call, readElectLeadersRequest);
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeElectLeadersResponse, {
      errorCode,
      replicaElectionResults: (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
      })),
    }),
  );
};

export const alterPartitionReassignments: Handler = (call, gateway) => {
  const request = decode(call, readAlterPartitionReassignmentsRequest);
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeAlterPartitionReassignmentsResponse, { errorCode, errorMessage }),
  );
};

export const listPartitionReassignments: Handler = (call, gateway) => {
  const request = decode(call, readListPartitionReassignmentsRequest);
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeListPartitionReassignmentsResponse, { errorCode, errorMessage }),
  );
};

export const alterClientQuotas: Handler = (call, gateway) => {
  const request = decode(call, readAlterClientQuotasRequest);
  return toController(call, gateway, defaultTimeoutMs, (errorCode) =>
    encodeResponse(call, writeAlterClientQuotasResponse, {
      entries: request.entries.map(({ entity }) => ({ entity, errorCode, errorMessage })),
    }),
  );
};

export const addRaftVoter: Handler = (call, gateway) => {
  const request = decode(call, readAddRaftVoterRequest);
  // The controller waits for the new voter to catch up, and then for the commit.
  return toController(call, gateway, 2 * request.timeoutMs + defaultTimeoutMs, (errorCode) =>
    encodeResponse(call, writeAddRaftVoterResponse, { errorCode, errorMessage }),
  );
};

export const removeRaftVoter: Handler = (call, gateway) => {
  decode(call, readRemoveRaftVoterRequest);
  return toController(call, gateway, defaultTimeoutMs, (errorCode) =>
    encodeResponse(call, writeRemoveRaftVoterResponse, { errorCode, errorMessage }),
  );
};

export const describeQuorum: Handler = (call, gateway) => {
  decode(call, readDescribeQuorumRequest);
  return toController(call, gateway, defaultTimeoutMs, (errorCode) =>
    encodeResponse(call, writeDescribeQuorumResponse, { errorCode }),
  );
};

export const updateFeatures: Handler = (call, gateway) => {
  const request = decode(call, readUpdateFeaturesRequest);
  return toController(call, gateway, request.timeoutMs, (errorCode) =>
    encodeResponse(call, writeUpdateFeaturesResponse, { errorCode, errorMessage }),
  );
};

export const unregisterBroker: Handler = (call, gateway) => {
  decode(call, readUnregisterBrokerRequest);
  return toController(call, gateway, defaultTimeoutMs, (errorCode) =>
    encodeResponse(call, writeUnregisterBrokerResponse, { errorCode, errorMessage }),
  );
};

export const unregisterController: Handler = (call, gateway) => {
  decode(call, readUnregisterControllerRequest);
  return toController(call, gateway, defaultTimeoutMs, (errorCode) =>
    encodeResponse(call, writeUnregisterControllerResponse, { errorCode, errorMessage }),
  );
};
