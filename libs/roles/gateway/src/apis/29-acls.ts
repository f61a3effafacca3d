/**
 * DescribeAcls (29), versions 0–3: the ACLs in the image that match a filter, by resource. CreateAcls (30) and DeleteAcls (31),
 * versions 0–3, are the controller's. Without an authorizer all three are rejected, as by brokers of Kafka; programs that copy ACLs,
 * such as MirrorMaker 2, continue without them then. Version 0 knows literal names only. KIP: 290.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { AclEntry } from "@moldau/metadata";
import {
  readCreateAclsRequest,
  readDeleteAclsRequest,
  readDescribeAclsRequest,
  writeCreateAclsResponse,
  writeDeleteAclsResponse,
  writeDescribeAclsResponse,
} from "@moldau/protocol";
import { AclOperation, matchesFilter, denialFor } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { CLUSTER, mayUseCluster } from "../requests/authorization";
import type { Gateway, Handler } from "../gateway";
import { respondInSlices } from "../slices";
import { changeAccounts } from "./51-alter-user-scram-credentials";

/** The most ACLs in one entry of the response. A resource with more ACLs is listed again; clients make one flat list anyway. */
const ACLS_AT_ONCE = 100;

const noAuthorizer = (errorMessage: string) => ({ errorCode: KafkaError.SECURITY_DISABLED, errorMessage });

export async function describeAcls(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeAclsRequest);
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = request;
  refuseUnknown("DescribeAcls", [resourceTypeFilter, patternTypeFilter, operation, permissionType]);
  const refuse = (error: { errorCode: KafkaErrorCode; errorMessage: string }) =>
    encodeResponse(call, writeDescribeAclsResponse, { ...error, resources: [] });
  if (!mayUseCluster(call, gateway, AclOperation.DESCRIBE)) return refuse(denialFor[CLUSTER]);
  if (!gateway.access.isOn) return refuse(noAuthorizer("No Authorizer is configured on the broker"));
  const filter = {
    resourceType: resourceTypeFilter,
    resourceName: request.resourceNameFilter,
    patternType: patternTypeFilter,
    principal: request.principalFilter,
    host: request.hostFilter,
    operation,
    permissionType,
  };
  const found = [...gateway.image.acls.values()].filter((acl) => matchesFilter(filter, acl));
  return respondInSlices(call, gateway.clock, writeDescribeAclsResponse, {
    items: byResource(found),
    describe: (acls) => {
      const { resourceType, resourceName, patternType } = acls[0]!;
      const described = request.withIds ? acls.map((acl) => ({ aclId: acl.id, ...acl })) : acls;
      return { resourceType, resourceName, patternType, acls: described };
    },
    messageWith: (resources) => ({ errorCode: 0, errorMessage: null, resources }),
  });
}

function byResource(acls: readonly AclEntry[]): AclEntry[][] {
  const parts: AclEntry[][] = [];
  const open = new Map<string, AclEntry[]>();
  for (const acl of acls) {
    const resource = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`;
    let part = open.get(resource);
    if (part === undefined || part.length === ACLS_AT_ONCE) {
      part = [];
      open.set(resource, part);
      parts.push(part);
    }
    part.push(acl);
  }
  return parts;
}

export const createAcls: Handler = (call, gateway) => {
  const { creations } = decode(call, readCreateAclsRequest);
  for (const { resourceType, resourcePatternType, operation, permissionType } of creations) {
    refuseUnknown("CreateAcls", [resourceType, resourcePatternType, operation, permissionType]);
  }
  const refuse = (error: { errorCode: KafkaErrorCode; errorMessage: string }) =>
    encodeResponse(call, writeCreateAclsResponse, { results: creations.map(() => error) });
  if (!gateway.access.isOn) return refuse(noAuthorizer("No Authorizer is configured."));
  return changeAccounts(call, gateway, refuse);
};

export const deleteAcls: Handler = (call, gateway) => {
  const { filters } = decode(call, readDeleteAclsRequest);
  for (const { resourceTypeFilter, patternTypeFilter, operation, permissionType } of filters) {
    refuseUnknown("DeleteAcls", [resourceTypeFilter, patternTypeFilter, operation, permissionType]);
  }
  const refuse = (error: { errorCode: KafkaErrorCode; errorMessage: string }) =>
    encodeResponse(call, writeDeleteAclsResponse, {
      filterResults: filters.map(() => ({ matchingAcls: [], ...error })),
    });
  if (!gateway.access.isOn) return refuse(noAuthorizer("No Authorizer is configured."));
  return changeAccounts(call, gateway, refuse);
};

/** Kafka closes the connection of a client that sends the code 0, UNKNOWN, since it cannot mean anything. */
function refuseUnknown(api: string, codes: readonly number[]): void {
  if (codes.includes(0)) throw new CloseConnection(`malformed request, ${api} with a code of 0 (unknown)`, "malformed");
}
