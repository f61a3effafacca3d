import type { MetadataImage } from "@moldau/metadata";
import { type Access, AclsUnknown, NODE_PRINCIPAL, type Requester } from "./access";
import type { AclOperation, AclResourceType } from "./acl-codes";
import { AclIndex, WILDCARD } from "./acl-index";
import { operationBits, operationsOf } from "./operation-bits";

/** An operation that was denied to a requester. */
export interface Denial {
  readonly who: Requester;
  readonly operation: AclOperation;
  readonly type: AclResourceType;
  readonly name: string;
}

export interface AclRules {
  /** `super.users`: principals that may do everything. */
  readonly superUsers: ReadonlySet<string>;
  /** `allow.everyone.if.no.acl.found`: a resource without any ACL is open to all users, except those of tenants. */
  readonly opensUncovered: boolean;
  /** The newest metadata. */
  image(): Pick<MetadataImage, "offset" | "acls">;
  /** Called for each denial, also if it is repeated. */
  onDenied(denial: Denial): void;
}

/** The cache is cleared after this many decisions. Decisions about names longer than a topic name can be are not cached. */
const DECISIONS_KEPT = 200_000;
const NAME_LENGTH_KEPT = 249;

/**
 * A bit field for each resource name. The lower 16 bits mark the operations that were decided, and the upper 16 those that are
 * allowed.
 */
type Decisions = Map<string, number>;
const ALLOWED_SHIFT = 16;
const wasDecided = (bits: number, operation: AclOperation): boolean => (bits & (1 << operation)) !== 0;
const wasAllowed = (bits: number, operation: AclOperation): boolean =>
  (bits & (1 << (operation + ALLOWED_SHIFT))) !== 0;

/**
 * Decides as Kafka's StandardAuthorizer does. Decisions are remembered until an ACL changes, since clients ask for the same topics again
 * and again.
 */
export class AclAccess implements Access {
  readonly isOn = true;
  private readonly index: AclIndex;
  private acls: MetadataImage["acls"] | undefined;
  /** The decisions, by principal and host, then by type of resource. */
  private readonly decisions = new Map<string, Map<string, Decisions[]>>();
  /**
   * The decisions for the users of each tenant. They are kept separately, because a user who leaves a tenant no longer has
   * the ACLs for all its users.
   */
  private readonly decisionsInTenants = new Map<string, AclAccess["decisions"]>();
  private kept = 0;

  constructor(private readonly rules: AclRules) {
    this.index = new AclIndex({ tellsUncovered: rules.opensUncovered });
  }

  allows(
    who: Requester,
    operation: AclOperation,
    type: AclResourceType,
    name: string,
    options?: { quiet?: boolean },
  ): boolean {
    if (this.isAllowed(who, operation, type, name)) return true;
    if (options?.quiet !== true) this.rules.onDenied({ who, operation, type, name });
    return false;
  }

  allowsAny(who: Requester, operation: AclOperation, type: AclResourceType): boolean {
    // Kafka checks this name too, which shows whether the requester may use a resource without any ACL.
    if (this.isAllowed(who, operation, type, "hardcode")) return true;
    const decisions = this.decisionsOf(who, type);
    // The decision is cached under the empty name, which no resource has.
    const known = decisions.get("") ?? 0;
    if (wasDecided(known, operation)) return wasAllowed(known, operation);
    return this.remember(decisions, "", operation, this.index.allowsAny(who, operation, type));
  }

  operationBits(who: Requester, type: AclResourceType, name: string): number {
    const operations = operationsOf.get(type) ?? [];
    return operationBits(operations.filter((operation) => this.isAllowed(who, operation, type, name)));
  }

  private isAllowed(who: Requester, operation: AclOperation, type: AclResourceType, name: string): boolean {
    if (this.rules.superUsers.has(who.principal) || who.principal === NODE_PRINCIPAL) return true;
    this.follow();
    if (name.length > NAME_LENGTH_KEPT) return this.decide(who, operation, type, name);
    const decisions = this.decisionsOf(who, type);
    const known = decisions.get(name) ?? 0;
    if (wasDecided(known, operation)) return wasAllowed(known, operation);
    return this.remember(decisions, name, operation, this.decide(who, operation, type, name));
  }

  private decide(who: Requester, operation: AclOperation, type: AclResourceType, name: string): boolean {
    const verdict = this.index.decide(who, operation, type, name);
    if (verdict === "uncovered") return this.rules.opensUncovered && who.tenant === undefined;
    return verdict === "allowed";
  }

  /** Updates the index, and clears the cache, if the ACLs have changed. */
  private follow(): void {
    const { offset, acls } = this.rules.image();
    if (acls === this.acls) return;
    if (offset < 0) throw new AclsUnknown("the cluster's ACLs are not loaded yet");
    this.index.update(acls);
    this.acls = acls;
    this.forget();
  }

  private decisionsOf({ principal, host, tenant }: Requester, type: AclResourceType): Decisions {
    let byPrincipal = tenant === undefined ? this.decisions : this.decisionsInTenants.get(tenant);
    if (byPrincipal === undefined) {
      byPrincipal = new Map();
      this.decisionsInTenants.set(tenant!, byPrincipal);
    }
    let byHost = byPrincipal.get(principal);
    if (byHost === undefined) {
      byHost = new Map();
      byPrincipal.set(principal, byHost);
    }
    // All hosts that no ACL mentions share one cache entry.
    const key = this.index.names(host) ? host : WILDCARD;
    let byType = byHost.get(key);
    if (byType === undefined) {
      byType = [];
      byHost.set(key, byType);
    }
    return (byType[type] ??= new Map());
  }

  private remember(decisions: Decisions, name: string, operation: AclOperation, isAllowed: boolean): boolean {
    if (this.kept++ >= DECISIONS_KEPT) this.forget();
    const bit = 1 << operation;
    decisions.set(name, (decisions.get(name) ?? 0) | bit | (isAllowed ? bit << ALLOWED_SHIFT : 0));
    return isAllowed;
  }

  private forget(): void {
    this.decisions.clear();
    this.decisionsInTenants.clear();
    this.kept = 0;
  }
}
