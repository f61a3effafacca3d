// Tenants, as the cluster's administrators see and change them.
import type { OfferChange, TopicAliasDescription, TopicOfferDescription } from "./topic-offers";

/** An absent limit means no limit. Each holds for all of the tenant's users together, across all gateways. */
export interface TenantLimits {
  readonly partitions?: number | undefined;
  readonly connections?: number | undefined;
  /** Unit: bytes per second. */
  readonly produceRate?: number | undefined;
  /** Unit: bytes per second. */
  readonly consumeRate?: number | undefined;
  /** The bytes of all replicas on the brokers' disks. */
  readonly storedBytes?: number | undefined;
  readonly groups?: number | undefined;
  readonly transactionalIds?: number | undefined;
  readonly users?: number | undefined;
  readonly acls?: number | undefined;
  /** The gateways' processing time, as in Kafka's `request_percentage`. Unit: percent of one thread. */
  readonly requestPercentage?: number | undefined;
  /** The limit that corresponds to Kafka's `controller_mutation_rate`. Unit: created and deleted partitions per second. */
  readonly mutationRate?: number | undefined;
}

/** The limits on an amount, at which requests are rejected. */
const TENANT_AMOUNTS = [
  "partitions",
  "connections",
  "storedBytes",
  "groups",
  "transactionalIds",
  "users",
  "acls",
] as const;
/** The limits at which clients are throttled. */
export const TENANT_RATES = ["produceRate", "consumeRate", "requestPercentage", "mutationRate"] as const;
export const TENANT_LIMITS: readonly TenantLimit[] = [...TENANT_AMOUNTS, ...TENANT_RATES];

export type TenantAmount = (typeof TENANT_AMOUNTS)[number];
export type TenantLimit = TenantAmount | (typeof TENANT_RATES)[number];

/** An amount is absent if it is not known. Connections are counted only for a tenant with a limit on them. */
export type TenantUsage = { readonly [Amount in TenantAmount]?: number | undefined };

export interface Tenant {
  readonly name: string;
  /** Gateways add it to the names of topics, groups and transactional ids. It never changes. */
  readonly prefix: string;
  readonly limits: TenantLimits;
  /** A deleted tenant is remembered, so that its users are rejected instead of becoming users of the cluster. */
  readonly isDeleted?: boolean | undefined;
}

export interface TenantUser {
  /** With its type, such as `User:ada`. */
  readonly principal: string;
  readonly admin: boolean;
  /** Whether an administrator has assigned it. If not, it is a SCRAM user whose name begins with the prefix. */
  readonly isAssigned: boolean;
  /** It belonged to the tenant when that was deleted, and cannot connect until it is assigned or released. */
  readonly isBlocked?: boolean | undefined;
}

export interface TenantDescription extends Tenant {
  readonly topics: number;
  readonly partitions: number;
  readonly users: readonly TenantUser[];
  /** Absent if the cluster does not report it. */
  readonly usage?: TenantUsage | undefined;
  /** The offers of the tenant's topics, and those that were made to it. Absent like `usage`. */
  readonly offers?: readonly TopicOfferDescription[] | undefined;
  readonly aliases?: readonly TopicAliasDescription[] | undefined;
}

/** Null removes a limit. */
export type TenantLimitChanges = { readonly [Limit in keyof TenantLimits]?: number | null | undefined };

export type TenantChange =
  | {
      readonly action: "create";
      readonly name: string;
      /** The default is the name and a dot. */
      readonly prefix?: string | undefined;
      readonly limits?: TenantLimitChanges | undefined;
      /** The consent that existing users whose names begin with the prefix become the tenant's. */
      readonly adoptUsers?: boolean | undefined;
      /** Whether the tenant is created as a deleted one. Restores and mirrors set this. */
      readonly isDeleted?: boolean | undefined;
    }
  | {
      readonly action: "alter";
      readonly name: string;
      readonly limits: TenantLimitChanges;
    }
  | { readonly action: "delete"; readonly name: string; readonly keepTopics?: boolean | undefined }
  /** Removes what is remembered of a deleted tenant. */
  | { readonly action: "forget"; readonly name: string }
  | {
      readonly action: "assign";
      readonly name: string;
      readonly principal: string;
      readonly admin?: boolean | undefined;
      /** The consent that the principal loses its permissions outside the tenant. */
      readonly adoptUsers?: boolean | undefined;
      /** The principal cannot connect. The tenant may then be a deleted one. */
      readonly isBlocked?: boolean | undefined;
    }
  /** Makes an assigned principal a user of the cluster. */
  | { readonly action: "release"; readonly name: string; readonly principal: string };

export type TenantRequest =
  | (TenantChange & {
      readonly validateOnly?: boolean | undefined;
      /** Whether the response has the change's impact. It applies with `validateOnly`. */
      readonly withImpact?: boolean | undefined;
    })
  | (OfferChange & { readonly validateOnly?: boolean | undefined })
  /** Without a name, all tenants. */
  | { readonly action: "describe"; readonly name?: string | undefined }
  /** The caller's membership. Every user may request it. */
  | { readonly action: "own"; readonly name?: undefined };

export interface OwnTenant {
  readonly name: string;
  readonly prefix: string;
  /** Whether the user administers the tenant. */
  readonly admin: boolean;
}

/** What exists already, and would be affected by a new tenant or an assignment. All names are full names. */
export interface TenantImpact {
  /** The topics that a new tenant takes over. */
  readonly topics: readonly string[];
  /** The recent clients of the users that join. They must omit the prefix, and lose the topics without it. */
  readonly clients: readonly {
    readonly principal: string;
    readonly clientId: string;
    readonly topics: readonly string[];
  }[];
  /** A gateway has not responded, or has more clients than it tracks. */
  readonly omitsClients: boolean;
}

export interface TenantResponse {
  readonly impact?: TenantImpact | undefined;
  /** The tenants that were described, or the changed one. */
  readonly tenants: readonly TenantDescription[];
  /** The response for the action `own`, if the caller belongs to a tenant. */
  readonly own?: OwnTenant | undefined;
}
