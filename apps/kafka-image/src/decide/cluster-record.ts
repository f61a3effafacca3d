// Decides how brokers that were configured for ZooKeeper become one cluster. They share one record in that ZooKeeper, and change it
// only with a compare-and-set. A broker runs only while the record names its cluster.
//
//   a broker with the metadata log   → member    "resume": the record names its cluster, or has no member
//   a broker without it              → waiting
//   waiting                          → member    "join":   a running member that has the log admits it
//                                                "create": the record has no member, so no broker is known to have a log
//   any                              → exit      the record names another cluster, or another broker has its id
//
// A broker that has lost its volume changes its own entry from member to waiting. If all have done so, one creates a new cluster.
// If ZooKeeper has lost the record, the members write it again.

export interface Broker {
  readonly nodeId: number;
  /** The address of its inter-broker listener, at which it is also a controller. */
  readonly address: string;
  /** An address at which tools need no credentials, if the broker has one. */
  readonly openAddress?: string | undefined;
  /** A random text that identifies the process. */
  readonly token: string;
  readonly isMember: boolean;
}

/** A SCRAM credential of `kafka-configs --zookeeper`, until a member has stored it in the cluster. Its bytes are in base64. */
export interface PendingCredential {
  readonly name: string;
  readonly mechanism: "SCRAM-SHA-256" | "SCRAM-SHA-512";
  readonly iterations: number;
  readonly salt: string;
  readonly saltedPassword: string;
}

export interface ClusterRecord {
  readonly clusterId?: string;
  /** The token of the process that is to create the cluster. */
  readonly founder?: string;
  readonly brokers: readonly Broker[];
  readonly credentials: readonly PendingCredential[];
}

export const EMPTY_RECORD: ClusterRecord = { brokers: [], credentials: [] };

export interface Candidate extends Omit<Broker, "nodeId" | "isMember"> {
  readonly nodeId: number | undefined;
  /** The cluster that its directory belongs to. */
  readonly storedClusterId: string | undefined;
  readonly hasMetadata: boolean;
  /** The number of brokers that its replication factors need. */
  readonly brokersNeeded: number;
  /** The id for a cluster that it creates. */
  readonly newClusterId: string;
}

export interface Progress {
  /** Whether the record has had this process's entry. */
  readonly wasListed: boolean;
  /** How long the entry has been there. */
  readonly listedForMs: number;
}

export interface Membership {
  readonly kind: "resume" | "join" | "create";
  readonly nodeId: number;
  readonly clusterId: string;
  /** The other members. */
  readonly others: readonly Pick<Broker, "nodeId" | "address">[];
}

type Write = { readonly kind: "write"; readonly record: ClusterRecord };
type Wait = { readonly kind: "wait" };
type Reject = { readonly kind: "reject"; readonly reason: string };

/** Kafka generates ids above reserved.broker.max.id. */
export const FIRST_GENERATED_ID = 1_001;

/**
 * After ZooKeeper has lost the record, brokers with data get this much time to write it before an empty one creates a cluster. They get
 * more if the empty brokers are too few for their own replication factors. A broker with data that comes later exits.
 */
const SETTLE_MS = 2_000;
const SETTLE_IF_TOO_FEW_MS = 30_000;

/** Decides what a starting broker does about the record that it has read. After a write, it reads the record again. */
export function nextStep(
  self: Candidate,
  record: ClusterRecord,
  progress: Progress,
): Membership | Write | Wait | Reject {
  const own = record.brokers.find(({ token }) => token === self.token);
  const nodeId = own?.nodeId ?? self.nodeId ?? generatedId(self, record, progress);
  const others = record.brokers.filter((broker) => broker.nodeId !== nodeId && broker.isMember);
  if (self.storedClusterId !== undefined && others.length > 0 && record.clusterId !== self.storedClusterId) {
    return { kind: "reject", reason: ofAnotherCluster(self.storedClusterId, record) };
  }
  if (own?.isMember) {
    const membership = { nodeId, clusterId: record.clusterId!, others };
    if (self.hasMetadata) return { kind: "resume", ...membership };
    if (record.founder === self.token) return { kind: "create", ...membership };
    if (others.some(({ address }) => address !== self.address)) return { kind: "join", ...membership };
    const reason = `another broker has the inter-broker address ${self.address} too; give each its own in KAFKA_ADVERTISED_LISTENERS`;
    return { kind: "reject", reason };
  }
  const { address, openAddress, token } = self;
  const withEntry = (isMember: boolean) => withBroker(record, { nodeId, address, openAddress, token, isMember });
  if (self.hasMetadata) return { kind: "write", record: { ...withEntry(true), clusterId: self.storedClusterId! } };
  if (own === undefined) {
    const isDisplaced = progress.wasListed && record.brokers.some((broker) => broker.nodeId === nodeId);
    if (!isDisplaced) return { kind: "write", record: withEntry(false) };
    const reason = `another broker of this ZooKeeper has the id ${nodeId}; give each broker its own KAFKA_BROKER_ID`;
    return { kind: "reject", reason };
  }
  const hasSettled =
    progress.listedForMs >= (record.brokers.length < self.brokersNeeded ? SETTLE_IF_TOO_FEW_MS : SETTLE_MS);
  // A directory that has a cluster id but no log shows that other brokers have the log.
  if (others.length > 0 || self.storedClusterId !== undefined || !hasSettled) return { kind: "wait" };
  return { kind: "write", record: { ...withEntry(true), clusterId: self.newClusterId, founder: token } };
}

