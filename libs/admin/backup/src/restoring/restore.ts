// Restores a snapshot of a backup into a cluster. All checks come first, and then the ACLs of topics. The topics are created
// with temporary settings that delete nothing, filled and verified. Then they get their own settings.
//
// The progress is kept in a marker topic, so that the same command can continue after a failure. The marker is empty while
// topics are filled, has one record once all records are verified, and is deleted at the end.
import { hasCode, KafkaError } from "@moldau/base";
import { type Admin, createAdmin } from "@moldau/client";
import { REDRIVE_GROUP_PREFIX } from "@moldau/extensions";
import type { ObjectStore } from "@moldau/object-store";
import { type Findings, noteOf } from "@moldau/workloads";
import { BackupError, some, unless } from "../backup-error";
import { AS_RESTORE, OWN_SOURCE } from "../configs";
import { readSnapshot } from "../format/documents";
import { createUnseal } from "../format/secrets";
import {
  filesOf,
  recordsIn,
  type SavedTopic,
  type Snapshot,
  type SnapshotSummary,
  summaryOf,
} from "../format/snapshot";
import { StoredFiles } from "../format/stored-files";
import { nameOf, offsetOf, PartitionReader } from "../partition-reader";
import { forEachAbortable, pollUntil, progressOf, type Watcher } from "../work";
import { checkSchemaIds } from "./check-schema-ids";
import { reviewLiveConnectors } from "./live-connectors";
import { markerOf } from "./marker";
import { checkRestore, planRestore, type RestoreOptions } from "./plan";
import { lostInputsOf } from "./plan-workloads";
import { FOR_OVERSIZED_RECORDS, RecordWriter } from "./record-writer";
import { restorePartition, type Restoring } from "./restore-partition";
import { inheritedValue, keepingLimits, largestReplicas, protectingConfigs } from "./retention";
import { reviewSnapshot } from "./review-snapshot";
import { redriveTranslationOf } from "./redrive-metadata";
import { translationOf } from "./streams-metadata";
import { withClosingAcls, writeTopicAcls } from "./write-acls";
import { writeSettings } from "./write-settings";
import { writeAliases, writeOffers } from "./write-offers";
import { checkTenants, withinOwnTenant, writeTenants } from "./write-tenants";
import { writeWorkloads } from "./write-workloads";

type NewTopic = Parameters<Admin["createTopic"]>[0];

const NO_LIMIT = "9223372036854775807";
/** Until it is verified, a topic takes each record as it is, and deletes none. */
const WHILE_FILLED = {
  "cleanup.policy": "delete",
  "retention.ms": "-1",
  "retention.bytes": "-1",
  "message.timestamp.type": "CreateTime",
};
/**
 * Further settings for that period, where the cluster allows them: the first two came with Kafka 3.6 (KIP-937), and hosted
 * services limit the third.
 */
const WHERE_ALLOWED = {
  "message.timestamp.after.max.ms": NO_LIMIT,
  "message.timestamp.before.max.ms": NO_LIMIT,
  "max.message.bytes": String(100 * 1024 * 1024),
};
/** The saved keys that a topic gets at its creation, because they must apply from the first record on. */
const FROM_THE_START =
  /^(compression\.|remote\.storage\.enable$|local\.retention\.|segment\.bytes$|min\.insync\.replicas$|max\.message\.bytes$)/;

/**
 * Writes a snapshot into a cluster and reads it back. The result lists the workloads, such as connectors and queries, that need
 * attention.
 */
