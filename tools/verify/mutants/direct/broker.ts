import type { RoleContext } from "@moldau/host";
import { PartitionReplica, type ProducerSnapshotEntry } from "@moldau/partition";
import type { BatchHeader } from "@moldau/record-batch";
import { headerOf } from "../../../../libs/cores/partition/src/testing/batches";
import { appendOne, createLog, openStore } from "../../../../libs/drivers/segment-store/src/testing/harness";
import type { HostedPartition } from "../../../../libs/roles/broker/src/partitions/hosted-partition";
import { loadProducers } from "../../../../libs/roles/broker/src/partitions/producer-snapshots";
import { rebuildReplica } from "../../../../libs/roles/broker/src/repair/rebuild-replica";
import type { Following } from "../../../../libs/roles/broker/src/replication/following";
import { expect, type Scenario } from "./scenario";

/** The batch at `offset`, of a different producer for each offset. */
function batchAt(offset: number): BatchHeader {
  return headerOf({ baseOffset: offset, producerId: 100 + offset, producerEpoch: 0, baseSequence: 0 });
}

const snapshotEntry: ProducerSnapshotEntry = {
  producerId: 100,
  producerEpoch: 0,
  lastSequence: 0,
  lastOffset: 0,
  offsetDelta: 0,
  timestamp: 1_000,
  coordinatorEpoch: -1,
  currentTxnFirstOffset: -1,
};

/** A replica after a restart of its broker, with a log of two batches, the first of which is in the snapshot. */
async function reopened(): Promise<PartitionReplica> {
  const replica = new PartitionReplica({
    nodeId: 1,
    settings: { minInsyncReplicas: 1, replicaLagTimeMaxMs: 10_000, producerIdExpirationMs: 86_400_000 },
    logStartOffset: 0,
    logEndOffset: 2,
    highWatermark: 0,
  });
  const log = {
    config: {},
    firstSegmentOffset: 0,
    retainedOffset: 0,
    logStartOffset: 0,
    logEndOffset: 2,
    latestProducerSnapshot: () => Promise.resolve({ offset: 1, entries: [snapshotEntry] }),
    forEachBatch: (range: { from: number }, visit: (batch: { header: BatchHeader }) => void) => {
      for (let offset = range.from; offset < 2; offset++) visit({ header: batchAt(offset) });
      return Promise.resolve();
    },
  };
  await loadProducers({ log, replica, snapshots: { noteLoaded: () => undefined } } as unknown as HostedPartition, 0);
  return replica;
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "a replica that has missed tombstones is emptied": async () => {
    const log = await createLog((await openStore()).store);
    await appendOne(log);
    const hosted = { log, restartAt: (offset: number) => log.truncateFullyAndStartAt(offset, []) };
    const context = {
      observer: { image: { brokers: new Map([[1, { fenced: false }]]), partition: () => ({ leaderEpoch: 0 }) } },
      peers: { broker: () => ({ inspectLog: () => Promise.resolve({ isChecked: true, isDamaged: false }) }) },
      telemetry: { log: { warn: () => undefined } },
    } as unknown as RoleContext;
    const following = { hosted, leaderEpoch: 0 } as unknown as Following;
    await rebuildReplica(context, following, { id: 1, logStartOffset: 0, purgedOffset: 5 });
    expect(log.logEndOffset === 0, "the replica fetches from the leader's log start offset");
  },

  "producers in the snapshot are restored": async () => {
    const { producers } = await reopened();
    expect(producers.check(batchAt(0)).kind === "duplicate", "a batch in the snapshot is a duplicate");
  },

  "producers after the snapshot are restored": async () => {
    const { producers } = await reopened();
    expect(producers.check(batchAt(1)).kind === "duplicate", "a batch after the snapshot is a duplicate");
  },
};
