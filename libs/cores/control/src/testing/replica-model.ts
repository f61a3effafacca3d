import { assert, atOnce } from "@moldau/base";
import { isActive, type PartitionImage, partitionKey, record } from "@moldau/metadata";
import { alterPartition } from "../replicas/alter-partition";
import { electLeaders } from "../replicas/elect-leaders";
import { heartbeat } from "../nodes/heartbeat";
import { isActiveBroker } from "../replicas/leadership";
import { leaderlessPartitions, type LogSurvey, recoverLeadersInSteps } from "../replicas/recover-leaders";
import { alterPartitionReassignments } from "../topics/reassign-partitions";
import { registerNode } from "../nodes/registration";
import { NodeSessions } from "../nodes/sessions";
import { on, World } from "./world";

const MIN_ISR = 2;

/**
 * One partition on brokers that fail in any order, and a model of the records that its replicas really have. A record is acknowledged
 * when every member of an ISR with at least min.insync.replicas members has it. A replica loses all records in a crash, and when a
 * reassignment removes it.
 */
export class ReplicaModel {
  readonly world = new World({ "min.insync.replicas": String(MIN_ISR) });
  private readonly sessions = new NodeSessions(9_000);
  private incarnations = 0;
  /** Replicas that have every acknowledged record. */
  holders: Set<number>;
  readonly crashed = new Set<number>();
  was: PartitionImage;

  constructor(
    readonly nodes: readonly number[],
    replicas: readonly number[] = nodes,
  ) {
    this.holders = new Set(replicas);
    this.world.apply([record("FeatureLevelRecord", { name: "eligible.leader.replicas.version", featureLevel: 1 })]);
    for (const nodeId of nodes) this.world.node(nodeId);
    this.world.create({ name: "t", assignments: on([...replicas]) });
    this.was = this.partition;
  }

  get partition(): PartitionImage {
    return this.world.image.topicsByName.get("t")!.partitions[0]!;
  }

  crash(nodeId: number): void {
    this.crashed.add(nodeId);
    this.holders.delete(nodeId);
  }

  /** Starts a new incarnation of the node, after a clean or unclean shutdown of the former one. */
  restart(nodeId: number, clean: boolean): void {
    const former = this.world.image.brokers.get(nodeId)!;
    if (clean && this.crashed.has(nodeId)) return;
    if (clean) this.beat(nodeId, { wantShutDown: true });
    else this.crash(nodeId);
    const { world, sessions } = this;
    world.decide(
      registerNode(
        world.image,
        world.settings,
        sessions,
        {
          nodeId,
          clusterId: "",
          incarnationId: `I${++this.incarnations}A`.padStart(22, "A"),
          roles: ["broker"],
          endpoints: [],
          logDirs: [],
          previousNodeEpoch: clean ? former.epoch : -1,
          previousIncarnationIds: [],
        },
        this.incarnations * 100_000,
      ),
    );
    this.crashed.delete(nodeId);
  }

  beat(nodeId: number, change: { wantShutDown?: boolean } = {}): void {
    if (this.crashed.has(nodeId)) return;
    const { world, sessions } = this;
    const nodeEpoch = world.image.brokers.get(nodeId)!.epoch;
    const request = { nodeId, nodeEpoch, metadataOffset: nodeEpoch, wantFence: false, offlineLogDirs: [] };
    world.decide(heartbeat(world.image, world.settings, sessions, { wantShutDown: false, ...request, ...change }, 0));
    if (this.partition.leader >= 0) return;
    const round = { partitions: leaderlessPartitions(world.image), survey: this.survey(), isOverdue: false };
    world.decide(atOnce(recoverLeadersInSteps(world.image, world.settings, round)));
    const { leader, replicas } = this.partition;
    const isComplete = this.holders.has(leader) || !replicas.some((each) => this.holders.has(each));
    assert(leader < 0 || isComplete, "a comparison elects a replica with all records if one exists");
  }

  private survey(): LogSurvey {
    const { image } = this.world;
    const key = partitionKey({ topicId: image.topicsByName.get("t")!.id, partition: 0 });
    const empty = { logStartOffset: 0, highWatermark: 0, epochs: [], damagedOffsets: 0, sizeBytes: 0, absent: [] };
    const { leaderEpoch } = this.partition;
    return new Map(
      this.nodes
        .filter((each) => !this.crashed.has(each))
        .map((brokerId) => {
          const log = { brokerId, leaderEpoch, logEndOffset: this.holders.has(brokerId) ? 1 : 0, ...empty };
          return [brokerId, { brokerEpoch: image.brokers.get(brokerId)!.epoch, logs: new Map([[key, log]]) }];
        }),
    );
  }

