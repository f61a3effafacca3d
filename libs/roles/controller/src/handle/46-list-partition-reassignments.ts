/**
 * ListPartitionReassignments, version 0: the current reassignments (KIP-455). With Moldau's tag, the status of the balancer.
 */
import { listPartitionReassignmentsInSteps as ongoingReassignments, noError } from "@moldau/control";
import {
  BALANCER_STATUS_TAG,
  jsonTag,
  readJsonTag,
  readListPartitionReassignmentsRequest,
  writeListPartitionReassignmentsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";

export const listPartitionReassignments = controllerApi({
  read: readListPartitionReassignmentsRequest,
  write: writeListPartitionReassignmentsResponse,
  needs: AclOperation.DESCRIBE,
  async answer(request, { queue, balancer }) {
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
