import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { unless } from "../backup-error";
import { AS_RESTORE, ownEntries, valuesOf } from "../configs";
import type { Settings } from "../format/snapshot";
import { forEachAbortable, type Watcher } from "../work";
import { writeAcls } from "./write-acls";
import { presentTenants, writePolicies } from "./write-tenants";

/** Adds configurations, quotas, the tenants' limits, topic policies and the ACLs that `writeTopicAcls` has left. A value that is set in the cluster stays. */
export async function writeSettings(admin: Admin, settings: Settings, watcher: Watcher): Promise<void> {
  /** Returns the saved values that the cluster has not set, or undefined if there are none. It warns about those that differ. */
  function missingValues<T extends string | number>(
    of: string,
    saved: Record<string, T>,
    present: Record<string, T> = {},
  ) {
    for (const [key, value] of Object.entries(saved)) {
      if ((present[key] ?? value) === value) continue;
      watcher.onWarning?.(`${key} of ${of} stays ${present[key]}; the backup has ${value}`);
    }
    const entries = Object.entries(saved).filter(([key]) => present[key] === undefined);
    return entries.length > 0 ? Object.fromEntries(entries) : undefined;
  }

  await forEachAbortable(settings.configs, watcher, async ({ resource, values }) => {
    const present = valuesOf(ownEntries(resource.type, await admin.describeConfigs(resource)));
    const changes = missingValues(resource.name ? `${resource.type} ${resource.name}` : "all brokers", values, present);
    if (changes) await admin.alterConfigs(resource, changes, AS_RESTORE);
  });
  await forEachAbortable(settings.quotas, watcher, async ({ entity, quotas }) => {
    const [present] = await admin.describeClientQuotas(entity, { strict: true });
    const changes = missingValues(JSON.stringify(entity), quotas, present?.quotas);
    if (changes) await admin.alterClientQuotas(entity, changes);
  });
  const limited = (settings.tenants ?? []).filter(({ isDeleted }) => !isDeleted);
  const tenants = limited.length > 0 ? await presentTenants(admin) : undefined;
  await forEachAbortable(limited, watcher, async ({ name, limits }) => {
    type Limits = Record<string, number>;
    const changes = missingValues(`tenant ${name}`, limits as Limits, tenants?.get(name)?.limits as Limits | undefined);
    if (changes) await admin.alterTenant(name, changes);
  });
  await writePolicies(admin, settings.policies ?? [], watcher);
  if (settings.users.length > 0) {
    const accounts = await unless(admin.describeUserScramCredentials(), KafkaError.UNSUPPORTED_VERSION);
    const present = new Set(accounts?.map(({ user }) => user));
    const absent = settings.users.filter((user) => !present.has(user));
    if (absent.length > 0)
      watcher.onWarning?.(`a backup has no passwords; run moldau user create for ${absent.join(", ")}`);
  }
  // These ACLs are written last, because they may remove this user's permissions for the steps above.
  await writeAcls(
    admin,
    settings.acls.filter(({ resourceType }) => resourceType !== "topic"),
  );
}
