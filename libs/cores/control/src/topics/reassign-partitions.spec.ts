import { KafkaError, kafkaErrorName } from "@moldau/base";
import { record } from "@moldau/metadata";
import { alterPartition } from "../replicas/alter-partition";
import { createPartitions } from "./create-partitions";
import { deleteTopics } from "./delete-topics";
import { alterPartitionReassignments, listPartitionReassignments } from "./reassign-partitions";
import { on, World } from "../testing/world";

/** Brokers 1 to 5, and a topic `t` with one partition. Each step returns the state of the partition in one line. */
class Reassignment {
  readonly world: World;

  constructor(replicas: number[], options: { elr?: boolean; topicDefaults?: Record<string, string> } = {}) {
    this.world = new World(options.topicDefaults);
    if (options.elr === true) {
      this.world.apply([record("FeatureLevelRecord", { name: "eligible.leader.replicas.version", featureLevel: 1 })]);
    }
    for (const nodeId of [1, 2, 3, 4, 5]) this.world.node(nodeId);
    this.world.create({ name: "t", assignments: on(replicas) });
  }

  get partition() {
    return this.world.image.topicsByName.get("t")!.partitions[0]!;
  }

  /** `leader@epoch replicas +adding -removing isr elr` */
  get state(): string {
    const { leader, leaderEpoch, replicas, adding, removing, isr, elr } = this.partition;
    const moves = `${adding.length > 0 ? ` +${adding.join()}` : ""}${removing.length > 0 ? ` -${removing.join()}` : ""}`;
    return `${leader}@${leaderEpoch} on ${replicas.join()}${moves} isr ${isr.join()}${elr.length > 0 ? ` elr ${elr.join()}` : ""}`;
  }

  /** Requests other replicas, or (null) cancels the reassignment. */
  reassign(replicas: number[] | null, allowReplicationFactorChange = true): string {
    const { world } = this;
    const topics = [{ name: "t", partitions: [{ partitionIndex: 0, replicas }] }];
    const request = { timeoutMs: 0, allowReplicationFactorChange, topics };
    const { responses } = world.decide(alterPartitionReassignments(world.image, world.settings, request));
    return this.answer(responses[0]!.partitions[0]!.errorCode);
  }

  /** The leader requests this ISR. */
  isr(...isr: number[]): string {
    const { world, partition } = this;
    const { leader, leaderEpoch, partitionEpoch } = partition;
    const outcome = world.decide(
      alterPartition(world.image, world.settings, {
        brokerId: leader,
        brokerEpoch: world.image.brokers.get(leader)!.epoch,
        partitions: [
          {
            topicId: world.image.topicsByName.get("t")!.id,
            partition: 0,
            leaderEpoch,
            partitionEpoch,
            newIsr: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
            leaderRecoveryState: 0,
          },
        ],
      }),
    );
    return this.answer(outcome.partitions[0]!.errorCode);
  }

  fence(nodeId: number): string {
    this.world.fence(nodeId);
    return this.state;
  }

  unfence(nodeId: number): string {
    this.world.unfence(nodeId);
    return this.state;
  }

  private answer(errorCode: number): string {
    return errorCode === KafkaError.NONE ? this.state : `${kafkaErrorName(errorCode)}: ${this.state}`;
  }
}