export async function restore(
  store: ObjectStore,
  options: RestoreOptions,
): Promise<SnapshotSummary & Pick<Findings, "workloads" | "rebuilds" | "notes"> & { resumed: boolean }> {
  const snapshot = await readSnapshot(store, options.snapshot, options);
  const wanted = planRestore(snapshot, options);
  const stored = await StoredFiles.list(store, options);
  const skipsSecrets = options.without?.includes("secrets") ?? false;
  const unseal = await createUnseal(wanted, { encryptionKey: options.encryptionKey, skipsSecrets });
  const { client } = options;
  const admin = createAdmin(client);
  const writer = new RecordWriter(admin, options);
  const reader = new PartitionReader(client);
  try {
    const plan = await withClosingAcls(admin, snapshot, await withinOwnTenant(admin, wanted, options), options);
    const { hasBegun, missing, liveTopics } = await checkRestore(admin, stored, plan, options);
    await checkTemporaryTopics(
      admin,
      [...(hasBegun ? [] : [{ name: markerOf(plan), partitions: 1 }]), ...missing.map(shapeOf)],
      options,
    );
    const tenants = await checkTenants(admin, plan.tenants ?? [], options);
    const planned = { snapshot, plan, stored, unseal, liveTopics };
    await checkSchemaIds({ admin, reader }, planned, options);
    // The review finds workloads that cannot simply continue. `appends` and `workloadMarkers` are the records and empty topics that it
    // wants written for them.
    const { workloads, rebuilds, notes, appends, markers: workloadMarkers } = await reviewSnapshot(planned, options);
    const live = (await admin.describeWorkloads())?.workloads ?? [];
    const connectors = options.prefix
      ? { damaged: [], notes: [] }
      : reviewLiveConnectors(planned, { live, reviewed: workloads, atMs: Date.now() });
    for (const [groupId, topics] of lostInputsOf(plan)) {
      options.onWarning?.(
        `the group ${JSON.stringify(groupId)} skips records of ${some(topics)}, which were deleted before it had read them`,
      );
    }
    const result = {
      ...summaryOf(plan),
      resumed: hasBegun,
      workloads,
      rebuilds,
      notes: [...notes, ...connectors.notes, ...workloads.map(noteOf)],
    };
    if (options.dryRun) {
      for (const topic of plan.topics)
        raisedLimits(
          topic,
          keepingLimits(topic, (key) => topic.configs[key], 0),
          options,
        );
      return result;
    }

    const marker = { topic: markerOf(plan), partition: 0 };
    const isVerified = hasBegun && (await offsetOf(admin, marker, "latest")) > 0;
    if (isVerified && missing.length > 0) {
      throw new BackupError(
        `${missing[0]!.name} was deleted after it was restored; delete the other topics and ${marker.topic}, and restore again`,
      );
    }
    await writeTenants(admin, tenants, options);
    await writeTopicAcls(admin, plan, options);
    await writeAliases(admin, plan, options);
    const temporary = await temporaryConfigs(admin, `${marker.topic}-trial`);
    if (!hasBegun) await admin.createTopic({ name: marker.topic, partitions: 1, configs: WHILE_FILLED, ...AS_RESTORE });
    if (!isVerified) {
      await forEachAbortable(workloadMarkers, options, (name) =>
        admin.createTopic({ name, partitions: 1, ...AS_RESTORE }),
      );
      await forEachAbortable(missing, options, (topic) => createTopic(admin, topic, temporary, options));
      const advance = progressOf(options, recordsIn(filesOf(plan.topics)));
      await writeRecordsAndOffsets({ admin, writer, reader, stored, unseal, advance }, plan, options);
      await writer.producer.send({ ...marker, value: "all records are verified" });
    }
    // The services reject their topics until those are compacted, so no connector or query can start before this.
    await appendRecords({ admin, writer }, plan, appends);
    await writeWorkloads(admin, plan.workloads ?? [], options);
    await writeWorkloads(admin, connectors.damaged, options);
    await writeSettings(admin, { ...plan, tenants: [...tenants] }, options);
    await configureTopics(admin, plan.topics, temporary, options);
    await writeOffers(admin, plan, options);
    await admin.deleteTopic(marker.topic);
    return result;
  } finally {
    await Promise.allSettled([writer.close(), reader.close(), admin.close()]);
  }
}

function shapeOf({ name, partitions, replicationFactor, configs }: SavedTopic): NewTopic {
  return { name, partitions: partitions.length, replicationFactor, configs };
}

/**
 * Validates the temporary form of each topic. A policy may accept the saved topics, but not the marker or the configuration
 * that they have while they are filled.
 */
