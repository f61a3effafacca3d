import { elect, leaderIn, type NodeIdentity, urlOfNode } from "@moldau/schemas";
import type { ElectionProtocol } from "@moldau/services-kit";

/** The group protocol of Confluent's registry, so that its nodes and Karapace's can be members of the same group. */
export const registryElection: ElectionProtocol = {
  type: "sr",
  name: "v0",
  metadataOf({ url, isEligible, wasLeader }) {
    const { host, port, scheme } = addressOf(url);
    const identity: NodeIdentity = {
      host,
      port,
      master_eligibility: isEligible,
      scheme,
      version: 1,
      leader: wasLeader,
    };
    return JSON.stringify(identity);
  },
  elect,
  leaderIn,
};

/** The URL as the other nodes derive it from this node's metadata: always with a port, and without a path. */
export function advertisedUrl(url: string): string {
  return urlOfNode(addressOf(url));
}

function addressOf(url: string): Pick<NodeIdentity, "scheme" | "host" | "port"> {
  const { protocol, hostname, port } = new URL(url);
  const [scheme, defaultPort] = protocol === "https:" ? (["https", 443] as const) : (["http", 80] as const);
  return { scheme, host: hostname, port: Number(port || defaultPort) };
}
