import type {
  OwnTenant,
  TenantChange,
  TenantDescription,
  TenantImpact,
  TenantLimitChanges,
  TopicAlias,
  TopicOffer,
} from "@moldau/extensions";

export interface CreateTenantOptions {
  /** The default is the name and a dot. Existing topics and groups with the prefix become the tenant's. */
  prefix?: string | undefined;
  limits?: TenantLimitChanges | undefined;
  /** Confirms that existing users whose names begin with the prefix become the tenant's. */
  adoptUsers?: boolean | undefined;
  /** Lets a restore create a deleted tenant, whose users are blocked. */
  isDeleted?: boolean | undefined;
  validateOnly?: boolean | undefined;
}

/**
 * Tenants, as `moldau tenant` manages them. Changes need Alter on the cluster. A cluster without tenants returns
 * UNSUPPORTED_VERSION. Principals have their type, as in `User:ada`.
 */
export interface TenantAdmin {
  /** Needs Describe on the cluster, and includes the deleted tenants. A tenant's user gets only its own tenant. */
  listTenants(): Promise<TenantDescription[]>;
  /** Returns undefined if there is no such tenant. */
  describeTenant(name: string): Promise<TenantDescription | undefined>;
  /** The tenant of this client's user. Undefined if it has none, also in a cluster that does not support tenants. */
  ownTenant(): Promise<OwnTenant | undefined>;
  /**
   * Validates a new tenant or an assignment, and changes nothing. Returns the topics and the clients that it would affect;
   * undefined if the cluster cannot report them.
   */
  previewTenantChange(
    change: Extract<TenantChange, { action: "create" | "assign" }>,
  ): Promise<TenantImpact | undefined>;
  /** Fails with DUPLICATE_RESOURCE if the tenant exists. */
  createTenant(name: string, options?: CreateTenantOptions): Promise<void>;
  /** Changes the given limits. Null removes one. */
  alterTenant(name: string, limits: TenantLimitChanges): Promise<void>;
  /**
   * Removes the passwords, tokens, ACLs and quotas of its users, and blocks these principals. Fails while the tenant has
   * topics, unless they are kept.
   */
  deleteTenant(name: string, options?: { keepTopics?: boolean | undefined }): Promise<void>;
  /** Frees the name and the prefix of a deleted tenant. Its principals are no longer blocked. */
  forgetTenant(name: string): Promise<void>;
  /**
   * Adds a principal to a tenant, or changes whether it is an administrator. The user need not exist yet. With
   * `isBlocked`, it cannot connect until it is assigned again or released. Fails with INVALID_REQUEST if ACLs allow the
   * principal something outside the tenant, unless `adoptUsers` confirms that it loses these permissions.
   */
  assignTenantUser(
    name: string,
    principal: string,
    options?: {
      admin?: boolean | undefined;
      adoptUsers?: boolean | undefined;
      isBlocked?: boolean | undefined;
      validateOnly?: boolean | undefined;
    },
  ): Promise<void>;
  /** Makes an assigned principal a user of the cluster. It loses its passwords and tokens, and its ACLs within the tenant. */
  releaseTenantUser(name: string, principal: string): Promise<void>;
  /** Lets another tenant read a topic once it has accepted the offer. The owner's administrators may call it too. */
  offerTopic(offer: TopicOffer, options?: { validateOnly?: boolean | undefined }): Promise<void>;
  /** The reader's requests for the topic are denied from then on, also on open connections. Its alias remains. */
  revokeTopicOffer(offer: TopicOffer): Promise<void>;
  /**
   * Gives an offered topic a name in the reader, whose administrators may call it too. With `withoutOffer`, the cluster's
   * administrators restore an alias whose offer has ended.
   */
  acceptTopicOffer(
    alias: TopicAlias,
    options?: { withoutOffer?: boolean | undefined; validateOnly?: boolean | undefined },
  ): Promise<void>;
  /** Frees the name. The offer remains, and so do the offsets of the reader's groups until they expire. */
  removeTopicAlias(alias: Pick<TopicAlias, "reader" | "name">): Promise<void>;
}
