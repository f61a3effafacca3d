/**
 * AlterConfigs (33), versions 0–2: resets all keys that are not in the request. IncrementalAlterConfigs (44), versions 0–1: sets,
 * deletes, appends and subtracts (KIP-339). Both for topics, brokers, groups and client metrics.
 */
import {
  alterConfigsInSteps as decideAll,
  type AlteredResource,
  incrementalAlterConfigsInSteps as decideSome,
  type ResourceAuthorizer,
  withGroupConfigLimit,
} from "@moldau/control";
import {
  readAlterConfigsRequest,
  readIncrementalAlterConfigsRequest,
  writeAlterConfigsResponse,
  writeIncrementalAlterConfigsResponse,
} from "@moldau/protocol";
import { type Access, AclOperation, aclResourceOfConfig, denialFor, type Requester } from "@moldau/security";
import { ConfigResourceType } from "@moldau/metadata";
import { controllerApi } from "./controller-api";
import { RequestPolicies } from "./topic-policies";

const refuse = (errorCode: AlteredResource["errorCode"], errorMessage: AlteredResource["errorMessage"]) => ({
  responses: [{ resourceType: 0, resourceName: "", errorCode, errorMessage }],
});

/** Requires AlterConfigs on the topic or group itself, and on the cluster for all other resources. */
function resourceAuthorizer(access: Access, client: Requester): ResourceAuthorizer {
  return ({ resourceType, resourceName }) => {
    const { type, name } = aclResourceOfConfig(resourceType, resourceName);
    return access.allows(client, AclOperation.ALTER_CONFIGS, type, name) ? undefined : denialFor[type];
  };
}

/** Returns the name under which policy warnings are kept: the topic, or "" for the defaults of all brokers. */
function subjectOf({ resourceType, resourceName }: AlteredResource): string | undefined {
  const isDefault = resourceType === ConfigResourceType.BROKER && resourceName === "";
  return isDefault || resourceType === ConfigResourceType.TOPIC ? resourceName : undefined;
}

export const alterConfigs = controllerApi({
  read: readAlterConfigsRequest,
  write: writeAlterConfigsResponse,
  async answer(request, context, _version, client) {
    const { queue, settings, access } = context;
    const policies = new RequestPolicies(context, client, request);
    const refusalOf = resourceAuthorizer(access, client);
    const { reply, offset } = await queue.decide((image) =>
      decideAll(image, settings, request, withGroupConfigLimit(image, client.tenant, refusalOf), policies.of(image)),
    );
    return { response: { responses: policies.withWarnings(reply, subjectOf) }, offset };
  },
  refuse,
});

export const incrementalAlterConfigs = controllerApi({
  read: readIncrementalAlterConfigsRequest,
  write: writeIncrementalAlterConfigsResponse,
  async answer(request, context, _version, client) {
    const { queue, settings, access } = context;
    const policies = new RequestPolicies(context, client, request);
    const refusalOf = resourceAuthorizer(access, client);
    const { reply, offset } = await queue.decide((image) =>
      decideSome(image, settings, request, withGroupConfigLimit(image, client.tenant, refusalOf), policies.of(image)),
    );
    return { response: { responses: policies.withWarnings(reply, subjectOf) }, offset };
  },
  refuse,
});
