import * as fs from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { randomUuid, type NodeId, type Random, type Uuid } from "@moldau/base";
import { type Disk, makeDurableDirectory, nodeDisk, writeFile } from "@moldau/disk";
import { type ImportPlan, type NodePlan, type ReplicaPlan, translate } from "@moldau/kafka-import";
import { packEntry, writeMetadataRecord } from "@moldau/metadata";
import {
  CLEAN_SHUTDOWN_FILE,
  META_PROPERTIES_FILE,
  createLogDirectory,
  writeCleanShutdown,
  writeMetaProperties,
} from "@moldau/segment-store";
import { forEachLimited, Semaphore } from "@moldau/timers";
import { OfflineError } from "../errors";
import { CHECKPOINT_FILES, mergedCheckpoint } from "./checkpoints";
import {
  bytesText,
  type FileOperations,
  nodeFileOperations,
  requireSpace,
  type TransferMethod,
  transferMethodOf,
} from "./file-operations";
import { canLink, copyFile, type FileCopy, filesOf } from "./segment-copy";

/** Creates a controller's directory with this snapshot. Provided by the controller role, which defines the format. */
export type SeedQuorum = (seed: {
  disk: Disk;
  random: Random;
  /** `metadata.log.dir`. */
  directory: string;
  nodeId: NodeId;
  voters: readonly NodeId[];
  clusterId: string;
  /** Offset and epoch of the snapshot. */
  offset: number;
  epoch: number;
  snapshot: Uint8Array;
}) => Promise<void>;

export interface DataDirectoryOptions {
  /** The data directory of the new cluster. */
  readonly directory: string;
  readonly controllers: readonly NodeId[];
  /**
   * "auto": clone closed segments if the file system can, else link them if source and target are on one file system, else copy
   * them.
   */
  readonly link: "auto" | "always" | "never";
  readonly random: Random;
  readonly seedQuorum: SeedQuorum;
  /** File system operations; the real ones by default. */
  readonly operations?: FileOperations;
  /** Called with notes for the user before the work begins. */
  readonly onNote: (note: string) => void;
  /** Called at intervals. */
  readonly onProgress: (progress: Progress) => void;
}

export interface Progress {
  readonly partitions: number;
  readonly partitionsTotal: number;
  readonly copiedBytes: number;
  readonly copyBytesTotal: number;
}

/** The files to transfer, with their total sizes. */
export interface FileList {
  readonly replicas: readonly { replica: ReplicaPlan; files: readonly FileCopy[] }[];
  readonly copyBytes: number;
  readonly linkBytes: number;
}

const PARTITIONS_AT_ONCE = 16;

/** Lists all files of the plan without writing anything. @throws OfflineError for files that cannot be imported */
export async function listFiles(
  plan: ImportPlan,
  link: DataDirectoryOptions["link"],
  target: string,
): Promise<FileList> {
  const there = await firstExisting(target);
  const linkable = new Map<string, boolean>();
  const replicas: { replica: ReplicaPlan; files: FileCopy[] }[] = [];
  let copyBytes = 0;
  let linkBytes = 0;
  for (const replica of plan.replicas) {
    const { path } = replica.directory;
    if (!linkable.has(path)) linkable.set(path, link !== "never" && (await canLink(path, there)));
    if (link === "always" && linkable.get(path) === false) {
      throw new OfflineError(
        `--link: ${path} and ${there} are on different file systems; use --copy, or another --data-dir`,
      );
    }
    const files = await filesOf(replica, { link: linkable.get(path)! });
    for (const file of files) {
      if (file.link) linkBytes += file.bytes;
      else copyBytes += file.bytes;
    }
    replicas.push({ replica, files });
  }
  return { replicas, copyBytes, linkBytes };
}

/**
 * Creates the data directory. It is built under another name and renamed when it is complete and synced, so an interrupted import
 * leaves no data directory. Returns what was skipped. @throws OfflineError if the directory cannot be created
 */
export async function writeDataDirectory(
  plan: ImportPlan,
  fileList: FileList,
  options: DataDirectoryOptions,
): Promise<string[]> {
  const { directory } = options;
  const building = join(dirname(directory), `${basename(directory)}.importing`);
  await requireEmpty(directory, building);
  await makeDurableDirectory(nodeDisk, building);
  const operations = options.operations ?? nodeFileOperations;
  const { methodFrom, copyBytes } = await chooseTransferMethods(fileList, building, options, operations).catch(
    async (error: unknown) => {
      await fs.rmdir(building);
      throw error;
    },
  );
  const directoryIds = new Map<NodeId, Uuid>();
  for (const { nodeId } of plan.nodes) directoryIds.set(nodeId, randomUuid(options.random));

  const progress = { partitions: 0, partitionsTotal: fileList.replicas.length, copiedBytes: 0 };
  const reportProgress = () => options.onProgress({ ...progress, copyBytesTotal: copyBytes });
  for (const node of plan.nodes) await nodeDisk.makeDirectory(join(building, brokerDirectory(node.nodeId)));
  // Partitions are copied in parallel, because each file waits for its own sync. Their directories are created one at a time,
  // because their names may differ only in case.
  const oneAtATime = new Semaphore(1);
  await forEachLimited(fileList.replicas, PARTITIONS_AT_ONCE, async ({ replica, files }) => {
    const directory = join(building, brokerDirectory(replica.nodeId));
    const target = await oneAtATime.run(() => createLogDirectory(nodeDisk, directory, replica));
    for (const file of files) {
      progress.copiedBytes += await copyFile(
        file,
        target,
        methodFrom.get(replica.directory.path) ?? "copy",
        operations,
      );
      reportProgress();
    }
    await nodeDisk.syncDirectory(target);
    progress.partitions++;
    reportProgress();
  });
  for (const node of plan.nodes) {
    await finishBroker(join(building, brokerDirectory(node.nodeId)), node, plan, directoryIds.get(node.nodeId)!);
  }
  const { records, notes } = translate(plan, directoryIds);
  const snapshot = packEntry(records.map(writeMetadataRecord));
  for (const nodeId of options.controllers) {
    await options.seedQuorum({
      disk: nodeDisk,
      random: options.random,
      directory: join(building, `controller-${nodeId}`),
      nodeId,
      voters: options.controllers,
      clusterId: plan.clusterId,
      offset: plan.image.offset,
      epoch: plan.image.epoch,
      snapshot,
    });
  }
  await nodeDisk.syncDirectory(building);
  await fs.rmdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  await fs.rename(building, directory);
  await nodeDisk.syncDirectory(dirname(directory));
  return notes;
}

