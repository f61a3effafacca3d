// An incarnation is one run of a broker process, from its start to its exit. The incarnation file lets the next run decide
// whether a log directory still has all writes of the earlier runs.
import { join } from "node:path";
import type { Uuid } from "@moldau/base";
import type { LostLogs } from "@moldau/contracts";
import { type Disk, isMissing, readText, replaceFile, writeFile } from "@moldau/disk";

/** This file is in each log directory while a broker runs on it. Kafka's tools ignore files whose names begin with a dot. */
const INCARNATION_FILE = ".moldau_incarnation";

/** Which incarnations of the broker wrote to a directory, and whether their writes survive a power failure. */
interface IncarnationFile {
  /** The version is 1 if `lostLogs` is set. */
  version: 0 | 1;
  lostLogs?: LostLogs | undefined;
  /** Epoch of the last incarnation that learned its epoch; -1 if records before it may be lost. */
  brokerEpoch: number;
  /** Later incarnations, which may have been killed between their registration and its reply. */
  incarnationIds: readonly Uuid[];
  /** The boot of the kernel whose page cache holds unsynced writes; see `Disk.bootId`. */
  bootId: string;
  /** `moldau.durability=fsync`: all acknowledged records are on the disk. */
  synced: boolean;
}

/**
 * Writes the file. A broker that was killed has lost none of its writes if the machine kept running, since they are in the page cache. So
 * its election after a restart on the same boot is not reported as unclean, whereas Kafka takes every unclean stop for a loss of records
 * (KIP-966). A disk that was reverted to a snapshot looks the same, so the controller first compares the log with the other replicas.
 */
export async function recordIncarnation(
  disk: Disk,
  directories: readonly string[],
  { brokerEpoch, incarnationIds, lostLogs, synced }: SurvivingIncarnations & { synced: boolean },
): Promise<void> {
  const content: IncarnationFile = {
    version: lostLogs ? 1 : 0,
    brokerEpoch,
    incarnationIds,
    lostLogs,
    bootId: await disk.bootId(),
    synced,
  };
  const text = JSON.stringify(content);
  for (const directory of directories) {
    const path = join(directory, INCARNATION_FILE);
    // Unless `synced` is set, the file needs no fsync. After a power failure it is missing, damaged, or names another boot, and
    // each of these counts as a possible loss of records.
    if (synced) await replaceFile(disk, path, text);
    else {
      // A kill during the write must leave the former content.
      await writeFile(disk, `${path}.tmp`, Buffer.from(text), false);
      await disk.rename(`${path}.tmp`, path);
    }
  }
}

/** Call this when the directory failed: it may lack records that were written to it. */
export async function forgetIncarnation(disk: Disk, directory: string): Promise<void> {
  await disk.unlink(join(directory, INCARNATION_FILE)).catch(() => undefined);
}

/** The incarnations of the broker whose writes a directory certainly still has. */
export interface SurvivingIncarnations {
  /** Epoch of the last incarnation that knew its epoch; -1: records may be lost. */
  readonly brokerEpoch: number;
  /** Later incarnations, which did not learn their epochs. */
  readonly incarnationIds: readonly Uuid[];
  /**
   * The logs that have lost records nevertheless, kept until the controller knows of them. The checkpoints may no longer show
   * them.
   */
  readonly lostLogs?: LostLogs | undefined;
}

const NONE: SurvivingIncarnations = { brokerEpoch: -1, incarnationIds: [] };
/** How many incarnations without an epoch are kept; older ones are dropped. */
const INCARNATIONS_KEPT = 32;

/** Reads the file after a stop that left no epoch. `isSynced` means that the stop was clean. */
export async function survivingIncarnations(
  disk: Disk,
  directory: string,
  { isSynced = false } = {},
): Promise<SurvivingIncarnations> {
  const text = await readText(disk, join(directory, INCARNATION_FILE)).catch((error: unknown) => {
    if (isMissing(error)) return "";
    return "unreadable";
  });
  const file = parse(text);
  if (file === undefined) return NONE;
  const bootId = await disk.bootId();
  // Unsynced writes survive in the page cache only if the machine has not restarted.
  const isSameBoot = bootId !== "" && file.bootId === bootId;
  if (!isSynced && !file.synced && !isSameBoot) return NONE;
  return {
    brokerEpoch: file.brokerEpoch,
    incarnationIds: file.incarnationIds.slice(-INCARNATIONS_KEPT),
    lostLogs: file.lostLogs,
  };
}

function parse(text: string): IncarnationFile | undefined {
  try {
    const value = JSON.parse(text) as Partial<IncarnationFile> | null;
    if (value === null || value.version !== (value.lostLogs ? 1 : 0)) return undefined;
    if (typeof value.bootId !== "string" || typeof value.synced !== "boolean") return undefined;
    if (!Number.isSafeInteger(value.brokerEpoch) || !Array.isArray(value.incarnationIds)) return undefined;
    // The files that release 0.5 wrote have no `committedEnds`.
    if (value.lostLogs) value.lostLogs.committedEnds ??= [];
    return value as IncarnationFile;
  } catch {
    return undefined;
  }
}
