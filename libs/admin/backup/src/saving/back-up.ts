// Makes a backup. Each run adds a snapshot, which lists the cluster's settings, the groups' offsets and the record files of
// each partition. Files of earlier snapshots are used again. While records are copied, a checkpoint lists the files so far, so
// that an interrupted run can continue.
import { readCleanupPolicy } from "@moldau/base";
import {
  type Admin,
  type ClientOptions,
  createAdmin,
  type TopicDescription,
  withoutAddingReplicas,
} from "@moldau/client";
import type { ObjectStore } from "@moldau/object-store";
import { printable } from "@moldau/workloads";
import { BackupError, some } from "../backup-error";
import { ownEntries, valuesOf } from "../configs";
import {
  CHECKPOINT_PATH,
  createSnapshot,
  readCheckpoint,
  readSnapshot,
  snapshotNumbers,
  writeCheckpoint,
} from "../format/documents";
import { snapshotOfPath } from "../format/record-files";
import { createSealer } from "../format/secrets";
import {
  type Checkpoint,
  groupsOf,
  type RecordFile,
  type SavedTopic,
  type Snapshot,
  type SnapshotSummary,
  summaryOf,
} from "../format/snapshot";
import { StoredFiles } from "../format/stored-files";
import { nameOf, PartitionReader } from "../partition-reader";
import { isMarker } from "../restoring/marker";
import { type Selection, selectTopics } from "../selection";
import { forEachAbortable, progressOf, sum, type Watcher } from "../work";
import { findActivity } from "./find-activity";
import { requireDeleted, requireVisibleTopics } from "./hidden-topics";
import { readSettings, withoutAliases } from "./read-settings";
import { nextOffset, type PartitionToSave, savePartition, type Saving } from "./save-partition";

export interface BackupOptions extends Selection, Watcher {
  client: ClientOptions;
  /** Uses no file of earlier backups. */
  full?: boolean;
  /** Size at which a file is closed; 8 MB. */
  fileBytes?: number;
}

/** `offsets` is the number of offsets to read. `isBlocked` means that an open transaction hides the end of the log. */
type PlannedPartition = PartitionToSave & { topic: SavedTopic; offsets: number; isBlocked: boolean };
type Copied = { newRecords: number; newBytes: number };

const FILE_BYTES = 8 * 1024 * 1024;
/** The pause between two checkpoints, as a multiple of the time that one takes. */
const CHECKPOINT_PAUSE_FACTOR = 20;
/** Bounds the last checkpoint of a backup that has failed or was interrupted. */
const LAST_CHECKPOINT_MS = 3000;
const SCHEMA_TOPICS = /schemas|^_dek_registry_keys$/;

/** Adds a snapshot of the cluster to the store, and copies only the records that the store lacks. */
export async function backUp(store: ObjectStore, options: BackupOptions): Promise<SnapshotSummary & Copied> {
  await using admin = createAdmin(options.client);
  for (;;) {
    const added = await addSnapshot(admin, store, options);
    if (added) return added;
    options.onWarning?.(`another backup to ${store.location} finished first, so this one continued from its snapshot`);
  }
}