/**
 * Determines how to transfer closed segments from each source directory, and how much has to be copied.
 * @throws OfflineError if links are required but not possible, or if there is not enough space
 */
async function chooseTransferMethods(
  fileList: FileList,
  building: string,
  { link, onNote }: Pick<DataDirectoryOptions, "link" | "onNote">,
  operations: FileOperations,
): Promise<{ methodFrom: Map<string, TransferMethod>; copyBytes: number }> {
  const methodFrom = new Map<string, TransferMethod>();
  // A copy that the file system can make as a clone needs no space.
  const clones = new Map<string, boolean>();
  let copyBytes = 0;
  let neededBytes = 0;
  for (const { replica, files } of fileList.replicas) {
    const { path } = replica.directory;
    if (files[0] !== undefined && !clones.has(path)) {
      clones.set(path, (await transferMethodOf(files[0].from, building, ["clone"], operations)) === "clone");
    }
    const example = files.find((file) => file.link);
    if (example !== undefined && !methodFrom.has(path)) {
      methodFrom.set(
        path,
        await transferMethodOf(example.from, building, link === "always" ? ["link"] : ["clone", "link"], operations),
      );
    }
    const method = methodFrom.get(path);
    if (method === "copy" && link === "always") {
      throw new OfflineError(`--link: this file system cannot link files of ${path}; omit --link`);
    }
    const copied = files.reduce((sum, file) => sum + (file.link && method !== "copy" ? 0 : file.bytes), 0);
    copyBytes += copied;
    if (!clones.get(path)) neededBytes += copied;
  }
  for (const [path, method] of methodFrom) {
    if (method === "copy") onNote(`the file system cannot clone or link files of ${path}; they are copied`);
  }
  if (copyBytes !== fileList.copyBytes) onNote(`to copy: ${bytesText(copyBytes)}`);
  await requireSpace(building, neededBytes, operations);
  return { methodFrom, copyBytes };
}

function brokerDirectory(nodeId: NodeId): string {
  return `broker-${nodeId}`;
}

async function finishBroker(directory: string, node: NodePlan, plan: ImportPlan, directoryId: Uuid): Promise<void> {
  const mine = plan.replicas.filter(({ nodeId }) => nodeId === node.nodeId);
  const put = (name: string, text: string) => writeFile(nodeDisk, join(directory, name), Buffer.from(text), true);
  for (const name of CHECKPOINT_FILES) await put(name, mergedCheckpoint(name, mine));
  // No broker with this id has registered yet, so there is no previous epoch.
  if (node.sources.every(({ stoppedCleanly }) => stoppedCleanly))
    await put(CLEAN_SHUTDOWN_FILE, writeCleanShutdown(-1));
  const meta = { clusterId: plan.clusterId, nodeId: node.nodeId, directoryId };
  await put(
    META_PROPERTIES_FILE,
    writeMetaProperties(meta, `imported from ${node.sources.map(({ path }) => path).join(", ")}`),
  );
  await nodeDisk.syncDirectory(directory);
}

/** @throws OfflineError if the directory exists and is not empty */
export async function requireEmpty(directory: string, building = `${directory}.importing`): Promise<void> {
  const names = await fs.readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw new OfflineError(
      `${directory} cannot be used as the data directory: ${error.message}; choose another --data-dir`,
    );
  });
  if (names.length > 0) {
    throw new OfflineError(
      `${directory} is not empty; an import creates a new data directory; choose another --data-dir`,
    );
  }
  if (
    await fs.stat(building).then(
      () => true,
      () => false,
    )
  ) {
    throw new OfflineError(
      `${building} is left over from an interrupted import; remove it (rm -r ${building}) and import again`,
    );
  }
}

async function firstExisting(path: string): Promise<string> {
  for (let at = path; ; at = dirname(at)) {
    if (
      await fs.stat(at).then(
        () => true,
        () => false,
      )
    )
      return at;
    if (dirname(at) === at) return at;
  }
}
