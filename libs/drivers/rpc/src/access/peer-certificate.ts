import type { NodeId } from "@moldau/base";
import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { clusterRefusal, identityOf, type NodeIdentity, type RoleName } from "@moldau/node-access";
import type { ClusterTls } from "./cluster-tls";

/** The verdict on the certificate that a peer has shown. */
export type PeerVerdict =
  | { readonly identity: NodeIdentity; readonly certificate: X509Certificate }
  | { readonly refusal: string; readonly certificate: X509Certificate | undefined };

/** What the caller of a process knows about it. */
export interface Expected {
  /** Undefined if only its address is known. */
  readonly nodeId: NodeId | undefined;
  readonly roles: readonly RoleName[];
}

/**
 * Decides whether a peer is a node of this cluster, and the expected one. OpenSSL has checked the certificate's chain and
 * dates in the handshake. The host name does not matter: a node certificate names the node's cluster, roles and id, and that
 * identity is compared.
 */
export function judge(socket: TLSSocket, tls: ClusterTls, expected?: Expected): PeerVerdict {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) {
    return {
      refusal:
        "the peer presented no certificate; give it a node certificate of this cluster (moldau.cluster.certificates)",
      certificate,
    };
  }
  const refuse = (refusal: string): PeerVerdict => ({ refusal, certificate });
  if (!socket.authorized) return refuse(chainRefusal(String(socket.authorizationError), certificate));
  const identity = identityOf(certificate.subjectAltName) ?? tls.defaultIdentity;
  if (identity === undefined) {
    return refuse("the peer's certificate names no cluster role, so it is not a node certificate");
  }
  const foreign = clusterRefusal(identity, tls.identity);
  if (foreign !== undefined) return refuse(foreign);
  if (expected === undefined) return { identity, certificate };
  const { nodeId, roles } = expected;
  if (nodeId !== undefined && identity.nodeId !== undefined && identity.nodeId !== nodeId) {
    return refuse(`expected node ${nodeId} at that address, but the certificate belongs to node ${identity.nodeId}`);
  }
  const missing = roles.find((role) => !identity.roles.includes(role));
  if (missing === undefined) return { identity, certificate };
  return refuse(`expected a ${missing} at that address, but the certificate names ${identity.roles.join(", ")}`);
}

/** OpenSSL's reason in words, with the remedy. */
function chainRefusal(code: string, certificate: X509Certificate): string {
  switch (code) {
    case "CERT_HAS_EXPIRED":
      return "the peer's certificate has expired; renew it with moldau cert renew";
    case "CERT_NOT_YET_VALID":
      return "the peer's certificate is not valid yet; check the clocks of both machines";
    case "DEPTH_ZERO_SELF_SIGNED_CERT":
    case "SELF_SIGNED_CERT_IN_CHAIN":
    case "UNABLE_TO_GET_ISSUER_CERT":
    case "UNABLE_TO_GET_ISSUER_CERT_LOCALLY":
    case "UNABLE_TO_VERIFY_LEAF_SIGNATURE":
    case "CERT_SIGNATURE_FAILURE":
      return `the peer's certificate was issued by ${certificate.issuer.split("\n").join(", ")}, which is not a CA that this node trusts (ca.crt)`;
    default:
      return `the peer's certificate was rejected: ${code}`;
  }
}
