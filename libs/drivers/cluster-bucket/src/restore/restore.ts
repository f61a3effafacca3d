/**
 * Restores a cluster from its bucket. Each step can be interrupted and repeated:
 * 1. Read and decrypt the former cluster's state. Nothing has changed yet, so a wrong key does no harm. Check
 *    that the former cluster has stopped.
 * 2. Raise the generation of the bucket's owner. The former controllers can no longer upload their state.
 * 3. Raise the generation of each manifest. The former leaders can no longer change the partition.
 * 4. Lower the offsets of groups to the restored end offsets, by appending records to the coordinators' partitions in the bucket.
 * 5. Stop connectors and inconsistent queries, and skip schema ids, by appending records to the topics of their services.
 * 6. Write the metadata. The brokers then register, and continue from the bucket as every leader with an empty log does.
 *
 * A read-only restore takes the same steps, on a store that diverts all writes to an overlay.
 */
import { setMaxListeners } from "node:events";
import {
  type BucketClaim,
  bucketClaimOf,
  inheritedAclPolicyRecord,
  type MetadataImage,
  type MetadataRecord,
  retainedTopicsOf,
  storedAclPolicy,
} from "@moldau/metadata";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { BucketError, lostEndFinder, restoredMetadata } from "@moldau/restore";
import { noteOf } from "@moldau/workloads";
import { isSameClaim, type Owner, swapOwner } from "../owner";
import { type BucketSettings, ENCRYPTION_KEY, OVERLAY_KEY } from "../settings";
import { closePartitions } from "./close-partitions";
import { type FormerCluster, readFormerCluster } from "./former-cluster";
import { readProgress } from "../read-progress";
import { requireStopped } from "./liveness";
import { readReport, type RestoreReport, saveReport } from "./report";
import { markerRecords, settleWorkloads } from "./settle-workloads";
import { superseded, unknownFolders } from "./stored-partition";
import { type MetadataWriter, writeMetadata } from "./write-metadata";

export interface RestoreOptions extends CallOptions {
  readonly store: ObjectStore;
  readonly settings: BucketSettings;
  nowMs(): number;
}

export interface NewCluster extends MetadataWriter {
  readonly clusterId: string;
  /** The id for its claim on the bucket. */
  readonly claimId: string;
  /** The users of its own configuration. They replace restored users with the same names. */
  readonly initialUsers: readonly MetadataRecord[];
}

const REHEARSAL_NOTE =
  "Before you run these commands, set MOLDAU_BOOTSTRAP, MOLDAU_SQL_SERVER and MOLDAU_CONNECT to this cluster's addresses. " +
  "A resumed connector uses the same external systems as in the former cluster.";

/**
 * Performs all steps of the restore, and returns its report.
 * @throws BucketError if it cannot succeed, and ObjectStoreError if the store fails
 */
export async function restore(cluster: NewCluster, options: RestoreOptions): Promise<RestoreReport> {
  const { store, signal } = options;
  // Each of the many concurrent requests adds a listener to the signal.
  if (signal) setMaxListeners(0, signal);
  const { clusterId } = cluster;
  const isReadOnly = options.settings.hasOverlay;
  const { former, claim } = await takeOver(cluster, options);
  const { generation } = claim;
  const plan = await planRestore(former, { ...options, generation });
  const replacedUsers = new Set(
    cluster.initialUsers.flatMap(({ name, value }) =>
      name === "UserScramCredentialRecord" && former.image.scramCredentials.has(value.name) ? value.name : [],
    ),
  );
  const report: RestoreReport = {
    restored: { clusterId, generation, atMs: options.nowMs(), isReadOnly },
    ...plan.report,
    notes: [
      ...plan.report.notes,
      ...(isReadOnly && plan.report.workloads.length > 0 ? [REHEARSAL_NOTE] : []),
      ...[...replacedUsers].map((name) => `The user ${name} has the password of the new cluster.`),
    ],
  };
  await saveReport(store, report, { generation, signal });
  // Otherwise the former password would still work with a mechanism that the new configuration does not set.
  const records = plan.records.filter(
    ({ name, value }) => name !== "UserScramCredentialRecord" || !replacedUsers.has(value.name),
  );
  await writeMetadata(cluster, { clusterId, claim, isReadOnly, records: records.concat(cluster.initialUsers) });
  return report;
}

/** What `restore` would bring back at this moment. It only reads, so it is safe while the cluster runs. */
export async function previewRestore(options: RestoreOptions): Promise<RestoreReport> {
  const former = await readFormerCluster(options.store, options.settings, options);
  return (await planRestore(former, { ...options, generation: undefined })).report;
}

/**
 * Makes the new cluster the bucket's owner (steps 1 and 2), or continues a takeover that it has begun before. It starts over if
 * the owner object changes meanwhile.
 */
