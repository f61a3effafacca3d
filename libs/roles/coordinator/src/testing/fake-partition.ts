import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { BrokerDefinition, ReadResult } from "@moldau/contracts";
import { batchesOf, buildControlBatch, lastOffset, patchBatch, readBatchHeader, recordsOf } from "@moldau/record-batch";
import { PeerUnavailable, type Service } from "@moldau/rpc";

/** Fault of the next append. `lost reply` writes it and `lost request` does not; the caller cannot tell them apart. */
export type AppendFault = KafkaErrorCode | "lost reply" | "lost request" | "unreachable" | "hang" | "leader moves";

/** A partition of `__consumer_offsets` in memory that checks claims and owner epochs. */
export class FakePartition {
  readonly batches: Uint8Array[] = [];
  ownerEpoch = -1;
  /** Marker offset of the newest claim. */
  claimOffset = -1;
  endOffset = 0;
  logStartOffset = 0;
  leaderEpoch = 0;
  /** Undefined: everything is committed. */
  highWatermark: number | undefined;
  faults: AppendFault[] = [];
  claimFaults: KafkaErrorCode[] = [];
  reads = 0;
  appends = 0;
  /** Maximum number of batches per read. */
  batchesPerRead = 1000;

  /** Handles a claim, even a delayed one. */
  claim(ownerId: number, ownerEpoch: number): number {
    this.ownerEpoch = ownerEpoch;
    this.claimOffset = this.append(buildControlBatch({ marker: { kind: "claim", ownerId, ownerEpoch }, timestamp: 0 }));
    return this.claimOffset;
  }

  append(records: Uint8Array): number {
    const bytes = Uint8Array.from(records);
    const baseOffset = this.endOffset;
    patchBatch(bytes, 0, { baseOffset, partitionLeaderEpoch: this.leaderEpoch });
    this.batches.push(bytes);
    this.endOffset = lastOffset(readBatchHeader(bytes, 0)) + 1;
    return baseOffset;
  }

  /** Another leader takes over, which has only the first `batches`. */
  elect(batches = this.batches.length): void {
    this.batches.length = batches;
    this.endOffset = lastOffset(readBatchHeader(this.batches.at(-1)!, 0)) + 1;
    this.highWatermark = undefined;
    this.leaderEpoch++;
  }

  /** Keys of all records as strings, to find records that are missing or were written twice. */
  keys(): string[] {
    return this.batches.flatMap((bytes) =>
      [...batchesOf(bytes)].flatMap(({ header, position }) =>
        (header.attributes & 0x20) !== 0
          ? []
          : [...recordsOf(bytes, position)].map(({ key }) => Buffer.from(key ?? []).toString("latin1")),
      ),
    );
  }

  readFrom(offset: number): Uint8Array[] {
    this.reads++;
    const from = this.batches.findIndex((bytes) => lastOffset(readBatchHeader(bytes, 0)) >= offset);
    return from === -1 ? [] : this.batches.slice(from, from + this.batchesPerRead);
  }
}

/** A broker that leads these partitions, by topic id. */
export function fakeBroker(topics: Record<string, readonly FakePartition[]>): Service<typeof BrokerDefinition> {
  const unused = (): Promise<never> => Promise.reject(new Error("not part of this test"));
  return {
    listOffsets: unused,
    epochEnds: unused,
    describeLogDirs: unused,
    alterReplicaLogDirs: unused,
    describeProducers: unused,
    inspectLog: unused,
    readForRepair: unused,
    writeMarkers: unused,
    appendDeadLetters: unused,
    share: unused,
    describeSharePartitions: unused,
    shareJobs: unused,
    reportLoad: unused,
    describeReplicas: unused,
    appendMirrored: unused,
    describeMirrored: unused,
    awaitMirrored: unused,
    subscribe: unused,
    deleteRecords({ partitions: asked, internal }) {
      expect(internal).toBe(true);
      const { topicId, partition, offset } = asked[0]!;
      topics[topicId]![partition]!.logStartOffset = offset;
      return Promise.resolve({
        partitions: [{ topicId, partition, errorCode: KafkaError.NONE, lowWatermark: offset }],
      });
    },
    claim({ topicId, partition, ownerId, ownerEpoch }) {
      const log = topics[topicId]?.[partition];
      const answer = (errorCode: number, markerOffset: number) =>
        Promise.resolve({
          errorCode,
          markerOffset,
          logStartOffset: log?.logStartOffset ?? -1,
          leaderEpoch: log?.leaderEpoch ?? -1,
          currentLeaderId: -1,
        });
      if (log === undefined) return answer(KafkaError.UNKNOWN_TOPIC_ID, -1);
      const fault = log.claimFaults.shift();
      if (fault !== undefined) return answer(fault, -1);
      if (ownerEpoch < log.ownerEpoch) return answer(KafkaError.NOT_COORDINATOR, -1);
      return answer(KafkaError.NONE, log.claim(ownerId, ownerEpoch));
    },
    async append({ acks, internal, partitions: asked }) {
      expect({ acks, internal, count: asked.length }).toEqual({ acks: -1, internal: true, count: 1 });
      const { topicId, partition, ownerEpoch, claimOffset, records } = asked[0]!;
      const log = topics[topicId]![partition]!;
      log.appends++;
      const answer = (errorCode: number, baseOffset = -1) => ({
        partitions: [
          {
            topicId,
            partition,
            errorCode,
            errorMessage: "",
            baseOffset,
            logAppendTimeMs: -1,
            logStartOffset: 0,
            recordErrors: [],
            currentLeaderId: -1,
            currentLeaderEpoch: -1,
          },
        ],
      });
      await Promise.resolve();
      const fault = log.faults.shift();
      if (fault === "hang") return new Promise(() => undefined);
      if (fault === "unreachable") throw new PeerUnavailable("connection refused", false);
      if (fault === "lost request") throw new PeerUnavailable("connection lost", true);
      if (typeof fault === "number") return answer(fault);
      if (ownerEpoch < log.ownerEpoch || claimOffset !== log.claimOffset) return answer(KafkaError.NOT_COORDINATOR);
      if (readBatchHeader(records, 0).baseOffset !== 0) return answer(KafkaError.INVALID_RECORD);
      const baseOffset = log.append(records);
      // A broker in the same process patches the caller's bytes.
      patchBatch(records, 0, { baseOffset, partitionLeaderEpoch: log.leaderEpoch });
      if (fault === "lost reply") throw new PeerUnavailable("connection lost", true);
      return answer(fault === "leader moves" ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.NONE, baseOffset);
    },
    read({ replicaId, partitions: asked }) {
      expect(replicaId).toBe(-2);
      const { topicId, partition, fetchOffset } = asked[0]!;
      const log = topics[topicId]![partition]!;
      const result: ReadResult = {
        topicId,
        partition,
        errorCode: fetchOffset < log.logStartOffset ? KafkaError.OFFSET_OUT_OF_RANGE : KafkaError.NONE,
        highWatermark: log.highWatermark ?? log.endOffset,
        lastStableOffset: log.endOffset,
        logStartOffset: log.logStartOffset,
        divergingEpoch: -1,
        divergingEndOffset: -1,
        currentLeaderId: -1,
        currentLeaderEpoch: -1,
        aborted: [],
        preferredReadReplica: -1,
        records: log.readFrom(fetchOffset),
        traceparent: "",
      };
      return Promise.resolve({ partitions: [result] });
    },
  };
}
