import type { MetadataImage } from "@moldau/metadata";
import { type Membership, tenantOf, tenantsOf } from "@moldau/tenants";
import type { Access, Requester } from "./access";
import type { Denial } from "./acl-access";
import { AclOperation, AclPermission, AclResourceType } from "./acl-codes";
import { AclIndex } from "./acl-index";
import { operationBits, operationsOf } from "./operation-bits";

const { TOPIC, GROUP, TRANSACTIONAL_ID, CLUSTER, USER, DELEGATION_TOKEN } = AclResourceType;
const PRINCIPALS_KEPT = 100_000;

/**
 * Confines the users of tenants, whatever ACLs and `super.users` allow. Every role checks this with its own metadata, so a name
 * that a gateway has failed to map is denied. Within the tenant, its administrators may do everything that is not denied to them, and `acls` decides for
 * the other users. All others are passed to `acls` unchanged.
 */
export class TenantAccess implements Access {
  #image: MetadataImage | undefined;
  /** The membership of each principal; null for a user of the cluster. Undefined while there are no tenants. */
  #memberships: Map<string, Membership | null> | undefined;
  #denials: { readonly acls: MetadataImage["acls"]; readonly index: AclIndex | undefined } | undefined;

  constructor(
    private readonly acls: Access,
    private readonly image: () => MetadataImage,
    private readonly onDenied: (denial: Denial) => void,
  ) {}

  get isOn(): boolean {
    return this.acls.isOn;
  }

  allows(
    who: Requester,
    operation: AclOperation,
    type: AclResourceType,
    name: string,
    options?: { quiet?: boolean },
  ): boolean {
    const membership = this.#membershipOf(who.principal);
    if (membership === null) return this.acls.allows(who, operation, type, name, options);
    const aclName = this.#aclName(who, membership, operation, type, name);
    if (aclName !== undefined) {
      if (!membership.admin) return this.acls.allows(asMember(who, membership), operation, type, aclName, options);
      const isDenied = this.#currentDenials()?.denies(
        asMember(who, membership),
        operation,
        type,
        aclName,
        !membership.isStrict,
      );
      if (!isDenied) return true;
    }
    if (options?.quiet !== true) this.onDenied({ who, operation, type, name });
    return false;
  }

  allowsAny(who: Requester, operation: AclOperation, type: AclResourceType): boolean {
    const membership = this.#membershipOf(who.principal);
    if (membership === null) return this.acls.allowsAny(who, operation, type);
    return (
      !membership.isBlocked && (membership.admin || this.acls.allowsAny(asMember(who, membership), operation, type))
    );
  }

  operationBits(who: Requester, type: AclResourceType, name: string): number {
    if (this.#membershipOf(who.principal) === null) return this.acls.operationBits(who, type, name);
    const operations = operationsOf.get(type) ?? [];
    return operationBits(operations.filter((operation) => this.allows(who, operation, type, name, { quiet: true })));
  }

  /**
   * The name that the tenant's ACLs have for a resource, which always begins with the prefix. They therefore give no further
   * permissions to a user who leaves the tenant. Undefined if the resource is outside the tenant.
   */
  #aclName(
    who: Requester,
    { name: tenant, prefix, isBlocked }: Membership,
    operation: AclOperation,
    type: AclResourceType,
    name: string,
  ): string | undefined {
    if (isBlocked) return undefined;
    const isConfined = who.tenant === tenant;
    switch (type) {
      case TOPIC:
        return name.startsWith(prefix) && !isUnnameable(name, prefix) ? name : undefined;
      case GROUP:
      case TRANSACTIONAL_ID:
        // A gateway leaves an id empty only where that is an error, which is reported after the authorization.
        if (name.startsWith(prefix)) return name;
        return name === "" && isConfined ? prefix : undefined;
      case CLUSTER:
        return isConfined && operation !== AclOperation.CLUSTER_ACTION ? prefix + name : undefined;
      case USER:
        return this.#membershipOf(name)?.name === tenant ? prefix + name : undefined;
      case DELEGATION_TOKEN: {
        const owner = this.image().delegationTokens.get(name)?.owner;
        return owner !== undefined && this.#membershipOf(owner)?.name === tenant ? prefix + name : undefined;
      }
      default:
        return undefined;
    }
  }

  /** Undefined while no ACL denies anything. */
  #currentDenials(): AclIndex | undefined {
    const { acls } = this.image();
    if (acls !== this.#denials?.acls) {
      const denying = new Map([...acls].filter(([, acl]) => acl.permissionType === AclPermission.DENY));
      const index = denying.size === 0 ? undefined : (this.#denials?.index ?? new AclIndex({ tellsUncovered: false }));
      index?.update(denying);
      this.#denials = { acls, index };
    }
    return this.#denials.index;
  }

  #membershipOf(principal: string): Membership | null {
    const image = this.image();
    if (image !== this.#image) {
      this.#image = image;
      this.#memberships = tenantsOf(image).size === 0 ? undefined : new Map();
    }
    const memberships = this.#memberships;
    if (memberships === undefined) return null;
    let membership = memberships.get(principal);
    if (membership === undefined) {
      if (memberships.size >= PRINCIPALS_KEPT) memberships.clear();
      memberships.set(principal, (membership = tenantOf(image, principal) ?? null));
    }
    return membership;
  }
}

/** A topic such as `shop.` is valid in the cluster, but the tenant `shop` has no valid name for it. */
function isUnnameable(topic: string, prefix: string): boolean {
  return topic.length - prefix.length <= "..".length && /^\.*$/.test(topic.slice(prefix.length));
}

function asMember(who: Requester, { name }: Membership): Requester {
  return who.tenant === name ? who : { principal: who.principal, host: who.host, tenant: name };
}