async function checkTemporaryTopics(admin: Admin, topics: readonly NewTopic[], watcher: Watcher): Promise<void> {
  await forEachAbortable(topics, watcher, async (topic) => {
    const configs = { ...topic.configs, ...WHILE_FILLED };
    await admin.createTopic({ ...topic, configs, validateOnly: true, ...AS_RESTORE }).catch((error: Error) => {
      if (!hasCode(error, KafkaError.POLICY_VIOLATION)) return;
      throw new BackupError(
        `${error.message}; a restore creates a marker topic, and fills its topics with unlimited retention. Topic policies exempt only the restores of users with Alter on the cluster`,
      );
    });
  });
}

/** Returns the settings of a topic while it is filled, with those of `WHERE_ALLOWED` that a dry run of a creation accepts. */
async function temporaryConfigs(admin: Admin, name: string): Promise<Record<string, string>> {
  const configs: Record<string, string> = { ...WHILE_FILLED };
  for (const [key, value] of Object.entries(WHERE_ALLOWED)) {
    const trial = admin.createTopic({
      name,
      partitions: 1,
      configs: { [key]: value },
      validateOnly: true,
      ...AS_RESTORE,
    });
    await unless(
      trial.then(() => (configs[key] = value)),
      KafkaError.INVALID_CONFIG,
      KafkaError.POLICY_VIOLATION,
    );
  }
  return configs;
}

async function createTopic(
  admin: Admin,
  topic: SavedTopic,
  temporary: Record<string, string>,
  options: RestoreOptions,
): Promise<void> {
  const { name, partitions, replicationFactor } = topic;
  const early = Object.entries(topic.configs).filter(([key]) => FROM_THE_START.test(key));
  const configs = { ...Object.fromEntries(early), ...temporary };
  // Before Kafka 4.0, such a topic accepts records only from producers that do not wait for all replicas.
  const replicasMin = Math.max(1, replicationFactor);
  if (Number(configs["min.insync.replicas"]) > replicasMin) configs["min.insync.replicas"] = String(replicasMin);
  await admin.createTopic({ name, partitions: partitions.length, replicationFactor, configs, ...AS_RESTORE });
  await awaitVisible(`topic ${name}`, options, () =>
    unless(admin.describeTopics([name]), KafkaError.UNKNOWN_TOPIC_OR_PARTITION),
  );
}

/** Restores the partitions, which translates the groups' offsets in `plan` in place, and then commits those offsets. */
async function writeRecordsAndOffsets(restoring: Restoring, plan: Snapshot, options: RestoreOptions): Promise<void> {
  const partitions = plan.topics.flatMap(({ name: topic, partitions, configs }) =>
    partitions.map(({ files, hasConnectors }, partition) => ({
      at: { topic, partition },
      files,
      hasConnectors,
      isTiered: configs["remote.storage.enable"]?.toLowerCase() === "true",
      positions: [] as { offset: number }[],
    })),
  );
  const byName = new Map(partitions.map((each) => [nameOf(each.at), each]));
  const { groups, shareGroups } = plan;
  for (const position of [...groups, ...shareGroups].flatMap(({ offsets }) => offsets))
    byName.get(nameOf(position))!.positions.push(position);
  const translations = new Map(
    groups.flatMap(({ groupId, offsets }) => {
      const translate = groupId.startsWith(REDRIVE_GROUP_PREFIX) ? redriveTranslationOf : translationOf;
      return offsets.map((each) => [each, translate(each)]);
    }),
  );
  for (const [commit, { positions }] of translations) byName.get(nameOf(commit))!.positions.push(...positions);
  await forEachAbortable(partitions, options, (partition, signal) => restorePartition(restoring, partition, signal));

  await forEachAbortable(groups, options, async ({ groupId, offsets }) => {
    await restoring.admin.commitOffsets(
      groupId,
      offsets.map((each) => ({ ...each, metadata: translations.get(each)!.metadata() })),
    );
    await awaitVisible(`the offsets of group ${groupId}`, options, async () => {
      const found = new Map((await restoring.admin.committedOffsets(groupId)).map((at) => [nameOf(at), at.offset]));
      return offsets.every((at) => found.get(nameOf(at)) === at.offset);
    });
  });
  await forEachAbortable(shareGroups, options, async ({ groupId, offsets }) => {
    for (const { error } of await restoring.admin.alterShareGroupOffsets(groupId, offsets)) if (error) throw error;
    await awaitVisible(`the offsets of share group ${groupId}`, options, async () => {
      const found = await restoring.admin.describeShareGroupOffsets(groupId, { partitions: offsets });
      const starts = new Map(found.map((at) => [nameOf(at), at.startOffset]));
      return offsets.every((at) => starts.get(nameOf(at)) === at.offset);
    });
  });
}

