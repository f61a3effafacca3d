// Authorizes calls between the processes of a cluster, by the identity in the caller's certificate. Each function returns the
// reason for a rejection, or undefined if the call is allowed.

import type { NodeIdentity } from "./node-identity";
import { type Rule, ruleOf } from "./method-callers";

/** Why a process may not call a method; undefined if it may. */
export function methodRefusal(caller: NodeIdentity, service: string, method: string): string | undefined {
  const rule = ruleOf(service, method);
  if (rule === undefined) return "no role may call this method";
  if (rule.callers.some((role) => caller.roles.includes(role))) return undefined;
  return `the method is restricted to ${rule.callers.join(", ")}, but the caller's certificate names ${caller.roles.join(", ")}`;
}

/** Compares what a request claims about its sender, such as a node id or a role, with the sender's certificate. */
export function claimRefusal(caller: NodeIdentity, rule: Rule, request: unknown): string | undefined {
  const { nodeId, roles, anyRole } = rule.claims?.(request) ?? {};
  if (nodeId !== undefined && caller.nodeId !== undefined && nodeId !== caller.nodeId) {
    return `the request claims to come from node ${nodeId}, but the caller's certificate belongs to node ${caller.nodeId}`;
  }
  const has = (role: string) => (caller.roles as readonly string[]).includes(role);
  // The caller needs at least one of `anyRole`, and all of `roles`.
  const missing = anyRole && !anyRole.some(has) ? anyRole.join(" or ") : roles?.find((role) => !has(role));
  if (missing === undefined) return undefined;
  return `only a ${missing} may send this request, but the caller's certificate names ${caller.roles.join(", ")}`;
}

/** Why two processes do not belong together; undefined if they do. */
export function clusterRefusal(peer: NodeIdentity, own: NodeIdentity): string | undefined {
  if (peer.clusterId === undefined || own.clusterId === undefined || peer.clusterId === own.clusterId) return undefined;
  return `the peer's certificate is for cluster ${peer.clusterId}, but this node belongs to cluster ${own.clusterId}`;
}
