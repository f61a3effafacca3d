// Source: KIP-11, KIP-290; the codes are those of org.apache.kafka.common.resource and org.apache.kafka.common.acl.
import { KafkaError } from "@moldau/base";
import type { Acl, AclFilter, SecurityAdmin } from "../api";
import { calls } from "../calls";
import { check, refused } from "../client-error";
import type { Cluster } from "../cluster";

const resourceTypes = {
  topic: 2,
  group: 3,
  cluster: 4,
  "transactional-id": 5,
  "delegation-token": 6,
  user: 7,
} as const;
const patternTypes = { any: 1, match: 2, literal: 3, prefixed: 4 } as const;
const operations = {
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  "cluster-action": 9,
  "describe-configs": 10,
  "alter-configs": 11,
  "idempotent-write": 12,
  "create-tokens": 13,
  "describe-tokens": 14,
  "two-phase-commit": 15,
} as const;
const permissions = { deny: 2, allow: 3 } as const;
/** In filters, this code matches any value. */
const ANY = 1;

export function describeAcls(
  cluster: Cluster,
  filter: AclFilter = {},
  { withIds = false }: { withIds?: boolean } = {},
): ReturnType<SecurityAdmin["describeAcls"]> {
  return cluster.retry(async () => {
    const answer = await cluster.callAny(calls.describeAcls, { withIds, ...filterOf(filter) });
    check("list ACLs", answer.errorCode, answer.errorMessage);
    return answer.resources.flatMap((resource) =>
      resource.acls.map((acl) => ({ ...aclOf({ ...resource, ...acl }), ...(acl.aclId && { id: acl.aclId }) })),
    );
  });
}

/** Only these versions of Metadata report the authorized operations of both the cluster and its topics. */
const metadataWithOperations = { ...calls.metadata, min: 8, max: 10 };

export async function authorizedOperations(
  cluster: Cluster,
  topics: readonly string[],
): ReturnType<SecurityAdmin["authorizedOperations"]> {
  const answer = await cluster.retry(() =>
    cluster.callAny(metadataWithOperations, {
      topics: topics.map((name) => ({ name })),
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: true,
      includeTopicAuthorizedOperations: true,
    }),
  );
  const namesIn = (bits: number) =>
    (Object.keys(operations) as (keyof typeof operations)[]).filter((name) => bits & (1 << operations[name]));
  return {
    cluster: namesIn(answer.clusterAuthorizedOperations),
    topics: new Map(answer.topics.map((topic) => [topic.name!, namesIn(topic.topicAuthorizedOperations)])),
  };
}

export async function createAcls(cluster: Cluster, acls: readonly Acl[]): ReturnType<SecurityAdmin["createAcls"]> {
  const creations = acls.map((acl) => ({
    resourceType: codeOf(resourceTypes, acl.resourceType),
    resourceName: acl.resourceName,
    resourcePatternType: codeOf(patternTypes, acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: codeOf(operations, acl.operation),
    permissionType: codeOf(permissions, acl.permission),
  }));
  const { results } = await cluster.retry(async () => {
    const answer = await cluster.callAny(calls.createAcls, { creations });
    retryIfAll("create ACLs", answer.results);
    return answer;
  });
  return acls.map((acl, index) => ({ acl, error: errorOf(`add ${sentenceOf(acl)}`, results[index]) }));
}

export async function deleteAcls(
  cluster: Cluster,
  filters: readonly AclFilter[],
): ReturnType<SecurityAdmin["deleteAcls"]> {
  const { filterResults } = await cluster.retry(async () => {
    const answer = await cluster.callAny(calls.deleteAcls, { filters: filters.map(filterOf) });
    retryIfAll("delete ACLs", answer.filterResults);
    return answer;
  });
  return filters.map((filter, index) => {
    const result = filterResults[index];
    const matches = (result?.matchingAcls ?? []).map((match) => {
      const acl = aclOf(match);
      return { acl, error: errorOf(`delete ${sentenceOf(acl)}`, match) };
    });
    return { filter, error: errorOf("delete ACLs", result), matches };
  });
}

interface Result {
  errorCode: number;
  errorMessage: string | null;
}

/** Throws if all entries have the same retriable error, which a cluster returns while it cannot apply any change. */
function retryIfAll(what: string, results: readonly Result[]): void {
  const [first] = results;
  if (first === undefined || !results.every(({ errorCode }) => errorCode === first.errorCode)) return;
  const error = refused(what, first.errorCode, first.errorMessage);
  if (error.retriable) throw error;
}

function errorOf(what: string, result: Result | undefined) {
  const { errorCode, errorMessage } = result ?? { errorCode: KafkaError.UNKNOWN_SERVER_ERROR, errorMessage: null };
  return errorCode === 0 ? null : refused(what, errorCode, errorMessage);
}

function filterOf(filter: AclFilter) {
  return {
    resourceTypeFilter: filter.resourceType === undefined ? ANY : codeOf(resourceTypes, filter.resourceType),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: codeOf(patternTypes, filter.patternType ?? "any"),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: filter.operation === undefined ? ANY : codeOf(operations, filter.operation),
    permissionType: filter.permission === undefined ? ANY : codeOf(permissions, filter.permission),
  };
}

function aclOf(acl: {
  resourceType: number;
  resourceName: string;
  patternType: number;
  principal: string;
  host: string;
  operation: number;
  permissionType: number;
}): Acl {
  const { resourceName, principal, host } = acl;
  return {
    resourceType: nameOf(resourceTypes, acl.resourceType),
    resourceName,
    patternType: nameOf({ literal: patternTypes.literal, prefixed: patternTypes.prefixed }, acl.patternType),
    principal,
    host,
    operation: nameOf(operations, acl.operation),
    permission: nameOf(permissions, acl.permissionType),
  };
}

function sentenceOf({ permission, principal, operation, resourceType, resourceName }: Acl): string {
  return `the ACL "${permission} ${principal} to ${operation} ${resourceType} ${resourceName}"`;
}

function nameOf<K extends string>(codes: Readonly<Record<K, number>>, code: number): K | "unknown" {
  return (Object.keys(codes) as K[]).find((name) => codes[name] === code) ?? "unknown";
}

function codeOf(codes: Readonly<Record<string, number>>, name: string): number {
  const code = codes[name];
  if (code !== undefined) return code;
  throw refused(`ACL with ${name}`, KafkaError.INVALID_REQUEST, `use one of ${Object.keys(codes).join(", ")}`);
}
