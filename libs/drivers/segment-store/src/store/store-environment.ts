import { BufferPool, SizedCache } from "@moldau/base";
import { nodeDisk, ResilientDisk } from "@moldau/disk";
import { Semaphore } from "@moldau/timers";
import { batchCodecs } from "../batch-codecs";
import { DescriptorCache } from "../caches/descriptor-cache";
import { IndexCache } from "../caches/index-cache";
import { TailCache } from "../caches/tail-cache";
import type { StoreEnvironment } from "../environment";
import type { LogStoreOptions } from "./log-store-options";

const MB = 1024 * 1024;

/** Creates what all logs of a store share. `onNoSpace`: see `ResilientDiskOptions`. */
export function environmentOf(options: LogStoreOptions, onNoSpace: (path: string) => void): StoreEnvironment {
  const given = options.disk ?? nodeDisk;
  const emit = options.onEvent ?? ((): void => undefined);
  const disk = new ResilientDisk(given, {
    directories: options.directories,
    user: "logs",
    reserveBytes: options.reserveBytes ?? -1,
    onChange: ({ directory, isFull, usableBytes, reserveBytes }) =>
      emit({ type: isFull ? "directoryFull" : "directoryWritable", directory, usableBytes, reserveBytes }),
    onNoSpace,
  });
  const files = new DescriptorCache(disk, options.openFilesMax ?? given.idleFilesMax?.() ?? 512);
  disk.setCache(files);
  const buffers = new BufferPool(options.readBufferBytes ?? 32 * MB);
  return {
    disk,
    files,
    indexes: new IndexCache(disk, options.indexCacheBytes ?? 16 * MB),
    transactions: new SizedCache(options.transactionCacheBytes ?? 8 * MB),
    buffers,
    tails: new TailCache(options.tailCacheBytes ?? 16 * MB, buffers),
    recoveries: new Semaphore(options.parallelLoads ?? 16),
    clock: options.clock,
    random: options.random ?? { next: () => Math.random() },
    batches: options.batches ?? batchCodecs({}),
    writeQueueBytes: options.writeQueueBytes ?? 16 * MB,
    emit,
  };
}
