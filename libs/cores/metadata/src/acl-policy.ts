// Whether ACLs apply is a property of the cluster, so that a node whose configuration lacks the authorizer does not leave the
// cluster unprotected.
import type { MetadataImage, NodeRegistration } from "./image";
import { AUTHORIZER_MARKER } from "./markers";
import type { MetadataRecord } from "./records";
import type { AclPolicy } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

/** The controllers' policy; undefined if they have no authorizer. */
export function storedAclPolicy(image: Pick<MetadataImage, "configs">): AclPolicy | undefined {
  return storedDocuments.security.aclPolicy.read(image);
}

const OPENS_UNCOVERED = `${AUTHORIZER_MARKER}-opens-uncovered`;
const SUPER_USER = `${AUTHORIZER_MARKER}-super-user-`;

/**
 * Encodes a policy as markers (`markers.ts`). A node registers with its own policy, so the policy is in force no later than the
 * node is.
 */
export function aclPolicyMarkers({ superUsers, opensUncovered }: AclPolicy): string[] {
  return [
    AUTHORIZER_MARKER,
    ...(opensUncovered ? [OPENS_UNCOVERED] : []),
    ...superUsers.map((name) => SUPER_USER + name),
  ];
}

/** The nodes that have an authorizer. Fenced nodes count too, because the failure of a node must not turn the ACLs off. */
export function nodesWithAuthorizer({ brokers }: Pick<MetadataImage, "brokers">): NodeRegistration[] {
  return [...brokers.values()].filter(({ endpoints }) => endpoints.has(AUTHORIZER_MARKER));
}

const ofNodes = new WeakMap<object, AclPolicy | undefined>();

/**
 * The policy for the nodes that have none: that of the controllers, or else one that allows only what the policies of all
 * registered nodes allow. Undefined if no node has an authorizer.
 */
export function clusterAclPolicy(image: Pick<MetadataImage, "configs" | "brokers">): AclPolicy | undefined {
  const stored = storedAclPolicy(image);
  if (stored !== undefined) return stored;
  if (!ofNodes.has(image.brokers)) ofNodes.set(image.brokers, commonPolicy(nodesWithAuthorizer(image)));
  return ofNodes.get(image.brokers);
}

function commonPolicy(nodes: readonly NodeRegistration[]): AclPolicy | undefined {
  if (nodes.length === 0) return undefined;
  const common = [...nodes[0]!.endpoints.keys()].filter((name) => nodes.every(({ endpoints }) => endpoints.has(name)));
  return {
    superUsers: common.flatMap((name) => (name.startsWith(SUPER_USER) ? name.slice(SUPER_USER.length) : [])).sort(),
    opensUncovered: common.includes(OPENS_UNCOVERED),
  };
}

export function isSameAclPolicy(a: AclPolicy | undefined, b: AclPolicy | undefined): boolean {
  return a?.opensUncovered === b?.opensUncovered && a?.superUsers.join(";") === b?.superUsers.join(";");
}

/** Enforces the ACLs that a new cluster begins with, even if the configuration of its nodes lacks the authorizer. */
export function inheritedAclPolicyRecord(
  policy: AclPolicy = { superUsers: [], opensUncovered: false },
): MetadataRecord {
  return aclPolicyRecord({ ...policy, isInherited: true });
}

export function aclPolicyRecord(policy: AclPolicy | undefined): MetadataRecord {
  return storedDocuments.security.aclPolicy.record(policy);
}
