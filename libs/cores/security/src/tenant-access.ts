import { type MetadataImage, storedDocuments } from "@moldau/metadata";
import { type Membership, offeredAlias, tenantOf, tenantsOf } from "@moldau/tenants";
import type { Access, Requester } from "./access";
import type { Denial } from "./acl-access";
import { AclOperation, AclPermission, AclResourceType } from "./acl-codes";
import { AclIndex } from "./acl-index";
import { operationBits, operationsOf } from "./operation-bits";

const { TOPIC, GROUP, TRANSACTIONAL_ID, CLUSTER, USER, DELEGATION_TOKEN } = AclResourceType;
/** What a tenant's user can do at most with an offered topic. */
const READING: readonly AclOperation[] = [AclOperation.READ, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS];
const PRINCIPALS_KEPT = 100_000;

/**
 * Confines the users of tenants, whatever ACLs and `super.users` allow. A tenant owns the names with its prefix, which gateways
 * add to its users' requests. Every role checks this with its own metadata, so a name that a gateway has failed to map is
 * denied.
 * A tenant's administrators may do everything within it that no ACL denies to them, and `acls` decides for its other users. A
 * topic that another tenant has offered can only be read, with the ACLs of the alias that this tenant has given it. The
 * requests of users without a tenant are passed to `acls` unchanged.
 */
export class TenantAccess implements Access {
  #image: MetadataImage | undefined;
  /** The membership of each principal; null for a user of the cluster. Undefined while there are no tenants. */
  #memberships: Map<string, Membership | null> | undefined;
  readonly #reserved = new Map<string, ReadonlySet<string>>();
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
    // A DENY of the cluster's administrators for an offered topic binds its readers too.
    const isOffered = type === TOPIC && aclName !== name;
    if (aclName !== undefined && !(isOffered && this.#denies(who, membership, operation, type, name))) {
      if (!membership.admin) return this.acls.allows(asMember(who, membership), operation, type, aclName, options);
      if (!this.#denies(who, membership, operation, type, aclName)) return true;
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
    // `who.tenant` is set if the gateway has treated the request as this tenant's.
    const isConfined = who.tenant === tenant;
    switch (type) {
      case TOPIC:
        return this.#topicAclName({ name: tenant, prefix }, operation, name);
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

  #topicAclName(
    { name: reader, prefix }: Pick<Membership, "name" | "prefix">,
    operation: AclOperation,
    topic: string,
  ): string | undefined {
    if (!topic.startsWith(prefix)) {
      const alias = READING.includes(operation) ? offeredAlias(this.image(), reader, topic) : undefined;
      return alias && prefix + alias.name;
    }
    if (isUnnameable(topic, prefix)) return undefined;
    // A gateway leaves an alias unresolved in the requests that change topics. Creation fails later, because the name exists.
    const isAlias = this.#reservedNames(reader, prefix).has(topic);
    return isAlias && operation !== AclOperation.CREATE ? undefined : topic;
  }

  /** The tenant's aliases with its prefix. They are cached, because each Produce and Fetch request needs them. */
  #reservedNames(reader: string, prefix: string): ReadonlySet<string> {
    let names = this.#reserved.get(reader);
    if (names === undefined) {
      const aliases = storedDocuments.topicAliases.values(this.image(), reader);
      this.#reserved.set(reader, (names = new Set(Array.from(aliases.keys(), (name) => prefix + name))));
    }
    return names;
  }

  #denies(who: Requester, member: Membership, operation: AclOperation, type: AclResourceType, name: string): boolean {
    return this.#currentDenials()?.denies(asMember(who, member), operation, type, name) === true;
  }

  /** Returns undefined while no ACL denies anything. */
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
      this.#reserved.clear();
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
