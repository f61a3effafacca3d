import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ReplicaPlan } from "@moldau/kafka-import";
import {
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  type PartitionOffset,
  readOffsets,
  RECOVERY_POINT_FILE,
  writeOffsets,
} from "@moldau/segment-store";
import { OfflineError } from "../errors";

/** Kafka's checkpoint files beside the logs, including the cleaner's. */
export const CHECKPOINT_FILES = [
  RECOVERY_POINT_FILE,
  HIGH_WATERMARK_FILE,
  LOG_START_FILE,
  "cleaner-offset-checkpoint",
] as const;

/**
 * Merges a checkpoint file of all source directories for the new one, with the lines for imported partitions. A missing file
 * counts as empty. @throws OfflineError if one cannot be read
 */
export function mergedCheckpoint(name: (typeof CHECKPOINT_FILES)[number], replicas: readonly ReplicaPlan[]): string {
  const lines: PartitionOffset[] = [];
  for (const directory of new Set(replicas.map((replica) => replica.directory))) {
    const path = join(directory.path, name);
    if (!existsSync(path)) continue;
    const text = readFileSync(path, "utf8");
    // Kafka creates the file before it writes to it.
    if (text === "") continue;
    const offsets = readOffsets(text);
    if (offsets === undefined) {
      throw new OfflineError(
        `${path} is damaged; start the Kafka node once and shut it down cleanly, which rewrites the file`,
      );
    }
    const taken = new Set(
      replicas.filter((replica) => replica.directory === directory).map((each) => `${each.topic}-${each.partition}`),
    );
    lines.push(...offsets.filter(({ topic, partition }) => taken.has(`${topic}-${partition}`)));
  }
  return writeOffsets(lines);
}
