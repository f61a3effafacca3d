import { PartitionReplica } from "./partition-replica";
import type { Assignment } from "./replica-state";

const epochs = { leaderId: 1, leaderEpoch: 0, partitionEpoch: 0 };

function leaderOf(assignment: Omit<Assignment, keyof typeof epochs>): PartitionReplica {
  const settings = { minInsyncReplicas: 2, replicaLagTimeMaxMs: 30_000, producerIdExpirationMs: 1 };
  const replica = new PartitionReplica({ nodeId: 1, settings, logStartOffset: 0, logEndOffset: 5, highWatermark: 0 });
  replica.assign({ ...epochs, ...assignment }, 0);
  return replica;
}

it("a single replica commits while it is being moved", () => {
  expect(leaderOf({ replicas: [2, 1], adding: [2], isr: [1] }).highWatermark).toBe(5);
});

it("a single replica commits as soon as an adding replica has left the ISR", () => {
  const leader = leaderOf({ replicas: [1, 2, 3], adding: [2, 3], isr: [1, 2] });
  const proposal = leader.proposeIsr(1, 31_000)!;
  expect(leader.highWatermark).toBe(0);
  leader.onIsrResponse(proposal, { kind: "accepted", ...epochs, partitionEpoch: 1, isr: [1] }, 31_000);
  expect(leader.highWatermark).toBe(5);
});

it("a follower with a full disk leaves the ISR before one that is only slow", () => {
  const leader = leaderOf({ replicas: [1, 2, 3], isr: [1, 2, 3] });
  leader.onFullDisks((id) => id === 3);
  expect(leader.proposeIsr(1, 1_000)).toBeUndefined();
  expect(leader.proposeIsr(1, 3_000)!.newIsr.map(({ brokerId }) => brokerId)).toEqual([1, 2]);
});
