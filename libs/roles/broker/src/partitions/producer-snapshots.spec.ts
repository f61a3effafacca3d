import { PartitionReplica } from "@moldau/partition";
import { loadProducers, type ProducerStateOwner } from "./producer-snapshots";

const TRANSACTIONAL = 0x10;

it("a transaction stays open after a restart if the log start offset is within its batch", async () => {
  const header = {
    ...{ baseOffset: 0, lastOffsetDelta: 4, recordCount: 5, sizeBytes: 100, maxTimestamp: 1 },
    ...{ attributes: TRANSACTIONAL, producerId: 7, producerEpoch: 0, baseSequence: 0, partitionLeaderEpoch: 0 },
  };
  const log = {
    ...{ config: {}, firstSegmentOffset: 0, retainedOffset: 0, logStartOffset: 3, logEndOffset: 5 },
    latestProducerSnapshot: () => Promise.resolve(undefined),
    forEachBatch: (_range: unknown, visit: (batch: object) => void) => Promise.resolve(visit({ header })),
  };
  const replica = new PartitionReplica({
    nodeId: 1,
    settings: { minInsyncReplicas: 1, replicaLagTimeMaxMs: 10_000, producerIdExpirationMs: 86_400_000 },
    logStartOffset: 0,
    logEndOffset: 5,
    highWatermark: 0,
  });
  await loadProducers({ log, replica, snapshots: { noteLoaded() {} } } as unknown as ProducerStateOwner, 0);
  expect(replica.producers.isInTransaction(7, 0)).toBe(true);
});
