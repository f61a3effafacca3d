/**
 * Everything that Moldau stores in the metadata as the configuration of resource types that Kafka does not have. Every
 * release applies such records and keeps them in its snapshots, so a new document needs no feature level, and survives a
 * rollback. Names, keys and formats never change, and a JSON document only gains optional fields.
 *
 * A change copies all values of its resource, so each topic, group, ACL and workload is a resource of its own.
 */
import type { NodeId, Uuid } from "@moldau/base";
import type {
  MirrorHandover,
  MirrorNote,
  MirrorReview,
  MirrorStop,
  Standby,
  TopicAlias,
  TopicPolicy,
  WorkloadRecord,
  WriterTerm,
} from "@moldau/extensions";
import type { ConfigResource } from "../image";
import { decimal, json, long, present, resource, type ResourcePolicy, short, text } from "./document";
import type {
  AclPolicy,
  BucketTerm,
  ClientPlan,
  LossReader,
  LostRange,
  Mirror,
  MirrorAcl,
  MirroredGroup,
  MirroredTopic,
  OwnMove,
  QuorumHistory,
  ReplicaDoubt,
  StoredMirrorSource,
  StoredRewind,
  StoredOffer,
  StoredTenant,
  TenantMember,
} from "./schemas";

// A release treats a resource that it does not know by its type, so a new row takes one of these policies unchanged.
const BUCKET: ResourcePolicy = { type: 100, readers: "operators", inBucket: "copy" };
const CLUSTER: ResourcePolicy = { type: 101, readers: "operators", inBucket: "nothing" };
const MIRROR: ResourcePolicy = { type: 102, readers: "operators", inBucket: "copy" };
const WORKLOAD: ResourcePolicy = { type: 103, readers: "operators", inBucket: "source" };

const MIB = 1024 * 1024;
/** The size of an entry in the metadata log. */
const ONE_ENTRY = { bytesMax: 8 * MIB };

