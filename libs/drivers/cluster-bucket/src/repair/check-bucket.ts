// Implements `moldau bucket verify` and `moldau bucket repair`. It checks the owner (the object that names the bucket's
// cluster), the state (that cluster's uploaded metadata, stored twice), and then each partition. The action `verify` only
// reports, `repair` rebuilds what can be derived from other objects, and `accept-loss` also gives up what cannot.

import { readCleanupPolicy } from "@moldau/base";
import { ConfigResourceType, imageOf, isInternalTopic, type MetadataImage, retainedTopicsOf } from "@moldau/metadata";
import { BucketError, lostEndFinder } from "@moldau/restore";
import { bucketPartitionOf, remoteSizeOf } from "@moldau/tiering";
import { forEachLimited } from "@moldau/timers";
import { type Owner, OWNER_KEY, swapOwner } from "../owner";
import { readProgress } from "../read-progress";
import { hasSpareCopy, putState, readState, readStateCopy, spareKeyOf, STATE_PREFIX } from "../state/state-document";
import { checkPartition } from "./check-partition";
import { findOwner } from "./find-owner";
import { type CheckOptions, type Finding, rebuiltOutcome } from "./finding";
import { stateFromManifests } from "./state-from-manifests";

export interface BucketCheck extends CheckOptions {
  readonly readsRecords: boolean;
  /** Default: all topics. */
  readonly topics?: readonly string[] | undefined;
  readonly nowMs: number;
  onProgress?(this: void, progress: { done: number; total: number }): void;
}

export interface CheckReport {
  /** The partitions that use the bucket, and the size of their segments. */
  readonly partitions: number;
  readonly sizeBytes: number;
  readonly findings: readonly Finding[];
  /** The deleted topics that can be brought back. */
  readonly deletedTopics: readonly { name: string; id: string; deletedMs: number }[];
}

interface CheckedCluster {
  readonly image: MetadataImage;
  readonly generation: number;
  readonly findings: Finding[];
}

const PARTITIONS_AT_ONCE = 8;

/**
 * Checks the whole bucket, or only the given topics, and returns the findings.
 * @throws BucketError if the bucket has no cluster, or no topic with one of the given names
 */
export async function checkBucket(check: BucketCheck): Promise<CheckReport> {
  let cluster: CheckedCluster | undefined;
  while (!cluster) cluster = await checkCluster(check);
  const { image, generation, findings } = cluster;
  const deleted = retainedTopicsOf(image);
  const topics = [
    ...[...image.topicsById.values()].map((each) => ({
      ...each,
      configs: image.configs(ConfigResourceType.TOPIC, each.name),
    })),
    ...deleted.map((each) => ({ ...each, partitions: each.replicas })),
  ].filter(({ name }) => check.topics?.includes(name) ?? true);
  const unknown = check.topics?.find((wanted) => !topics.some(({ name }) => name === wanted));
  if (unknown !== undefined) throw new BucketError(`${check.store.location} has no topic ${unknown}`);
  const places = topics.flatMap(({ id: topicId, name: topic, configs, partitions }) =>
    partitions.map((_, partition) => ({
      topic,
      isCompacted: isCopied(topic, configs),
      partition: bucketPartitionOf({ topicId, partition }),
    })),
  );
  // Brokers also upload reports of how far they have uploaded, which reveal a manifest that has lost its last segments.
  const lostEndOf = lostEndFinder(await readProgress(check.store, { generation, signal: check.signal }));
  let done = 0;
  let partitions = 0;
  let sizeBytes = 0;
  await forEachLimited(places, PARTITIONS_AT_ONCE, async (place) => {
    const checked = await checkPartition({ ...check, ...place, generation, lostEndOf });
    for (const finding of checked.findings) findings.push(finding);
    const isUnreadable = !checked.manifest && checked.findings.length > 0;
    const lostEnd = !isUnreadable && lostEndOf(place.partition, checked.manifest?.endOffset ?? 0);
    if (lostEnd)
      findings.push({ partition: `${place.topic}-${place.partition.partition}`, ...lostEnd, outcome: "lost" });
    if (checked.manifest && checked.manifest.mode !== "disabled") {
      partitions++;
      sizeBytes += remoteSizeOf(checked.manifest);
    }
    check.onProgress?.({ done: ++done, total: places.length });
  });
  findings.sort((a, b) => (a.partition ?? "").localeCompare(b.partition ?? "") || a.key.localeCompare(b.key));
  return {
    partitions,
    sizeBytes,
    findings,
    deletedTopics: deleted.map(({ name, id, deletedMs }) => ({ name, id, deletedMs })),
  };
}

