import type { NodeId } from "@moldau/base";

/** The roles, in the order in which certificates name them. A monitor is no process of the cluster: it reads metrics and traces. */
export const roleNames = ["controller", "broker", "coordinator", "gateway", "monitor"] as const;
export type RoleName = (typeof roleNames)[number];

/** Who a process of the cluster is, as its certificate says. */
export interface NodeIdentity {
  /** Id of the cluster; undefined if the certificate is good for any cluster that trusts its issuer. */
  readonly clusterId: string | undefined;
  readonly roles: readonly RoleName[];
  /** Undefined if the certificate is good for any node, for example for all gateways of a deployment. */
  readonly nodeId: NodeId | undefined;
}

const SCHEME = "moldau://";
const ANY = "any";

/** The identity as a URI, which a node's certificate has among its subject alternative names: `moldau://any/broker,gateway/3`. */
export function identityUri({ clusterId, roles, nodeId }: NodeIdentity): string {
  const ordered = roleNames.filter((role) => roles.includes(role));
  return `${SCHEME}${clusterId === undefined ? ANY : encodeClusterId(clusterId)}/${ordered.join(",")}/${nodeId ?? ANY}`;
}

/** Percent-encodes a cluster id, which may be any text. If the id would mean all clusters, its first letter is encoded too. */
function encodeClusterId(id: string): string {
  return id === ANY ? "%61ny" : encodeURIComponent(id).replaceAll("'", "%27");
}

function decodeClusterId(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The identity that a URI names; undefined if it is not such a URI, or names a role that does not exist. */
export function parseIdentityUri(uri: string): NodeIdentity | undefined {
  const match = /^moldau:\/\/([\w.!~*()%-]+)\/([a-z]+(?:,[a-z]+)*)\/(any|\d{1,10})$/.exec(uri);
  if (match === null) return undefined;
  const [, cluster, list, node] = match as unknown as [string, string, string, string];
  const roles = list.split(",").map((name) => roleNames.find((role) => role === name));
  if (roles.includes(undefined)) return undefined;
  return {
    clusterId: cluster === ANY ? undefined : decodeClusterId(cluster),
    roles: roles as RoleName[],
    nodeId: node === ANY ? undefined : Number(node),
  };
}

/** The alternative names of a certificate, in the form in which Node prints them: `DNS`, `IP Address`, `URI`. */
export function alternativeNames(subjectAltName: string | undefined): { type: string; value: string }[] {
  // Values with commas are JSON strings.
  return [...(subjectAltName ?? "").matchAll(/(?:^|, )([^:,]+):("(?:[^"\\]|\\.)*"|[^,]*)/g)].map(([, type, value]) => ({
    type: type!,
    value: value!.startsWith('"') ? (JSON.parse(value!) as string) : value!,
  }));
}

/**
 * The identity among a certificate's alternative names; undefined for the certificates of clients and of other servers. One that names two
 * identities has none: it is not clear which one counts.
 */
export function identityOf(subjectAltName: string | undefined): NodeIdentity | undefined {
  const uris = alternativeNames(subjectAltName).filter(({ type, value }) => type === "URI" && value.startsWith(SCHEME));
  return uris.length === 1 ? parseIdentityUri(uris[0]!.value) : undefined;
}
