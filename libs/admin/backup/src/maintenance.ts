// Operations on backups that need no cluster.
import { assert } from "@moldau/base";
import type { CallOptions, ObjectStore } from "@moldau/object-store";
import { readCheckpoint, readSnapshot, snapshotNumbers, snapshotPath } from "./format/documents";
import { readBatches, snapshotOfPath } from "./format/record-files";
import { checkedCountOf } from "./format/saved-batches";
import { filesOf, recordsIn, type SnapshotSummary, summaryOf } from "./format/snapshot";
import { DamagedFileError, StoredFiles } from "./format/stored-files";
import { forEachAbortable, progressOf, sum, type Watcher } from "./work";

/** `unfinished`: the number of a backup that runs, or was interrupted. */
export async function listSnapshots(
  store: ObjectStore,
  call: CallOptions = {},
): Promise<{ snapshots: SnapshotSummary[]; unfinished: number | null }> {
  const numbers = await snapshotNumbers(store, call);
  const snapshots = [];
  for (const number of numbers) snapshots.push(summaryOf(await readSnapshot(store, number, call)));
  return { snapshots, unfinished: (await readCheckpoint(store, numbers.at(-1), call))?.number ?? null };
}

/** Reads every record of a snapshot, the newest by default. */
export async function verifySnapshot(
  store: ObjectStore,
  options: Watcher & { snapshot?: number } = {},
): Promise<SnapshotSummary & { damaged: { path: string; problem: string }[] }> {
  const snapshot = await readSnapshot(store, options.snapshot, options);
  const stored = await StoredFiles.list(store, options);
  const files = filesOf(snapshot.topics);
  const advance = progressOf(options, recordsIn(files));
  const damaged: { path: string; problem: string }[] = [];
  await forEachAbortable(files, options, async (file, signal) => {
    try {
      const count = sum(await readBatches(stored, file, { signal }), checkedCountOf);
      if (count !== file.records) damaged.push({ path: file.path, problem: `has ${count} of ${file.records} records` });
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error;
      damaged.push({ path: file.path, problem: error.problem });
    }
    advance(file.records);
  });
  return { ...summaryOf(snapshot), damaged: damaged.sort((a, b) => a.path.localeCompare(b.path)) };
}

/**
 * Deletes all but the newest `keep` snapshots, and the files that no remaining snapshot needs. Returns how much was
 * deleted. A backup may run concurrently.
 */
export async function pruneSnapshots(
  store: ObjectStore,
  options: Watcher & { keep: number; dryRun?: boolean },
): Promise<{ snapshots: number; files: number; bytes: number }> {
  assert(options.keep >= 1, "the newest snapshot is always kept");
  const newest = (await readSnapshot(store, undefined, options)).number;
  const numbers = (await snapshotNumbers(store, options)).filter((number) => number <= newest);
  const stored = await StoredFiles.list(store, options);
  const needed = new Set<string>();
  for (const number of numbers.slice(-options.keep)) {
    for (const { path } of filesOf((await readSnapshot(store, number, options)).topics)) needed.add(path);
  }
  const files = stored.except(needed).filter(({ key }) => (snapshotOfPath(key) ?? Infinity) <= newest);
  const old = numbers.slice(0, -options.keep);
  if (!options.dryRun) {
    // Snapshots first, so that an interruption leaves none without its files.
    await forEachAbortable(old, options, (number, signal) => store.delete(snapshotPath(number), { signal }));
    await forEachAbortable(files, options, ({ key }, signal) => store.delete(key, { signal }));
  }
  return { snapshots: old.length, files: files.length, bytes: sum(files, ({ sizeBytes }) => sizeBytes) };
}