describe("a reassignment", () => {
  it("adds replicas first, and removes others when all that stay are in sync, including the leader", () => {
    const moving = new Reassignment([1, 2, 3]);
    expect(moving.reassign([4, 5, 3])).toBe("1@0 on 4,5,3,1,2 +4,5 -1,2 isr 1,2,3");
    expect(moving.isr(1, 2, 3, 4)).toBe("1@0 on 4,5,3,1,2 +4,5 -1,2 isr 1,2,3,4");
    expect(moving.isr(1, 2, 3, 4, 5)).toBe("NEW_LEADER_ELECTED: 4@1 on 4,5,3 isr 3,4,5");
  });

  it("with the same leader starts a new leader epoch only if it removes a replica", () => {
    const moving = new Reassignment([1, 2]);
    moving.reassign([1, 3]);
    expect(moving.isr(1, 2, 3)).toBe("1@1 on 1,3 isr 1,3");
    moving.reassign([1, 3, 4]);
    expect(moving.isr(1, 3, 4)).toBe("1@1 on 1,3,4 isr 1,3,4");
  });

  it("completes immediately if nothing has to be copied", () => {
    const moving = new Reassignment([1, 2, 3]);
    expect(moving.reassign([3, 2, 1])).toBe("1@0 on 3,2,1 isr 1,2,3");
    expect(moving.reassign([2])).toBe("2@1 on 2 isr 2");
    expect(moving.reassign([2])).toBe("2@1 on 2 isr 2");
  });

  it("may change the replication factor only if the request allows that", () => {
    const moving = new Reassignment([1]);
    expect(moving.reassign([1, 2, 3], false)).toBe("INVALID_REPLICATION_FACTOR: 1@0 on 1 isr 1");
    expect(moving.reassign([1, 2, 3])).toBe("1@0 on 1,2,3 +2,3 isr 1");
    // The request is compared with the replication factor after the current reassignment.
    expect(moving.reassign([1], false)).toMatch(/^INVALID_REPLICATION_FACTOR/);
    expect(moving.reassign([1, 2, 4], false)).toBe("1@0 on 1,2,4,3 +2,3,4 -3 isr 1");
    expect(moving.isr(1, 2)).toBe("1@0 on 1,2,4,3 +2,3,4 -3 isr 1,2");
    expect(moving.isr(1, 2, 4)).toBe("1@1 on 1,2,4 isr 1,2,4");
    expect(moving.reassign([4, 2])).toBe("4@2 on 4,2 isr 2,4");
  });

  it("waits for an inactive replica that stays", () => {
    const moving = new Reassignment([1, 2, 3]);
    moving.fence(3);
    expect(moving.reassign([2, 3])).toBe("1@0 on 2,3,1 -1 isr 1,2");
    moving.unfence(3);
    expect(moving.isr(1, 2, 3)).toBe("NEW_LEADER_ELECTED: 2@1 on 2,3 isr 2,3");
  });

  it("can be replaced by another one, from its current state", () => {
    const moving = new Reassignment([1, 2]);
    moving.reassign([3, 4]);
    moving.isr(1, 2, 3);
    expect(moving.reassign([3, 5])).toBe("1@0 on 3,5,1,2,4 +3,4,5 -1,2,4 isr 1,2,3");
    expect(moving.isr(1, 2, 3, 5)).toBe("NEW_LEADER_ELECTED: 3@1 on 3,5 isr 3,5");
  });

  it("to the original replicas is a cancellation", () => {
    const moving = new Reassignment([1, 2]);
    moving.reassign([3, 4]);
    moving.isr(1, 2, 3);
    expect(moving.reassign([1, 2])).toBe("1@1 on 1,2 isr 1,2");
  });

  it("continues after its leader has failed: the next one comes from the ISR, and may be a new replica", () => {
    const moving = new Reassignment([1, 2]);
    moving.reassign([3, 4]);
    moving.isr(1, 2, 3);
    moving.fence(2);
    expect(moving.fence(1)).toBe("3@1 on 3,4,1,2 +3,4 -1,2 isr 3");
    expect(moving.isr(3, 4)).toBe("3@2 on 3,4 isr 3,4");
  });

  it("cannot be cancelled while a new replica is the only eligible one", () => {
    const moving = new Reassignment([1], { elr: true });
    moving.reassign([3, 4]);
    moving.isr(1, 3);
    for (const nodeId of [1, 3]) moving.fence(nodeId);
    expect(moving.reassign(null)).toContain("INVALID_REPLICA_ASSIGNMENT");
  });

  it("completes with any change that leaves all remaining replicas in sync", () => {
    const moving = new Reassignment([1, 2, 3]);
    moving.reassign([4, 2]);
    moving.fence(2);
    moving.isr(1, 3, 4);
    expect(moving.state).toBe("1@0 on 4,2,1,3 +4 -1,3 isr 1,3,4");
    moving.unfence(2);
    expect(moving.reassign([4])).toBe("4@1 on 4 isr 4");
  });

  it("removes former replicas from the ELR", () => {
    const moving = new Reassignment([1, 2, 3], { elr: true, topicDefaults: { "min.insync.replicas": "2" } });
    moving.fence(3);
    expect(moving.fence(2)).toBe("1@0 on 1,2,3 isr 1 elr 2");
    expect(moving.reassign([1])).toBe("1@1 on 1 isr 1");
    expect(moving.partition.elr).toEqual([]);
  });

  it("does not complete while a remaining replica is only in the ELR", () => {
    const moving = new Reassignment([1, 2], { elr: true, topicDefaults: { "min.insync.replicas": "2" } });
    moving.reassign([3]);
    moving.isr(1, 2, 3);
    expect(moving.state).toBe("3@1 on 3 isr 3");
    expect(moving.reassign([4])).toBe("3@1 on 4,3 +4 -3 isr 3");
    expect(moving.fence(3)).toBe("-1@2 on 4,3 +4 -3 isr  elr 3");
    expect(moving.unfence(3)).toBe("3@3 on 4,3 +4 -3 isr 3");
    expect(moving.isr(3, 4)).toBe("NEW_LEADER_ELECTED: 4@4 on 4 isr 4");
  });

  it("completes with an unclean election if all original replicas fail, and the topic allows that", () => {
    const moving = new Reassignment([1], { topicDefaults: { "unclean.leader.election.enable": "true" } });
    moving.reassign([2]);
    expect(moving.fence(1)).toBe("2@1 on 2 isr 2");
    expect(moving.partition.leaderRecoveryState).toBe(1);
  });

  it("ends when its topic is deleted, and does not increase the replication factor of new partitions", () => {
    const moving = new Reassignment([1, 2]);
    const { world } = moving;
    moving.reassign([3, 4]);
    const request = { topics: [{ name: "t", count: 2, assignments: null }], timeoutMs: 0, validateOnly: false };
    world.decide(createPartitions(world.image, request, world.random, () => true));
    expect(world.image.topicsByName.get("t")!.partitions[1]!.replicas).toHaveLength(2);
    world.decide(
      deleteTopics(
        world.image,
        world.settings,
        {
          topicNames: [],
          topics: [{ name: "t", topicId: "AAAAAAAAAAAAAAAAAAAAAA" }],
          timeoutMs: 0,
        },
        () => true,
      ),
    );
    expect(listPartitionReassignments(world.image, { topics: null })).toEqual([]);
  });
});