/** Returns undefined if another backup has added a snapshot meanwhile. */
async function addSnapshot(
  admin: Admin,
  store: ObjectStore,
  options: BackupOptions,
): Promise<(SnapshotSummary & Copied) | undefined> {
  const skipsSecrets = options.without?.includes("secrets") ?? false;
  const sealer = await createSealer(skipsSecrets ? undefined : options.encryptionKey);
  const secretKeys: Saving["secretKeys"] = new Map();
  const { clusterId } = await admin.describeCluster();
  const newest = (await snapshotNumbers(store, options)).at(-1);
  const earlier =
    (await readCheckpoint(store, newest, options)) ?? (newest ? await readSnapshot(store, newest, options) : undefined);
  if (earlier && earlier.clusterId !== clusterId) {
    throw new BackupError(
      `${store.location} has backups of cluster ${earlier.clusterId}, and this is ${clusterId}; use a separate location for each cluster`,
    );
  }
  const time = new Date().toISOString();
  // Groups' offsets are read before the ends of the logs, so that a restored group repeats work rather than skips it.
  const settings = await readSettings(admin, options);
  const number = (newest ?? 0) + 1;
  const stored = await StoredFiles.list(store, options);
  const isUsable = (file: RecordFile) =>
    !stored.damageOf(file) && (!options.full || snapshotOfPath(file.path) === number);
  const topics = await planTopics(admin, isUsable, earlier?.topics ?? [], options);
  const checkpoint = { number, clusterId, topics };
  const planWhere = ({ holdsSchemas }: { holdsSchemas: boolean }) =>
    planPartitions(
      admin,
      topics.filter(({ name }) => SCHEMA_TOPICS.test(name) === holdsSchemas),
      options,
    );
  // The end offsets of the topics with schemas and their keys are read last, so that each saved record has its schema.
  const partitions = [...(await planWhere({ holdsSchemas: false })), ...(await planWhere({ holdsSchemas: true }))];
  // The activity lists the topics and groups that have changed since they were read, for which the snapshot is not exact.
  const activity = await findActivity(admin, { groups: settings.groups, partitions }, options);
  const copied = await copyRecords(admin, store, { checkpoint, partitions, sealer, secretKeys }, options);

  const kept = await stillThere(admin, topics);
  const gone = topics.filter((topic) => !kept.has(topic)).map(({ name }) => name);
  // A topic that has become hidden looks like a deleted one.
  if (gone.length > 0) await requireDeleted(admin, gone);
  if (gone.length > 0) options.onWarning?.(`deleted during the backup, and left out: ${some(gone)}`);
  const omitted = [...kept].flatMap(({ name }) =>
    [...(secretKeys.get(name) ?? [])].flatMap(([connector, keys]) =>
      keys.length > 0 ? printable(`${connector} (${keys.join(", ")})`) : [],
    ),
  );
  if (omitted.length > 0 && !sealer.encryption && !skipsSecrets) {
    options.onWarning?.(
      `the secrets of these connectors are left out, and must be supplied again after a restore: ${some(omitted)}; pass --encryption-key-file to save them, or --without secrets`,
    );
  }
  const groups = groupsOf(settings.groups, [...kept]);
  const shareGroups = groupsOf(settings.shareGroups, [...kept]);
  // The workload records are read last, so that they have the incidents of all saved records.
  const workloads = (await admin.describeWorkloads())?.workloads;
  const snapshot: Snapshot = {
    ...checkpoint,
    ...settings,
    time,
    topics: [...kept],
    groups,
    shareGroups,
    activity,
    workloads,
    encryption: sealer.encryption,
  };
  if (!(await createSnapshot(store, snapshot, options))) return undefined;
  await store.delete(CHECKPOINT_PATH, { signal: options.signal });
  return { ...summaryOf(snapshot), ...copied };
}

/** The topics to save, each partition with the files of earlier backups that can be used again. */
async function planTopics(
  admin: Admin,
  isUsable: (file: RecordFile) => boolean,
  earlier: SavedTopic[],
  options: BackupOptions,
): Promise<SavedTopic[]> {
  await requireVisibleTopics(admin, options);
  const all = await admin.describeTopics();
  if (all.some(({ name }) => isMarker(name))) options.onWarning?.("a restore into this cluster is unfinished");
  const matching = selectTopics(
    all.filter(({ name, internal }) => !internal && !isMarker(name)),
    options,
    "the cluster",
  );
  const selected = await withoutAliases(admin, matching, options);
  const before = new Map(earlier.map((topic) => [identityOf(topic), topic]));
  // The brokers that a cluster lists can be its gateways.
  const brokerIds = new Set(all.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas)));
  const nowMs = Date.now();
  const topics: SavedTopic[] = [];
  await forEachAbortable(await withoutAddingReplicas(admin, selected), options, async (topic) => {
    const { name, topicId, partitions } = topic;
    const entries = await admin.describeConfigs({ type: "topic", name });
    const config = valuesOf(entries);
    // Old files of a compacted topic are not reused: a tombstone that was written and removed between two backups would leave its
    // key alive in them.
    const ageMsMax = readCleanupPolicy(config["cleanup.policy"]).compacts
      ? Number(config["delete.retention.ms"]) / 2
      : Infinity;
    topics.push({
      name,
      topicId,
      // This is the smallest replica count. A reassignment adds replicas, and this user may not be allowed to list the reassignments.
      replicationFactor: partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity),
      ...(brokerIds.size === 1 && { isOnOnlyBroker: true }),
      configs: valuesOf(ownEntries("topic", entries)),
      partitions: partitions.map((_, index) => {
        const saved = before.get(identityOf(topic))?.partitions[index];
        const isWhole = !saved?.hasConnectors && saved?.files.every(isUsable);
        return saved && isWhole && nowMs - saved.sinceMs < ageMsMax ? saved : { sinceMs: nowMs, files: [] };
      }),
    });
  });
  return topics.sort((a, b) => a.name.localeCompare(b.name));
}

