import { KafkaError } from "@moldau/base";
import type { BatchHeader } from "@moldau/record-batch";
import { PartitionReplica } from "./partition-replica";
import type { Assignment } from "./replica-state";

function leaderOf(assigned: Partial<Assignment>, syncsWhenAlone = true) {
  const settings = {
    minInsyncReplicas: undefined,
    syncsWhenAlone,
    replicaLagTimeMaxMs: 1e4,
    producerIdExpirationMs: 1e9,
  };
  const replica = new PartitionReplica({ nodeId: 1, settings, logStartOffset: 0, logEndOffset: 0, highWatermark: 0 });
  let partitionEpoch = 0;
  const assign = (change: Partial<Assignment>) =>
    replica.assign(
      {
        leaderId: 1,
        leaderEpoch: 0,
        partitionEpoch: partitionEpoch++,
        replicas: [1],
        isr: [1],
        ...assigned,
        ...change,
      },
      0,
    );
  assign({});
  return {
    replica,
    assign,
    write(acks: 1 | -1 = -1) {
      const header = { producerId: -1, lastOffsetDelta: 0, sizeBytes: 70 } as BatchHeader;
      const decision = replica.append({ header, acks, leaderEpoch: -1, ownerEpoch: -1, nowMs: 0 } as Parameters<
        typeof replica.append
      >[0]);
      if (decision.kind === "write") replica.onWritten(replica.assignedEndOffset, 70, 0);
      return decision;
    },
    copyTo(replicaId: number, sharesKernel?: boolean) {
      const fetch = { replicaId, nodeEpoch: 1, fetchOffset: replica.logEndOffset, logStartOffset: 0, eligible: true };
      replica.onFollowerFetch({ ...fetch, sharesKernel }, 0);
    },
    /** The acknowledgements since the last call, and whether a sync is requested. */
    outcome() {
      const { completed = [], syncDue = false } = replica.takeEffects() ?? {};
      return { acknowledged: completed.filter(({ error }) => error === KafkaError.NONE).length, syncDue };
    },
  };
}

it.each([1, -1] as const)("a single replica acknowledges acks=%i after one sync for all waiting writes", (acks) => {
  const { replica, write, outcome } = leaderOf({});
  for (let i = 0; i < 3; i++) write(acks);
  expect(outcome()).toEqual({ acknowledged: 0, syncDue: true });
  replica.onSynced(2, 0);
  expect(outcome()).toEqual({ acknowledged: 2, syncDue: true });
  replica.onSynced(3, 0);
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: false });
});

it("syncs nothing with moldau.durability=buffer", () => {
  const { write, outcome } = leaderOf({}, false);
  write();
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: false });
});

it("two replicas sync only once the ISR has shrunk, also what was written before", () => {
  const { replica, assign, write, copyTo, outcome } = leaderOf({ replicas: [1, 2], isr: [1, 2] });
  write();
  copyTo(2);
  write();
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: false });
  replica.onNodesChanged(() => -1, 0);
  assign({ isr: [1] });
  expect(outcome()).toEqual({ acknowledged: 0, syncDue: true });
  replica.onSynced(2, 0);
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: false });
});

it("replicas on the leader's machine do not replace the sync", () => {
  const { assign, write, copyTo, outcome } = leaderOf({ replicas: [1, 2, 3], isr: [1, 2, 3], colocated: [2] });
  write();
  copyTo(2);
  expect(outcome()).toEqual({ acknowledged: 0, syncDue: false });
  assign({ isr: [1, 2] });
  expect(outcome()).toEqual({ acknowledged: 0, syncDue: true });
});

it("acknowledges nothing before a follower has reported its kernel, and syncs while that is the leader's", () => {
  const { replica, write, copyTo, outcome } = leaderOf({ replicas: [1, 2], isr: [1, 2] });
  write();
  expect(outcome()).toEqual({ acknowledged: 0, syncDue: false });
  copyTo(2, true);
  expect(outcome()).toEqual({ acknowledged: 0, syncDue: true });
  replica.onSynced(1, 0);
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: false });
  // The follower has moved to another machine.
  copyTo(2, false);
  write();
  copyTo(2, false);
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: false });
});

it("the last of three replicas rejects acks=all, and syncs what it has", () => {
  const { assign, write, copyTo, outcome } = leaderOf({ replicas: [1, 2, 3], isr: [1, 2] });
  write();
  copyTo(2);
  assign({ isr: [1] });
  expect(outcome()).toEqual({ acknowledged: 1, syncDue: true });
  expect(write()).toMatchObject({ error: KafkaError.NOT_ENOUGH_REPLICAS });
});
