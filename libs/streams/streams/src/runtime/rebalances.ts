// An engine's part in the rebalances of its group: what it reports, what it does before a join and with an assignment, and when it joins again.
//
// Both steps of a rebalance hold the engine's mutex. Before a join, the work is committed, or rolled back if the group has continued
// without this instance. An assignment that revokes a task commits and closes it, and then begins the rebalance that gives it to its next owner.
import { timerMs } from "@moldau/base";
import type { GroupMember } from "@moldau/client";
import { type Assignment, type MemberData, taskIdsOf } from "../group/group-protocol";
import { joinStreamsGroup } from "../group/streams-group";
import type { TopologyTasks } from "../tasks/topology-tasks";
import type { EngineParts } from "./engine-parts";
import type { HostedTopology } from "./hosted-topology";

/** With fewer topologies than this, the engine rejoins at once. */
const FEW_TOPOLOGIES = 10;
const REJOIN_MS_PER_TOPOLOGY = 5;

/** `Engine` describes these methods. */
interface EngineAccess {
  isRunning(): boolean;
  hosted(): HostedTopology[];
  exclusively(work: () => Promise<void>): Promise<void>;
  forEachTopology(work: (tasks: TopologyTasks, topology: HostedTopology) => Promise<void> | void): Promise<void>;
}

export class Rebalances {
  /** Set while a join is scheduled, so that further requests share it. */
  private rejoining: NodeJS.Timeout | undefined;

  constructor(
    private readonly parts: EngineParts,
    private readonly engine: EngineAccess,
  ) {}

  join(): GroupMember {
    const { settings, admin, signal, warn, membership } = this.parts;
    return joinStreamsGroup(
      settings,
      { admin, signal },
      {
        warn,
        memberData: () => this.memberData(),
        sessionTimeoutMs: () => membership.requestedSessionMs,
        beforeJoin: (isLost) => {
          // A commit in progress must send nothing more.
          if (isLost) membership.onLost();
          return this.engine.exclusively(() => this.beforeJoin(isLost));
        },
        onAssigned: (assignment) => void this.engine.exclusively(() => this.apply(assignment)),
      },
    );
  }

  /**
   * Rejoins the group if a rebalance is needed. Only a rebalance can change the session timeout, or move a task to the
   * standby that has caught up.
   */
  rejoinIfDue(): void {
    const { membership, timeouts, member } = this.parts;
    if (!membership.isAssigned) return;
    if (membership.sessionMs !== timeouts.sessionMs || this.engine.hosted().some((each) => this.hasWarmedUp(each)))
      member().rejoin();
  }

  /** The cost of a rebalance grows with the number of topologies, so changes that follow each other closely share one. */
  rejoinSoon(): void {
    const { topologies, member } = this.parts;
    const rejoin = (): void => {
      this.rejoining = undefined;
      if (this.engine.isRunning()) member().rejoin();
    };
    if (topologies.size < FEW_TOPOLOGIES) return rejoin();
    this.rejoining ??= setTimeout(rejoin, timerMs(Math.min(1000, REJOIN_MS_PER_TOPOLOGY * topologies.size))).unref();
  }

  /** Updates the state of each topology. A topology is REBALANCING until none of its tasks is still moving or restoring. */
  updateStates(): void {
    const { topologies, membership } = this.parts;
    for (const topology of topologies.values()) {
      if (!topology.isLive) continue;
      const { tasks, assignment, plan } = topology;
      const isRunning =
        membership.isAssigned &&
        assignment !== undefined &&
        taskIdsOf(plan.applicationId, assignment.inTransit).length === 0 &&
        tasks!.hasGlobalState &&
        tasks!.active().every(({ phase }) => phase === "running");
      topology.setState(isRunning ? "RUNNING" : "REBALANCING");
    }
  }

  private memberData(): MemberData {
    const { settings, topologies, output } = this.parts;
    const all = [...topologies.values()].flatMap(({ tasks }) => tasks ?? []);
    const claims = all.map((tasks) => tasks.claims(settings.acceptableRecoveryLag));
    const main = topologies.get(settings.groupId)?.tasks?.context;
    return {
      transactionalId: output.transactionalId,
      endpoint: settings.applicationServer,
      topologies: all.map(({ outline }) => outline),
      active: claims.flatMap(({ active }) => active),
      standby: claims.flatMap(({ standby }) => standby),
      caughtUp: claims.flatMap(({ caughtUp }) => caughtUp),
      offsetSums: Object.fromEntries(claims.flatMap(({ offsetSums }) => Object.entries(offsetSums))),
      inputs: (main?.plan.subtopologies ?? []).flatMap(({ id, sourceTopics }) =>
        sourceTopics.map((topic) => ({ topic, subtopology: id, partitions: main!.topics.get(topic)!.partitions })),
      ),
    };
  }

  private async beforeJoin(isLost: boolean): Promise<void> {
    const { membership, processor, topologies, timeouts, signal, warn } = this.parts;
    if (isLost) {
      // An assignment may have been waiting for the mutex.
      membership.onLost();
      processor.extendTimeoutsIfBlocked();
      if (this.memberData().active.length > 0)
        warn("ROLLED_BACK", "The group has continued without this instance, which gives up its tasks and joins again.");
      await processor.rollBack([], async () => {
        await this.engine.forEachTopology((tasks) => tasks.demote());
        processor.setTopologies(topologies.values());
      });
    } else if (membership.isAssigned) await processor.settle();
    membership.onJoining(timeouts.sessionMs);
    this.updateStates();
    if (!signal.aborted) await this.engine.forEachTopology((tasks) => tasks.refreshOffsetSums());
  }

  private async apply(assignment: Assignment): Promise<void> {
    const { membership, fence, processor, topologies, signal, member, alarm } = this.parts;
    membership.onAssigned();
    fence.onAssigned(assignment.members);
    const kept = new Set(assignment.active);
    const isRevoking = this.memberData().active.some((key) => !kept.has(key));
    if (isRevoking) await processor.settle();
    if (signal.aborted) return;
    const versions = new Map(assignment.versions);
    await this.engine.forEachTopology(async (tasks, topology) => {
      const { name, version } = tasks.outline;
      if (!versions.has(name)) return;
      const fits = versions.get(name) === version;
      if (!fits)
        topology.warn(
          "VERSION",
          "Other instances run another version of the topology. This one waits until they have left.",
        );
      topology.assignment = assignment;
      await tasks.assign(
        taskIdsOf(name, fits ? assignment.active : []),
        taskIdsOf(name, fits ? assignment.standby : []),
      );
    });
    processor.setTopologies(topologies.values());
    if (isRevoking) member().rejoin();
    alarm.wake();
  }

  private hasWarmedUp({ tasks, assignment }: HostedTopology): boolean {
    const { caughtUp } = tasks!.claims(this.parts.settings.acceptableRecoveryLag);
    return caughtUp.some((key) => assignment?.warmup.includes(key));
  }
}
