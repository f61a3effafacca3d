/**
 * A Connect worker's membership in the group of workers. The group's leader assigns the tasks, and tasks keep running during a
 * rebalance.
 *
 * A task must never run on two workers. A worker therefore has a *lease*: if the coordinator has not confirmed it for
 * `leaseMs`, it stops its tasks. The coordinator removes the worker after the session timeout at the earliest, and the leader
 * then leaves its tasks unassigned (*held*) for `holdMs`. That is safe if leaseMs + the time to stop a task <=
 * sessionTimeoutMs + holdMs. The lease is longer than the session, because a healthy worker sends no heartbeats while a
 * rebalance waits for a dead one.
 */
import { timerMs } from "@moldau/base";
import { type GroupMember, joinGroup } from "@moldau/client";
import { Condition } from "@moldau/services-kit";
import type { Logger } from "../loggers";
import type { WorkerSettings } from "../settings/worker-settings";
import type { TaskId } from "../state/task-id";
import type { WorkerStore } from "../state/worker-store";
import { assignTasks, type Claim } from "./assign-tasks";

export interface Peer {
  readonly id: string;
  readonly url: string;
}

export interface Assignment {
  readonly leader: Peer;
  readonly workers: readonly Peer[];
  readonly tasks: readonly TaskId[];
  readonly held: readonly TaskId[];
  readonly nextRoundInMs?: number | undefined;
}

export interface GroupListener {
  /** The tasks that may be running on this worker. */
  claimedTasks(): readonly TaskId[];
  /** Called with undefined when this worker must stop all its work. */
  onAssignment(assignment: Assignment | undefined): void;
  /** Resolves when the tasks that are no longer assigned have stopped. */
  whenReleased(timeoutMs: number): Promise<void>;
}

/** Kafka's workers cannot run this worker's tasks, nor the reverse, so the two kinds never share a generation. */
const PROTOCOL = { type: "moldau-connect", name: "sticky" };
const OTHER_PROTOCOL_WAIT_MS = 60_000;

const encode = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const decode = <T>(bytes: Uint8Array): T => JSON.parse(Buffer.from(bytes).toString()) as T;

export class WorkerGroup {
  /** The last assignment. It stays during a rebalance, and is undefined without a lease. */
  assignment: Assignment | undefined;
  rebalances = 0;
  /** Why the last attempt to join failed. */
  problem: string | undefined;
  readonly changed = new Condition();
  private member: GroupMember | undefined;
  private joins = 0;
  private joinedTaskSetVersion = 0;
  private missingSinceMs: ReadonlyMap<string, number> = new Map();
  private nextRound: NodeJS.Timeout | undefined;
  private leaseCheck: NodeJS.Timeout | undefined;
  private isLeaving = false;

  constructor(
    private readonly settings: WorkerSettings,
    private readonly store: WorkerStore,
    private readonly listener: GroupListener,
    private readonly log: Logger,
  ) {}

  /** Whether no rebalance is in progress, and the session cannot have expired. */
  get isStable(): boolean {
    return this.assignment !== undefined && this.member!.isConfirmed;
  }

  get isLeader(): boolean {
    return this.assignment?.leader.id === this.settings.instanceId;
  }

  get generation(): number {
    return this.member?.groupMetadata().generationId ?? -1;
  }

  /** Resolves after `leave`, and rejects if the group rejects this worker. */
  run(): Promise<void> {
    const { client, groupId, instanceId, sessionTimeoutMs, heartbeatIntervalMs } = this.settings;
    this.member = joinGroup(client, {
      ...PROTOCOL,
      groupId,
      groupInstanceId: instanceId,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      otherProtocolWaitMs: OTHER_PROTOCOL_WAIT_MS,
      metadata: () => this.metadata(),
      assign: (members) => this.assign(members),
      onAssigned: (bytes) => this.accept(bytes),
      onRevoked: ({ isLost }) => this.prepareToJoin(isLost),
      onError: ({ message }) => {
        if (message !== this.problem) this.log("warn", `cannot join the group ${groupId}: ${message}`);
        this.problem = message;
      },
    });
    return this.member.ended;
  }