describe("a cancellation", () => {
  it("removes the added replicas, and no others", () => {
    const moving = new Reassignment([1, 2, 3]);
    moving.reassign([4, 5, 3]);
    moving.isr(1, 2, 3, 4);
    expect(moving.reassign(null)).toBe("1@1 on 3,1,2 isr 1,2,3");
    expect(moving.reassign(null)).toBe("NO_REASSIGNMENT_IN_PROGRESS: 1@1 on 3,1,2 isr 1,2,3");
  });

  it("removes added replicas from the ELR", () => {
    const moving = new Reassignment([1, 2, 3], { elr: true, topicDefaults: { "min.insync.replicas": "3" } });
    moving.reassign([1, 2, 4]);
    moving.fence(2);
    expect(moving.isr(1, 3, 4)).toBe("1@0 on 1,2,4,3 +4 -3 isr 1,3,4");
    expect(moving.fence(3)).toBe("1@0 on 1,2,4,3 +4 -3 isr 1,4 elr 3");
    expect(moving.reassign(null)).toBe("1@1 on 1,2,3 isr 1 elr 3");
  });

  it("after two reassignments removes the replicas that both added", () => {
    const moving = new Reassignment([1, 2]);
    moving.reassign([3, 2]);
    expect(moving.reassign([4, 2])).toBe("1@0 on 4,2,1,3 +3,4 -1,3 isr 1,2");
    expect(moving.reassign(null)).toBe("1@1 on 2,1 isr 1,2");
  });

  it("elects another leader if it removes the current one", () => {
    const moving = new Reassignment([1, 2]);
    moving.reassign([3, 4]);
    moving.isr(1, 2, 3);
    moving.fence(1);
    moving.fence(2);
    moving.unfence(2);
    expect(moving.isr(2, 3)).toBe("3@1 on 3,4,1,2 +3,4 -1,2 isr 2,3");
    expect(moving.reassign(null)).toBe("2@2 on 1,2 isr 2");
  });

  it("that leaves no replica in sync needs an unclean election, which the topic must allow", () => {
    const moving = new Reassignment([1]);
    moving.reassign([2, 3]);
    moving.isr(1, 2);
    moving.fence(1);
    expect(moving.state).toBe("2@1 on 2,3,1 +2,3 -1 isr 2");
    expect(moving.reassign(null)).toBe("INVALID_REPLICA_ASSIGNMENT: 2@1 on 2,3,1 +2,3 -1 isr 2");

    const withUnclean = new Reassignment([1], { topicDefaults: { "unclean.leader.election.enable": "true" } });
    withUnclean.reassign([2, 3]);
    withUnclean.isr(1, 2);
    withUnclean.fence(1);
    withUnclean.unfence(1);
    expect(withUnclean.reassign(null)).toBe("1@2 on 1 isr 1");
    expect(withUnclean.partition.leaderRecoveryState).toBe(1);
  });
});

