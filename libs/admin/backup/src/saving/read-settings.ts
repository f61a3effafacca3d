// Reads everything that a backup saves except topics. A feature that the cluster lacks is saved as empty; a missing permission
// is an error. Among tenants, an offer lets another tenant read a topic, and an alias is that reader's name for it.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, ConfigResourceName, TenantDescription } from "@moldau/client";
import { BackupError, some, unless } from "../backup-error";
import { ownEntries, valuesOf } from "../configs";
import { deniesByDefault } from "../default-access";
import type { SavedGroup, SavedTenant, Settings } from "../format/snapshot";
import type { Part, Selection } from "../selection";
import { forEachAbortable, type Watcher } from "../work";

const { CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, SECURITY_DISABLED, UNSUPPORTED_VERSION } = KafkaError;
const { UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID } = KafkaError;

export async function readSettings(
  admin: Admin,
  options: Selection & Watcher,
): Promise<Settings & { groups: SavedGroup[]; shareGroups: SavedGroup[] }> {
  async function part<T>(name: Part, read: () => Promise<T[]>): Promise<T[]> {
    if (options.without?.includes(name)) return [];
    try {
      return (await unless(read(), SECURITY_DISABLED, UNSUPPORTED_VERSION)) ?? [];
    } catch (error) {
      if (!hasCode(error, CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED)) throw error;
      throw new BackupError(
        `this user is not authorized to read the cluster's ${name}; authenticate as another user, or pass --without ${name}`,
      );
    }
  }
  const listed = await part("groups", () => admin.listGroups());
  const idsOf = (isShare: boolean) =>
    listed.filter(({ type }) => (type.toLowerCase() === "share") === isShare).map(({ groupId }) => groupId);
  const settings = {
    configs: await part("configs", () => readConfigs(admin, options)),
    quotas: await part("quotas", () => admin.describeClientQuotas({})),
    acls: await part("acls", () => admin.describeAcls()),
    ...(!options.without?.includes("acls") && (await deniesByDefault(admin)) && { deniesByDefault: true as const }),
    users: (await part("acls", () => admin.describeUserScramCredentials())).map(({ user }) => user),
    groups: await part("groups", () => readGroups(admin, idsOf(false), options)),
    shareGroups: await part("groups", () => readShareGroups(admin, idsOf(true), options)),
  };
  // Tenants are read after the ACLs, so that the user of each saved ACL has its membership.
  return { ...settings, ...(await readTenancy(admin, options)) };
}

/** Without the Describe permission on the cluster, a backup has no ACLs either, so it may lack the tenants. */
async function readTenancy(
  admin: Admin,
  options: Selection & Watcher,
): Promise<Pick<Settings, "tenants" | "policies" | "offers">> {
  const mayLack = options.without?.includes("acls") ? [CLUSTER_AUTHORIZATION_FAILED] : [];
  const found = await unless(admin.listTenants(), UNSUPPORTED_VERSION, ...mayLack);
  if (found === undefined) return {};
  const own = found.length === 1 ? (await admin.ownTenant())?.name : undefined;
  const offers = options.without?.includes("acls") ? {} : savedOffers(found, own);
  // A tenant's user saves its tenant as a cluster of its own.
  if (own !== undefined) return offers;
  const tenants = found.map(({ name, prefix, limits, isDeleted, users }): SavedTenant => {
    const members = users.flatMap(({ isAssigned, ...member }) => (isAssigned ? member : []));
    return { name, prefix, limits, isDeleted, members };
  });
  const { policies = [] } = options.without?.includes("configs") ? {} : await admin.policies({ action: "describe" });
  return { ...(tenants.length > 0 && { tenants }), ...(policies.length > 0 && { policies: [...policies] }), ...offers };
}

function savedOffers(tenants: readonly TenantDescription[], own: string | undefined): Pick<Settings, "offers"> {
  // Each offer is in the description of its reader, which only the cluster's users see for all tenants.
  const made = tenants.flatMap(({ name, offers = [] }) =>
    offers
      .filter(({ owner, reader }) => (own === undefined ? reader === name : owner === own))
      .map(({ isAccepted: _isAccepted, ...offer }) => offer),
  );
  const aliases = tenants.flatMap(({ aliases = [] }) => aliases.map(({ isOffered: _isOffered, ...alias }) => alias));
  return made.length + aliases.length > 0 ? { offers: { tenant: own, made, aliases } } : {};
}

/** Removes a tenant's aliases from the topics. Their topics belong to other owners, and are in their backups. */
export async function withoutAliases<Topic extends { name: string }>(admin: Admin, topics: Topic[], watcher: Watcher) {
  const own = await unless(admin.ownTenant(), UNSUPPORTED_VERSION);
  const aliases = new Set(own && (await admin.describeTenant(own.name))?.aliases?.map(({ name }) => name));
  const omitted = topics.flatMap(({ name }) => (aliases.has(name) ? name : []));
  if (omitted.length > 0)
    watcher.onWarning?.(`the records and the offsets of offered topics are left out: ${some(omitted)}`);
  return topics.filter(({ name }) => !aliases.has(name));
}

async function readConfigs(admin: Admin, watcher: Watcher): Promise<Settings["configs"]> {
  // The brokers' defaults do not belong to a tenant.
  const tenant = await unless(admin.ownTenant(), UNSUPPORTED_VERSION);
  const resources: ConfigResourceName[] = tenant ? [] : [{ type: "broker", name: "" }];
  for (const type of ["client-metrics", "group"] as const) {
    for (const each of (await unless(admin.listConfigResources([type]), UNSUPPORTED_VERSION)) ?? [])
      resources.push(each);
  }
  const configs: Settings["configs"] = [];
  await forEachAbortable(resources, watcher, async (resource) => {
    const entries = ownEntries(resource.type, await admin.describeConfigs(resource));
    const hidden = entries.filter(({ value }) => value === null).map(({ name }) => name);
    if (hidden.length > 0) watcher.onWarning?.(`left out, because the cluster hides their values: ${some(hidden)}`);
    if (entries.length > hidden.length) configs.push({ resource, values: valuesOf(entries) });
  });
  return configs;
}

async function readGroups(admin: Admin, ids: readonly string[], watcher: Watcher): Promise<SavedGroup[]> {
  const groups: SavedGroup[] = [];
  await forEachAbortable(ids, watcher, async (groupId) => {
    const committed = (await unless(admin.committedOffsets(groupId), KafkaError.GROUP_ID_NOT_FOUND)) ?? [];
    const offsets = committed.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata }));
    groups.push({ groupId, offsets: offsets.filter(({ offset }) => offset >= 0) });
  });
  return groups;
}

/** No API reports which records above a start offset are finished, so a restored group delivers those again. */
async function readShareGroups(admin: Admin, ids: readonly string[], watcher: Watcher): Promise<SavedGroup[]> {
  const groups: SavedGroup[] = [];
  await forEachAbortable(ids, watcher, async (groupId) => {
    const found = (await unless(admin.describeShareGroupOffsets(groupId), KafkaError.GROUP_ID_NOT_FOUND)) ?? [];
    // A topic may have been deleted since the group has read it.
    const failure = found.find(({ error }) => error && !hasCode(error, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID));
    if (failure) throw failure.error;
    const offsets = found
      .filter(({ error, startOffset }) => !error && startOffset >= 0)
      .map(({ topic, partition, startOffset }) => ({ topic, partition, offset: startOffset, metadata: "" }));
    groups.push({ groupId, offsets });
  });
  return groups;
}
