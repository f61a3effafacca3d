import type { MirrorNote, MirrorOptions } from "@moldau/extensions";
import { type AclEntry, aclsOfMirror, copiedAclOf, type MirrorAcl, mirrorsOfAcl } from "@moldau/metadata";
import { aclsNotIn, aclVerdict, planAcls, withoutUnconfinedAcls } from "@moldau/mirror";
import { AclPermission } from "@moldau/security";
import { listed, mirrorNote } from "@moldau/problems";
import type { Session, Task } from "../session";
import { mirrorsAt } from "../supervise/failback-plan";
import { followTenants } from "./follow-tenants";
import { covers, readSourceAcls, scopeOf, textOf } from "./source-acls";

/** Each change is one entry of the metadata log. */
const ACLS_PER_CHANGE = 500;
const NO_TOPICS: ReadonlySet<string> = new Set();

/** Copies the source's tenants, topic policies and ACLs, and deletes the copies of those that the source has deleted. */
export function followAccess(session: Omit<Session, "signal">): Task {
  const { name, local, source } = session;
  return async () => {
    // This verifies the cluster id, so that the ACLs of another cluster at the same address are never copied.
    await source.refresh([]);
    const { mirror } = session;
    const read = mirror.options.copiesAcls ? await readSourceAcls(local, source, mirror) : undefined;
    // Tenants are read after the ACLs and stored before them, so that no permission arrives before its user's membership.
    const { tenants, notes } = await followTenants(session);
    notes.push(...(read?.notes ?? []));
    if (read?.wanted === undefined || tenants === undefined) return notes;
    const wanted = withoutUnconfinedAcls(local.image, read.wanted, tenants);
    await claimAcls(session);
    const { image } = local;
    const acls = [...image.acls.values()].map((acl) => ({ mirrors: mirrorsOfAcl(image, acl.id), ...acl }));
    const copied = aclsOfMirror(image, name);
    // These are the ALLOW ACLs that the mirror has copied, and that an administrator has since deleted in this cluster.
    const deleted = copied.flatMap((id) => {
      const acl = image.acls.has(id) ? undefined : copiedAclOf(image, { name, aclId: id });
      return acl && allows(acl) ? { ...acl, id, mirrors: [name] } : [];
    });
    // A permission that was revoked here counts as present, so it is not copied again.
    const revoked = aclsNotIn(deleted, { others: acls });
    const plan = planAcls({ name, wanted, local: [...acls, ...revoked], copied });
    // Deleting the last ACLs of a topic closes it at the source, but would open it to every client here.
    const keepsClosed = (acl: MirrorAcl | undefined) => acl && read.exposed.some((topic) => covers([acl], topic));
    plan.removed = plan.removed.filter((id) => !keepsClosed(image.acls.get(id)));
    const scope = scopeOf(local, session.mirror);
    // These ACLs were created in this cluster for mirrored resources. Those that the source lacks are reported.
    const own = acls.filter((acl) => acl.mirrors.length === 0 && aclVerdict(acl, scope) === "copied");
    notes.push(
      ...differenceNote(
        revoked.filter(({ id }) => !plan.removed.includes(id)),
        { areRevoked: true },
      ),
      ...differenceNote(aclsNotIn(own, { others: wanted }), { areRevoked: false }),
    );
    while (plan.added.length + plan.removed.length > 0) {
      const added = plan.added.splice(0, ACLS_PER_CHANGE);
      const removed = plan.removed.splice(0, ACLS_PER_CHANGE - added.length);
      await local.change(name, { kind: "acls", added, removed });
    }
    return notes;
  };
}

function allows({ permissionType }: MirrorAcl): boolean {
  return permissionType === AclPermission.ALLOW;
}

function differenceNote(acls: readonly MirrorAcl[], { areRevoked }: { areRevoked: boolean }): MirrorNote[] {
  return acls.length === 0 ? [] : [mirrorNote("acls-differ", { areRevoked, list: listed(acls.map(textOf).sort()) })];
}

/**
 * Records existing ACLs as this mirror's copies, so that they are deleted when the source revokes them. This concerns two
 * kinds. The metadata of a mirror that release 0.4 created have only the ids of its copies. In a failback (a mirror back to the
 * original source), this cluster still has the originals of the ACLs that the other cluster had copied.
 */
async function claimAcls(session: Omit<Session, "signal">): Promise<void> {
  const { local, name, mirror } = session;
  if (mirror.hasClaimedAcls) return;
  const aclIds = aclsOfMirror(local.image, name).filter((aclId) => !copiedAclOf(local.image, { name, aclId }));
  if (mirror.isFailback) for (const { id } of await copiedBySource(session)) aclIds.push(id);
  else if (aclIds.length === 0) return;
  do {
    const some = aclIds.splice(0, ACLS_PER_CHANGE);
    await local.change(name, { kind: "claim-acls", aclIds: some, isLast: aclIds.length === 0 });
  } while (aclIds.length > 0);
}

/**
 * Returns the local ALLOW ACLs that the source's mirror has copied from this cluster. The source lacks one of them only if it
 * was revoked there. DENY ACLs are omitted so that they stay, because they may never have reached the source.
 */
async function copiedBySource({ local, source, mirror }: Omit<Session, "signal">): Promise<AclEntry[]> {
  const { image } = local;
  const scopes = (await mirrorsAt(source))
    .filter(({ sourceClusterId, options }) => sourceClusterId === image.clusterId && options.copiesAcls)
    .map(({ options }) => options);
  const isCopied = (acl: MirrorAcl, options: MirrorOptions) =>
    aclVerdict(acl, { options, mirroredTopics: NO_TOPICS, localTopics: NO_TOPICS }) === "copied";
  return [...image.acls.values()].filter(
    (acl) => allows(acl) && isCopied(acl, mirror.options) && scopes.some((options) => isCopied(acl, options)),
  );
}