async function takeOver(
  cluster: NewCluster,
  options: RestoreOptions,
): Promise<{ former: FormerCluster; claim: BucketClaim }> {
  const { store, settings, signal } = options;
  for (let checked: Owner | undefined; ;) {
    const former = await readFormerCluster(store, settings, { signal });
    const { owner } = former.stored;
    const begun = bucketClaimOf(cluster.image());
    if (begun && !isSameClaim(owner, begun)) throw superseded(store);
    if (begun || owner.id === cluster.claimId) return { former, claim: { generation: owner.generation, id: owner.id } };
    if (settings.opensUncovered && deniesByDefault(former.image)) {
      throw new BucketError(
        "the former cluster denied access to topics without ACLs, but allow.everyone.if.no.acl.found=true would open them to every client; restore without that setting",
      );
    }
    if (!checked || !isSameClaim(owner, checked)) await requireAvailable(owner, options);
    checked = owner;
    const claim = { generation: owner.generation + 1, id: cluster.claimId };
    const next = { ...owner, ...claim, clusterId: cluster.clusterId };
    if (await swapOwner(store, { former: former.stored, next, signal })) return { former, claim };
  }
}

/** Throws if the former cluster is still running, or if the overlay of a read-only restore was used before. */
async function requireAvailable(owner: Owner, { store, settings, signal }: RestoreOptions): Promise<void> {
  const { generation, state } = owner;
  // An owner without a state of its own is an interrupted restore, which has passed these checks.
  if (state?.generation !== generation) return;
  if (!settings.hasOverlay) return settings.isForced ? undefined : requireStopped(store, owner, { signal });
  if ((await readReport(store, { generation, signal }))?.restored?.isReadOnly) {
    throw new BucketError(`${OVERLAY_KEY} contains an earlier read-only restore; empty it, or choose another location`);
  }
}

/**
 * Performs steps 3 to 5, and returns the new metadata and the report. Without a generation it only reads the bucket, for a
 * preview.
 */
async function planRestore(
  former: FormerCluster,
  options: RestoreOptions & { generation: number | undefined },
): Promise<{ records: MetadataRecord[]; report: RestoreReport }> {
  const { store, settings, generation, signal } = options;
  const { image } = former;
  const closing = { store, generation, hasOverlay: settings.hasOverlay, nowMs: options.nowMs(), signal };
  const reports = await readProgress(store, { generation: former.stored.owner.state!.generation, signal });
  const { byTopic, groups, cutOffsets } = await closePartitions(image, closing, lostEndFinder(reports));
  const findings = await settleWorkloads(image, { byTopic, reports }, closing);
  const { records, brokers, notes } = restoredMetadata(image, {
    brokers: settings.brokers,
    isReadOnly: settings.hasOverlay,
    topicDefaults: settings.topicDefaults,
    nowMs: closing.nowMs,
    foundOf(topicId, partition) {
      const { found, report } = byTopic.get(topicId)![partition]!;
      return partition === 0 && findings.appends.has(report.topic) ? { ...found, hasRecords: true } : found;
    },
  });
  if (isProtected(image) && !settings.hasAuthorizer) records.push(inheritedAclPolicyRecord());
  for (const name of findings.markers)
    records.push(...markerRecords(name, { formerClusterId: image.clusterId, brokers }));
  const topics = [...image.topicsById.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const partitions = topics.flatMap(({ id }) => byTopic.get(id)!.map(({ report }) => report));
  for (const { topic, partition, source, problem } of partitions) {
    const effect = source === "damaged" ? "cannot be restored" : "lacks records";
    if (problem !== undefined) notes.push(`${topic}-${partition} ${effect}, because ${problem}.`);
  }
  const deleted = retainedTopicsOf(image).map(({ id, name, replicas }) => ({ id, name, partitions: replicas }));
  for (const { name } of deleted) {
    notes.push(
      `The deleted topic ${name} is in its grace period. To bring it back, run \`moldau topic undelete ${name}\`.`,
    );
  }
  const unknown = await unknownFolders(store, [...topics, ...deleted], { signal });
  if (unknown.length > 0) {
    notes.push(
      `The uploaded metadata lacks these topics or partitions. Their objects stay in manifests/ and segments/: ${unknown.join(", ")}.`,
    );
  }
  return {
    records,
    report: {
      formerClusterId: image.clusterId,
      stateUploadedMs: former.uploadedMs,
      brokers,
      topics: topics.filter(({ internal }) => !internal).length,
      groups,
      users: image.scramCredentials.size,
      acls: image.acls.size,
      notes: [...securityNotes(former, settings), ...notes, ...findings.notes, ...findings.workloads.map(noteOf)],
      workloads: findings.workloads,
      rebuilds: findings.rebuilds,
      cutOffsets,
      partitions,
    },
  };
}

function deniesByDefault(image: MetadataImage): boolean {
  return storedAclPolicy(image)?.opensUncovered === false;
}

/** An authorizer without any ACL protects the topics too, because it admits only the super users. */
function isProtected(image: MetadataImage): boolean {
  return image.acls.size > 0 || deniesByDefault(image);
}

function securityNotes({ image, missingCredentials }: FormerCluster, settings: BucketSettings): string[] {
  const notes: string[] = [];
  if (missingCredentials > 0) {
    const cause = settings.skipsCredentials ? "the restore skips them" : `the former cluster had no ${ENCRYPTION_KEY}`;
    notes.push(`Users, delegation tokens and secret broker settings are missing, because ${cause}.`);
  }
  if (isProtected(image) && !settings.hasAuthorizer) {
    notes.push(
      "The ACLs are enforced, although authorizer.class.name is not set. Set it and super.users, or use moldau up --secure.",
    );
  }
  return notes;
}
