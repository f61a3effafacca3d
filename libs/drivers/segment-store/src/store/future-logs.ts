import { KafkaError, randomUuid, type Uuid } from "@moldau/base";
import { replaceFile } from "@moldau/disk";
import { dirname, join } from "node:path";
import { writePartitionMetadata } from "../files/checkpoint-files";
import type { Environment } from "../environment";
import { futureDirectory, markedDirectory, PARTITION_METADATA_FILE, partitionDirectory } from "../files/file-names";
import type { LogDirectory } from "./log-directory";
import { storableTopic, writeTopicName } from "./log-names";
import { emptyLog } from "../recovery/log-loader";
import { PartitionLog } from "../log/partition-log";
import { StorageError } from "../storage-error";

/**
 * Copies of logs that move to another directory, at most one for each partition. The copy's directory has the suffix `-future` until it
 * replaces the current log. Source: KIP-113; LogManager.futureLogs.
 */
export class FutureLogs {
  readonly #environment: Environment;
  readonly #byName = new Map<string, PartitionLog>();
  /**
   * The clean offset of the current log when the copy began. A round that was in progress then may have compacted records after they were
   * copied.
   */
  readonly #cleanOffsets = new WeakMap<PartitionLog, number>();

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  of(topic: string, partition: number): PartitionLog | undefined {
    return this.#byName.get(partitionDirectory(topic, partition));
  }

  /** The offset below which the copy is certainly compacted; undefined if unknown, as after a restart. */
  cleanOffsetOf(log: PartitionLog): number | undefined {
    return this.#cleanOffsets.get(log);
  }

  all(): IterableIterator<PartitionLog> {
    return this.#byName.values();
  }

  add(directory: LogDirectory, log: PartitionLog): void {
    this.#byName.set(partitionDirectory(log.topic, log.partition), log);
    directory.logs.add(log);
  }

  /** Forgets the copy, but keeps its files. */
  remove(directory: LogDirectory, log: PartitionLog): void {
    this.#byName.delete(partitionDirectory(log.topic, log.partition));
    directory.logs.delete(log);
  }

  /** Creates an empty copy. Throws INVALID_TOPIC_EXCEPTION if the directory's name would be too long. */
  async create(directory: LogDirectory, current: PartitionLog, topicId: Uuid): Promise<PartitionLog> {
    const { topic, partition, config } = current;
    const { disk } = this.#environment;
    const name = futureDirectory(storableTopic(disk, topic), partition, uniqueDigits(this.#environment));
    if (name === undefined) {
      const message = `the name of topic ${topic} is too long for its log to be moved between directories`;
      throw new StorageError(KafkaError.INVALID_TOPIC_EXCEPTION, directory.path, message);
    }
    const path = join(directory.path, name);
    try {
      await disk.makeDirectory(path);
      await writeTopicName(disk, path, topic);
      const metadata = writePartitionMetadata(topicId);
      await replaceFile(disk, join(path, PARTITION_METADATA_FILE), metadata, { syncDirectory: false });
    } catch (error) {
      throw directory.fail("Creating a log", path, error);
    }
    const loaded = emptyLog(this.#environment, { topic, partition, topicId, path, config });
    const log = new PartitionLog(this.#environment, directory, loaded);
    if (current.cleanOffset !== undefined) this.#cleanOffsets.set(log, current.cleanOffset);
    this.add(directory, log);
    return log;
  }

  /** Deletes a copy and its files. */
  async drop(directory: LogDirectory, log: PartitionLog): Promise<void> {
    this.remove(directory, log);
    await log.retire();
    await setAsideAs(this.#environment, directory, log, { state: "delete", delayMs: 0 });
  }
}

/**
 * Renames the directory of a retired log to `-delete` or `-stray`, and schedules the deletion of the first. Afterwards the log does not
 * come back after a crash. Returns the new path.
 */
export async function setAsideAs(
  environment: Environment,
  directory: LogDirectory,
  log: PartitionLog,
  { state, delayMs }: { state: "delete" | "stray"; delayMs: number },
): Promise<string> {
  const topic = storableTopic(environment.disk, log.topic);
  const marked = join(dirname(log.path), markedDirectory(topic, log.partition, uniqueDigits(environment), state));
  await directory.guard("Deleting a log", log.path, async () => {
    await environment.disk.rename(log.path, marked);
    await directory.syncNames();
    if (state === "delete") directory.deleteLater([marked], delayMs);
  });
  return marked;
}

function uniqueDigits(environment: Environment): string {
  return Buffer.from(randomUuid(environment.random), "base64url").toString("hex");
}
