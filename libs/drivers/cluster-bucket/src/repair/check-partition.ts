// Verifies and repairs one partition with nothing but the bucket. Its manifest lists its segments, each of which has a log and
// an index object. Older entries are moved to page objects. A tail holds the records after the last stable offset at a clean
// stop. The cluster may be running, so the manifest is only replaced by a conditional write.

import type { ObjectStoreError } from "@moldau/object-store";
import type { LostEndFinder } from "@moldau/restore";
import {
  ARCHIVED,
  type BucketPartition,
  claimed,
  decodeManifest,
  encodeManifest,
  type Loss,
  type Manifest,
  manifestKey,
  MISSING,
  type RemoteSegment,
  summaryOf,
} from "@moldau/tiering";
import { abandonSegment, assumeAborted } from "./abandon";
import { type CheckOptions, type Finding, rebuiltOutcome } from "./finding";
import { PartitionReader } from "./partition-reader";
import { rebuildIndex } from "./rebuild-index";
import { extendManifest, rebuildManifest, segmentsOf } from "./rebuild-manifest";
import { readTail } from "./tail";

export interface PartitionCheck extends CheckOptions {
  readonly partition: BucketPartition;
  /** What a rebuilt manifest needs to know. */
  readonly topic: string;
  readonly isCompacted: boolean;
  readonly generation: number;
  /** If this is false, only the manifest, its pages, the last index and the list of objects are read. */
  readonly readsRecords: boolean;
  readonly lostEndOf?: LostEndFinder | undefined;
}

export interface CheckedPartition {
  readonly findings: readonly Finding[];
  /** The segments that remain unreadable. */
  readonly losses: readonly Loss[];
  /** The manifest after the repair, and a reader that has the rebuilt objects, even if nothing was written. */
  readonly manifest: Manifest | undefined;
  readonly version: string | null;
  readonly reader: PartitionReader;
}

/** A leader may change the manifest, and delete objects, during a check. */
const ATTEMPTS = 3;

/** Checks the partition. If it finds problems while the manifest changes, they may be false, so it checks again. */
export async function checkPartition(check: PartitionCheck): Promise<CheckedPartition> {
  const done: Finding[] = [];
  for (let attempt = 1; ; attempt++) {
    const checked = await checkOnce(check);
    const isCertain = checked.findings.length === 0 || (await readManifest(check)).version === checked.version;
    if (isCertain || attempt === ATTEMPTS) {
      const partition = `${check.topic}-${check.partition.partition}`;
      return { ...checked, findings: [...done, ...checked.findings].map((each) => ({ partition, ...each })) };
    }
    done.push(...checked.findings.filter(({ outcome }) => outcome === "repaired" || outcome === "abandoned"));
  }
}

/** Rebuilds or extends the manifest if needed, checks its segments, writes the repaired manifest, and checks the tail. */
async function checkOnce(check: PartitionCheck): Promise<CheckedPartition> {
  const key = manifestKey(check.partition);
  const reader = new PartitionReader({ ...check, writes: check.action !== "verify" });
  const stored = await readManifest(check);
  let { version } = stored;
  const nothing = { findings: [], losses: [], manifest: undefined, version, reader };
  if (stored.isUnreadable) return { ...nothing, findings: [{ key, defect: stored.defect!, outcome: "lost" }] };
  await reader.list();
  if (stored.defect === MISSING && reader.segmentNames().length === 0) return nothing;

  const rebuilt = await (stored.manifest
    ? extendManifest(reader, stored.manifest, {
        isOutdated: check.lostEndOf?.(check.partition, stored.manifest.endOffset) !== undefined,
      })
    : rebuildManifest(reader, blankOf(check)));
  let manifest = rebuilt ?? stored.manifest!;
  const { findings, losses, replaced } = await checkSegments(reader, manifest, check);
  if (replaced) manifest = { ...manifest, pages: [], segments: replaced };
  let written: string | undefined;
  if ((rebuilt || replaced) && check.action !== "verify") {
    // With a later claim, a running leader continues from this manifest, and not from the one in its memory.
    manifest = claimed(manifest, { ...manifest, ...manifest.claim, nowMs: manifest.uploadedMs });
    written = await check.store.swap(key, encodeManifest(manifest), { expected: version, signal: check.signal });
    version = written ?? version;
  }
  if (rebuilt) {
    const defect = stored.defect ?? `lacks later segments, which end at offset ${rebuilt.endOffset}`;
    findings.unshift({ key, defect, outcome: written === undefined ? "repairable" : "repaired" });
  }
  const tail = check.readsRecords && (await readTail(reader, { manifest, before: undefined, name: "", nowMs: 0 }));
  if (tail && !tail.ok) {
    const abandons = check.action === "accept-loss";
    if (abandons) await check.store.delete(tail.key, { signal: check.signal });
    findings.push({ key: tail.key, defect: tail.defect, outcome: abandons ? "abandoned" : "lost" });
  }
  return { findings, losses, manifest, version, reader };
}

