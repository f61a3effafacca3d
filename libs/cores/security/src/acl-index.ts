import type { AclEntry } from "@moldau/metadata";
import type { Requester } from "./access";
import { AclOperation, AclPatternType, AclPermission, type AclResourceType } from "./acl-codes";
import { isInRange, isRange } from "./host-range";
import { NamePatterns } from "./name-patterns";

/** The value in an ACL that matches a resource of any name, or any host. */
export const WILDCARD = "*";
/** The principal in an ACL that matches any user. */
export const WILDCARD_PRINCIPAL = "User:*";

/** Returns the principal in an ACL that matches any user of a tenant. */
export const tenantPrincipal = (tenant: string): string => `Tenant:${tenant}`;

/** `uncovered` means that no ACL covers the resource, for any principal. */
export type Verdict = "allowed" | "denied" | "uncovered";

const { ALL, READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = AclOperation;
/** The permissions that imply another one. Only ALLOW implies it: a user who is denied Read may still describe. */
const impliedBy = new Map<AclOperation, ReadonlySet<number>>([
  [DESCRIBE, new Set([READ, WRITE, DELETE, ALTER])],
  [DESCRIBE_CONFIGS, new Set([ALTER_CONFIGS])],
]);

/** The map key of a pattern: its resource type, which is one digit, followed by its name. */
const keyOf = (type: number, name: string): string => `${type}${name}`;

/**
 * The cluster's ACLs, arranged so that a decision looks only at those that are for the requester. Source of the rules:
 * StandardAuthorizerData.
 */
export class AclIndex {
  private acls: ReadonlyMap<string, AclEntry> = new Map();
  /** The ACLs by principal, then by resource pattern (`keyOf`), then by their id. */
  private readonly byPrincipal = new Map<string, NamePatterns<Map<string, AclEntry>>>();
  /** How many ACLs there are for each pattern. Only needed where `uncovered` makes a difference. */
  private readonly counts: NamePatterns<number> | undefined;
  /** How many ACLs there are for each host. */
  private readonly hosts = new Map<string, number>();
  /** How many ACLs are for a range of hosts. */
  private ranges = 0;

  constructor({ tellsUncovered }: { tellsUncovered: boolean }) {
    if (tellsUncovered) this.counts = new NamePatterns();
  }

  /**
   * Applies the differences from the previous ACLs. The ACL of an id never changes. Both maps normally have the same order, so
   * most ids are only compared with their counterpart.
   */
  update(acls: ReadonlyMap<string, AclEntry>): void {
    const before = this.acls;
    if (acls === before) return;
    const formerIds = before.keys();
    let formerId = formerIds.next().value;
    for (const [id, acl] of acls) {
      while (formerId !== undefined && formerId !== id && !acls.has(formerId)) {
        this.remove(before.get(formerId)!);
        formerId = formerIds.next().value;
      }
      if (formerId === id) formerId = formerIds.next().value;
      else if (!before.has(id)) this.add(acl);
    }
    for (; formerId !== undefined; formerId = formerIds.next().value)
      if (!acls.has(formerId)) this.remove(before.get(formerId)!);
    this.acls = acls;
  }

  /** Whether an ACL may apply specifically to this host. All other hosts get the same decisions. */
  names(host: string): boolean {
    return this.ranges > 0 || this.hosts.has(host);
  }

  /** Decides on an operation. A matching DENY overrides any ALLOW, even a more specific one. */
  decide(who: Requester, operation: AclOperation, type: AclResourceType, name: string): Verdict {
    const key = keyOf(type, name);
    const wildcard = name === WILDCARD ? undefined : keyOf(type, WILDCARD);
    let isAllowed = false;
    for (const patterns of this.ofRequester(who)) {
      const matching = patterns.matching(key);
      const ofAll = wildcard === undefined ? undefined : patterns.get(wildcard, false);
      if (ofAll !== undefined) matching.push(ofAll);
      for (const acls of matching) {
        for (const acl of acls.values()) {
          if (!isForHost(acl, who.host) || !concerns(acl, operation)) continue;
          if (acl.permissionType === AclPermission.DENY) return "denied";
          isAllowed = true;
        }
      }
    }
    if (isAllowed) return "allowed";
    const { counts } = this;
    if (counts === undefined) return "denied";
    const isCovered =
      counts.matching(key).length > 0 || (wildcard !== undefined && counts.get(wildcard, false) !== undefined);
    return isCovered ? "denied" : "uncovered";
  }

  /** Whether a DENY matches. */
  denies(who: Requester, operation: AclOperation, type: AclResourceType, name: string): boolean {
    for (const patterns of this.ofRequester(who)) {
      for (const acls of [...patterns.matching(keyOf(type, name)), patterns.get(keyOf(type, WILDCARD), false)]) {
        for (const acl of acls?.values() ?? [])
          if (acl.permissionType === AclPermission.DENY && isForHost(acl, who.host) && concerns(acl, operation))
            return true;
      }
    }
    return false;
  }

  /**
   * Whether ACLs allow the operation on any resource of the type, existing or not. Permissions that contain the operation do not count.
   * Source: Authorizer.authorizeByResourceType.
   */
  allowsAny(who: Requester, operation: AclOperation, type: AclResourceType): boolean {
    // An ALLOW counts unless a DENY covers all of its names. The values in `denied` tell whether the DENY is for a prefix.
    const allowed: AclEntry[] = [];
    const denied = new NamePatterns<boolean>();
    for (const patterns of this.ofRequester(who)) {
      for (const acls of patterns.values()) {
        for (const acl of acls.values()) {
          if (acl.resourceType !== type || !isForHost(acl, who.host)) continue;
          if (acl.operation !== operation && acl.operation !== ALL) continue;
          if (acl.permissionType === AclPermission.ALLOW) allowed.push(acl);
          else if (isForAllNames(acl)) return false;
          else denied.set(acl.resourceName, isPrefix(acl), isPrefix(acl));
        }
      }
    }
    return allowed.some((acl) => {
      if (isForAllNames(acl)) return true;
      const denials = denied.matching(acl.resourceName);
      // A literal DENY excludes only one of the names that a prefix allows.
      return isPrefix(acl) ? !denials.includes(true) : denials.length === 0;
    });
  }

  private *ofRequester({
    principal,
    tenant,
  }: Requester): Generator<NamePatterns<Map<string, AclEntry>>, void, undefined> {
    const own = this.byPrincipal.get(principal);
    if (own !== undefined) yield own;
    const ofAll = principal === WILDCARD_PRINCIPAL ? undefined : this.byPrincipal.get(WILDCARD_PRINCIPAL);
    if (ofAll !== undefined) yield ofAll;
    const ofTenant = tenant === undefined ? undefined : this.byPrincipal.get(tenantPrincipal(tenant));
    if (ofTenant !== undefined) yield ofTenant;
  }

  private add(acl: AclEntry): void {
    const key = keyOf(acl.resourceType, acl.resourceName);
    let patterns = this.byPrincipal.get(acl.principal);
    if (patterns === undefined) {
      patterns = new NamePatterns();
      this.byPrincipal.set(acl.principal, patterns);
    }
    const acls = patterns.get(key, isPrefix(acl));
    if (acls === undefined) patterns.set(key, isPrefix(acl), new Map([[acl.id, acl]]));
    else acls.set(acl.id, acl);
    this.counts?.set(key, isPrefix(acl), (this.counts.get(key, isPrefix(acl)) ?? 0) + 1);
    this.hosts.set(acl.host, (this.hosts.get(acl.host) ?? 0) + 1);
    if (isRange(acl.host)) this.ranges++;
  }

  private remove(acl: AclEntry): void {
    const key = keyOf(acl.resourceType, acl.resourceName);
    const patterns = this.byPrincipal.get(acl.principal)!;
    const acls = patterns.get(key, isPrefix(acl))!;
    acls.delete(acl.id);
    if (acls.size === 0) patterns.delete(key, isPrefix(acl));
    if (patterns.isEmpty) this.byPrincipal.delete(acl.principal);
    const others = (this.counts?.get(key, isPrefix(acl)) ?? 0) - 1;
    if (others > 0) this.counts?.set(key, isPrefix(acl), others);
    else this.counts?.delete(key, isPrefix(acl));
    if (isRange(acl.host)) this.ranges--;
    const ofHost = this.hosts.get(acl.host)! - 1;
    if (ofHost > 0) this.hosts.set(acl.host, ofHost);
    else this.hosts.delete(acl.host);
  }
}

function isPrefix({ patternType }: AclEntry): boolean {
  return patternType === AclPatternType.PREFIXED;
}

function isForAllNames(acl: AclEntry): boolean {
  return acl.resourceName === WILDCARD && !isPrefix(acl);
}

/** Whether an ACL applies to a client's address. A single host is compared as text. */
function isForHost({ host }: AclEntry, requester: string): boolean {
  if (host === WILDCARD || host === requester) return true;
  return isRange(host) && isInRange(requester, host);
}

function concerns({ operation, permissionType }: AclEntry, asked: AclOperation): boolean {
  if (operation === asked || operation === ALL) return true;
  return permissionType === AclPermission.ALLOW && impliedBy.get(asked)?.has(operation) === true;
}