/** Of two rows whose names match, the first applies. */
export const storedDocuments = {
  /** The cluster's claim on its bucket, and its place in the bucket's history. */
  bucket: resource({ ...BUCKET, inBucket: "position" }, "", {
    generation: short("generation", decimal),
    claimId: short("id", text),
    location: short("location", text),
    restoring: short("restoring", present),
    readOnly: short("read-only", present),
    terms: short("terms", json<readonly BucketTerm[]>()),
    outdatedAt: short("outdatedAt", decimal),
  }),
  /** A deleted topic whose objects are still in the bucket, by topic id. */
  retainedTopic: resource(BUCKET, "*", {
    name: short("name", text),
    deletedMs: short("deletedMs", decimal),
    retentionMs: short("retentionMs", decimal),
    leaderEpoch: short("leaderEpoch", decimal),
    partitionCount: short("partitions", decimal),
    partition: short("*", json<{ leader: NodeId; replicas: readonly NodeId[] }>()),
    config: short("config.*", text),
  }),

  /** It is written once, and never changes. A restored cluster has a history of its own. */
  quorum: resource(CLUSTER, "quorum", { history: short("history", json<QuorumHistory>()) }),
  /** The reassignments that the balancer has begun, by `partitionKey`. */
  moves: resource(CLUSTER, "moves", { move: short("*", json<OwnMove>()) }),
  /** The value for each node id is `draining` until a decommissioned broker is unregistered, and then the ids of its log directories. */
  cordons: resource(CLUSTER, "cordons", { cordon: short("*", text) }),
  /** How often each broker has been fenced, by node id. */
  fencings: resource(CLUSTER, "fencings", { count: short("*", decimal) }),
  /** The replicas that should not lead, by node id, and then by directory id or `partitionKey`. */
  demotions: resource(CLUSTER, "demotions-*", { demoted: short("*", present) }),
  /** The doubts about replicas, by `partitionKey`, and then by node id. */
  replicaDoubts: resource(CLUSTER, "replica-doubts-*", { doubt: short("*", json<ReplicaDoubt>()) }),
  /** The lost offsets that no administrator has acknowledged, by `partitionKey`. */
  recordLosses: resource(CLUSTER, "record-losses-*", {
    ranges: short("ranges", json<LostRange[]>()),
    reader: short("reader.*", json<LossReader>()),
  }),
  /** The rewinds of partitions, by `partitionKey`, and then by the controller's time. They outlast the acknowledgement of a loss. */
  rewinds: resource(CLUSTER, "rewinds-*", { rewind: short("*", json<StoredRewind>()) }),
  /** A restore reads the policy to keep topics without ACLs closed. An earlier release restores it as it is, which is harmless. */
  security: resource({ ...CLUSTER, inBucket: "source" }, "security", { aclPolicy: short("acls", json<AclPolicy>()) }),
  /** The settings that the controllers pass on to the other nodes, by key. */
  sharedSettings: resource(CLUSTER, "shared-settings", {
    byKey: long("values", json<Record<string, string>>(), ONE_ENTRY),
  }),
  /** The plan of each pool of gateways, by `poolMarker`. */
  gatewayPools: resource(CLUSTER, "gateway-pools", { plan: long("*", json<ClientPlan>(), ONE_ENTRY) }),
  /** The writers of connectors, by the id of a topic with the configurations of connectors; standbys also by `standbyKeyOf`. */
  connectorWriters: resource(CLUSTER, "writers:*", {
    question: short("question", decimal),
    standby: short("standby.*", json<Standby>()),
    term: short("term", json<WriterTerm>()),
  }),

  /** The mirrors, by name. */
  mirrors: resource(MIRROR, "mirrors", { mirror: short("*", json<Mirror>()) }),
  /**
   * The key with which brokers encrypt the secrets of connectors in the bucket. Its name is like those of the next row, and no
   * mirror can have it, so that release 0.7 treats it as a credential too.
   */
  secretsKey: resource({ ...MIRROR, readers: "nodes" }, "source:/secrets", { key: short("key", text) }),
  /** The source of each mirror. */
  mirrorSource: resource({ ...MIRROR, readers: "nodes", inBucket: "source" }, "source:*", {
    source: long("part", json<StoredMirrorSource>(), ONE_ENTRY),
  }),
  /** The notes of each mirror, which are also kept by task. */
  mirrorNotes: resource(MIRROR, "notes:*", {
    notes: long("*", json<MirrorNote[]>(), ONE_ENTRY),
    review: long("review", json<MirrorReview>(), ONE_ENTRY),
  }),
  producerIds: resource(MIRROR, "producer-ids", { firstOwn: short("first", decimal) }),
  /** The state of each mirrored topic, by topic id. Stops and handovers are also kept by partition. */
  mirroredTopic: resource(MIRROR, "topic:*", {
    state: short("state", json<MirroredTopic>()),
    copiedConfigs: long("configs", json<Record<string, string>>(), ONE_ENTRY),
    stop: short("stop.*", json<MirrorStop>()),
    handover: short("end.*", json<MirrorHandover>()),
  }),
  /** The former ids of each topic, by topic id. It lasts as long as its topic, also after the mirror is deleted. */
  formerTopicIds: resource(MIRROR, "former-ids:*", { list: short("ids", json<Uuid[]>()) }),
  /** The states of mirrored groups, by group id, and then by mirror. */
  mirroredGroup: resource(MIRROR, "group:*", { state: short("*", json<MirroredGroup>()) }),
  /**
   * The copied ACLs, by ACL id, and then by mirror. The value is `true` for a long ACL, and for one that release 0.4 has copied.
   */
  mirroredAcl: resource(MIRROR, "acl:*", { copy: short("*", json<MirrorAcl | true>()) }),
  /** What each mirror has copied and keeps equal to the source, by mirror, and then by name or principal. */
  mirroredTenancy: resource(MIRROR, "tenancy:*", {
    tenant: short("tenant:*", present),
    member: short("member:*", present),
    policy: short("policy:*", present),
    offer: short("offer:*", present),
    alias: short("alias:*", present),
  }),

  /** The topics that were created without a replication factor, and with fewer replicas than the default, by topic id. */
  growingTopic: resource(MIRROR, "growing:*", { isGrowing: short("replicas", present) }),
  /** What the cluster remembers about the origin of its replication settings. */
  replication: resource(MIRROR, "replication", {
    /** The min.insync.replicas that the controller has stored for all brokers, or `explicit` once a client has set one. */
    storedMinIsr: short("min-isr", text),
    /** Set once the topics of an earlier release have been examined. */
    hasAdoptedTopics: short("adopted", present),
    /** The ids of those topics that had fewer replicas than the default, and may have got that number by default. */
    earlierTopics: long("earlier", json<Uuid[]>(), ONE_ENTRY),
  }),

  /** The tenants, by name. Tenants share a resource, so that one comparison tells whether any has changed. */
  tenants: resource(MIRROR, "tenants", { tenant: short("*", json<StoredTenant>()) }),
  /** The principals that are assigned to a tenant. */
  tenantMembers: resource(MIRROR, "tenant-members", { member: short("*", json<TenantMember>()) }),
  /** The values that a tenant has set itself, and the cluster's that they replace, by `quotaEntityKey`, and then by quota key. */
  tenantQuota: resource(MIRROR, "tenant-quota:*", {
    value: short("*", decimal),
    replaced: short("replaced.*", decimal),
  }),
  /** The offers, by owner, which is empty for the topics of no tenant, and then by `TOPIC/READER`. */
  topicOffers: resource(MIRROR, "topic-offers:*", { offer: short("*", json<StoredOffer>()) }),
  /** The aliases of offered topics, by reader, and then by name. */
  topicAliases: resource(MIRROR, "topic-aliases:*", { alias: short("*", json<TopicAlias>()) }),
  /** The policies, by name. */
  topicPolicies: resource(MIRROR, "topic-policies", { policy: short("*", json<TopicPolicy>()) }),

  /** The workload records, by `workloadKeyOf`. The controller also limits the sum of the records, for each owner and for the cluster. */
  workload: resource(WORKLOAD, "*", { record: long("record", json<WorkloadRecord>(), { bytesMax: 16 * MIB }) }),
};

const rows = Object.values(storedDocuments);

/** Returns undefined for Kafka's resource types. A resource of a later release has the policy of its type. */
export function storedPolicyOf(stored: ConfigResource): ResourcePolicy | undefined {
  const ofType = [BUCKET, CLUSTER, MIRROR, WORKLOAD].find(({ type }) => type === stored.type);
  return ofType && (rows.find((row) => row.idOf(stored) !== undefined) ?? ofType);
}

/** Returns the `storedPolicyOf` the resource that the fields of a `ConfigRecord` name. */
export function recordPolicyOf(fields: { resourceType?: number; resourceName?: string }): ResourcePolicy | undefined {
  return storedPolicyOf({ type: fields.resourceType ?? 0, name: fields.resourceName ?? "" });
}
