import type { Clock } from "@moldau/base";
import type { Config } from "@moldau/config";
import {
  type AclPolicy,
  clusterAclPolicy,
  isSameAclPolicy,
  type MetadataImage,
  nodesWithAuthorizer,
  storedAclPolicy,
} from "@moldau/metadata";
import { type Access, AclAccess, openAccess, TenantAccess } from "@moldau/security";
import type { AuditLog, Logger } from "@moldau/telemetry";
import { DenialLog } from "./denial-log";

export interface AccessParts {
  readonly config: Pick<Config, "string" | "boolean">;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly telemetry: { readonly log: Logger };
  readonly audit?: AuditLog | undefined;
}

/** Returns undefined if the configuration names no authorizer. */
export function configuredAclPolicy(config: AccessParts["config"]): AclPolicy | undefined {
  return config.string("authorizer.class.name") === "" ? undefined : aclSettingsOf(config);
}

/** Reads the node's ACL settings. They take effect only on a node with an authorizer. */
export function aclSettingsOf(config: AccessParts["config"]): AclPolicy {
  const names = config.string("super.users").split(";");
  return {
    superUsers: [...new Set(names.map((each) => each.trim()))].filter((each) => each !== "").sort(),
    opensUncovered: config.boolean("allow.everyone.if.no.acl.found"),
  };
}

/** Overrides a policy with those ACL settings that the node's configuration sets. */
export function withConfiguredSettings(
  policy: AclPolicy,
  config: AccessParts["config"] & Pick<Config, "isSet">,
): AclPolicy {
  const { superUsers, opensUncovered } = aclSettingsOf(config);
  return {
    ...policy,
    ...(config.isSet("super.users") && { superUsers }),
    ...(config.isSet("allow.everyone.if.no.acl.found") && { opensUncovered }),
  };
}

/** Confines the users of tenants, and enforces the ACLs in `image` with the node's own policy, or else with the cluster's. */
export function createAccess(parts: AccessParts, image: () => MetadataImage): Access {
  const denials = new DenialLog(parts.telemetry.log, parts.clock, parts.audit);
  return new TenantAccess(aclAccess(parts, image, denials), image, (denial) => denials.add(denial));
}

/**
 * A node with an authorizer uses its own settings. Any other node follows the cluster's policy in the metadata, which can
 * change at run time, and allows everything while there is none. A policy consists of `super.users` and
 * `allow.everyone.if.no.acl.found`.
 */
function aclAccess({ config, telemetry }: AccessParts, image: () => MetadataImage, denials: DenialLog): Access {
  const accessBy = ({ superUsers, opensUncovered }: AclPolicy) =>
    new AclAccess({
      superUsers: new Set(superUsers),
      opensUncovered,
      image,
      onDenied: (denial) => denials.add(denial),
    });
  const own = configuredAclPolicy(config);
  if (own !== undefined) return accessBy(own);

  let seen: MetadataImage | undefined;
  let policy: AclPolicy | undefined;
  let access = openAccess;
  function current(): Access {
    if (seen === image()) return access;
    seen = image();
    const shared = clusterAclPolicy(seen);
    if (isSameAclPolicy(shared, policy)) return access;
    if (shared !== undefined) {
      const ids = storedAclPolicy(seen) ? undefined : nodesWithAuthorizer(seen).map(({ nodeId }) => nodeId);
      const source = ids ? `the settings of the nodes that have it (${ids.join(", ")})` : "the controllers' settings";
      // Controllers without the key are a mistake, whereas other nodes may rely on the controllers.
      telemetry.log[ids ? "warn" : "info"](
        `this node has no authorizer.class.name, so it enforces ACLs with ${source}`,
      );
    }
    policy = shared;
    return (access = shared === undefined ? openAccess : accessBy(shared));
  }
  return {
    get isOn() {
      return current().isOn;
    },
    allows: (who, operation, type, name, options) => current().allows(who, operation, type, name, options),
    allowsAny: (who, operation, type) => current().allowsAny(who, operation, type),
    operationBits: (who, type, name) => current().operationBits(who, type, name),
  };
}
