// The group protocol "sr", by which the nodes of a registry agree on the one that writes. Karapace speaks it, too.
// Source: SchemaRegistryCoordinator.java, SchemaRegistryProtocol.java.
import { formatAddress } from "@moldau/base";
import { type StaticDecode } from "@moldau/validation";
import { flag, integer, object, oneOf, text, read } from "./model/json";

const identityJson = object(
  {
    host: text,
    port: integer,
    master_eligibility: flag,
    scheme: oneOf(["http", "https"]),
    version: integer,
    leader: flag,
  },
  ["host", "port"],
);
export type NodeIdentity = StaticDecode<typeof identityJson>;
const assignmentJson = object({ error: integer, master_identity: identityJson });
const DUPLICATE_URLS = 1;

export const urlOfNode = ({ scheme = "http", host, port }: NodeIdentity): string =>
  `${scheme}://${formatAddress(host, port)}`;

/**
 * The assignment for all members. A member that reports being the leader stays the leader; otherwise the eligible node
 * with the lowest URL is elected.
 */
export function elect(members: readonly { memberId: string; metadata: string }[]): string {
  const nodes = members.flatMap(({ memberId, metadata }) => {
    try {
      const identity = read(identityJson, JSON.parse(metadata));
      return [{ memberId, identity, url: urlOfNode(identity) }];
    } catch {
      return [];
    }
  });
  const eligible = nodes.filter(({ identity }) => identity.master_eligibility).sort((a, b) => (a.url < b.url ? -1 : 1));
  const leaders = eligible.filter(({ identity }) => identity.leader);
  const [chosen] = leaders.length === 1 ? leaders : eligible;
  const error = new Set(nodes.map(({ url }) => url)).size < nodes.length ? DUPLICATE_URLS : 0;
  return JSON.stringify({ error, master: chosen?.memberId, master_identity: chosen?.identity, version: 1 });
}

/** The leader's URL. @throws Error that explains why there is no leader */
export function leaderIn(assignment: string): string {
  const { error = 0, master_identity: leader } = read(assignmentJson, JSON.parse(assignment), "assignment");
  if (error !== 0)
    throw new Error("two nodes advertise the same URL; give each node its own URL (--advertise, host.name)");
  // Karapace names a node even if none is eligible.
  if (!leader?.master_eligibility) throw new Error("no node is eligible (leader.eligibility)");
  return urlOfNode(leader);
}