  /** Starts a rebalance if the topics have changed in a way that the assignment depends on. */
  review(): void {
    if (!this.isStable || this.isLeaving) return;
    const { config, statuses } = this.store;
    const isReleased = (task: TaskId): boolean => statuses.tasks.get(task)?.holder === undefined;
    if (config.taskSetVersion !== this.joinedTaskSetVersion || this.assignment!.held.some(isReleased)) {
      this.member!.rejoin();
    }
  }

  /** Keeps the session while `handOver` stops this worker's tasks, so that the others can take them at once. */
  async leave(handOver: () => Promise<void>): Promise<void> {
    this.isLeaving = true;
    clearTimeout(this.nextRound);
    clearTimeout(this.leaseCheck);
    await handOver();
    await this.member?.leave();
  }

  private metadata(): Uint8Array {
    const { instanceId: id, url } = this.settings;
    this.joinedTaskSetVersion = this.store.config.taskSetVersion;
    // The coordinator starts no rebalance for a follower whose metadata is unchanged.
    return encode({ id, url, tasks: this.listener.claimedTasks(), joins: ++this.joins });
  }

  private assign(members: readonly { memberId: string; metadata: Uint8Array }[]) {
    const { instanceId, url, heartbeatIntervalMs, shutdownTimeoutMs, rebalanceDelayMs } = this.settings;
    const claims = members.map(({ metadata }) => decode<Claim & Peer>(metadata));
    const { assigned, held, missingSinceMs, nextRoundInMs } = assignTasks({
      workers: claims,
      tasks: this.store.config.taskIds(),
      holderOf: (task) => this.store.statuses.tasks.get(task)?.holder,
      missingSinceMs: this.missingSinceMs,
      holdMs: Math.max(rebalanceDelayMs, 2 * heartbeatIntervalMs + shutdownTimeoutMs),
      nowMs: performance.now(),
    });
    this.missingSinceMs = missingSinceMs;
    const workers = claims.map(({ id, url }) => ({ id, url }));
    const shared = { leader: { id: instanceId, url }, workers, held, nextRoundInMs };
    return members.map(({ memberId }, i) => ({
      memberId,
      assignment: encode({ ...shared, tasks: assigned.get(claims[i]!.id)! } satisfies Assignment),
    }));
  }

  private accept(bytes: Uint8Array): void {
    if (this.isLeaving) return;
    if (bytes.length === 0) return this.member!.rejoin();
    const assignment = decode<Assignment>(bytes);
    this.assignment = assignment;
    const { leader, workers, tasks, held, nextRoundInMs } = assignment;
    this.rebalances++;
    this.problem = undefined;
    if (!this.isLeader) this.missingSinceMs = new Map();
    const counts = `workers=${workers.length} tasks=${tasks.length} waiting=${held.length}`;
    this.log("info", `joined generation ${this.generation} with the leader ${leader.url}: ${counts}`);
    this.listener.onAssignment(assignment);
    if (nextRoundInMs !== undefined) this.nextRound = setTimeout(() => this.member!.rejoin(), timerMs(nextRoundInMs));
    this.checkLease();
    this.review();
    this.changed.notify();
  }

  private async prepareToJoin(isLost: boolean): Promise<void> {
    clearTimeout(this.nextRound);
    if (isLost) this.giveUp("the group has continued without this worker");
    // Any worker may become the leader, which needs the current state. The wait must stay within the other workers' leases.
    const waitMs = this.settings.sessionTimeoutMs / 2;
    await Promise.all([this.listener.whenReleased(waitMs), this.isLeaving || this.store.refresh(waitMs)]);
  }

  private checkLease(): void {
    const { sessionTimeoutMs, heartbeatIntervalMs } = this.settings;
    const leaseMs = sessionTimeoutMs + 2 * heartbeatIntervalMs;
    const remainingMs = leaseMs - this.member!.sinceConfirmedMs;
    clearTimeout(this.leaseCheck);
    if (remainingMs > 0) {
      this.leaseCheck = setTimeout(() => this.checkLease(), timerMs(remainingMs));
    } else {
      this.giveUp(`the group coordinator has not responded for ${leaseMs} ms`);
      this.member!.rejoin();
    }
  }

  private giveUp(reason: string): void {
    if (this.assignment === undefined) return;
    this.log("warn", `stopping all tasks, because ${reason}`);
    this.assignment = undefined;
    this.problem = reason;
    this.missingSinceMs = new Map();
    this.listener.onAssignment(undefined);
  }
}