/** Checks and repairs the segments. `replaced` is the manifest's new list of segments, or undefined if none has changed. */
async function checkSegments(
  reader: PartitionReader,
  manifest: Manifest,
  check: PartitionCheck,
): Promise<{ findings: Finding[]; losses: Loss[]; replaced: RemoteSegment[] | undefined }> {
  const { segments, rebuilt } = await segmentsOf(reader, manifest);
  const findings: Finding[] = rebuilt.map((page) => ({ ...page, outcome: rebuiltOutcome(check) }));
  const losses: Loss[] = [];
  let replaced: RemoteSegment[] | undefined;
  for (const [at, segment] of segments.entries()) {
    // A restore needs the last index of a tiered partition, and all of a copy.
    const needsIndex = manifest.mode === "copy" || at === segments.length - 1;
    const leastDepth = needsIndex ? "index" : "list";
    let loss = await reader.lossOf(segment, check.readsRecords ? "records" : leastDepth);
    if (!loss) continue;
    const place = { manifest, segments, at };
    const logKey = reader.keyOf(segment.name, "log");
    // A damaged index can be rebuilt from the log. The result is `undecided` if only that index had the outcome of a
    // transaction.
    const index = loss.key === logKey ? undefined : await rebuildIndex(reader, place);
    if (index === "corrupt" && loss.defect !== ARCHIVED)
      loss = { segment, key: logKey, defect: "is corrupt, and has no index" };
    const mayAbandon = check.action === "accept-loss" && loss.defect !== ARCHIVED;
    if (index === "undecided") loss = { ...loss, defect: `${loss.defect}, and had the outcome of a transaction` };
    const outcomeOfLoss = mayAbandon ? "abandoned" : "lost";
    const outcome = index === "rebuilt" ? rebuiltOutcome(check) : outcomeOfLoss;
    findings.push({ key: loss.key, defect: summaryOf([loss])!.defect, outcome });
    if (outcome === "lost") losses.push(loss);
    if (outcome !== "abandoned") continue;
    if (index === "undecided") await rebuildIndex(reader, { ...place, outcomesAt: assumeAborted });
    else {
      replaced ??= [...segments];
      replaced[at] = await abandonSegment(reader, place);
    }
  }
  return { findings, losses, replaced };
}

/** `isUnreadable` means that the manifest is archived or has a later format. It is intact then, and must not be replaced. */
async function readManifest({ store, partition, signal }: PartitionCheck): Promise<{
  version: string | null;
  manifest?: Manifest;
  defect?: string;
  isUnreadable?: boolean;
}> {
  try {
    const found = await store.getVersioned(manifestKey(partition), { signal });
    if (!found) return { version: null, defect: MISSING };
    const { version } = found;
    const decoded = decodeManifest(found.bytes);
    return decoded.ok
      ? { version, manifest: decoded.value }
      : { version, defect: decoded.defect, isUnreadable: decoded.isNewer };
  } catch (error) {
    if ((error as Partial<ObjectStoreError>).reason !== "archived") throw error;
    return { version: null, defect: ARCHIVED, isUnreadable: true };
  }
}

/** An empty manifest as the basis for a rebuild. Its zeros stand for values that are unknown. */
function blankOf({ topic, partition: { partition }, isCompacted, generation }: PartitionCheck): Manifest {
  const claim = { generation, leaderEpoch: -1, metadataOffset: 0, logStartOffset: 0, nowMs: 0 };
  return claimed(undefined, { topic, partition, mode: isCompacted ? "copy" : "tiered", ...claim });
}
