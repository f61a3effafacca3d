/**
 * AlterPartitionReassignments, versions 0–1: changes the replicas of partitions, or cancels such a change (KIP-455, KIP-860).
 * With Moldau's tag, it decommissions a broker instead.
 */
import { alterPartitionReassignmentsInSteps as decideReassignments, noError } from "@moldau/control";
import { partitionKey } from "@moldau/metadata";
import {
  readAlterPartitionReassignmentsRequest,
  receiveCall,
  responseTag,
  writeAlterPartitionReassignmentsResponse,
} from "@moldau/protocol";
import { aclCheck, AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";
import { RequestPolicies } from "./topic-policies";

export const alterPartitionReassignments = controllerApi({
  read: readAlterPartitionReassignmentsRequest,
  write: writeAlterPartitionReassignmentsResponse,
  needs: AclOperation.ALTER,
  async answer(request, context, _version, client) {
    const { queue, settings, balancer, access } = context;
    const active = balancer.active();
    const decommission = receiveCall("decommission", request.unknownTags, aclCheck(access, client));
    if (decommission?.error) return { response: decommission.error, offset: undefined };
    if (decommission !== undefined) {
      const { reply, offset } = await active.decommission(decommission.request);
      return {
        response: "errorCode" in reply ? reply : { unknownTags: [responseTag("decommission", reply)], ...noError },
        offset,
      };
    }
    const policies = new RequestPolicies(context, client, request);
    const { reply, offset } = await queue.decide(function* (image) {
      const decision = yield* decideReassignments(image, settings, request, policies.of(image));
      for (const { name, value } of decision.records) {
        yield;
        if (name !== "PartitionChangeRecord") continue;
        active.noteOperatorMove(partitionKey({ topicId: value.topicId, partition: value.partitionId }));
      }
      return decision;
    });
    const { allowReplicationFactorChange } = request;
    // A topic has no error code of its own here. Its warnings are those of the partitions that were accepted.
    const topics = reply.responses.map((topic) => ({ ...topic, ...noError }));
    const responses = policies.withWarnings(topics, ({ name }) => name);
    return { response: { ...reply, responses, allowReplicationFactorChange }, offset };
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
