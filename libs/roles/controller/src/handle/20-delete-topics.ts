/**
 * DeleteTopics, versions 0–6: by name, from version 6 on by id as well (KIP-516). Quota: KIP-599, an error from version 5 on.
 */
import { ZERO_UUID } from "@moldau/base";
import { deleteTopicsInSteps as decideTopics, retainDeletedTopics } from "@moldau/control";
import { readDeleteTopicsRequest, writeDeleteTopicsResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { controllerApi, topicRights } from "./controller-api";

const strictSince = 5;

export const deleteTopics = controllerApi({
  read: readDeleteTopicsRequest,
  write: writeDeleteTopicsResponse,
  async answer(request, context, version, client) {
    const { queue, settings, mutations } = context;
    const quota = mutations.of(client, { version, strictSince });
    // The cluster has no operation Delete, so only an ACL for all operations gives this permission.
    const mayUse = topicRights(context, client, AclOperation.DELETE);
    const { reply, offset } = await queue.decide(function* (image) {
      const { records, reply } = yield* decideTopics(image, settings, request, quota.admit, mayUse);
      const retained = retainDeletedTopics(image, records, { settings, nowMs: context.clock.nowMs() });
      return { records: [...retained, ...records], reply };
    });
    return { response: { throttleTimeMs: quota.throttleTimeMs(), responses: reply }, offset };
  },
  refuse: (errorCode, errorMessage) => ({
    responses: [{ name: "", topicId: ZERO_UUID, errorCode, errorMessage }],
  }),
});
