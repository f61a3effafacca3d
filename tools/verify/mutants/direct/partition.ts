import { KafkaError, type NodeId } from "@moldau/base";
import { PartitionReplica, type AppendDecision, type Assignment } from "@moldau/partition";
import { headerOf } from "../../../../libs/cores/partition/src/testing/batches";
import { expect, type Scenario } from "./scenario";

const NOW = 1_000;

const assignment: Assignment = { leaderId: 1, leaderEpoch: 3, partitionEpoch: 5, replicas: [1, 2, 3], isr: [1, 2, 3] };

/** Replica 1 of 1, 2, 3 with this min.insync.replicas and assignment. */
function replica(assigned: Partial<Assignment> = {}, minInsyncReplicas = 2): PartitionReplica {
  const created = new PartitionReplica({
    nodeId: 1,
    settings: { minInsyncReplicas, replicaLagTimeMaxMs: 10_000, producerIdExpirationMs: 86_400_000 },
    logStartOffset: 0,
    logEndOffset: 0,
    highWatermark: 0,
  });
  created.assign({ ...assignment, ...assigned }, NOW);
  created.takeEffects();
  return created;
}

/** Appends a batch with one record and completes its write. */
function append(
  leader: PartitionReplica,
  rest: { producerId?: number; baseSequence?: number; ownerEpoch?: number } = {},
): AppendDecision {
  const { producerId = -1, baseSequence = -1, ownerEpoch = -1 } = rest;
  const header = headerOf({ producerId, producerEpoch: producerId < 0 ? -1 : 0, baseSequence });
  const decision = leader.append({ header, leaderEpoch: -1, ownerEpoch, acks: -1, nowMs: NOW });
  if (decision.kind === "write") leader.onWritten(leader.assignedEndOffset, header.sizeBytes, NOW);
  return decision;
}

function fetch(leader: PartitionReplica, replicaId: NodeId, fetchOffset: number, eligible = true): void {
  leader.onFollowerFetch({ replicaId, fetchOffset, logStartOffset: 0, nodeEpoch: 10 + replicaId, eligible }, NOW);
}

/** The result of a waiting append; undefined while it is still waiting. */
function outcomeOf(leader: PartitionReplica, decision: AppendDecision): number | undefined {
  const waitId = decision.kind === "write" ? decision.waitId : -1;
  return leader.takeEffects()?.completed.find((each) => each.waitId === waitId)?.error;
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "each member of the ISR counts for the high watermark": () => {
    const leader = replica();
    append(leader);
    for (const [ahead, behind] of [
      [2, 3],
      [3, 2],
    ] as const) {
      const one = replica();
      append(one);
      fetch(one, ahead, 1);
      fetch(one, behind, 0);
      expect(one.highWatermark === 0, `the high watermark waits for replica ${behind}`);
      fetch(one, behind, 1);
      expect(one.highWatermark === 1, "it moves when all replicas have the record");
    }
  },

  "nothing is committed below min.insync.replicas": () => {
    const leader = replica();
    append(leader);
    leader.assign({ ...assignment, partitionEpoch: 6, isr: [1] }, NOW);
    expect(leader.highWatermark === 0, "the high watermark stays when the ISR shrinks to the leader");
    expect(append(leader).kind !== "write", "a write with acks=all is rejected");
  },

  "a joining replica counts before the controller confirms it": () => {
    const leader = replica({ isr: [1, 2] });
    append(leader);
    fetch(leader, 2, 1);
    fetch(leader, 3, 1);
    const proposal = leader.proposeIsr(11, NOW);
    expect(proposal?.newIsr.length === 3, "replica 3 has caught up and is proposed");
    append(leader);
    fetch(leader, 2, 2);
    expect(leader.highWatermark === 1, "replica 3 may become the leader, and lacks offset 1");
  },

  "a leaving replica counts until the controller confirms it": () => {
    const leader = replica();
    append(leader);
    fetch(leader, 2, 1);
    fetch(leader, 3, 0);
    const later = NOW + 60_000;
    leader.onFollowerFetch({ replicaId: 2, fetchOffset: 1, logStartOffset: 0, nodeEpoch: 12, eligible: true }, later);
    const proposal = leader.proposeIsr(11, later);
    expect(proposal?.newIsr.every(({ brokerId }) => brokerId !== 3) === true, "replica 3 lags and should leave");
    leader.onFollowerFetch({ replicaId: 2, fetchOffset: 1, logStartOffset: 0, nodeEpoch: 12, eligible: true }, later);
    expect(leader.highWatermark === 0, "replica 3 may be elected as long as it is in the ISR");
  },

  "a follower joins after it has all committed records": () => {
    const leader = replica({ isr: [1, 2] });
    append(leader);
    fetch(leader, 2, 1);
    fetch(leader, 3, 0);
    expect(leader.proposeIsr(11, NOW) === undefined, "replica 3 lacks committed records");
    fetch(leader, 3, 1);
    expect(leader.proposeIsr(11, NOW) !== undefined, "now it has them");
  },

  "requests with another leader epoch are rejected": () => {
    const leader = replica();
    expect(leader.checkLeader(2) === KafkaError.FENCED_LEADER_EPOCH, "an old epoch is fenced");
    expect(leader.checkLeader(4) === KafkaError.UNKNOWN_LEADER_EPOCH, "a newer one is unknown");
    expect(leader.checkLeader(3) === KafkaError.NONE, "the current one is accepted");
  },

  "waiting producers get an error when the leader changes": () => {
    const leader = replica();
    const decision = append(leader);
    leader.assign({ ...assignment, leaderId: 2, leaderEpoch: 4, partitionEpoch: 6 }, NOW);
    expect(outcomeOf(leader, decision) === KafkaError.NOT_LEADER_OR_FOLLOWER, "the next leader may lack the record");
  },

  "waiting producers get an error when the ISR becomes too small": () => {
    const leader = replica();
    const decision = append(leader);
    leader.assign({ ...assignment, partitionEpoch: 6, isr: [1] }, NOW);
    const outcome = outcomeOf(leader, decision);
    expect(outcome === KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND, "only one of two required replicas has it");
  },

  "a follower recognises duplicates when it becomes the leader": () => {
    const follower = replica({ leaderId: 2 });
    const header = headerOf({ producerId: 7, producerEpoch: 0, baseSequence: 0, partitionLeaderEpoch: 3 });
    expect(follower.appendAsFollower(header, undefined, NOW) !== undefined, "it accepts the leader's batch");
    follower.onWritten(1, header.sizeBytes, NOW);
    follower.assign({ ...assignment, leaderEpoch: 4, partitionEpoch: 6 }, NOW);
    const again = append(follower, { producerId: 7, baseSequence: 0 });
    expect(again.kind === "duplicate", "the same batch from the producer is a duplicate");
  },

  "a former owner of a shard cannot append": () => {
    const leader = replica();
    expect(leader.claim(5) === KafkaError.NONE, "owner epoch 5 claims");
    expect(append(leader, { ownerEpoch: 4 }).kind === "refused", "owner epoch 4 is rejected");
    expect(append(leader, { ownerEpoch: 5 }).kind === "write", "owner epoch 5 is accepted");
  },
};