/** Determines where the snapshot ends in each partition. In the result, `offsets` is the number of offsets still to be read. */
async function planPartitions(
  admin: Admin,
  topics: readonly SavedTopic[],
  watcher: Watcher,
): Promise<PlannedPartition[]> {
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map((saved, partition) => ({ topic, saved, at: { topic: topic.name, partition } })),
  );
  if (partitions.length === 0) return [];
  const places = partitions.map(({ at }) => at);
  const written = await admin.listOffsets(places, "latest");
  const starts = await admin.listOffsets(places, "earliest");
  const ends = await admin.listOffsets(places, "latest", { isolation: "read_committed" });
  const held = places.map(nameOf).filter((name) => ends.get(name)! < written.get(name)!);
  if (held.length > 0) watcher.onWarning?.(`the snapshot ends before a transaction that is open in ${some(held)}`);
  return partitions.map((each) => {
    const endOffset = ends.get(nameOf(each.at))!;
    return {
      ...each,
      endOffset,
      isBlocked: endOffset < written.get(nameOf(each.at))!,
      offsets: Math.max(0, endOffset - nextOffset(each.saved, starts.get(nameOf(each.at))!)),
    };
  });
}

async function copyRecords(
  admin: Admin,
  store: ObjectStore,
  {
    checkpoint,
    partitions,
    ...secrets
  }: Pick<Saving, "sealer" | "secretKeys"> & { checkpoint: Checkpoint; partitions: readonly PlannedPartition[] },
  options: BackupOptions,
): Promise<Copied> {
  const advance = progressOf(
    options,
    sum(partitions, ({ offsets }) => offsets),
  );

  /** When the next checkpoint is due. It is Infinity while one is being written. */
  let dueMs = 0;
  const recordProgress = async (): Promise<void> => {
    const startMs = performance.now();
    dueMs = Infinity;
    await writeCheckpoint(store, checkpoint, options);
    dueMs = startMs + (performance.now() - startMs) * CHECKPOINT_PAUSE_FACTOR;
  };
  await recordProgress();

  const copied = { newRecords: 0, newBytes: 0 };
  const saving: Saving = {
    admin,
    store,
    reader: new PartitionReader(options.client),
    ...secrets,
    snapshot: checkpoint.number,
    fileBytes: options.fileBytes ?? FILE_BYTES,
    async onFile(file) {
      copied.newRecords += file.records;
      copied.newBytes += file.bytes;
      advance(file.lastOffset + 1 - file.firstOffset);
      if (performance.now() >= dueMs) await recordProgress();
    },
  };
  const deleted = new Set<SavedTopic>();
  try {
    await forEachAbortable(partitions, options, async (partition, signal) => {
      if (deleted.has(partition.topic)) return;
      await savePartition(saving, partition, signal).catch(async (error: unknown) => {
        if (signal.aborted || (await stillThere(admin, [partition.topic])).size > 0) throw error;
        deleted.add(partition.topic);
      });
    });
    // A node with stale metadata may have reported an existing topic as missing. Such a topic must not be saved with half of its
    // records.
    const [back] = await stillThere(admin, [...deleted]);
    if (back) throw new BackupError(`${back.name} could not be read; the same command goes on from here`);
    return copied;
  } catch (error) {
    // The first failure is the one to report, also if the store is its cause.
    await writeCheckpoint(store, checkpoint, { signal: AbortSignal.timeout(LAST_CHECKPOINT_MS) }).catch(
      () => undefined,
    );
    throw error;
  } finally {
    await saving.reader.close();
  }
}

async function stillThere(admin: Admin, topics: readonly SavedTopic[]): Promise<Set<SavedTopic>> {
  const existing = new Set(topics.length === 0 ? [] : (await admin.describeTopics()).map(identityOf));
  return new Set(topics.filter((topic) => existing.has(identityOf(topic))));
}

/** The key includes the name, because Kafka before 2.8 has no topic ids. */
function identityOf({ name, topicId }: Pick<TopicDescription, "name" | "topicId">): string {
  return `${name} ${topicId}`;
}
