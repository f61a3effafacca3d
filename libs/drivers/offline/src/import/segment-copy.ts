import { constants } from "node:fs";
import * as fs from "node:fs/promises";
import { join } from "node:path";
import { PRIVATE_FILE_MODE } from "@moldau/disk";
import type { ReplicaPlan } from "@moldau/kafka-import";
import { HEADER_BYTES } from "@moldau/record-batch";
import { LEADER_EPOCH_FILE, parseSegmentFileName, PARTITION_METADATA_FILE } from "@moldau/segment-store";
import { OfflineError } from "../errors";
import type { FileOperations, TransferMethod } from "./file-operations";

/** One file of a partition, and how it is transferred. */
export interface FileCopy {
  readonly from: string;
  readonly name: string;
  readonly bytes: number;
  /** The file may be linked instead of copied, since nothing is appended to it. */
  readonly link: boolean;
}

const MAGIC_AT = 16;

/**
 * The files to import from a partition's directory. Closed segments may be linked; the active segment, indexes and small files
 * are always copied, because they are written again. Files that wait for deletion are skipped.
 * @throws OfflineError for a message format before v2
 */
export async function filesOf(replica: ReplicaPlan, options: { link: boolean }): Promise<FileCopy[]> {
  const { path } = replica.source;
  const clean = replica.directory.stoppedCleanly;
  const names = (await fs.readdir(path)).sort();
  const parsed = names.map((name) => ({ name, file: parseSegmentFileName(name) }));
  const logs = parsed.filter(({ file }) => file?.kind === "log" && file.temporary === undefined);
  const active = logs.at(-1)?.file?.baseOffset ?? 0;
  const copies: FileCopy[] = [];
  for (const { name, file } of parsed) {
    const isSmall = name === LEADER_EPOCH_FILE || name === PARTITION_METADATA_FILE;
    if (file === undefined ? !isSmall : file.temporary === "deleted") continue;
    // After a crash, the active indexes have their preallocated size; they are rebuilt.
    const isIndex = file?.kind === "index" || file?.kind === "timeIndex";
    if (!clean && isIndex && file.baseOffset >= active) continue;
    const from = join(path, name);
    const { size: bytes } = await fs.stat(from);
    if (file?.kind === "log") await refuseOldFormat(from, bytes);
    const closed = file?.kind === "log" && file.temporary === undefined && file.baseOffset < active;
    copies.push({ from, name, bytes, link: options.link && closed });
  }
  return copies;
}

/** Checks the first batch: Kafka 4 writes only v2, but keeps older batches. */
async function refuseOldFormat(path: string, bytes: number): Promise<void> {
  if (bytes < MAGIC_AT + 1) return;
  const file = await fs.open(path, "r");
  try {
    const head = Buffer.alloc(Math.min(HEADER_BYTES, bytes));
    await file.read(head, 0, head.length, 0);
    const magic = head.readInt8(MAGIC_AT);
    if (magic === 0 || magic === 1) {
      throw new OfflineError(
        `${path} has messages in format v${magic}, from before Kafka 0.11, which is not supported; ` +
          "rewrite the topic with a consumer and a producer, or wait until retention has deleted the old segments",
      );
    }
  } finally {
    await file.close();
  }
}

/**
 * Transfers a file and syncs it. Uses `method` if the file may be linked; falls back to copying, e.g. if the file system limits the
 * number of links. The source is only read. Returns the number of copied bytes.
 */
export async function copyFile(
  { from, name, bytes, link }: FileCopy,
  directory: string,
  method: TransferMethod,
  operations: FileOperations,
): Promise<number> {
  const to = join(directory, name);
  if (link && method === "link" && (await linked(from, to, operations))) return 0;
  if (link && method === "clone") await operations.clone(from, to);
  else await fs.copyFile(from, to, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
  // Kafka's snapshots are read-only; the new files have to be writable.
  await fs.chmod(to, PRIVATE_FILE_MODE);
  const file = await fs.open(to, "r+");
  try {
    await file.sync();
  } finally {
    await file.close();
  }
  return link && method === "clone" ? 0 : bytes;
}

async function linked(from: string, to: string, operations: FileOperations): Promise<boolean> {
  try {
    await operations.link(from, to);
    return true;
  } catch {
    return false;
  }
}

/** Whether hard links from `source` to `directory` are possible: both are on the same file system. */
export async function canLink(source: string, directory: string): Promise<boolean> {
  const [a, b] = await Promise.all([fs.stat(source), fs.stat(directory)]);
  return a.dev === b.dev;
}
