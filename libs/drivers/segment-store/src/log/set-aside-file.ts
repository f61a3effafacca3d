// Records that a replica must give up are copied to files beside the partitions' directories, which Apache Kafka ignores.
import { join } from "node:path";
import type { Uuid } from "@moldau/base";
import { type Disk, syncName } from "@moldau/disk";
import type { Environment } from "../environment";
import { offsetDigits } from "../files/file-names";

/**
 * A file with records that were set aside. Its name holds all of these facts, and begins with an offset so that the tools
 * for segments read it.
 */
export interface SetAsideFile {
  path: string;
  topicId: Uuid;
  partition: number;
  from: number;
  to: number;
  /** The records from `from` up to this offset (exclusive) were known to be committed. */
  committedTo: number;
  createdMs: number;
}

const NAME = /^(\d{20})\.set-aside\.([\w-]{22})\.(\d+)\.(\d+)\.(\d+)\.(\d+)\.log$/;
const CHUNK_BYTES = 1024 * 1024;

export async function listSetAside(disk: Disk, directory: string): Promise<SetAsideFile[]> {
  return (await disk.list(directory)).flatMap(({ name }) => {
    const match = NAME.exec(name);
    if (!match) return [];
    const at = (group: number) => Number(match[group]);
    const offsets = { from: at(1), to: at(4), committedTo: at(5) };
    return { path: join(directory, name), topicId: match[2]!, partition: at(3), createdMs: at(6), ...offsets };
  });
}

/** Copies a segment from `position` on. */
export async function writeSetAside(
  { clock, disk }: Environment,
  directory: string,
  records: Omit<SetAsideFile, "path" | "createdMs">,
  { source, position }: { source: string; position: number },
): Promise<SetAsideFile> {
  const { topicId, partition, from, to, committedTo } = records;
  const createdMs = Math.floor(clock.nowMs());
  const name = `${offsetDigits(from)}.set-aside.${topicId}.${partition}.${to}.${committedTo}.${createdMs}.log`;
  const path = join(directory, name);
  await copyEnd(disk, { source, target: path, position });
  return { path, createdMs, ...records };
}

/** Copies bytes and not batches, so that the intact records of a damaged segment are kept too. */
async function copyEnd(disk: Disk, { source, target, position }: { source: string; target: string; position: number }) {
  const input = await disk.open(source, { readOnly: true });
  try {
    const output = await disk.open(target, { create: true });
    try {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      for (let copied = 0, count; (count = await disk.read(input, chunk, position + copied)) > 0; copied += count)
        await disk.write(output, [chunk.subarray(0, count)], copied);
      await disk.sync(output);
    } finally {
      await disk.close(output);
    }
  } finally {
    await disk.close(input);
  }
  await syncName(disk, target);
}
