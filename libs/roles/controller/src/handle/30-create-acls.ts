/**
 * CreateAcls, versions 0–3: each ACL has its own result. Without an authorizer there are no ACLs, and all are rejected.
 */
import { KafkaError } from "@moldau/base";
import { createAclsInSteps as decideAcls } from "@moldau/control";
import { readCreateAclsRequest, writeCreateAclsResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { controllerApi } from "./controller-api";

export const createAcls = controllerApi({
  read: readCreateAclsRequest,
  write: writeCreateAclsResponse,
  needs: AclOperation.ALTER,
  async answer({ creations }, { access, queue, newUuid }, _version, { tenant }) {
    if (!access.isOn) return { response: { results: creations.map(() => noAuthorizer) }, offset: undefined };
    const acls = creations.map(({ resourcePatternType, ...acl }) => ({ patternType: resourcePatternType, ...acl }));
    const { reply, offset } = await queue.decide((image) => decideAcls(image, acls, newUuid, tenant));
    return { response: { results: reply }, offset };
  },
  refuse: (errorCode, errorMessage, request) => ({
    results: (request?.creations ?? [undefined]).map(() => ({ errorCode, errorMessage })),
  }),
});

export const noAuthorizer = { errorCode: KafkaError.SECURITY_DISABLED, errorMessage: "No Authorizer is configured." };
