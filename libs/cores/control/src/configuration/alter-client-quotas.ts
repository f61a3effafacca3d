/**
 * Decides AlterClientQuotas requests. The users of a tenant can set quotas too. A tenant's quota *lifts* one of the cluster's
 * administrators if it takes precedence, and allows more. A tenant may not do that, and its existing quotas are
 * *withdrawn* when a new quota of the cluster would be lifted by them.
 */
import { atOnce, KafkaError, type Steps } from "@moldau/base";
import {
  type MetadataImage,
  type MetadataRecord,
  type QuotaEntity,
  quotaEntityKey,
  quotaEntityParts,
  QuotaEntityType,
} from "@moldau/metadata";
import type { AlterClientQuotasRequest } from "@moldau/protocol";
import { clientQuotaKeys, ipQuotaKeys, type QuotaValueType } from "@moldau/quotas";
import { type Membership, tenantOf } from "@moldau/tenants";
import { type ApiError, apiError, type Decision, noError, WrittenRecords } from "../decision";
import { roomOfUsers } from "../tenants/account-limits";
import {
  entityText,
  liftedQuota,
  type Quota,
  type QuotaChange,
  quotaRecords,
  quotaText,
  tenantQuotas,
  withdrawal,
} from "../tenants/tenant-quotas";

type Entry = AlterClientQuotasRequest["entries"][number];

export interface AlteredQuotas extends ApiError {
  readonly entity: Entry["entity"];
}

/** The tenant of a user who changes quotas. */
export type QuotaRequester = Pick<Membership, "name">;

const INT_MAX = 2 ** 31 - 1;
const LONG_MAX = 2 ** 63;
/** Tolerance for integers, since the protocol sends all values as floating-point numbers. */
const FRACTION_MAX = 1e-6;

/**
 * Sets and removes quotas. Each entity is handled separately, so an invalid one does not affect the others. If an entity is
 * listed twice, only its first change takes effect. `isHost` tells whether a name is an IP address or resolves to one.
 * `onOverruled` receives the quotas of tenants that are removed, because they would give clients more than the new quotas
 * do.
 * Source: AlterClientQuotas 0–1, ClientQuotaControlManager, KIP-546, KIP-612.
 */
export function* alterClientQuotasInSteps(
  image: MetadataImage,
  request: AlterClientQuotasRequest,
  isHost: (name: string) => boolean,
  requester?: QuotaRequester,
  onOverruled?: (quotas: string[]) => void,
): Steps<Decision<AlteredQuotas[]>> {
  const accepted: QuotaChange[] = [];
  const written = new WrittenRecords();
  const reply = new Map<string, AlteredQuotas>();
  const takeRoom = roomOfUsers("quotas", image, requester?.name);
  for (const { entity: names, ops } of request.entries) {
    yield;
    const entity: QuotaEntity = new Map(names.map(({ entityType, entityName }) => [entityType, entityName]));
    const parts = quotaEntityParts(entity).map(([entityType, entityName]) => ({ entityType, entityName }));
    const id = quotaEntityKey(entity);
    const keys = ops.map(({ key }) => key);
    if (reply.has(id) || new Set(keys).size < keys.length) {
      const error = apiError(KafkaError.INVALID_REQUEST, `Ignoring duplicate entity ${entityText(entity)}`);
      reply.set(id, { entity: parts, ...error });
      continue;
    }
    const types = quotaKeysOrError(entity, isHost);
    const outcome =
      types instanceof Map ? recordsOrError(image, { entity, id, types, ops }, requester) : (types as ApiError);
    const isNew = Array.isArray(outcome) && outcome.length > 0 && !image.clientQuotas.has(id);
    const noRoom = isNew ? takeRoom() : undefined;
    const error = noRoom ?? (Array.isArray(outcome) ? written.add(outcome) : outcome);
    reply.set(id, { entity: parts, ...(error ?? noError) });
    if (error !== undefined) continue;
    for (const { key, value, remove } of ops) accepted.push({ entity, key, value: remove ? undefined : value });
  }
  if (request.validateOnly) return { records: [], reply: [...reply.values()] };
  const overruled = requester === undefined ? yield* overruledBy(image, accepted) : [];
  if (overruled.length > 0) onOverruled?.(overruled.map(quotaText));
  const withdrawals = overruled.flatMap((quota) => withdrawal(image, quota));
  return { records: [...written.all, ...withdrawals], reply: [...reply.values()] };
}

