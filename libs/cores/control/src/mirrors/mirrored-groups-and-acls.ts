/**
 * Records which consumer groups and ACLs a mirror copies from its source cluster. Each is stored under the mirror's name, so
 * that the mirror changes only its own copies.
 */
import { atOnce, KafkaError, type Uuid } from "@moldau/base";
import {
  type GroupTransition,
  type MetadataRecord,
  type Mirror,
  type MirrorAcl,
  mirroredAclRecord,
  mirroredGroupOf,
  mirroredGroupRecord,
  mirrorRecord,
  mirrorsOfAcl,
  record,
} from "@moldau/metadata";
import { aclContentKey, createAclsInSteps } from "../accounts/alter-acls";
import { type MirrorContext, type MirrorOutcome, outdated } from "./mirror-decision";

/**
 * Stores the new states of mirrored groups, and forgets those without a state. Each transition names the version that its
 * sender has seen. If one is not the current version, the whole change is rejected.
 */
export function changeGroups(
  { image }: MirrorContext,
  name: string,
  transitions: readonly GroupTransition[],
): MirrorOutcome {
  const records: MetadataRecord[] = [];
  for (const { groupId, version, state, isShareGroup, overlapMs } of transitions) {
    const current = mirroredGroupOf(image, groupId).find(({ mirror }) => mirror === name);
    if (current?.version !== version) return outdated;
    const next = state && { mirror: name, state, isShareGroup, overlapMs, version: (version ?? 0) + 1 };
    records.push(mirroredGroupRecord({ name, groupId }, next));
  }
  return records;
}

/**
 * Adds and removes copied ACLs. An ACL that a user has created is left alone. One that several mirrors copy is deleted when the
 * last of them removes it.
 */
export function changeAcls(
  { image, newUuid }: MirrorContext,
  name: string,
  { added, removed }: { added: readonly MirrorAcl[]; removed: readonly Uuid[] },
): MirrorOutcome {
  const created = atOnce(createAclsInSteps(image, added, newUuid));
  const failure = created.reply.find(({ errorCode }) => errorCode !== KafkaError.NONE);
  if (failure !== undefined) return failure;
  const records = [...created.records];
  for (const each of created.records) {
    if (each.name === "AccessControlEntryRecord")
      records.push(mirroredAclRecord({ name, aclId: each.value.id }, each.value));
  }
  // An added ACL that another mirror has already copied is not created again. It is marked as this mirror's copy too.
  const wanted = new Set(added.map(aclContentKey));
  for (const acl of wanted.size > 0 ? image.acls.values() : []) {
    const mirrors = mirrorsOfAcl(image, acl.id);
    const isShared = mirrors.length > 0 && !mirrors.includes(name) && wanted.has(aclContentKey(acl));
    if (isShared) records.push(mirroredAclRecord({ name, aclId: acl.id }, acl));
  }
  for (const aclId of new Set(removed)) {
    const mirrors = mirrorsOfAcl(image, aclId);
    if (!mirrors.includes(name)) continue;
    records.push(mirroredAclRecord({ name, aclId }, undefined));
    if (mirrors.length === 1 && image.acls.has(aclId))
      records.push(record("RemoveAccessControlEntryRecord", { id: aclId }));
  }
  return records;
}

/**
 * Makes existing ACLs count as this mirror's copies, so that they are deleted when the source deletes them. A cluster needs
 * this when it follows the cluster that has taken its topics over. The ids come in batches, and `isLast` marks the final one.
 */
export function claimAcls(
  { image }: MirrorContext,
  mirror: Mirror,
  { aclIds, isLast }: { aclIds: readonly Uuid[]; isLast: boolean },
): MirrorOutcome {
  const { name } = mirror;
  const claims = aclIds
    .flatMap((id) => image.acls.get(id) ?? [])
    .map((acl) => mirroredAclRecord({ name, aclId: acl.id }, acl));
  return isLast ? [...claims, mirrorRecord(name, { ...mirror, hasClaimedAcls: true })] : claims;
}
