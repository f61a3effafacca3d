import { KafkaError } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { auditedNames, type AuditLog } from "@moldau/host";
import { ConfigResourceType, type DelegationTokenImage } from "@moldau/metadata";
import {
  type AlterClientQuotasResponse,
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse,
  type AlterUserScramCredentialsResponse,
  ApiKey,
  apis,
  type CreateAclsRequest,
  type CreateAclsResponse,
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
  type CreateTopicsResponse,
  type DeleteAclsResponse,
  type DeleteTopicsResponse,
  type Draft,
  type ElectLeadersResponse,
  type IncrementalAlterConfigsResponse,
  readResponseTag,
  receiveCall,
  type UnregisterBrokerRequest,
  type UnregisterControllerRequest,
  type UpdateFeaturesRequest,
} from "@moldau/protocol";
import { AclOperation, AclPermission, AclPatternType, AclResourceType, wordOfCode } from "@moldau/security";

/**
 * Lists what a request has changed, as text for the audit log. It never includes values, because they may be secrets. The
 * parameters are `never` so that one table can hold the functions of all APIs, each with its own message types.
 */
type Describe = (response: never, request: never, token: DelegationTokenImage | undefined) => string[];

interface Outcome {
  readonly errorCode?: number | undefined;
}

function namesOfSuccesses<T extends Outcome>(
  results: readonly T[] | null | undefined,
  name: (result: T) => string,
): string[] {
  return (results ?? []).flatMap((each) =>
    (each.errorCode ?? KafkaError.NONE) === KafkaError.NONE ? [name(each)] : [],
  );
}

interface Acl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** Formats an ACL, for example as "Allow User:alice from * Read on Topic orders*". */
function aclInWords({
  permissionType,
  principal,
  host,
  operation,
  resourceType,
  resourceName,
  patternType,
}: Acl): string {
  const names = `${resourceName}${patternType === AclPatternType.PREFIXED ? "*" : ""}`;
  const right = `${wordOfCode(AclOperation, operation)} on ${wordOfCode(AclResourceType, resourceType)} ${names}`;
  return `${wordOfCode(AclPermission, permissionType)} ${principal} from ${host} ${right}`;
}

const alteredConfigs = ({ responses }: Draft<IncrementalAlterConfigsResponse>) =>
  namesOfSuccesses(
    responses,
    ({ resourceType, resourceName }) =>
      `${wordOfCode(ConfigResourceType, resourceType!)} ${resourceName || "defaults"}`,
  );

const changedVoter = (outcome: Outcome, { voterId }: { voterId: number }) =>
  namesOfSuccesses([outcome], () => `node ${voterId}`);

const changedToken: Describe = (_response, _request, changed) =>
  changed === undefined ? [] : [`token ${changed.tokenId} of ${changed.owner}`];