  /** The leader requests an ISR: with `grow`, of all live replicas, otherwise without those that have crashed. */
  alter(grow: boolean): void {
    const { world, partition } = this;
    if (partition.leader < 0 || this.crashed.has(partition.leader)) return;
    const alive = (nodeId: number) => !this.crashed.has(nodeId);
    const newIsr = grow
      ? partition.replicas.filter((nodeId) => alive(nodeId) && isActiveBroker(world.image, nodeId))
      : partition.isr.filter(alive);
    // A leader adds only replicas that have all its records.
    if (grow) for (const each of newIsr) this.holders.add(each);
    const topicId = world.image.topicsByName.get("t")!.id;
    const brokerEpoch = world.image.brokers.get(partition.leader)!.epoch;
    world.decide(
      alterPartition(world.image, world.settings, {
        brokerId: partition.leader,
        brokerEpoch,
        partitions: [
          {
            topicId,
            partition: 0,
            leaderEpoch: partition.leaderEpoch,
            partitionEpoch: partition.partitionEpoch,
            newIsr: newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
            leaderRecoveryState: 0,
          },
        ],
      }),
    );
  }

  elect(electionType: number): void {
    const { world } = this;
    const topicPartitions = [{ topic: "t", partitions: [0] }];
    world.decide(electLeaders(world.image, world.settings, { electionType, topicPartitions, timeoutMs: 0 }));
  }

  /** Requests other replicas, or (null) cancels the reassignment. Returns whether the controller accepted this. */
  reassign(replicas: readonly number[] | null): boolean {
    const { world } = this;
    const topics = [
      { name: "t", partitions: [{ partitionIndex: 0, replicas: replicas === null ? null : [...replicas] }] },
    ];
    const request = { timeoutMs: 0, allowReplicationFactorChange: true, topics };
    const { responses } = world.decide(alterPartitionReassignments(world.image, world.settings, request));
    return responses[0]!.partitions[0]!.errorCode === 0;
  }

  check(): void {
    const { was, partition: is, world, crashed } = this;
    const { leader, isr, elr, replicas, adding, removing } = is;
    const minIsr = Math.min(MIN_ISR, replicas.length - adding.length);
    for (const each of was.replicas) if (!replicas.includes(each)) this.holders.delete(each);
    for (const each of [...adding, ...removing]) assert(replicas.includes(each), "moving replicas are assigned");
    assert(is.directories.length === replicas.length, "each replica has a directory");
    if (adding.length + removing.length > 0) {
      // The reassignment has not completed, so a replica that stays is not in sync.
      const stay = replicas.filter((each) => !removing.includes(each));
      expect(stay.every((each) => isr.includes(each))).toBe(false);
    }
    // Late requests of a removed replica have an older epoch.
    if (!was.replicas.every((each) => replicas.includes(each))) expect(is.leaderEpoch).toBeGreaterThan(was.leaderEpoch);
    assert(new Set([...isr, ...elr]).size === isr.length + elr.length, "the ISR and the ELR are disjoint");
    for (const each of [...isr, ...elr]) assert(replicas.includes(each), "the ISR and the ELR are assigned");
    if (leader >= 0) {
      assert(isr.includes(leader), "the leader is in sync");
      assert(isActive(world.image.brokers.get(leader)), "the leader is active");
    }
    for (const each of isr) assert(isActive(world.image.brokers.get(each)), "the ISR is active");
    if (isr.length >= minIsr) assert(elr.length === 0, "a sufficient ISR has no ELR");
    assert(is.partitionEpoch >= was.partitionEpoch, "the partition epoch never decreases");
    assert(is.leaderEpoch >= was.leaderEpoch, "the leader epoch never decreases");
    if (is.leader !== was.leader) expect(is.leaderEpoch).toBeGreaterThan(was.leaderEpoch);
    this.was = is;

    if (leader < 0 || crashed.has(leader)) return;
    const uncleanNow = is.leaderRecoveryState === 1 && is.leaderEpoch > this.uncleanEpoch;
    if (uncleanNow) {
      // The elected leader may lack records, and the metadata says so. From now on, its records are the valid ones.
      this.uncleanEpoch = is.leaderEpoch;
      this.holders = new Set([leader]);
    }
    assert(this.holders.has(leader), "the leader has every acknowledged record");
    if (isr.some((each) => crashed.has(each))) return;
    if (isr.length >= minIsr) this.holders = new Set(isr);
    else for (const each of isr) this.holders.add(each);
  }
  private uncleanEpoch = -1;
}
