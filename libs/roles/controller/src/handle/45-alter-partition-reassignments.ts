/**
 * AlterPartitionReassignments, versions 0–1: changes the replicas of partitions, or cancels such a change (KIP-455, KIP-860).
 * With Moldau's tag, it decommissions a broker instead.
 */
import { KafkaError } from "@moldau/base";
import { alterPartitionReassignmentsInSteps as decideReassignments, apiError, noError } from "@moldau/control";
import { partitionKey } from "@moldau/metadata";
import {
  DECOMMISSION_TAG,
  jsonTag,
  readDecommissionTag,
  readAlterPartitionReassignmentsRequest,
  writeAlterPartitionReassignmentsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";

export const alterPartitionReassignments = controllerApi({
  read: readAlterPartitionReassignmentsRequest,
  write: writeAlterPartitionReassignmentsResponse,
  needs: AclOperation.ALTER,
  async answer(request, { queue, settings, balancer }) {
    const active = balancer.active();
    const decommission = readDecommissionTag(request.unknownTags);
    if (decommission === null) {
      const message = "A decommission needs a broker id from 0 to 2147483647, and the action start, check or cancel.";
      return { response: apiError(KafkaError.INVALID_REQUEST, message), offset: undefined };
    }
    if (decommission !== undefined) {
      const { reply, offset } = await active.decommission(decommission);
      return {
        response: "errorCode" in reply ? reply : { unknownTags: [jsonTag(DECOMMISSION_TAG, reply)], ...noError },
        offset,
      };
    }
    const { reply, offset } = await queue.decide(function* (image) {
      const decision = yield* decideReassignments(image, settings, request);
      for (const { name, value } of decision.records) {
        yield;
        if (name !== "PartitionChangeRecord") continue;
        active.noteOperatorMove(partitionKey({ topicId: value.topicId, partition: value.partitionId }));
      }
      return decision;
    });
    const { allowReplicationFactorChange } = request;
    return { response: { ...reply, allowReplicationFactorChange }, offset };
  },
  refuse: (errorCode, errorMessage, request) => ({
    errorCode,
    errorMessage,
    responses: (request?.topics ?? []).map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage })),
    })),
  }),
});
