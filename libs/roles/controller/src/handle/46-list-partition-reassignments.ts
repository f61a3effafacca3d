/**
 * ListPartitionReassignments, version 0: the current reassignments (KIP-455). With Moldau's tags, the status of the balancer
 * or a comparison of replicas.
 */
import { KafkaError } from "@moldau/base";
import { apiError, listPartitionReassignmentsInSteps as ongoingReassignments, noError } from "@moldau/control";
import {
  BALANCER_STATUS_TAG,
  COMPARE_REPLICAS_TAG,
  jsonTag,
  readCompareReplicasTag,
  readJsonTag,
  readListPartitionReassignmentsRequest,
  writeListPartitionReassignmentsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { describeReplicas } from "../replicas/describe-replicas";
import { controllerApi } from "./controller-api";

export const listPartitionReassignments = controllerApi({
  read: readListPartitionReassignmentsRequest,
  write: writeListPartitionReassignmentsResponse,
  needs: AclOperation.DESCRIBE,
  async answer(request, context) {
    const { queue, balancer } = context;
    const compared = readCompareReplicasTag(request.unknownTags);
    if (compared === null) {
      const error = apiError(KafkaError.INVALID_REQUEST, "The list of topics to compare is invalid or too long.");
      return { response: { topics: [], ...error }, offset: undefined };
    }
    if (compared !== undefined) {
      const unknownTags = [jsonTag(COMPARE_REPLICAS_TAG, await describeReplicas(context, compared))];
      return { response: { topics: [], unknownTags, ...noError }, offset: undefined };
    }
    if (readJsonTag(request.unknownTags, BALANCER_STATUS_TAG, "true".length) === true) {
      const unknownTags = [jsonTag(BALANCER_STATUS_TAG, await balancer.active().describe())];
      return { response: { topics: [], unknownTags, ...noError }, offset: undefined };
    }
    const { reply, offset } = await queue.decide(function* (image) {
      return { records: [], reply: yield* ongoingReassignments(image, request) };
    });
    return { response: { ...noError, topics: reply }, offset };
  },
  refuse: (errorCode, errorMessage) => ({ errorCode, errorMessage, topics: [] }),
});
