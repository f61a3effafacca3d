/**
 * ListPartitionReassignments, version 0: the current reassignments (KIP-455). With Moldau's tags, the status of the balancer
 * or a comparison of replicas.
 */
import { listPartitionReassignmentsInSteps as ongoingReassignments, noError } from "@moldau/control";
import {
  readListPartitionReassignmentsRequest,
  receiveCall,
  responseTag,
  writeListPartitionReassignmentsResponse,
} from "@moldau/protocol";
import { aclCheck, AclOperation } from "@moldau/security";
import { describeReplicas } from "../replicas/describe-replicas";
import { controllerApi } from "./controller-api";

export const listPartitionReassignments = controllerApi({
  read: readListPartitionReassignmentsRequest,
  write: writeListPartitionReassignmentsResponse,
  needs: AclOperation.DESCRIBE,
  async answer(request, context, _version, client) {
    const { queue, balancer } = context;
    const hasAcl = aclCheck(context.access, client);
    const compared = receiveCall("compareReplicas", request.unknownTags, hasAcl);
    const status = receiveCall("balancerStatus", request.unknownTags, hasAcl);
    const error = compared?.error ?? status?.error;
    if (error) return { response: { topics: [], ...error }, offset: undefined };
    if (compared?.request) {
      const unknownTags = [responseTag("compareReplicas", await describeReplicas(context, compared.request))];
      return { response: { topics: [], unknownTags, ...noError }, offset: undefined };
    }
    if (status?.request) {
      const unknownTags = [responseTag("balancerStatus", await balancer.active().describe())];
      return { response: { topics: [], unknownTags, ...noError }, offset: undefined };
    }
    const { reply, offset } = await queue.decide(function* (image) {
      return { records: [], reply: yield* ongoingReassignments(image, request) };
    });
    return { response: { ...noError, topics: reply }, offset };
  },
  refuse: (errorCode, errorMessage) => ({ errorCode, errorMessage, topics: [] }),
});