/** Every API with which a client changes the metadata or the quorum. */
export const describers: ReadonlyMap<number, Describe> = new Map<number, Describe>([
  [ApiKey.CreateTopics, ({ topics }: Draft<CreateTopicsResponse>) => namesOfSuccesses(topics, ({ name }) => name!)],
  [
    ApiKey.DeleteTopics,
    ({ responses }: Draft<DeleteTopicsResponse>) =>
      namesOfSuccesses(responses, ({ name, topicId }) => name ?? topicId!),
  ],
  [
    ApiKey.CreatePartitions,
    ({ results }: Draft<CreatePartitionsResponse>, { unknownTags }: CreatePartitionsRequest) => {
      const change = receiveCall("policies", unknownTags, () => true)?.request;
      if (change?.action === "set") return [`set the policy ${change.policy.name}`];
      if (change?.action === "delete") return [`delete the policy ${change.name}`];
      return namesOfSuccesses(results, ({ name }) => name!);
    },
  ],
  [ApiKey.AlterConfigs, alteredConfigs],
  [ApiKey.IncrementalAlterConfigs, alteredConfigs],
  [
    ApiKey.ElectLeaders,
    ({ replicaElectionResults, unknownTags }: Draft<ElectLeadersResponse>) => {
      const losses = readResponseTag("acknowledgeLosses", unknownTags);
      if (losses) return losses.map(({ topic, partition }) => `acknowledge the loss in ${topic}-${partition}`);
      return (replicaElectionResults ?? []).map(({ topic }) => topic!);
    },
  ],
  [
    ApiKey.AlterPartitionReassignments,
    (
      { responses }: Draft<AlterPartitionReassignmentsResponse>,
      { unknownTags }: AlterPartitionReassignmentsRequest,
    ) => {
      // The handler has already authorized it.
      const decommission = receiveCall("decommission", unknownTags, () => true)?.request;
      if (decommission) return [`${decommission.action} the decommission of broker ${decommission.brokerId}`];
      return (responses ?? []).map(({ name }) => name!);
    },
  ],
  [
    ApiKey.AlterClientQuotas,
    ({ entries }: Draft<AlterClientQuotasResponse>) =>
      namesOfSuccesses(entries, ({ entity }) =>
        (entity ?? []).map(({ entityType, entityName }) => `${entityType} ${entityName ?? "default"}`).join(", "),
      ),
  ],
  [
    ApiKey.CreateAcls,
    ({ results }: Draft<CreateAclsResponse>, { creations }: CreateAclsRequest) =>
      creations.flatMap((acl, i) =>
        results?.[i]?.errorCode ? [] : [aclInWords({ ...acl, patternType: acl.resourcePatternType })],
      ),
  ],
  [
    ApiKey.DeleteAcls,
    ({ filterResults }: Draft<DeleteAclsResponse>) =>
      (filterResults ?? []).flatMap(({ matchingAcls }) =>
        namesOfSuccesses(matchingAcls, (acl) => aclInWords(acl as Acl)),
      ),
  ],
  [
    ApiKey.AlterUserScramCredentials,
    ({ results }: Draft<AlterUserScramCredentialsResponse>) => namesOfSuccesses(results, ({ user }) => user!),
  ],
  [
    ApiKey.UpdateFeatures,
    (_response: never, { featureUpdates }: UpdateFeaturesRequest) =>
      featureUpdates.map(({ feature, maxVersionLevel }) => `${feature} ${maxVersionLevel}`),
  ],
  [ApiKey.CreateDelegationToken, changedToken],
  [ApiKey.RenewDelegationToken, changedToken],
  [ApiKey.ExpireDelegationToken, changedToken],
  [ApiKey.AddRaftVoter, changedVoter],
  [ApiKey.RemoveRaftVoter, changedVoter],
  [ApiKey.UnregisterBroker, (_response: never, { brokerId }: UnregisterBrokerRequest) => [`node ${brokerId}`]],
  [
    ApiKey.UnregisterController,
    (_response: never, { controllerId }: UnregisterControllerRequest) => [`node ${controllerId}`],
  ],
]);

interface Change {
  readonly request: unknown;
  readonly response: unknown;
  readonly offset: number | undefined;
  readonly token?: DelegationTokenImage | undefined;
}

/** Tells the audit log what a request has changed, if anything. */
export function recordChange(
  audit: AuditLog,
  { apiKey, principal, clientHost: host, clientId }: KafkaCall,
  { request, response, offset, token: changed }: Change,
): void {
  // No offset means that nothing has changed. Voter changes are the exception, because they are not metadata records.
  if (offset === undefined && apiKey !== ApiKey.AddRaftVoter && apiKey !== ApiKey.RemoveRaftVoter) return;
  const names = describers.get(apiKey)?.(response as never, request as never, changed) ?? [];
  if (names.length === 0) return;
  const api = apis.get(apiKey)!.name;
  audit.write({
    event: "change",
    principal,
    host,
    clientId,
    api,
    ...auditedNames(names),
  });
}
