import { hasCode, KafkaError } from "@moldau/base";
import { ConnectConfigKey } from "@moldau/extensions";
import type { Admin, TopicPartitionName } from "@moldau/client";
import type { ObjectStore } from "@moldau/object-store";
import { recordSha256, writeRecordFiles } from "../format/record-files";
import type { SavedRecord } from "../format/saved-batches";
import type { Sealer } from "../format/secrets";
import type { RecordFile, SavedPartition } from "../format/snapshot";
import { offsetOf, type PartitionReader } from "../partition-reader";
import { repack } from "./repack";

export interface Saving {
  admin: Admin;
  reader: PartitionReader;
  store: ObjectStore;
  snapshot: number;
  fileBytes: number;
  sealer: Sealer;
  /** Receives the keys with secrets in the last record of each connector, by topic, and then by name. */
  secretKeys: Map<string, Map<string, readonly string[]>>;
  /** Called when a new file is durable. */
  onFile(file: RecordFile): Promise<void>;
}

export interface PartitionToSave {
  at: TopicPartitionName;
  endOffset: number;
  /**
   * The partition as earlier backups saved it. It is updated in place and never has gaps, so a checkpoint can store it
   * at any time.
   */
  saved: SavedPartition;
}

const ATTEMPTS_MAX = 5;

/**
 * Copies the records of a partition that the files of earlier backups lack. It begins again if retention deletes records before
 * they are read.
 */
export async function savePartition(saving: Saving, partition: PartitionToSave, signal: AbortSignal): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await save(saving, partition, signal);
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
    }
  }
}

async function save(saving: Saving, { at, endOffset, saved }: PartitionToSave, signal: AbortSignal): Promise<void> {
  const { admin, reader, store, snapshot, fileBytes } = saving;
  function withoutSecrets(record: SavedRecord): SavedRecord {
    const sealed = saving.sealer.seal(record);
    if (sealed) saved.hasConnectors = true;
    const key = saved.hasConnectors ? Buffer.from(record.key ?? []).toString() : "";
    if (key.startsWith(ConnectConfigKey.connector)) {
      const connectors = saving.secretKeys.get(at.topic) ?? new Map<string, readonly string[]>();
      saving.secretKeys.set(at.topic, connectors.set(key.slice(ConnectConfigKey.connector.length), sealed?.keys ?? []));
    }
    return sealed?.record ?? record;
  }
  function copy(from: number, to: number) {
    const batches = repack(reader.readBatches(at, { from, to }, signal), { at, from, to }, withoutSecrets);
    return writeRecordFiles(store, batches, { snapshot, at, fileBytes, signal });
  }
  const isStillThere = async ({ lastOffset, lastRecordSha256 }: RecordFile): Promise<boolean> => {
    let found = false;
    for await (const [record] of reader.read(
      at,
      { from: lastOffset, to: Math.min(lastOffset + 1, endOffset) },
      signal,
    )) {
      if (record) found = recordSha256(record) === lastRecordSha256;
    }
    return found;
  };

  const startOffset = await offsetOf(admin, at, "earliest");
  saved.startOffset = startOffset;
  saved.files = saved.files.filter(({ lastOffset }) => lastOffset >= startOffset);
  // After an unclean election, the same offsets may have other records.
  if (saved.files.length > 0 && !(await isStillThere(saved.files.at(-1)!))) saved.files = [];

  // Deleted records must not come back with a restore, so a file that begins before the log's start is written again.
  const first = saved.files[0];
  if (first && first.firstOffset < startOffset) {
    const rest = [];
    for await (const file of copy(startOffset, first.lastOffset + 1)) rest.push(file);
    saved.files.splice(0, 1, ...rest);
    for (const file of rest) await saving.onFile(file);
  }

  for await (const file of copy(nextOffset(saved, startOffset), endOffset)) {
    saved.files.push(file);
    await saving.onFile(file);
  }
}

export function nextOffset({ files }: SavedPartition, startOffset: number): number {
  return Math.max(startOffset, (files.at(-1)?.lastOffset ?? -1) + 1);
}
