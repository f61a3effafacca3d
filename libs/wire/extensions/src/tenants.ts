// Tenants, as the cluster's administrators see and change them.

/** An absent limit means no limit. Each holds for all of the tenant's users together, across all gateways. */
export interface TenantLimits {
  readonly partitions?: number | undefined;
  readonly connections?: number | undefined;
  /** Unit: bytes per second. */
  readonly produceRate?: number | undefined;
  /** Unit: bytes per second. */
  readonly consumeRate?: number | undefined;
}

export const TENANT_LIMITS = ["partitions", "connections", "produceRate", "consumeRate"] as const;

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
      /** For restores and mirrors: the tenant is created as a deleted one. */
      readonly isDeleted?: boolean | undefined;
    }
  | { readonly action: "alter"; readonly name: string; readonly limits: TenantLimitChanges }
  | { readonly action: "delete"; readonly name: string; readonly keepTopics?: boolean | undefined }
  /** Removes what is remembered of a deleted tenant. */
  | { readonly action: "forget"; readonly name: string }
  | {
      readonly action: "assign";
      readonly name: string;
      readonly principal: string;
      readonly admin?: boolean | undefined;
      /** The principal cannot connect. The tenant may then be a deleted one. */
      readonly isBlocked?: boolean | undefined;
    }
  /** Makes an assigned principal a user of the cluster. */
  | { readonly action: "release"; readonly name: string; readonly principal: string };

export type TenantRequest =
  | (TenantChange & { readonly validateOnly?: boolean | undefined })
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

export interface TenantResponse {
  /** Those that were described, or the changed one. */
  readonly tenants: readonly TenantDescription[];
  /** For the action `own`, if the caller belongs to a tenant. */
  readonly own?: OwnTenant | undefined;
}
