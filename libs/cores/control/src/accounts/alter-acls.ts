import { atOnce, KafkaError, type Steps } from "@moldau/base";
import { type AclEntry, type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import { type AclBinding, type AclFilter, aclProblem, filterProblem, matchesFilter } from "@moldau/security";
import type { NewUuid } from "../configuration/settings";
import { type ApiError, apiError, type Decision, noError, RECORDS_PER_REQUEST_MAX, WrittenRecords } from "../decision";
import { roomFor } from "../tenants/account-limits";

/** The ACLs that one filter has deleted. */
export interface DeletedAcls extends ApiError {
  readonly acls: readonly AclEntry[];
}

/** Overlapping filters list the same ACLs again; this bounds the response. */
const LISTED_MAX = 10 * RECORDS_PER_REQUEST_MAX;
/** ACLs that are looked at in one step. */
const ACLS_PER_STEP = 100;

const tooMany = (what: string): ApiError => apiError(KafkaError.POLICY_VIOLATION, what);
const invalid = (message: string): ApiError => apiError(KafkaError.INVALID_REQUEST, message);

/**
 * Creates ACLs, each with its own result. One that exists already is a success without a record.
 * Source: CreateAcls 0–3, AclControlManager.
 */
export function* createAclsInSteps(
  image: MetadataImage,
  creations: readonly AclBinding[],
  newUuid: NewUuid,
  requestingTenant?: string,
): Steps<Decision<ApiError[]>> {
  // `takeRoom` counts one more ACL against the tenant's limit, and returns an error if that is exceeded.
  const takeRoom = roomFor("acls", image, requestingTenant);
  const requestedKeys = new Set(creations.map(aclContentKey));
  const existing = new Set<string>();
  let compared = 0;
  for (const acl of image.acls.values()) {
    if (++compared % ACLS_PER_STEP === 0) yield;
    const key = aclContentKey(acl);
    if (requestedKeys.has(key)) existing.add(key);
  }
  const written = new WrittenRecords();
  const create = (acl: AclBinding): ApiError | undefined => {
    const problem = aclProblem(acl);
    if (problem !== undefined) return invalid(problem);
    const key = aclContentKey(acl);
    if (existing.has(key)) return undefined;
    if (written.all.length === RECORDS_PER_REQUEST_MAX) {
      return tooMany(`Excessively large request: at most ${RECORDS_PER_REQUEST_MAX} ACLs are created at once.`);
    }
    const error = takeRoom() ?? written.add([record("AccessControlEntryRecord", { id: newUuid(), ...acl })]);
    if (error === undefined) existing.add(key);
    return error;
  };
  const reply: ApiError[] = [];
  for (const acl of creations) {
    yield;
    reply.push(create(acl) ?? noError);
  }
  return { records: written.all, reply };
}

/**
 * Deletes the ACLs that match any of the filters. A filter that would delete too many deletes none.
 * Source: DeleteAcls 0–3, AclControlManager.
 */
export function* deleteAclsInSteps(
  image: MetadataImage,
  filters: readonly AclFilter[],
): Steps<Decision<DeletedAcls[]>> {
  const deleted = new Set<AclEntry>();
  let listed = 0;
  const reply: DeletedAcls[] = [];
  for (const filter of filters) {
    yield;
    const problem = filterProblem(filter);
    if (problem !== undefined) {
      reply.push({ acls: [], ...invalid(problem) });
      continue;
    }
    const acls: AclEntry[] = [];
    let compared = 0;
    let newlyDeleted = 0;
    for (const acl of image.acls.values()) {
      if (++compared % ACLS_PER_STEP === 0) yield;
      if (!matchesFilter(filter, acl)) continue;
      acls.push(acl);
      if (!deleted.has(acl)) newlyDeleted++;
    }
    if (deleted.size + newlyDeleted > RECORDS_PER_REQUEST_MAX || listed + acls.length > LISTED_MAX) {
      const message = `Cannot remove more than ${RECORDS_PER_REQUEST_MAX} acls in a single delete operation.`;
      reply.push({ acls: [], ...tooMany(message) });
      continue;
    }
    listed += acls.length;
    for (const acl of acls) deleted.add(acl);
    reply.push({ acls, ...noError });
  }
  const records: MetadataRecord[] = [...deleted].map(({ id }) => record("RemoveAccessControlEntryRecord", { id }));
  return { records, reply };
}

export function createAcls(...request: Parameters<typeof createAclsInSteps>): Decision<ApiError[]> {
  return atOnce(createAclsInSteps(...request));
}

export function deleteAcls(...request: Parameters<typeof deleteAclsInSteps>): Decision<DeletedAcls[]> {
  return atOnce(deleteAclsInSteps(...request));
}

/**
 * Returns a key that is equal for ACLs that differ only in their ids. Strings of requests may contain any character, so
 * their lengths are part of it.
 */
export function aclContentKey(acl: AclBinding): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
  const numbers = [resourceType, patternType, operation, permissionType, resourceName.length, principal.length];
  return `${numbers.join()},${resourceName}${principal}${host}`;
}
