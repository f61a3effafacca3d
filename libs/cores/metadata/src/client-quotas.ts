/** The entity types that a quota can be set for. Source: ClientQuotaEntity. */
export const QuotaEntityType = { USER: "user", CLIENT_ID: "client-id", IP: "ip" } as const;

/** The entity that a quota applies to: names by entity type. Null is the default for names without a quota of their own. */
export type QuotaEntity = ReadonlyMap<string, string | null>;

/** All quotas of one entity. Source: KIP-546, Kafka's ClientQuotaImage. */
export interface ClientQuotaImage {
  readonly entity: QuotaEntity;
  /** The limits by quota key, for example `producer_byte_rate`, in the unit of that key. Never empty. */
  readonly values: ReadonlyMap<string, number>;
}

/** The types and names of an entity, by type, as Kafka lists them: `client-id` before `user`. */
export function quotaEntityParts(entity: QuotaEntity): [type: string, name: string | null][] {
  return [...entity].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Returns a key for an entity, which does not depend on the order of its types. */
export function quotaEntityKey(entity: QuotaEntity): string {
  return JSON.stringify(quotaEntityParts(entity));
}
