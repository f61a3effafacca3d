// The description of a cluster in a backup. These types are stored as JSON, so a change of their
// meaning needs a new VERSION in documents.ts.
import type { Acl, ConfigResourceName, QuotaEntity, TopicPolicy, WorkloadRecord } from "@moldau/client";
import type { Tenant, TopicAlias, TopicOffer } from "@moldau/extensions";
import { sum } from "../work";

export interface RecordFile {
  path: string;
  bytes: number;
  sha256: string;
  records: number;
  firstOffset: number;
  lastOffset: number;
  oldestTimestampMs: number;
  /** Identifies the last record, so that the next backup can detect a replaced log. */
  lastRecordSha256: string;
}

export interface SavedPartition {
  /** When the partition was last read from its start. */
  sinceMs: number;
  /** The log start offset. Absent in older backups. */
  startOffset?: number;
  /** The files are in offset order. */
  files: RecordFile[];
  /**
   * Whether it has had configurations of connectors with secrets. The next backup does not use its files, because they may have
   * another key, or be of an earlier release that stored the secrets in clear.
   */
  hasConnectors?: true;
}

export interface SavedTopic {
  name: string;
  topicId: string;
  replicationFactor: number;
  /** Set if the cluster had all its replicas on one broker, so that the replication factor was no choice. */
  isOnOnlyBroker?: true;
  configs: Record<string, string>;
  partitions: SavedPartition[];
}

export interface SavedGroup {
  groupId: string;
  offsets: { topic: string; partition: number; offset: number; metadata: string }[];
  /** The topics in which the group has further offsets, which are left out. Absent if none are known. */
  omittedTopics?: string[];
}

export interface SavedTenant extends Tenant {
  /** The assigned principals. Other users belong to the tenant by their names. */
  members: { principal: string; admin: boolean; isBlocked?: boolean | undefined }[];
}

interface SavedOffers {
  /** Set if a user of this tenant has made the backup. It then has only that tenant's side of each offer. */
  tenant?: string | undefined;
  made: TopicOffer[];
  aliases: TopicAlias[];
}

export interface Settings {
  configs: { resource: ConfigResourceName; values: Record<string, string> }[];
  quotas: { entity: QuotaEntity; quotas: Record<string, number> }[];
  acls: Acl[];
  /** Set if topics without ACLs were closed, so that a restore does not open them. Older snapshots lack it. */
  deniesByDefault?: true | undefined;
  /** Names only: a cluster does not hand out SCRAM credentials. */
  users: string[];
  /** Absent if there are none. Deleted tenants are included, so that their users stay blocked. */
  tenants?: SavedTenant[] | undefined;
  /** Absent if there are none. */
  policies?: TopicPolicy[] | undefined;
  /** Absent if there are none. */
  offers?: SavedOffers | undefined;
}

/** Both fields are in base64. */
export interface Encryption {
  /** The salt with which scrypt derives the key. */
  salt: string;
  /** An encrypted empty text, which shows whether a key is right. */
  check: string;
}

/** How far a backup has come. */
export interface Checkpoint {
  number: number;
  clusterId: string;
  topics: SavedTopic[];
}

/** A finished backup. It lists all of its files, including files that earlier backups wrote. */
export interface Snapshot extends Checkpoint, Settings {
  /** ISO 8601. */
  time: string;
  /** Consumer groups and streams groups. An application sends its topology again when it joins. */
  groups: SavedGroup[];
  /** The start offsets of share groups. */
  shareGroups: SavedGroup[];
  /** Absent in older backups, of which no two parts are known to be of the same moment. */
  activity?: Activity;
  /** Absent in older backups, and in those of Apache Kafka. */
  workloads?: WorkloadRecord[] | undefined;
  /** Absent unless the secrets of connectors were saved with a key. */
  encryption?: Encryption | undefined;
}

/** What changed while the backup fixed its end offsets. All other topics and streams applications are of one moment. */
export interface Activity {
  topics: string[];
  groups: string[];
  /** The topics that end before an open transaction. */
  blockedTopics: string[];
}

export type SnapshotSummary = { snapshot: number; time: string; clusterId: string } & Record<
  "topics" | "records" | "bytes" | "groups" | "configs" | "quotas" | "acls",
  number
>;

export function filesOf(topics: readonly SavedTopic[]): RecordFile[] {
  return topics.flatMap(({ partitions }) => partitions.flatMap(({ files }) => files));
}

export function recordsIn(files: readonly RecordFile[]): number {
  return sum(files, ({ records }) => records);
}

export function summaryOf(snapshot: Snapshot): SnapshotSummary {
  const { number, time, clusterId, topics, groups, configs, quotas, acls } = snapshot;
  const files = filesOf(topics);
  return {
    snapshot: number,
    time,
    clusterId,
    topics: topics.length,
    records: recordsIn(files),
    bytes: sum(files, ({ bytes }) => bytes),
    groups: groups.length + snapshot.shareGroups.length,
    configs: configs.length,
    quotas: quotas.length,
    acls: acls.length,
  };
}

/** The groups that have offsets in these topics, without their offsets in other topics. */
export function groupsOf(groups: readonly SavedGroup[], topics: readonly SavedTopic[]): SavedGroup[] {
  const counts = new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
  return groups
    .map(({ groupId, offsets, omittedTopics = [] }) => {
      const omitted = new Set([...omittedTopics, ...offsets.flatMap(({ topic }) => (counts.has(topic) ? [] : topic))]);
      return {
        groupId,
        offsets: offsets.filter(({ topic, partition }) => partition < (counts.get(topic) ?? 0)),
        ...(omitted.size > 0 && { omittedTopics: [...omitted] }),
      };
    })
    .filter(({ offsets }) => offsets.length > 0);
}