export function alterClientQuotas(...request: Parameters<typeof alterClientQuotasInSteps>): Decision<AlteredQuotas[]> {
  return atOnce(alterClientQuotasInSteps(...request));
}

function invalid(message: string): ApiError {
  return apiError(KafkaError.INVALID_REQUEST, message);
}

/** The quota keys that the entity may have, or an error if the entity is invalid. */
function quotaKeysOrError(
  entity: QuotaEntity,
  isHost: (name: string) => boolean,
): ReadonlyMap<string, QuotaValueType> | ApiError {
  const { USER, CLIENT_ID, IP } = QuotaEntityType;
  if (entity.size === 0) return invalid("Invalid empty client quota entity");
  for (const [type, name] of entity) {
    if (type !== USER && type !== CLIENT_ID && type !== IP) {
      return invalid(`Unhandled client quota entity type: ${type}`);
    }
    if (name === "") return invalid(`Empty ${type} not supported`);
  }
  if (!entity.has(IP)) return clientQuotaKeys;
  if (entity.size > 1) {
    return invalid("Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId");
  }
  const ip = entity.get(IP) ?? null;
  return ip === null || isHost(ip) ? ipQuotaKeys : invalid(`${ip} is not a valid IP or resolvable host.`);
}

function recordsOrError(
  image: MetadataImage,
  asked: { entity: QuotaEntity; id: string; types: ReadonlyMap<string, QuotaValueType>; ops: Entry["ops"] },
  requester: QuotaRequester | undefined,
): MetadataRecord[] | ApiError {
  const current = image.clientQuotas.get(asked.id)?.values;
  const records: MetadataRecord[] = [];
  for (const { key, value, remove } of asked.ops) {
    const problem = remove ? undefined : valueProblem(asked.types, key, value);
    if (problem !== undefined) return invalid(problem);
    const change = { entity: asked.entity, key, value: remove ? undefined : value };
    const withdrawn = remove && requester ? withdrawal(image, change) : [];
    if (withdrawn.length > 0) {
      records.push(...withdrawn);
      continue;
    }
    const lifted = requester && current?.get(key) !== change.value ? liftedQuota(image, change) : undefined;
    if (lifted !== undefined) return apiError(KafkaError.POLICY_VIOLATION, lifted);
    records.push(...quotaRecords(image, change, { isByTenant: requester !== undefined }));
  }
  return records;
}

/** The quotas of tenants that would keep the cluster's new quotas from applying. */
function* overruledBy(image: MetadataImage, changed: readonly QuotaChange[]): Steps<Quota[]> {
  const set = changed.filter((each): each is Quota => each.value !== undefined);
  if (set.length === 0) return [];
  const addressOf = ({ entity, key }: QuotaChange) => `${key} ${quotaEntityKey(entity)}`;
  const takenOver = new Set(changed.map(addressOf));
  const overruled: Quota[] = [];
  for (const quota of tenantQuotas(image, (principal) => tenantOf(image, principal) !== undefined)) {
    yield;
    if (!takenOver.has(addressOf(quota)) && liftedQuota(image, quota, set) !== undefined) overruled.push(quota);
  }
  return overruled;
}

function valueProblem(types: ReadonlyMap<string, QuotaValueType>, key: string, value: number): string | undefined {
  const type = types.get(key);
  if (type === undefined) return `Invalid configuration key ${key}`;
  // This rejects NaN too. Kafka accepts it, and then considers every rate too high.
  if (!(value > 0)) return `Quota ${key} must be greater than 0`;
  if (type === "double") return undefined;
  if (value > (type === "int" ? INT_MAX : LONG_MAX)) {
    return `Proposed value for ${key} is too large for ${type === "int" ? "an INT" : "a LONG"}.`;
  }
  return value % 1 > FRACTION_MAX ? `${key} cannot be a fractional value.` : undefined;
}
