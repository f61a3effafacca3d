/**
 * Keeps a tenant's quotas apart from those of the cluster's administrators. Of the quotas that match a client, only the most
 * specific applies (KIP-55), so a tenant's quota for one of its users could lift the cluster's limit. Two stored values
 * accompany each quota that a tenant sets: `tenantQuota.value` marks it as the tenant's, and `tenantQuota.replaced` keeps the
 * cluster's value for the same entity, which returns when the tenant's quota is withdrawn.
 */
import {
  type MetadataImage,
  type MetadataRecord,
  type QuotaEntity,
  quotaEntityKey,
  quotaEntityParts,
  QuotaEntityType,
  record,
  storedDocuments,
} from "@moldau/metadata";
import { USER_TYPE } from "@moldau/tenants";

const { USER, CLIENT_ID, IP } = QuotaEntityType;
const { tenantQuota } = storedDocuments;

/** A longer name might not fit in a record. Such a quota counts as the cluster's. */
const ENTITY_LENGTH_MAX = 10_000;

export interface QuotaChange {
  readonly entity: QuotaEntity;
  readonly key: string;
  /** Undefined removes the quota. */
  readonly value: number | undefined;
}

export interface Quota extends QuotaChange {
  readonly value: number;
}

/** Whether the current value is the one that a tenant has set. `id` is the key of the quota's entity. */
function isSetByTenant(image: MetadataImage, id: string, key: string): boolean {
  const own = tenantQuota.value.read(image, id, key);
  return own !== undefined && own === image.clientQuotas.get(id)?.values.get(key);
}

/** The value of the cluster's administrators, also while a tenant's value replaces it. */
function clusterValue(image: MetadataImage, id: string, key: string): number | undefined {
  return isSetByTenant(image, id, key)
    ? tenantQuota.replaced.read(image, id, key)
    : image.clientQuotas.get(id)?.values.get(key);
}

function clusterQuotas(image: MetadataImage, key: string): Quota[] {
  return [...image.clientQuotas].flatMap(([id, { entity }]) => {
    const value = clusterValue(image, id, key);
    return value === undefined ? [] : { entity, key, value };
  });
}

/** The quotas that tenants have set for these users. */
export function tenantQuotas(image: MetadataImage, isIncluded: (principal: string) => boolean): Quota[] {
  return [...image.clientQuotas].flatMap(([id, { entity, values }]) => {
    const own = [...values].flatMap(([key, value]) => (isSetByTenant(image, id, key) ? { entity, key, value } : []));
    return own.length > 0 && isIncluded(USER_TYPE + (entity.get(USER) ?? "")) ? own : [];
  });
}

/** Why a tenant's change would give a client more than the cluster's quotas do. `others` limits the quotas that are compared. */
export function liftedQuota(
  image: MetadataImage,
  { entity, key, value }: QuotaChange,
  others: readonly Quota[] = clusterQuotas(image, key),
): string | undefined {
  const limited = (max: number) => `The cluster's administrator has limited ${key} to ${max}`;
  const exceeds = (max: number) => `${limited(max)}, and a tenant can only lower that.`;
  const same = clusterValue(image, quotaEntityKey(entity), key);
  if (same !== undefined) return (value ?? Infinity) > same ? exceeds(same) : undefined;
  if (value === undefined) return undefined;
  for (const other of others) {
    if (other.key !== key || !sharesClients(entity, other.entity)) continue;
    if (value > other.value) return exceeds(other.value);
    if (entity.has(CLIENT_ID) && !other.entity.has(CLIENT_ID))
      return `${limited(other.value)} for all clients of this user together. A quota for a client id would add to that.`;
  }
  return undefined;
}

/** Whether a client can match both entities. A part that is absent or the default matches every name. */
function sharesClients(a: QuotaEntity, b: QuotaEntity): boolean {
  const overlaps = (type: string) => !a.get(type) || !b.get(type) || a.get(type) === b.get(type);
  return !b.has(IP) && overlaps(USER) && overlaps(CLIENT_ID);
}

/** The records that end a tenant's quota, and bring back the cluster's value that it has replaced. None for another quota. */
export function withdrawal(image: MetadataImage, { entity, key }: QuotaChange): MetadataRecord[] {
  const id = quotaEntityKey(entity);
  if (!isSetByTenant(image, id, key)) return [];
  return quotaRecords(image, { entity, key, value: clusterValue(image, id, key) }, { isByTenant: false });
}

/** The quotas that tenants have set for these users, and that exceed the cluster's quotas. */
export function liftingQuotas(image: MetadataImage, isIncluded: (principal: string) => boolean): Quota[] {
  const own = tenantQuotas(image, isIncluded);
  const others = [...new Set(own.map(({ key }) => key))].flatMap((key) => clusterQuotas(image, key));
  return own.filter((quota) => liftedQuota(image, quota, others) !== undefined);
}

/** An entity in Kafka's text format. */
export function entityText(entity: QuotaEntity): string {
  const names = [...entity].map(([type, name]) => `${type}=${name}`);
  return `ClientQuotaEntity(entries={${names.join(", ")}})`;
}

export function quotaText({ entity, key }: QuotaChange): string {
  return `${key} of ${entityText(entity)}`;
}

/** The records of a change, and of whose quota it is afterwards. */
export function quotaRecords(
  image: MetadataImage,
  { entity, key, value }: QuotaChange,
  { isByTenant }: { isByTenant: boolean },
): MetadataRecord[] {
  const id = quotaEntityKey(entity);
  const valueOfCluster = clusterValue(image, id, key);
  const valueOfTenant = isByTenant && id.length <= ENTITY_LENGTH_MAX && value !== valueOfCluster ? value : undefined;
  const replaced = valueOfTenant === undefined ? undefined : valueOfCluster;
  const parts = quotaEntityParts(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
  const records: MetadataRecord[] = [];
  if (value !== image.clientQuotas.get(id)?.values.get(key))
    records.push(record("ClientQuotaRecord", { entity: parts, key, value: value ?? 0, remove: value === undefined }));
  if (valueOfTenant !== tenantQuota.value.read(image, id, key))
    records.push(tenantQuota.value.record(valueOfTenant, id, key));
  if (replaced !== tenantQuota.replaced.read(image, id, key))
    records.push(tenantQuota.replaced.record(replaced, id, key));
  return records;
}
