// Decides which ACLs of a mirror's source are copied to this cluster, and in which order. An ACL is copied if it can concern a
// topic or group that the mirror's patterns select.

import type { Uuid } from "@moldau/base";
import type { MirrorOptions } from "@moldau/extensions";
import { type AclEntry, matchesPattern, type MirrorAcl } from "@moldau/metadata";
import { AclOperation, AclPatternType, AclPermission, aclProblem, AclResourceType, WILDCARD } from "@moldau/security";
import { selectsGroup, selectsTopic } from "./selection";

export interface AclScope {
  readonly options: MirrorOptions;
  /** The mirror's topics. They keep their ACLs if the patterns no longer select them. */
  readonly mirroredTopics: ReadonlySet<string>;
  /** The other topics of this cluster. An ACL that names one was written for another topic. */
  readonly localTopics: ReadonlySet<string>;
}

/**
 * - `unselected`: it concerns no selected topic or group.
 * - `administrative`: it concerns the cluster, its users or its tokens.
 * - `invalid`: this cluster would reject it.
 */
export type AclVerdict = "copied" | "unselected" | "administrative" | "invalid";

export function aclVerdict(acl: MirrorAcl, scope: AclScope): AclVerdict {
  const verdict = relevance(acl, scope);
  return verdict === "copied" && aclProblem(acl) !== undefined ? "invalid" : verdict;
}

function relevance(acl: MirrorAcl, scope: AclScope): AclVerdict {
  switch (acl.resourceType) {
    case AclResourceType.TOPIC:
      return concernsTopics(acl, scope) ? "copied" : "unselected";
    case AclResourceType.GROUP:
      return concernsGroups(acl, scope.options) ? "copied" : "unselected";
    case AclResourceType.TRANSACTIONAL_ID:
      return "copied";
    default:
      // Producers before Kafka 2.8 need this permission; all others on the cluster are for its administrators.
      return acl.resourceType === AclResourceType.CLUSTER && acl.operation === AclOperation.IDEMPOTENT_WRITE
        ? "copied"
        : "administrative";
  }
}

/** The beginning of the names that an ACL covers; undefined if it covers one name. */
export function aclPrefixOf({ patternType, resourceName }: MirrorAcl): string | undefined {
  if (patternType === AclPatternType.PREFIXED) return resourceName;
  return resourceName === WILDCARD ? "" : undefined;
}

/** Whether an ACL concerns the mirror's topics. The patterns decide, so that a new topic has its ACLs before it arrives. */
function concernsTopics(acl: MirrorAcl, { options, mirroredTopics, localTopics }: AclScope): boolean {
  const { resourceName } = acl;
  const prefix = aclPrefixOf(acl);
  if (prefix === undefined) {
    return mirroredTopics.has(resourceName) || (selectsTopic(options, resourceName) && !localTopics.has(resourceName));
  }
  if (selectsPrefix(options, prefix)) return true;
  for (const name of mirroredTopics) if (name.startsWith(prefix)) return true;
  return false;
}

/** Whether the mirror may select a topic whose name has the prefix. */
export function selectsPrefix(options: MirrorOptions, prefix: string): boolean {
  const mayMatch = (pattern: string) => {
    if (!pattern.includes("*")) return pattern.startsWith(prefix) && selectsTopic(options, pattern);
    // Names that begin with an underscore are selected only by patterns that do so too.
    if (prefix.startsWith("_") && !pattern.startsWith("_")) return false;
    return overlaps(pattern, prefix, options.excludedTopics);
  };
  return [...options.topics, ...(options.schemaTopic === null ? [] : [options.schemaTopic])].some(mayMatch);
}

function concernsGroups(acl: MirrorAcl, options: MirrorOptions): boolean {
  const prefix = aclPrefixOf(acl);
  if (prefix === undefined) return selectsGroup(options, acl.resourceName);
  return options.groups.some((pattern) =>
    pattern.includes("*")
      ? overlaps(pattern, prefix, options.excludedGroups)
      : pattern.startsWith(prefix) && selectsGroup(options, pattern),
  );
}

/**
 * Whether a pattern with a `*` can match a name that has the prefix, and that is not excluded. Only the text before the first
 * `*` is compared.
 */
function overlaps(pattern: string, prefix: string, excluded: readonly string[]): boolean {
  const start = pattern.slice(0, pattern.indexOf("*"));
  if (!start.startsWith(prefix) && !prefix.startsWith(start)) return false;
  const common = start.length > prefix.length ? start : prefix;
  return !excluded.some((each) => each.endsWith("*") && matchesPattern(each, common));
}

export interface LocalAcl extends AclEntry {
  /** The mirrors that have copied it; empty if a user has created it. */
  readonly mirrors: readonly string[];
}

/**
 * The changes that give this cluster the wanted ACLs. `copied` has the ids of the ACLs that the mirror has created.
 * If they are applied in order, additions first, no state in between allows what both the old and the new state deny.
 */
export function planAcls({
  name,
  wanted,
  local,
  copied,
}: {
  name: string;
  wanted: readonly MirrorAcl[];
  local: readonly LocalAcl[];
  copied: readonly Uuid[];
}): { added: MirrorAcl[]; removed: Uuid[] } {
  const localByKey = new Map(local.map((acl) => [keyOf(acl), acl]));
  const localById = new Map(local.map((acl) => [acl.id, acl]));
  const wantedByKey = new Map(wanted.map((acl) => [keyOf(acl), acl]));
  const added = [...wantedByKey].flatMap(([key, acl]) => {
    const mirrors = localByKey.get(key)?.mirrors;
    // The ACL of another mirror is claimed too, so that it stays when that mirror gives it up.
    return mirrors === undefined || (mirrors.length > 0 && !mirrors.includes(name)) ? [acl] : [];
  });
  const removed = copied.filter((id) => !localById.has(id) || !wantedByKey.has(keyOf(localById.get(id)!)));
  // DENY entries are added first and removed last.
  const denies = (acl: MirrorAcl | undefined) => Number(acl?.permissionType === AclPermission.DENY);
  return {
    added: added.sort((a, b) => denies(b) - denies(a)),
    removed: removed.sort((a, b) => denies(localById.get(a)) - denies(localById.get(b))),
  };
}

/** The ACLs that `others` lacks. */
export function aclsNotIn<T extends MirrorAcl>(acls: readonly T[], { others }: { others: readonly MirrorAcl[] }): T[] {
  const keys = new Set(others.map(keyOf));
  return acls.filter((acl) => !keys.has(keyOf(acl)));
}

function keyOf({ resourceType, resourceName, patternType, principal, host, operation, permissionType }: MirrorAcl) {
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permissionType]);
}