describe("a request", () => {
  it("is refused separately for each partition, with a reason", () => {
    const { world } = new Reassignment([1, 2]);
    world.node(9, { roles: ["coordinator"] });
    const ask = (name: string, partitionIndex: number, replicas: number[] | null) => ({
      name,
      partitions: [{ partitionIndex, replicas }],
    });
    const each = (topic: ReturnType<typeof ask>) => {
      const request = { timeoutMs: 0, allowReplicationFactorChange: true, topics: [topic] };
      const { records, reply } = alterPartitionReassignments(world.image, world.settings, request);
      const { errorCode, errorMessage } = reply.responses[0]!.partitions[0]!;
      return `${records.length} ${kafkaErrorName(errorCode)} ${errorMessage}`;
    };
    expect(each(ask("nope", 0, [1]))).toBe("0 UNKNOWN_TOPIC_OR_PARTITION Unable to find a topic named nope.");
    expect(each(ask("t", 7, [1]))).toBe("0 UNKNOWN_TOPIC_OR_PARTITION Unable to find partition t:7.");
    expect(each(ask("t", 0, []))).toMatch(/^0 INVALID_REPLICA_ASSIGNMENT .*empty replica list/);
    expect(each(ask("t", 0, [3, 3]))).toMatch(/^0 INVALID_REPLICA_ASSIGNMENT .*broker 3 more than once/);
    expect(each(ask("t", 0, [3, 77]))).toMatch(/^0 INVALID_REPLICA_ASSIGNMENT .*broker 77, but no such broker/);
    expect(each(ask("t", 0, [3, 9]))).toMatch(/^0 INVALID_REPLICA_ASSIGNMENT .*node 9, which stores no partitions/);
    expect(each(ask("t", 0, null))).toMatch(/^0 NO_REASSIGNMENT_IN_PROGRESS/);

    const twice = [ask("t", 0, [3]), ask("t", 0, [4])];
    const request = { timeoutMs: 0, allowReplicationFactorChange: true, topics: twice };
    const { records, reply } = alterPartitionReassignments(world.image, world.settings, request);
    expect(reply.responses.map((topic) => topic.partitions[0]!.errorCode)).toEqual([0, KafkaError.INVALID_REQUEST]);
    expect(records).toHaveLength(1);
  });

  it("lists the current reassignments, all or those of some partitions", () => {
    const { world } = new Reassignment([1, 2]);
    world.create({ name: "u", assignments: on([1, 2], [2, 3]) });
    const topics = [
      { name: "t", partitions: [{ partitionIndex: 0, replicas: [3, 2] }] },
      { name: "u", partitions: [{ partitionIndex: 1, replicas: [2, 3, 4] }] },
    ];
    const request = { timeoutMs: 0, allowReplicationFactorChange: true, topics };
    world.decide(alterPartitionReassignments(world.image, world.settings, request));
    const t = {
      name: "t",
      partitions: [{ partitionIndex: 0, replicas: [3, 2, 1], addingReplicas: [3], removingReplicas: [1] }],
    };
    const u = {
      name: "u",
      partitions: [{ partitionIndex: 1, replicas: [2, 3, 4], addingReplicas: [4], removingReplicas: [] }],
    };
    expect(listPartitionReassignments(world.image, { topics: null })).toEqual([t, u]);
    expect(listPartitionReassignments(world.image, { topics: [] })).toEqual([]);
    const some = [
      { name: "u", partitionIndexes: [0, 1, 1, 5] },
      { name: "nope", partitionIndexes: [0] },
    ];
    expect(listPartitionReassignments(world.image, { topics: some })).toEqual([u]);
  });
});
