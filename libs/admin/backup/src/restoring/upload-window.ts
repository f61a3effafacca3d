// A restore can write faster than brokers upload to tiered storage, and a topic that is larger than the disks would then fill
// them. The upload window limits the bytes of a partition that are restored but not yet uploaded.
import { setTimeout as delay } from "node:timers/promises";
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin, TopicPartitionName } from "@moldau/client";
import { BackupError, unless } from "../backup-error";
import { valuesOf } from "../configs";
import type { RecordFile } from "../format/snapshot";
import { nameOf } from "../partition-reader";

/** Brokers look for closed segments only every 30 seconds, so a smaller window would slow the restore down. */
const WINDOW_BYTES_MIN = 256 * 1024 * 1024;
const POLL_MS = 500;
/** Longer than the default upload interval. */
const STALL_MS = 10 * 60_000;

/** Call it with each file that the partition has received. It resolves when few enough bytes wait for their upload. */
export type UploadWindow = (file: Pick<RecordFile, "bytes" | "records">, place: { isLast: boolean }) => Promise<void>;

export async function openUploadWindow(
  admin: Pick<Admin, "describeConfigs" | "offsetsFor">,
  at: TopicPartitionName,
  signal: AbortSignal,
): Promise<UploadWindow> {
  const config = valuesOf(await admin.describeConfigs({ type: "topic", name: at.topic }));
  // The active segment is not uploaded, and it holds more of the backup's bytes if the broker compresses them again.
  const segments = /gzip|zstd/.test(config["compression.type"] ?? "") ? 8 : 2;
  const segmentsBytes = segments * Number(config["segment.bytes"]);
  const waiting: { bytes: number; endOffset: number }[] = [];
  let waitingBytes = 0;
  let endOffset = 0;
  let uploadedEnd = 0;

  async function readUploadedEnd(): Promise<number> {
    const [found] =
      (await unless(admin.offsetsFor([{ timestamp: "latest-tiered", ...at }]), KafkaError.UNSUPPORTED_VERSION)) ?? [];
    // Kafka reports this offset since 3.9 (KIP-1005).
    if (!found || hasCode(found.error, KafkaError.UNSUPPORTED_VERSION)) return Infinity;
    return found.error ? uploadedEnd : found.offset + 1;
  }

  async function awaitUpload(wantedEnd: number): Promise<void> {
    const deadlineMs = performance.now() + STALL_MS;
    while (uploadedEnd < wantedEnd) {
      uploadedEnd = await readUploadedEnd();
      if (uploadedEnd >= wantedEnd) return;
      if (performance.now() > deadlineMs) {
        throw new BackupError(
          `${nameOf(at)} is not uploaded to tiered storage; see moldau cluster health, and run the same command again`,
        );
      }
      await delay(POLL_MS, undefined, { signal });
    }
  }

  return async ({ bytes, records }, { isLast }) => {
    // The last file gets the smallest window, or each of many partitions could leave a whole one on the disks.
    const windowBytes = isLast ? segmentsBytes : Math.max(WINDOW_BYTES_MIN, segmentsBytes);
    endOffset += records;
    waiting.push({ bytes, endOffset });
    waitingBytes += bytes;
    // The oldest file is awaited only once the later ones fill the window, because only then is its segment certainly closed.
    while (waitingBytes - waiting[0]!.bytes >= windowBytes) {
      await awaitUpload(waiting[0]!.endOffset);
      waitingBytes -= waiting.shift()!.bytes;
    }
  };
}
