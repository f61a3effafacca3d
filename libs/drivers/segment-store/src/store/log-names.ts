import { createHash } from "node:crypto";
import { basename, join } from "node:path";
import { type Disk, isMissing, isReservedOnWindows, readText, replaceFile } from "@moldau/disk";
import { parsePartitionDirectory, partitionDirectory } from "../files/file-names";

/** No topic name contains this character. */
const ALIAS_MARK = "+";
/** This file has the name of the topic, in a directory that is named after an alias. */
const TOPIC_NAME_FILE = "topic.name";
/** Leaves room for the partition and for the suffix of a copy. */
const ALIAS_TOPIC_CHARS = 180;

/**
 * Replaces the topic in the name of a log's directory where the file system cannot store Kafka's name: `Orders-0` beside `orders-0` if it
 * ignores case, or `aux.events-0` on Windows. The alias contains a hash, because a name of 249 characters leaves no room for escapes.
 */
function aliasOf(topic: string): string {
  const hash = createHash("sha256").update(topic).digest("hex").slice(0, 16);
  return `${ALIAS_MARK}${topic.slice(0, ALIAS_TOPIC_CHARS)}${ALIAS_MARK}${hash}`;
}

/** The topic, or its alias if the name of a directory cannot begin with it. */
export function storableTopic(disk: Pick<Disk, "rules">, topic: string): string {
  return disk.rules?.reservesNames && isReservedOnWindows(partitionDirectory(topic, 0)) ? aliasOf(topic) : topic;
}

/** The path for a new log. It has Kafka's name unless that is reserved, or exists in another case. */
export async function pathOfNewLog(
  disk: Disk,
  directory: string,
  { topic, partition }: { topic: string; partition: number },
): Promise<string> {
  const name = partitionDirectory(storableTopic(disk, topic), partition);
  const path = join(directory, name);
  try {
    await disk.list(path);
  } catch (error) {
    if (isMissing(error)) return path;
    throw error;
  }
  const isTaken = (await disk.list(directory)).every((entry) => entry.name !== name);
  return isTaken ? join(directory, partitionDirectory(aliasOf(topic), partition)) : path;
}

/** Creates the directory of a new log, and returns its path. Calls for names that differ only in case must not overlap. */
export async function createLogDirectory(
  disk: Disk,
  directory: string,
  log: { topic: string; partition: number },
): Promise<string> {
  let path = join(directory, partitionDirectory(storableTopic(disk, log.topic), log.partition));
  if (!(await disk.makeDirectory(path))) {
    path = await pathOfNewLog(disk, directory, log);
    await disk.makeDirectory(path);
  }
  await writeTopicName(disk, path, log.topic);
  return path;
}

/** Stores the name of the topic in the directory `path` if the name of that directory, or its future `name`, has an alias. */
export async function writeTopicName(disk: Disk, path: string, topic: string, name = basename(path)): Promise<void> {
  if (name.startsWith(ALIAS_MARK)) await replaceFile(disk, join(path, TOPIC_NAME_FILE), topic);
}

/** The topic of a log's directory. Undefined if it has an alias but not the topic's name: its creation was interrupted. */
export async function readTopicName(disk: Disk, path: string): Promise<string | undefined> {
  const named = parsePartitionDirectory(basename(path))?.topic;
  if (!named?.startsWith(ALIAS_MARK)) return named;
  const topic = await readText(disk, join(path, TOPIC_NAME_FILE)).catch((error: unknown) => {
    if (isMissing(error)) return "";
    throw error;
  });
  return aliasOf(topic) === named ? topic : undefined;
}
