/**
 * Of the quotas that match a client, only the most specific applies (KIP-55). A tenant's quota for one of its users would
 * therefore replace those that the cluster's administrators have set.
 */
import {
  type MetadataImage,
  type MetadataRecord,
  type QuotaEntity,
  quotaEntityKey,
  QuotaEntityType,
  storedDocuments,
} from "@moldau/metadata";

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

/** Returns undefined if the quota is not set, or if a tenant has set it. */
function clusterValue(image: MetadataImage, id: string, key: string): number | undefined {
  const value = image.clientQuotas.get(id)?.values.get(key);
  return value === tenantQuota.value.read(image, id, key) ? undefined : value;
}

/** Why a tenant's change would give a client more than the cluster's quotas do. */
export function liftedQuota(image: MetadataImage, { entity, key, value }: QuotaChange): string | undefined {
  const id = quotaEntityKey(entity);
  const exceeds = (max: number) =>
    `The cluster's administrator has limited ${key} to ${max}, and a tenant can only lower that.`;
  const same = clusterValue(image, id, key);
  if (same !== undefined) return (value ?? Infinity) > same ? exceeds(same) : undefined;
  if (value === undefined) return undefined;
  for (const [otherId, other] of image.clientQuotas) {
    const max = sharesClients(entity, other.entity) ? clusterValue(image, otherId, key) : undefined;
    if (max === undefined) continue;
    if (value > max) return exceeds(max);
    if (entity.has(CLIENT_ID) && !other.entity.has(CLIENT_ID))
      return `The cluster's administrator has limited ${key} to ${max} for all clients of this user together. A quota for a client id would add to that.`;
  }
  return undefined;
}

function sharesClients(a: QuotaEntity, b: QuotaEntity): boolean {
  const overlaps = (type: string) => !a.get(type) || !b.get(type) || a.get(type) === b.get(type);
  return !b.has(IP) && overlaps(USER) && overlaps(CLIENT_ID);
}

/** Records whose quota it is after the change. One that a tenant has only lowered remains the cluster's. */
export function ownershipRecords(
  image: MetadataImage,
  { entity, key, value }: QuotaChange,
  isByTenant: boolean,
): MetadataRecord[] {
  const id = quotaEntityKey(entity);
  const owned =
    isByTenant && id.length <= ENTITY_LENGTH_MAX && clusterValue(image, id, key) === undefined ? value : undefined;
  return owned === tenantQuota.value.read(image, id, key) ? [] : [tenantQuota.value.record(owned, id, key)];
}
