// Decides how brokers that were configured for ZooKeeper become one cluster, although Moldau keeps no metadata there. Brokers
// with the same `zookeeper.connect` (their ensemble) announce themselves to each other by UDP broadcast, and in ZooKeeper if it
// runs. A starting broker is a candidate, and calls `nextStep` with what it has heard until it is a member of a cluster.
//
//   candidate → member   "resume": its directory has the metadata of a cluster
//                        "join":   it hears a member
//                        "create": it hears no member, and has the lowest id. If other machines can reach it, it must have read ZooKeeper.
//   candidate → exit     its id or its cluster conflicts with a member's, brokers of Apache Kafka use its ZooKeeper, or it hears no
//                        member and must not create a cluster
import { splitList } from "@moldau/config";
import { isLoopback } from "./listeners";
import type { Location, Surroundings } from "./location";

/** The ZooKeeper servers of `zookeeper.connect`, each followed by the chroot path. */
export type Ensemble = readonly string[];

export interface Announcement {
  /** A random text that identifies the process. */
  readonly token: string;
  /** The id is absent while a broker without `broker.id` is a candidate. */
  readonly nodeId?: number;
  readonly location?: Location;
  /** Only a member has a cluster. `isNew` means that this process has just created the cluster. */
  readonly cluster?: { readonly id: string; readonly address: string; readonly isNew: boolean };
}

export interface Candidate {
  readonly token: string;
  readonly nodeId: number | undefined;
  /** The id of the stored cluster, or the id to use for a new one. */
  readonly clusterId: string;
  readonly hasMetadata: boolean;
  readonly expectsOthers: boolean;
  /** Whether brokers of its ZooKeeper may run where its broadcasts do not arrive. */
  readonly mayMissOthers: boolean;
  readonly address: string;
}

export type ZooKeeperState =
  | { readonly kind: "unreachable"; readonly reason: string }
  /** `isComplete`: ZooKeeper has no broker beyond the peers and these brokers of Apache Kafka. */
  | { readonly kind: "listed"; readonly kafkaIds: readonly string[]; readonly isComplete: boolean };

export interface Heard {
  /** The latest announcement of each other process of the ensemble. */
  readonly peers: readonly Announcement[];
  readonly zooKeeper: ZooKeeperState;
}

export interface Membership {
  readonly kind: "resume" | "join" | "create";
  readonly nodeId: number;
  readonly clusterId: string;
  /** The addresses of the members that were heard. */
  readonly others: readonly string[];
}

export type Step = Membership | { readonly kind: "wait" } | { readonly kind: "reject"; readonly reason: string };

/**
 * How long a broker listens for others. BRIEF_MS applies if nothing suggests other brokers, and THOROUGH_MS if something does.
 * After PATIENCE_MS, it gives up.
 */
const BRIEF_MS = 100;
const THOROUGH_MS = 2_000;
const PATIENCE_MS = 40_000;
/** Kafka generates ids above reserved.broker.max.id. */
const FIRST_GENERATED_ID = 1_001;

export function ensembleOf(connect: string): Ensemble {
  const [, servers = "", chroot = ""] = /^([^/]*)(.*?)\/?$/s.exec(connect.trim())!;
  return splitList(servers.toLowerCase()).map((server) => {
    const [, host = "", port = "2181"] = /^(.*?)(?::(\d+))?$/s.exec(server)!;
    return `${isLoopback(host) ? "localhost" : host}:${port}${chroot}`;
  });
}

/** Splits an element of an ensemble. */
export function splitServer(element: string): { server: string; chroot: string } {
  const [, server = "", chroot = ""] = /^([^/]*)(.*)$/s.exec(element)!;
  return { server, chroot };
}

/** Adds each server under its address, so that brokers meet although they have different names for one ZooKeeper. */
export function withAddresses(ensemble: Ensemble, hosts: Surroundings["hosts"]): Ensemble {
  const byAddress = hosts.flatMap(({ name, address = name }) =>
    ensemble.filter((server) => server.startsWith(`${name}:`)).map((server) => address + server.slice(name.length)),
  );
  return [...new Set([...ensemble, ...byAddress])];
}

/** Whether the ensemble is in the container's own network namespace. Other containers' `localhost` is a different one. */
export function isLocal(ensemble: Ensemble): boolean {
  return ensemble.every((server) => server.startsWith("localhost:"));
}

