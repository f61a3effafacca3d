/**
 * CreatePartitions, versions 0–3: adds partitions to topics, with manual or automatic assignments (KIP-195).
 * Quota: KIP-599, an error from version 3 on. With Moldau's tag, it manages topic policies instead.
 */
import { createPartitionsInSteps as decidePartitions } from "@moldau/control";
import { readCreatePartitionsRequest, receiveCall, responseTag, writeCreatePartitionsResponse } from "@moldau/protocol";
import { aclCheck } from "@moldau/security";
import { controllerApi, topicRights } from "./controller-api";
import { handlePolicyRequest, RequestPolicies } from "./topic-policies";

const strictSince = 3;

export const createPartitions = controllerApi({
  read: readCreatePartitionsRequest,
  write: writeCreatePartitionsResponse,
  async answer(request, context, version, client) {
    const call = receiveCall("policies", request.unknownTags, aclCheck(context.access, client));
    if (call !== undefined) {
      const { result, offset } = call.error
        ? { result: call.error, offset: undefined }
        : await handlePolicyRequest(call.request, context, client);
      const response =
        "errorCode" in result
          ? { results: [{ name: "", ...result }] }
          : { unknownTags: [responseTag("policies", result)] };
      return { response, offset };
    }
    const { queue, random, mutations } = context;
    const policies = new RequestPolicies(context, client, request);
    const quota = mutations.of(client, { version, strictSince });
    const { reply, offset } = await queue.decide((image) =>
      decidePartitions(image, request, random, quota.admit, topicRights(context, client), policies.of(image)),
    );
    const results = policies.withWarnings(reply, ({ name }) => name);
    return { response: { throttleTimeMs: quota.throttleTimeMs(), results }, offset };
  },
  refuse: (errorCode, errorMessage) => ({ results: [{ name: "", errorCode, errorMessage }] }),
});
