// What brokers report about the bucket of tiered storage, in their responses to DescribeLogDirs.
import { compareText } from "@moldau/base";
import type { HealthFinding } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import type { BrokerLogDirs } from "./health-facts";
import { partitionName } from "./partition-name";

export interface StorageFigures {
  /** The bytes on the leaders' disks. */
  localBytes: number;
  /** -1 if a leader has not been able to read its manifest. */
  remoteBytes: number;
  /** The size of the closed segments that are not uploaded yet, and how long the oldest has waited. */
  uploadLagBytes: number;
  uploadLagMs: number;
}

/** A partition that is tiered, or of which the bucket has a copy. */
export interface PartitionStorage extends StorageFigures {
  topic: string;
  partition: number;
  leader: number;
  error: string | null;
}

/** Uploads that are this late have fallen behind, even if no request fails. */
const LATE_MS = 15 * 60_000;
/** Sorted by name. Empty for a cluster without tiered storage, and for Apache Kafka. */
export function partitionStorageOf(brokers: readonly BrokerLogDirs[]): PartitionStorage[] {
  const all = brokers.flatMap(({ brokerId: leader, dirs }) =>
    dirs.flatMap(({ replicas }) =>
      replicas.flatMap(({ topic, partition, bytes: localBytes, remote }) => {
        if (remote === undefined) return [];
        const { bytes, ...uploads } = remote;
        return { topic, partition, leader, localBytes, remoteBytes: bytes, ...uploads };
      }),
    ),
  );
  return all.sort((a, b) => compareText(a.topic, b.topic) || a.partition - b.partition);
}

export function totalStorageOf(parts: readonly StorageFigures[]): StorageFigures {
  const total = { localBytes: 0, remoteBytes: 0, uploadLagBytes: 0, uploadLagMs: 0 };
  for (const each of parts) {
    total.localBytes += each.localBytes;
    total.remoteBytes = Math.min(total.remoteBytes, each.remoteBytes) < 0 ? -1 : total.remoteBytes + each.remoteBytes;
    total.uploadLagBytes += each.uploadLagBytes;
    total.uploadLagMs = Math.max(total.uploadLagMs, each.uploadLagMs);
  }
  return total;
}

/** One finding for each broker whose uploads fail or are late: the cause, and for how long its disks have room. */
export function storageFindings(brokers: readonly BrokerLogDirs[]): HealthFinding[] {
  return brokers.flatMap((broker) => {
    const partitions = partitionStorageOf([broker]);
    const failing = partitions.filter(({ error }) => error !== null);
    const { uploadLagMs } = totalStorageOf(partitions);
    if (failing.length === 0 && uploadLagMs < LATE_MS) return [];
    const uploads = { brokerId: broker.brokerId, roomMs: roomMsOf(broker) };
    if (failing.length === 0) return finding("uploads-behind", { lagMs: uploadLagMs, ...uploads });
    return finding("bucket-failing", { names: failing.map(partitionName), error: failing[0]!.error!, ...uploads });
  });
}

function roomMsOf({ dirs }: BrokerLogDirs): number {
  const roomsMs = dirs.flatMap(({ usableBytes, tieredGrowthBytesPerSecond: growth }) =>
    growth ? (1000 * usableBytes) / growth : [],
  );
  return Math.min(...roomsMs);
}
