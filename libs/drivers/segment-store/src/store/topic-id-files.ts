import { join } from "node:path";
import type { Uuid } from "@moldau/base";
import { type Disk, replaceFile } from "@moldau/disk";
import { writePartitionMetadata } from "../files/checkpoint-files";
import { PARTITION_METADATA_FILE } from "../files/file-names";

/**
 * Writes `partition.metadata` for the logs of one log directory. The content must be durable before a log gets a batch, or a later
 * topic of the same name could adopt the log after a power failure. That sync is most of the cost of a new log, so a topic's further
 * logs get hard links to its first file. Neither Kafka nor this store ever changes such a file in place.
 */
export class TopicIdFiles {
  /** The path of a synced file, by its topic id. */
  readonly #files = new Map<Uuid, Promise<string>>();

  constructor(private readonly disk: Disk) {}

  async write(logPath: string, topicId: Uuid): Promise<void> {
    const path = join(logPath, PARTITION_METADATA_FILE);
    const known = this.#files.get(topicId);
    try {
      if (known) return await this.disk.link(await known, path);
    } catch {
      // The file system has no hard links, or the name exists. A disk error recurs below.
    }
    const content = writePartitionMetadata(topicId);
    const written = replaceFile(this.disk, path, content, { syncDirectory: false }).then(() => path);
    this.#files.set(topicId, written);
    await written;
  }

  /** Call it before a log of the topic leaves its path, which another topic may then take. */
  forget(topicId: Uuid | undefined): void {
    if (topicId !== undefined) this.#files.delete(topicId);
  }
}