export interface Member extends Omit<Broker, "isMember"> {
  readonly clusterId: string;
  /** Whether it has the metadata log by now. Until then, it cannot show that the cluster exists. */
  readonly hasMetadata: boolean;
}

/** Decides what a running broker does about the record: it restores its own entry, and admits the brokers that wait. */
export function memberStep({ clusterId, hasMetadata, ...own }: Member, record: ClusterRecord): Write | Wait | Reject {
  if (record.clusterId !== clusterId && record.brokers.some(({ isMember }) => isMember)) {
    return { kind: "reject", reason: ofAnotherCluster(clusterId, record) };
  }
  const isListed = record.brokers.some(({ token, isMember }) => token === own.token && isMember);
  const admits = hasMetadata && record.brokers.some(({ isMember }) => !isMember);
  if (isListed && !admits) return { kind: "wait" };
  const { brokers } = withBroker(record, { ...own, isMember: true });
  const admitted = admits ? brokers.map((broker) => ({ ...broker, isMember: true })) : brokers;
  return { kind: "write", record: { ...record, clusterId, brokers: admitted } };
}

function withBroker(record: ClusterRecord, own: Broker): ClusterRecord {
  return { ...record, brokers: [...record.brokers.filter(({ nodeId }) => nodeId !== own.nodeId), own] };
}

/** A container that has lost its volume takes over its former entry, which would otherwise remain a member forever. */
function generatedId({ address }: Candidate, { brokers }: ClusterRecord, { wasListed }: Progress): number {
  const former = wasListed ? undefined : brokers.find((broker) => broker.address === address);
  return former?.nodeId ?? Math.max(FIRST_GENERATED_ID, ...brokers.map(({ nodeId }) => nodeId + 1));
}

function ofAnotherCluster(ownClusterId: string, { clusterId, brokers }: ClusterRecord): string {
  const addresses = brokers.filter(({ isMember }) => isMember).map(({ address }) => address);
  return (
    `this broker belongs to cluster ${ownClusterId}, but its ZooKeeper has cluster ${clusterId} (${addresses.join(", ")}). ` +
    "Stop the brokers, remove the data of ZooKeeper and of the cluster that you do not need, and first start a broker that has data. " +
    "To run both clusters, add a path of its own to KAFKA_ZOOKEEPER_CONNECT for one of them, as in zookeeper:2181/second."
  );
}

/** Explains why a waiting broker gives up. */
export function notAdmitted(self: Candidate, { brokers }: ClusterRecord): string {
  const members = brokers.filter(({ isMember }) => isMember).map(({ nodeId, address }) => `${nodeId}@${address}`);
  const evidence =
    members.length > 0
      ? `ZooKeeper lists ${members.join(", ")}`
      : `its directory belongs to cluster ${self.storedClusterId}`;
  return (
    `this broker has no metadata, and no broker that has it is running, but ${evidence}. Start the other brokers. ` +
    `To begin a new cluster, remove the data of ZooKeeper and of all brokers. ${withoutZooKeeper(self)}`
  );
}

/** The lines with which a broker needs no ZooKeeper. */
export function withoutZooKeeper({ nodeId, address }: Pick<Candidate, "nodeId" | "address">): string {
  const id = nodeId ?? FIRST_GENERATED_ID;
  // A generated id must be stated from now on, also if the directory has it.
  const idLine = id >= FIRST_GENERATED_ID ? `  KAFKA_BROKER_ID: ${id}\n` : "";
  return `To run without ZooKeeper, add this to the environment:

${idLine}  KAFKA_CONTROLLER_QUORUM_VOTERS: ${id}@${address}

If there are several brokers, each needs the list of all: ${id}@${address},ID@HOST:PORT,…`;
}

/** Describes brokers that use the ZooKeeper without the record: the ids of Kafka's, and the number of those of an earlier image. */
export function foreignBrokers(
  found: { kafkaIds: readonly string[]; earlierCount: number },
  hasRecordedCluster: boolean,
) {
  if (found.kafkaIds.length > 0) {
    return (
      `brokers of Apache Kafka use this ZooKeeper (ids: ${found.kafkaIds.join(", ")}), and Moldau cannot join their cluster. ` +
      "Change the image of all brokers together. To run Moldau beside them, remove its KAFKA_ZOOKEEPER_CONNECT."
    );
  }
  if (found.earlierCount === 0 || hasRecordedCluster) return undefined;
  return "brokers of an earlier release use this ZooKeeper. Upgrade one of them before you add a broker.";
}