/** Skips the records that an interrupted restore has already appended. */
async function appendRecords(
  { admin, writer }: Pick<Restoring, "admin" | "writer">,
  plan: Snapshot,
  appends: Findings["appends"],
): Promise<void> {
  for (const { name: topic, partitions } of plan.topics) {
    const records = appends.get(topic);
    if (!records) continue;
    const at = { topic, partition: 0 };
    const appended = (await offsetOf(admin, at, "latest")) - recordsIn(partitions[0]!.files);
    for (const record of records.slice(appended)) await writer.producer.send({ ...at, ...record });
  }
}

/** Replaces the temporary configurations with the topics' own. */
async function configureTopics(
  admin: Admin,
  topics: readonly SavedTopic[],
  temporary: Record<string, string>,
  options: RestoreOptions,
): Promise<void> {
  const cleared = Object.fromEntries(Object.keys({ ...temporary, ...FOR_OVERSIZED_RECORDS }).map((key) => [key, null]));
  const sizes = await largestReplicas(admin, topics);
  const protectedTopics: string[] = [];
  await forEachAbortable(topics, options, async (topic) => {
    const resource = { type: "topic", name: topic.name } as const;
    const isGiven = (key: string) => key in topic.configs || options.configs?.[key] !== undefined;
    const before = await admin.describeConfigs(resource);
    const protecting = protectingConfigs(before, isGiven);
    if (Object.keys(protecting).length > 0) protectedTopics.push(topic.name);
    const own = { ...protecting, ...topic.configs };
    const limits = keepingLimits(topic, (key) => own[key] ?? inheritedValue(before, key), sizes.get(topic.name) ?? 0);
    const changes = { ...cleared, ...own, ...raisedLimits(topic, limits, options) };
    await admin.alterConfigs(resource, changes, AS_RESTORE);
    await awaitVisible(`the configuration of ${topic.name}`, options, async () => {
      const entries = await admin.describeConfigs(resource);
      const changed = entries.filter(({ name }) => name in changes);
      return changed.every(({ name, source }) => (source === OWN_SOURCE.topic) === (changes[name] !== null));
    });
  });
  if (protectedTopics.length > 0) {
    options.onWarning?.(
      `this cluster's defaults would keep fewer records, so the former retention and cleanup policy are set on ${some(protectedTopics)}`,
    );
  }
}

/** Returns and reports the limits that the user has not chosen with `configs`. */
function raisedLimits(
  { name, configs }: SavedTopic,
  limits: Record<string, string>,
  options: RestoreOptions,
): Record<string, string> {
  const raised: Record<string, string> = {};
  for (const [key, value] of Object.entries(limits)) {
    if (options.configs?.[key] !== undefined) {
      options.onWarning?.(`the cluster will delete restored records of ${name}, because of --config ${key}`);
      continue;
    }
    raised[key] = value;
    options.onWarning?.(
      `${name} gets ${key}=${value}, because ${configs[key] ?? "the default"} would delete restored records at once; set that again when they are no longer needed`,
    );
  }
  return raised;
}

/** Waits until a change is visible: brokers learn of it shortly after the controller has responded. */
async function awaitVisible<T>(
  what: string,
  options: RestoreOptions,
  poll: () => Promise<T | false | undefined>,
): Promise<T> {
  const found = await pollUntil(poll, { timeoutMs: options.client.timeoutMs, signal: options.signal });
  if (found) return found;
  throw new BackupError(`the cluster does not show ${what} as restored; the same command tries again`);
}