/** Decides what a candidate does after it has listened for `waitedMs`. */
export function nextStep(self: Candidate, { peers, zooKeeper }: Heard, waitedMs: number): Step {
  const ofKafka = brokersOfKafka(zooKeeper);
  if (ofKafka !== undefined && !self.hasMetadata) return reject(ofKafka);
  const nodeId = self.nodeId ?? generatedId(self.token, peers);
  const members = peers.flatMap(({ cluster }) => cluster ?? []);
  if (peers.some((peer) => peer.nodeId === nodeId)) {
    return reject(`another broker of this ZooKeeper has the id ${nodeId}; give each broker its own KAFKA_BROKER_ID`);
  }
  const clusterId = self.hasMetadata ? self.clusterId : (members[0]?.id ?? self.clusterId);
  const memberOfOtherCluster = members.find(({ id }) => id !== clusterId);
  if (memberOfOtherCluster) return reject(separateClusters(memberOfOtherCluster.address, self.address));

  const others = members.map(({ address }) => address);
  const decideAfter = (ms: number, kind: Membership["kind"]): Step =>
    waitedMs < ms ? { kind: "wait" } : { kind, nodeId, clusterId, others };
  const listenMs = self.expectsOthers || peers.length > 0 ? THOROUGH_MS : BRIEF_MS;
  if (self.hasMetadata) return decideAfter(members.length > 0 ? BRIEF_MS : listenMs, "resume");
  // Brokers without an id must hear each other before they choose one.
  if (members.length > 0) return decideAfter(self.nodeId === undefined ? THOROUGH_MS : BRIEF_MS, "join");

  // No cluster is known. The candidate creates one only if no other broker is likely to do so.
  const hasHeardAll = zooKeeper.kind === "listed" && zooKeeper.isComplete;
  // A listing becomes complete within a session's timeout.
  if (zooKeeper.kind === "listed" && !hasHeardAll) return { kind: "wait" };
  const waitOrGiveUp: Step =
    waitedMs < PATIENCE_MS ? { kind: "wait" } : reject(noClusterFound(self, nodeId, zooKeeper));
  if (self.mayMissOthers && !hasHeardAll) return waitOrGiveUp;
  const idOf = (peer: Announcement) => peer.nodeId ?? generatedId(peer.token, [...peers, self]);
  if (peers.some((peer) => idOf(peer) < nodeId)) return { kind: "wait" };
  if (isFirstId(nodeId)) return decideAfter(listenMs, "create");
  if (peers.length > 0 || hasHeardAll) return decideAfter(2 * THOROUGH_MS, "create");
  return waitOrGiveUp;
}

/** Whether a running member must exit because it hears a member of another cluster. The newer cluster yields. */
export function mustYield(self: Announcement, peer: Announcement): boolean {
  if (!self.cluster?.isNew || peer.cluster === undefined || peer.cluster.id === self.cluster.id) return false;
  return !peer.cluster.isNew || self.token > peer.token;
}

export function separateClusters(otherAddress: string, address: string): string {
  return (
    `the broker at ${otherAddress} has the same zookeeper.connect, but belongs to another cluster. ` +
    `To join the two, remove the data of one of them. ${listControllers(`ID@${address}`)}`
  );
}

/** Describes the conflict if brokers of Apache Kafka are registered in ZooKeeper. */
export function brokersOfKafka(zooKeeper: ZooKeeperState): string | undefined {
  if (zooKeeper.kind !== "listed" || zooKeeper.kafkaIds.length === 0) return undefined;
  return (
    `brokers of Apache Kafka use this ZooKeeper (ids: ${zooKeeper.kafkaIds.join(", ")}), and Moldau cannot join their cluster. ` +
    "Change the image of all brokers together. To run Moldau beside them, remove its KAFKA_ZOOKEEPER_CONNECT."
  );
}

export function ofAnotherProject(peerAddress: string, { address }: Candidate): string {
  return (
    `the broker at ${peerAddress} has the same zookeeper.connect, but other networks, so it belongs to a separate cluster. ` +
    `Nothing needs to change if that is intended. ${listControllers(`ID@${address}`)}`
  );
}

function noClusterFound({ address, nodeId: givenId }: Candidate, nodeId: number, zooKeeper: ZooKeeperState): string {
  const cause = zooKeeper.kind === "unreachable" ? ` (${zooKeeper.reason})` : "";
  const idLine = givenId === undefined ? `  KAFKA_BROKER_ID: ${nodeId}\n` : "";
  return (
    `broker ${nodeId} has found no cluster in this network and cannot read ZooKeeper${cause}, so it will not create one. ` +
    `Start ZooKeeper. Or, if it is the only broker, add this to its environment:\n\n${idLine}  KAFKA_CONTROLLER_QUORUM_VOTERS: ${nodeId}@${address}\n\n` +
    listControllers(`${nodeId}@${address}`)
  );
}

function listControllers(own: string): string {
  return (
    "For several brokers, add this line to the environment of each, with the id and the inter-broker address of every broker:" +
    `\n\n  KAFKA_CONTROLLER_QUORUM_VOTERS: ${own},ID@HOST:PORT,…\n`
  );
}

/** Whether the id looks like that of a cluster's first broker. People count from 0, 1, 100, 101, 1001 and the like. */
export function isFirstId(nodeId: number): boolean {
  return nodeId % 100 <= 1;
}

/** The brokers without an id take the free ids in the order of their tokens. */
function generatedId(token: string, all: readonly Pick<Announcement, "token" | "nodeId">[]): number {
  const taken = new Set(all.map(({ nodeId }) => nodeId));
  const rank = all.filter((other) => other.nodeId === undefined && other.token < token).length;
  const ids = Array.from({ length: all.length + 1 }, (_, index) => FIRST_GENERATED_ID + index);
  return ids.filter((id) => !taken.has(id))[rank]!;
}

function reject(reason: string): Step {
  return { kind: "reject", reason };
}
