// Restores tenants and topic policies. A tenant owns the topics, groups and users with its prefix, and its members are users
// that are assigned to it. Both are restored before anything else, because a user without its tenant would be a user of the
// whole cluster.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, TenantDescription, TopicPolicy } from "@moldau/client";
import { BackupError, some, unless } from "../backup-error";
import type { SavedTenant, Snapshot } from "../format/snapshot";
import type { Selection } from "../selection";
import { forEachAbortable, type Watcher } from "../work";

const { CLUSTER_AUTHORIZATION_FAILED, INVALID_REQUEST, RESOURCE_NOT_FOUND, SECURITY_DISABLED, UNSUPPORTED_VERSION } =
  KafkaError;

/**
 * Removes from the plan what a tenant cannot restore. A tenant cannot configure brokers and client metrics, which the backup
 * of a team's former cluster may include.
 */
export async function withinOwnTenant(admin: Admin, plan: Snapshot, watcher: Watcher): Promise<Snapshot> {
  const configs = plan.configs.filter(({ resource }) => resource.type === "group");
  if (configs.length === plan.configs.length || !(await unless(admin.ownTenant(), UNSUPPORTED_VERSION))) return plan;
  watcher.onWarning?.("the configurations of brokers and client metrics are not restored, because a tenant has none");
  return { ...plan, configs };
}

/**
 * Returns the tenants to restore. If the cluster rejects them, only a restore without ACLs may continue without them.
 * @throws BackupError
 */
export async function checkTenants(
  admin: Admin,
  tenants: readonly SavedTenant[],
  options: Watcher & Pick<Selection, "without">,
): Promise<readonly SavedTenant[]> {
  if (tenants.length === 0) return tenants;
  try {
    const present = await presentTenants(admin);
    await forEachAbortable(tenants, options, async ({ name, prefix, limits, isDeleted }) => {
      const found = present.get(name);
      if (found === undefined)
        await admin.createTenant(name, { prefix, limits, isDeleted, adoptUsers: true, validateOnly: true });
      else if (found.prefix !== prefix || !found.isDeleted !== !isDeleted)
        throw new BackupError(`the cluster has a different tenant ${name}`);
    });
    return tenants;
  } catch (error) {
    const codes = [CLUSTER_AUTHORIZATION_FAILED, INVALID_REQUEST, SECURITY_DISABLED, UNSUPPORTED_VERSION];
    if (!(error instanceof BackupError) && !hasCode(error, ...codes)) throw error;
    const reason = `the backup's tenants cannot be restored: ${(error as Error).message.replace(/\.$/, "")}`;
    if (!options.without?.includes("acls"))
      throw new BackupError(`${reason}; --without acls restores their topics without their users`);
    options.onWarning?.(`${reason}; their topics keep the full names`);
    return [];
  }
}

/** The tenants get their limits later, because a tenant may have more partitions than its limit allows. */
export async function writeTenants(admin: Admin, tenants: readonly SavedTenant[], watcher: Watcher): Promise<void> {
  if (tenants.length === 0) return;
  const present = await presentTenants(admin);
  await forEachAbortable(tenants, watcher, async ({ name, prefix, isDeleted, members }) => {
    if (!present.has(name)) await admin.createTenant(name, { prefix, isDeleted, adoptUsers: true });
    const assigned = new Set(present.get(name)?.users.flatMap((user) => (user.isAssigned ? user.principal : [])));
    for (const { principal, admin: isAdmin, isBlocked } of members)
      if (!assigned.has(principal))
        await admin.assignTenantUser(name, principal, { admin: isAdmin, isBlocked, adoptUsers: true });
  });
}

export async function presentTenants(admin: Admin): Promise<Map<string, TenantDescription>> {
  return new Map((await admin.listTenants()).map((tenant) => [tenant.name, tenant]));
}

/**
 * Restores the topic policies, but keeps any that the cluster already has. The records are restored by now, so a rejection is only
 * a warning.
 */
export async function writePolicies(admin: Admin, policies: readonly TopicPolicy[], watcher: Watcher): Promise<void> {
  if (policies.length === 0) return;
  const skipping = (skipped: readonly TopicPolicy[]) => (error: Error) => {
    if (!hasCode(error, CLUSTER_AUTHORIZATION_FAILED, RESOURCE_NOT_FOUND, UNSUPPORTED_VERSION)) throw error;
    watcher.onWarning?.(
      `topic policies were not restored (${some(skipped.map(({ name }) => name))}): ${error.message}`,
    );
  };
  const described = await admin.policies({ action: "describe" }).catch(skipping(policies));
  if (!described) return;
  const present = new Map(described.policies.map((policy) => [policy.name, JSON.stringify(policy)]));
  for (const policy of policies) {
    if (!present.has(policy.name)) await admin.policies({ action: "set", policy }).catch(skipping([policy]));
    else if (present.get(policy.name) !== JSON.stringify(policy))
      watcher.onWarning?.(`the policy ${policy.name} stays; the backup has a different one`);
  }
}
