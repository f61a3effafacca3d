import { setTimeout as delay } from "node:timers/promises";
import type { PartitionReaders, TopicPartitionName } from "@moldau/client";
import { nameOf, type OffsetLookup } from "./offset-lookup";

const POLL_MS = 10;

/** Returns the partitions that have a committed record. It must read them, because aborted transactions take offsets too. */
export async function withRecords(
  partitions: readonly TopicPartitionName[],
  {
    offsets,
    createReaders,
    signal,
  }: { offsets: OffsetLookup; createReaders: () => PartitionReaders; signal: AbortSignal },
): Promise<TopicPartitionName[]> {
  const distinct = [...new Map(partitions.map((at) => [nameOf(at), at])).values()];
  const logs = await Promise.all(
    distinct.map(async (at) => {
      const end = await offsets.lastStable(at);
      return { at, end, start: end === 0 ? 0 : (await offsets.range(at)).start };
    }),
  );
  const found: TopicPartitionName[] = [];
  let readers: PartitionReaders | undefined;
  try {
    for (const { at, start, end } of logs.filter((log) => log.start < log.end)) {
      const reader = (readers ??= createReaders()).open({ ...at, offset: start });
      while (reader.position < end && found.at(-1) !== at) {
        if (reader.read(1).length > 0) found.push(at);
        else await delay(POLL_MS, undefined, { signal });
      }
      reader.close();
    }
    return found;
  } finally {
    await readers?.close();
  }
}
