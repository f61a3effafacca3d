// Reads and writes `log-start-offset-checkpoint`. Followers delete their records below the leader's log start offset, so this
// file has a CRC and a copy. It also summarizes each log's inventory (the file that lists its segments), in case that is lost.
//
// These additions to Kafka's format are entries whose names begin with "+", as no topic's can. Kafka ignores them, and drops
// them when it writes the file. Their absence thus shows that the inventories may be
// outdated.
import { join } from "node:path";
import { type Disk, readText, replaceFile } from "@moldau/disk";
import { checksumOf, type InventorySummary } from "../damage/inventory-file";
import type { Environment } from "../environment";
import { type PartitionOffset, readOffsets, writeOffsets } from "../files/checkpoint-files";
import { LOG_START_FILE, partitionDirectory } from "../files/file-names";
import type { PartitionLog } from "../log/partition-log";
import { isMissing } from "../storage-error";

/** The topic name of the last entry, whose offset is the CRC of the other entries. */
const CHECKSUM_ENTRY = "+segment-inventory";
const FIRST_OFFSET = "+first:";
const SIZE = "+bytes:";

/** The maps are by `topic-partition`. */
export interface LogStarts {
  logStarts: ReadonlyMap<string, number>;
  summaries: ReadonlyMap<string, InventorySummary>;
  /** No program that ignores inventories has used the directory since they were written. */
  hasInventories: boolean;
}

export class LogStartCheckpoint {
  readonly #path: string;
  readonly #copyPath: string;
  /** The copy is created when the checkpoint gets its first entry. */
  #copyText: string | undefined;

  constructor(directory: string) {
    this.#path = join(directory, LOG_START_FILE);
    this.#copyPath = `${this.#path}.copy`;
  }

  async read({ disk, emit }: Environment): Promise<LogStarts> {
    const text = await readIfPresent(disk, this.#path);
    this.#copyText = await readIfPresent(disk, this.#copyPath);
    const intact = parse(text);
    if (intact) return intact;
    if ((text ?? this.#copyText) !== undefined) emit({ type: "sideFileDamaged", path: this.#path });
    return parse(this.#copyText) ?? { logStarts: new Map(), summaries: new Map(), hasInventories: false };
  }

  /** Reads the offsets now, and returns the call that writes them. It does not sync the directory. */
  capture(logs: readonly PartitionLog[]): (disk: Disk) => Promise<void> {
    const starts = logs
      .filter((log) => log.logStartOffset > log.firstSegmentOffset)
      .map(({ topic, partition, logStartOffset }) => ({ topic, partition, offset: logStartOffset }));
    const entries = [...starts, ...logs.filter((log) => log.hasInventory).flatMap(summaryOf)];
    return async (disk) => {
      const text = format(entries);
      if (this.#copyText === undefined ? entries.length > 0 : this.#copyText !== text) {
        await replaceFile(disk, this.#copyPath, text, { syncDirectory: false });
        this.#copyText = text;
      }
      await replaceFile(disk, this.#path, text, { syncDirectory: false });
    };
  }
}

function summaryOf({ topic, partition, firstSegmentOffset, needsRepair, sizeBytes }: PartitionLog): PartitionOffset[] {
  const first = { topic: FIRST_OFFSET + topic, partition, offset: firstSegmentOffset };
  return needsRepair ? [first] : [first, { topic: SIZE + topic, partition, offset: sizeBytes }];
}

function format(entries: readonly PartitionOffset[]): string {
  return writeOffsets([...entries, { topic: CHECKSUM_ENTRY, partition: 0, offset: checksumOf(writeOffsets(entries)) }]);
}

/** Returns undefined if the file is missing or corrupt. */
function parse(text = ""): LogStarts | undefined {
  const entries = readOffsets(text);
  if (!entries) return undefined;
  const hasInventories = entries.some(({ topic }) => topic.startsWith("+"));
  if (hasInventories && text !== format(entries.slice(0, -1))) return undefined;
  const offsets = new Map(
    entries.map(({ topic, partition, offset }) => [partitionDirectory(topic, partition), offset]),
  );
  const logStarts = new Map([...offsets].filter(([key]) => !key.startsWith("+")));
  const summaries = new Map<string, InventorySummary>();
  for (const [key, firstOffset] of offsets) {
    if (!key.startsWith(FIRST_OFFSET)) continue;
    const name = key.slice(FIRST_OFFSET.length);
    summaries.set(name, { firstOffset, sizeBytes: offsets.get(SIZE + name) });
  }
  return { logStarts, summaries, hasInventories };
}

function readIfPresent(disk: Disk, path: string): Promise<string | undefined> {
  return readText(disk, path).catch((error: unknown) => {
    if (isMissing(error)) return undefined;
    throw error;
  });
}