/**
 * Guesses from a topic's settings whether the bucket holds a copy of it, instead of tiered segments. A segment whose index
 * is lost, or has no `origin`, does not show its mode. After a wrong `true`, a restore would compact the records of a tiered topic.
 */
export function isCopied(topic: string, configs: ReadonlyMap<string, string>): boolean {
  return isInternalTopic(topic) || readCleanupPolicy(configs.get("cleanup.policy")).compacts;
}

/** Checks the owner and both copies of the state. Returns undefined if a controller has changed them meanwhile. */
async function checkCluster(check: BucketCheck): Promise<CheckedCluster | undefined> {
  const { store, action, signal } = check;
  const former = await findOwner(store, { signal });
  const pointer = former.owner?.state;
  const keys = pointer ? [pointer.key] : [];
  if (hasSpareCopy(pointer)) keys.push(spareKeyOf(pointer.key));
  const copies = await Promise.all(
    keys.map(async (key) => ({ key, ...(await readStateCopy(store, key, { signal })) })),
  );
  const intact = copies.find((copy) => copy.ok)?.value;
  const reading = intact && readState(store, pointer!, { encryptionKey: undefined, skipsCredentials: true, signal });
  // The read fails if a controller has replaced the state and deleted the intact copy meanwhile.
  await reading?.catch(() => undefined);
  if (((await store.getVersioned(OWNER_KEY, { signal }))?.version ?? null) !== former.version) return undefined;
  const state = await reading;
  if (!intact || !state) return checkWithoutState(check, former);

  const owner = former.owner!;
  const damaged = copies.flatMap((copy) => (copy.ok ? [] : { key: copy.key, defect: copy.defect }));
  if (action !== "verify") {
    if (former.defect !== undefined && !(await swapOwner(store, { former, next: owner, signal }))) return undefined;
    for (const { key } of damaged) await store.put(key, intact, { signal });
  }
  if (former.defect !== undefined) damaged.push({ key: OWNER_KEY, defect: former.defect });
  const findings = damaged.map((each) => ({ ...each, outcome: rebuiltOutcome(check) }));
  return {
    image: imageOf(state.records, { offset: pointer!.offset, epoch: 0 }),
    generation: owner.generation,
    findings,
  };
}

/** Continues without a readable state, with the topics that the manifests name. `accept-loss` stores that as the new state. */
async function checkWithoutState(
  { store, action, nowMs, signal }: BucketCheck,
  former: { owner: Owner | undefined; version: string | null },
): Promise<CheckedCluster | undefined> {
  const { image, claim } = await stateFromManifests(store, { owner: former.owner, signal });
  if (former.version === null && image.topicsById.size === 0) {
    throw new BucketError(`${store.location} contains no cluster; check moldau.remote.storage.url`);
  }
  if (action === "accept-loss") {
    const { state } = await putState(store, { image, claim, encryptionKey: undefined, nowMs, signal });
    const next = { ...claim, clusterId: image.clusterId, state };
    if (!(await swapOwner(store, { former, next, signal }))) return undefined;
  }
  const finding: Finding = {
    key: former.owner?.state?.key ?? STATE_PREFIX,
    defect: "has no readable copy (settings, users, ACLs, quotas, replica assignments, and topics without uploads)",
    outcome: action === "accept-loss" ? "abandoned" : "lost",
  };
  return { image, generation: claim.generation, findings: [finding] };
}
