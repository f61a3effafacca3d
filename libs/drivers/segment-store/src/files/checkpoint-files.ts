import { formatProperties, parseProperties, type Uuid } from "@moldau/base";

/**
 * Formats of the text files in a log directory, without I/O. Every `read…` returns undefined for content in another format.
 * Source: org.apache.kafka.server.common.CheckpointFile and its users, MetaProperties, PartitionMetadata,
 * CleanShutdownFileHandler.
 */

export interface EpochEntry {
  epoch: number;
  startOffset: number;
}

export interface EpochRange extends EpochEntry {
  /** Exclusive. */
  endOffset: number;
}

export interface PartitionOffset {
  topic: string;
  partition: number;
  offset: number;
}

const CHECKPOINT_VERSION = 0;

function writeCheckpoint(lines: readonly string[]): string {
  return [CHECKPOINT_VERSION, lines.length, ...lines].join("\n") + "\n";
}

/** Reads a checkpoint: a line with the version, one with the number of entries, then one line for each entry. */
function readCheckpoint(text: string, fields: number): string[][] | undefined {
  const lines = text.split("\n");
  if (lines[0]?.trim() !== String(CHECKPOINT_VERSION)) return undefined;
  const expected = Number(lines[1]);
  const entries = lines.slice(2).filter((line) => line.trim() !== "");
  if (lines[1]?.trim() === "" || entries.length !== expected) return undefined;
  const split = entries.map((line) => line.trim().split(/\s+/));
  return split.every((parts) => parts.length === fields) ? split : undefined;
}

function integers(...texts: (string | undefined)[]): boolean {
  return texts.every((text) => text !== undefined && /^-?\d+$/.test(text) && Number.isSafeInteger(Number(text)));
}

/** `leader-epoch-checkpoint`. */
export function writeEpochs(entries: readonly EpochEntry[]): string {
  return writeCheckpoint(entries.map((entry) => `${entry.epoch} ${entry.startOffset}`));
}

export function readEpochs(text: string): EpochEntry[] | undefined {
  const entries = readCheckpoint(text, 2);
  if (!entries?.every((parts) => integers(...parts))) return undefined;
  return entries.map(epochEntryOf);
}

/** What a corrupt `leader-epoch-checkpoint` still states. An epoch ends where the next begins, so its range needs two intact lines. */
export function intactEpochRanges(text: string): EpochRange[] {
  const entries = text.split("\n").map((line) => {
    const parts = line.trim().split(/\s+/);
    return parts.length === 2 && integers(...parts) ? epochEntryOf(parts) : undefined;
  });
  return entries.flatMap((entry, i) => {
    const next = entries[i + 1];
    return entry && next && entry.epoch < next.epoch ? [{ ...entry, endOffset: next.startOffset }] : [];
  });
}

function epochEntryOf([epoch, start]: readonly string[]): EpochEntry {
  return { epoch: Number(epoch), startOffset: Number(start) };
}

/** `recovery-point-`, `replication-` and `log-start-offset-checkpoint`. */
export function writeOffsets(entries: readonly PartitionOffset[]): string {
  return writeCheckpoint(entries.map((entry) => `${entry.topic} ${entry.partition} ${entry.offset}`));
}

export function readOffsets(text: string): PartitionOffset[] | undefined {
  const entries = readCheckpoint(text, 3);
  if (!entries?.every((parts) => integers(parts[1], parts[2]))) return undefined;
  return entries.map(([topic, partition, offset]) => ({
    topic: topic!,
    partition: Number(partition),
    offset: Number(offset),
  }));
}

/** `partition.metadata`. */
export function writePartitionMetadata(topicId: Uuid): string {
  return `version: 0\ntopic_id: ${topicId}`;
}

export function readPartitionMetadata(text: string): Uuid | undefined {
  const match = /^version:\s*0\s*\r?\ntopic_id:\s*([A-Za-z0-9_-]{22})\s*$/.exec(text);
  return match?.[1];
}

/** `.kafka_cleanshutdown`. The epoch is that of the broker's last registration; -1 if there was none. */
export function writeCleanShutdown(brokerEpoch: number): string {
  return JSON.stringify({ version: 0, brokerEpoch });
}

/** The broker epoch; undefined for the empty file of older brokers, which means a clean shutdown too. */
export function readCleanShutdown(text: string): number | undefined {
  try {
    const content: unknown = JSON.parse(text);
    if (typeof content !== "object" || content === null || !("brokerEpoch" in content)) return undefined;
    return typeof content.brokerEpoch === "number" ? content.brokerEpoch : undefined;
  } catch {
    return undefined;
  }
}

/** `meta.properties`, version 1: the cluster and node that a log directory belongs to. */
export interface MetaProperties {
  clusterId: string;
  nodeId: number;
  directoryId: Uuid;
}

export function writeMetaProperties(meta: MetaProperties, writtenOn: string): string {
  return [
    "#",
    `#${writtenOn}`,
    formatProperties([["cluster.id", meta.clusterId]]).slice(0, -1),
    `directory.id=${meta.directoryId}`,
    `node.id=${meta.nodeId}`,
    "version=1",
    "",
  ].join("\n");
}

/** Parses meta.properties. The directory id is undefined in files of Kafka before 3.7; the caller assigns one. */
export function readMetaProperties(
  text: string,
): (Omit<MetaProperties, "directoryId"> & { directoryId?: Uuid }) | undefined {
  if (!text.split(/\r?\n/).every((line) => /^\s*([#!]|[A-Za-z.]+\s*[=:]|$)/.test(line))) return undefined;
  const values = new Map(parseProperties(text).map(({ key, value }) => [key, value.trimEnd()]));
  const clusterId = values.get("cluster.id");
  const nodeId = values.get("node.id");
  if (values.get("version") !== "1" || !clusterId || !integers(nodeId)) return undefined;
  const directoryId = values.get("directory.id");
  return { clusterId, nodeId: Number(nodeId), ...(directoryId ? { directoryId } : {}) };
}
