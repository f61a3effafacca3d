// Hosts topologies on one producer, one group membership and shared readers.
//
//   waiting → running             the first topology is prepared: the engine joins the group, and starts its loop and periodic work
//   waiting, running → stopping   it is closed, or has failed. Nothing follows but the release of its resources.
//
// `LifeCycle` decides what happens to each topology, `Membership` what the instance may do in the group, and
// `periodic-work.ts` lists the timers.
//
// The steps of the processing loop, rebalances, and the removal of topologies all hold one mutex, so none of them sees
// a commit in progress. Tasks look up their offsets outside it, and only report back. Work is committed only with an
// assignment, and is otherwise rolled back, so a task's next owner continues from a commit that includes its state.
import { setMaxListeners } from "node:events";
import { setImmediate as nextIteration, setTimeout as delay } from "node:timers/promises";
import { assert, timerMs } from "@moldau/base";
import {
  type Admin,
  createAdmin,
  createPartitionReaders,
  LogTruncationError,
  type GroupMember,
  type PartitionReaders,
} from "@moldau/client";
import { openStateDirectory, type StateDirectory } from "@moldau/state-store";
import { within } from "@moldau/timers";
import { asError } from "../errors";
import { newTransactionalId } from "../group/fence-departed";
import { type Assignment, type MemberData, taskIdsOf } from "../group/group-protocol";
import { Membership } from "../group/membership";
import { ResultFence } from "../group/result-fence";
import { joinStreamsGroup } from "../group/streams-group";
import { SharedReader } from "../reading/shared-reader";
import type { RuntimeSettings } from "../settings";
import { Output } from "../tasks/output";
import { outlastOutage, type TaskContext } from "../tasks/task-context";
import type { TopologyTasks } from "../tasks/topology-tasks";
import { Links } from "../time/links";
import { SharedSamples } from "../time/shared-samples";
import { signatureOf } from "../time/time-order";
import { emitWarning, type HostedTopology } from "./hosted-topology";
import { findTasksToRecommit, repeat } from "./housekeeping";
import { type LifeAction, LifeCycle, type LifeEvent } from "./life-cycle";
import { Lockstep } from "./lockstep";
import { periodicJobsOf } from "./periodic-work";
import { prepareTasks } from "./prepare-tasks";
import { Processor } from "./processor";
import { Alarm, Mutex } from "./scheduling";
import { Timeouts } from "./timeouts";

/** A reader that is opened while a fetch waits at the broker is delayed by up to this time. */
const FETCH_WAIT_MS = 100;
const FEW_TOPOLOGIES = 10;
const REJOIN_MS_PER_TOPOLOGY = 5;
/** While the loop is busy. An update visits all tasks. */
const STEPS_PER_STATE_UPDATE = 8;
const LAST_OFFSET_CHECK_MS = 2000;

type State =
  | { readonly name: "waiting" }
  | { readonly name: "running"; readonly member: GroupMember }
  /** It has a member if it was running. `error` is the first failure; without one, the work is committed. */
  | { readonly name: "stopping"; readonly member: GroupMember | undefined; readonly error: Error | undefined };

export class Engine {
  readonly topologies = new Map<string, HostedTopology>();
  /** Resolves when everything is released, with the error that has stopped the engine, if any. */
  readonly ended: Promise<Error | undefined>;
  /** Undefined without `cuts`. */
  readonly lockstep: Lockstep | undefined;
  private readonly admin: Admin;
  private readonly output: Output;
  private readonly sources: SharedReader;
  private readonly changelogs: SharedReader;
  private readonly processor: Processor;
  private readonly fence: ResultFence;
  private readonly links: Links;
  private readonly samples: SharedSamples;
  private readonly mutex = new Mutex();
  private readonly alarm = new Alarm();
  private readonly stopping = new AbortController();
  private readonly preparing = new Map<HostedTopology, Promise<void>>();
  private readonly life: LifeCycle<HostedTopology>;
  private readonly membership: Membership;
  private readonly timeouts: Timeouts;
  private readonly createReaders: () => PartitionReaders;
  /** Each is set while its action is scheduled, so that further requests share it. */
  private rejoining: NodeJS.Timeout | undefined;
  private relinking: NodeJS.Immediate | undefined;
  private state: State = { name: "waiting" };
  private startLoop!: () => void;

  /** Locks the group's state directory. */
  static async open(settings: RuntimeSettings, storage?: "memory" | "disk"): Promise<Engine> {
    const admin = createAdmin(settings.client);
    return new Engine(
      settings,
      admin,
      await openStateDirectory({ path: settings.stateDir, applicationId: settings.groupId, storage }),
    );
  }

  private constructor(
    readonly settings: RuntimeSettings,
    admin: Admin,
    private readonly directory: StateDirectory,
  ) {
    const { client, rack, bufferBytesMax: fetchBytesMax } = settings;
    const onReadable = (): void => this.alarm.wake();
    const readerOptions = { ...client, rack, fetchBytesMax, maxWaitMs: FETCH_WAIT_MS, onReadable };
    // Traces show a delivery only for the input of tasks.
    const createReaders = (groupId?: string) =>
      createPartitionReaders({
        ...readerOptions,
        groupId,
        isInspection: groupId === undefined,
        isolation: "read_committed",
        onTruncated(truncation) {
          throw new LogTruncationError(truncation);
        },
      });
    this.admin = admin;
    this.life = new LifeCycle(settings.mode);
    this.createReaders = createReaders;
    this.samples = new SharedSamples(admin);
    this.links = new Links(settings.chainsTime);
    const timeouts = (this.timeouts = new Timeouts(settings));
    this.membership = new Membership(settings, () => this.member.sinceConfirmedMs);
    this.output = new Output({
      settings,
      admin,
      timeouts,
      transactionalId: newTransactionalId(settings.groupId, directory.processId),
      directory: directory.path,
      mayWrite: () => this.membership.mayWrite,
      warn: this.warn,
    });
    this.sources = new SharedReader(() => createReaders(settings.groupId));
    this.changelogs = new SharedReader(createReaders);
    const { output, sources, changelogs, alarm, warn } = this;
    const { signal } = this.stopping;
    // Each periodic job and each topology that waits for the cluster listens to it.
    setMaxListeners(0, signal);
    this.fence = new ResultFence({ groupId: settings.groupId, admin, output, signal, topologies: this.topologies });
    this.lockstep =
      settings.cuts &&
      new Lockstep({
        source: settings.cuts,
        gapMs: settings.commitIntervalMs / 2,
        signal,
        wake: this.wake,
        warn: (message) => warn("RETRY", message),
      });
    this.processor = new Processor({
      lockstep: this.lockstep,
      timeouts,
      settings,
      admin,
      output,
      sources,
      changelogs,
      alarm,
      warn,
      signal: this.stopping.signal,
      member: () => this.member,
      onFailed: (topology, error) => void this.remove(topology, error),
    });
    this.ended = new Promise<void>((resolve) => (this.startLoop = resolve))
      .then(() => this.run())
      .catch((error: unknown) => this.stop(asError(error)))
      .then(() => this.release());
  }

  get isStopping(): boolean {
    return this.state.name === "stopping";
  }

  private get error(): Error | undefined {
    return this.state.name === "stopping" ? this.state.error : undefined;
  }

  private get memberIfJoined(): GroupMember | undefined {
    return this.state.name === "waiting" ? undefined : this.state.member;
  }

  private get member(): GroupMember {
    const member = this.memberIfJoined;
    assert(member !== undefined, "the engine uses its group before it has joined");
    return member;
  }

  /** The outcome is reported through the topology. */
  add(topology: HostedTopology): void {
    this.topologies.set(topology.plan.applicationId, topology);
    this.dispatch(topology, "add");
    topology.setState("REBALANCING");
    for (const message of topology.plan.unknownOptions) topology.warn("UNKNOWN_OPTION", message);
  }

  /** Commits the topology's work, unless it has failed, and releases its tasks and its state directory. Never rejects. */
  remove(topology: HostedTopology, error?: Error): Promise<void> {
    topology.beginToStop(error);
    this.dispatch(topology, "remove");
    return this.isStopping ? this.ended.then(() => undefined) : topology.finished;
  }

  /** The readers of the topology's output no longer wait for it. */
  forget(applicationId: string): void {
    if (this.links.forget(applicationId)) this.relinkSoon();
  }

  /** Begins to stop all topologies. Without an error, their work is committed. */
  stop(error?: Error): void {
    this.state = { name: "stopping", member: this.memberIfJoined, error: this.error ?? error };
    this.life.stop();
    this.stopping.abort();
    for (const topology of this.topologies.values()) topology.beginToStop(this.error);
    this.startLoop();
    this.wake();
  }

  readonly wake = (): void => this.alarm.wake();

  private readonly warn: TaskContext["warn"] = (code, message) =>
    emitWarning(this.settings.onWarning, { code, applicationId: this.settings.groupId, message });

  private dispatch(topology: HostedTopology, event: LifeEvent): void {
    for (const action of this.life.step(topology, event)) this.perform(action, topology);
  }

  private perform(action: LifeAction, topology: HostedTopology): void {
    switch (action) {
      case "prepare":
        return this.prepare(topology, (work) => work());
      case "prepareAgain":
        return this.prepare(topology, (work) => outlastOutage(work, this.stopping.signal, topology.warn));
      case "host":
        topology.tasks?.global?.start();
        this.rejoinSoon();
        return this.relinkSoon();
      case "unload":
        return void this.unload(topology);
      case "retire":
        return void this.retire(topology);
      case "finish":
        return void this.finish(topology);
      case "run":
        return this.startLoop();
      case "stop":
        return this.stop();
    }
  }

  private prepare(topology: HostedTopology, attempt: <T>(work: () => Promise<T>) => Promise<T>): void {
    const { settings, admin, output, sources, changelogs, wake, createReaders } = this;
    const inputs = new Set(
      this.settings.chainsTime ? topology.plan.subtopologies.flatMap((each) => each.sourceTopics) : [],
    );
    const upstream = [...this.preparing].filter(([{ plan }]) =>
      plan.subtopologies.some(({ sinkTopics }) => sinkTopics.some((topic) => inputs.has(topic))),
    );
    const services = {
      links: this.links,
      lockstep: topology.options.inLockstep ? this.lockstep : undefined,
      fencePredecessors: () => this.fence.before(topology),
      upstreamPrepared: Promise.all(upstream.map(([, prepared]) => prepared)),
      settings,
      admin,
      output,
      sources,
      changelogs,
      wake,
      createReaders,
      samples: this.samples,
      signal: this.stopping.signal,
    };
    const prepare = async (): Promise<void> => {
      topology.directory ??= await this.directoryFor(topology);
      const tasks = await attempt(() => prepareTasks(topology, services));
      if (topology.isLive) topology.tasks = tasks;
    };
    const prepared = prepare().catch((error: unknown) => {
      if (topology.isLive) void this.remove(topology, asError(error));
    });
    this.preparing.set(
      topology,
      prepared.then(() => this.dispatch(topology, "prepared")),
    );
  }

  private async directoryFor({ plan, options }: HostedTopology): Promise<StateDirectory | undefined> {
    const { applicationId, globalStores, subtopologies } = plan;
    if (this.settings.mode === "application") return this.directory;
    if (globalStores.length === 0 && subtopologies.every(({ stores }) => stores.length === 0)) return undefined;
    // All directories of a process share one budget of mapped pages, and the group's directory has contributed it.
    return openStateDirectory({
      path: this.settings.stateDir,
      applicationId,
      storage: options.storage,
      mappedBytesMax: 0,
    });
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    if (signal.aborted) return;
    const begun = outlastOutage(() => this.output.open(), signal, this.warn);
    // The group is joined meanwhile. The mutex delays the first assignment until the producer is ready.
    void this.exclusively(() =>
      begun.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(asError(error)))),
    );
    this.join();
    this.startPeriodicWork();
    for (let steps = 0; !signal.aborted;) {
      const { wakes } = this.alarm;
      const sleepMs = await this.mutex.run(() =>
        signal.aborted ? Promise.resolve(0) : this.processor.step(this.permissions()),
      );
      if (sleepMs > 0 || ++steps % STEPS_PER_STATE_UPDATE === 0) this.updateStates();
      if (sleepMs > 0 && wakes === this.alarm.wakes) await this.alarm.sleep(sleepMs);
      else await nextIteration();
    }
  }

  /** Work that has outlasted the session is not repeated before a longer session has begun. */
  private permissions(): { mayProcess: boolean; mayCommit: boolean } {
    const { mayProcess, mayCommit, sessionMs } = this.membership;
    return { mayProcess: mayProcess && sessionMs >= this.timeouts.sessionMs, mayCommit };
  }

  private updateStates(): void {
    for (const topology of this.topologies.values()) {
      if (!topology.isLive) continue;
      const { tasks, assignment, plan } = topology;
      const isRunning =
        this.membership.isAssigned &&
        assignment !== undefined &&
        taskIdsOf(plan.applicationId, assignment.inTransit).length === 0 &&
        tasks!.hasGlobalState &&
        tasks!.active().every(({ phase }) => phase === "running");
      topology.setState(isRunning ? "RUNNING" : "REBALANCING");
    }
  }

  private join(): void {
    const { admin, warn } = this;
    assert(this.state.name === "waiting", "the engine joins its group twice, or after its stop");
    const member = joinStreamsGroup(
      this.settings,
      { admin, signal: this.stopping.signal },
      {
        warn,
        memberData: () => this.memberData(),
        sessionTimeoutMs: () => this.membership.requestedSessionMs,
        beforeJoin: (isLost) => {
          // A commit in progress must send nothing more.
          if (isLost) this.membership.onLost();
          return this.exclusively(() => this.beforeJoin(isLost));
        },
        onAssigned: (assignment) => void this.exclusively(() => this.apply(assignment)),
      },
    );
    this.state = { name: "running", member };
    member.ended.catch((error: unknown) => this.stop(asError(error)));
  }

  private memberData(): MemberData {
    const all = [...this.topologies.values()].flatMap(({ tasks }) => tasks ?? []);
    const claims = all.map((tasks) => tasks.claims(this.settings.acceptableRecoveryLag));
    const main = this.topologies.get(this.settings.groupId)?.tasks?.context;
    return {
      transactionalId: this.output.transactionalId,
      endpoint: this.settings.applicationServer,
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
    if (isLost) {
      // An assignment may have been waiting for the mutex.
      this.membership.onLost();
      this.processor.extendTimeoutsIfBlocked();
      if (this.memberData().active.length > 0) {
        const message = "The group has continued without this instance, which gives up its tasks and joins again.";
        this.warn("ROLLED_BACK", message);
      }
      await this.processor.rollBack([], async () => {
        await this.forEachTopology((tasks) => tasks.demote());
        this.processor.setTopologies(this.topologies.values());
      });
    } else if (this.membership.isAssigned) await this.processor.settle();
    this.membership.onJoining(this.timeouts.sessionMs);
    this.updateStates();
    if (!this.isStopping) await this.forEachTopology((tasks) => tasks.refreshOffsetSums());
  }

  private async apply(assignment: Assignment): Promise<void> {
    this.membership.onAssigned();
    this.fence.onAssigned(assignment.members);
    const kept = new Set(assignment.active);
    const isRevoking = this.memberData().active.some((key) => !kept.has(key));
    if (isRevoking) await this.processor.settle();
    if (this.isStopping) return;
    const versions = new Map(assignment.versions);
    await this.forEachTopology(async (tasks, topology) => {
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
    this.processor.setTopologies(this.topologies.values());
    if (isRevoking) this.member.rejoin();
    this.wake();
  }

  private startPeriodicWork(): void {
    const { admin, links, output, timeouts } = this;
    const jobs = periodicJobsOf({
      admin,
      output,
      timeouts,
      heartbeatIntervalMs: this.settings.heartbeatIntervalMs,
      topologies: this.topologies,
      hosted: () => this.hosted(),
      rejoinIfDue: () => this.rejoinIfDue(),
      restart: (topology, topic) => this.restart(topology, topic),
      expireLinks: () => (links.expire(performance.now()) ? this.relinkSoon() : undefined),
      restoreOffsets: (topologies) => this.restoreOffsets(topologies),
      recommit: () =>
        this.exclusively(() => this.forEachTopology((tasks) => tasks.active().forEach((task) => task.requestCommit()))),
    });
    for (const { everyMs, run } of jobs)
      void repeat(everyMs, this.stopping.signal, run, (error) => this.warn("RETRY", error.message));
  }

  /** Only a rebalance can change the session timeout, or move a task to the standby that has caught up. */
  private rejoinIfDue(): void {
    const { isAssigned, sessionMs } = this.membership;
    if (isAssigned && (sessionMs !== this.timeouts.sessionMs || this.hosted().some((each) => this.hasWarmedUp(each))))
      this.member.rejoin();
  }

  private restart(topology: HostedTopology, changedTopic: string): void {
    if (topology.isLive && this.life.phaseOf(topology) === "hosted")
      topology.warn("TOPICS", `The topic ${changedTopic} was deleted, recreated or extended, so the tasks restart.`);
    this.dispatch(topology, "changed");
  }

  /** Offsets that are deleted or outdated become part of the next commit. */
  private async restoreOffsets(topologies: readonly HostedTopology[]): Promise<void> {
    const exposed = topologies.filter(
      ({ error, history }) => (this.settings.mode === "runtime" || !history?.isComplete) && error === undefined,
    );
    const tasks = (await Promise.all(exposed.map((topology) => findTasksToRecommit(this.admin, topology)))).flat();
    if (tasks.length > 0) await this.exclusively(() => Promise.resolve(tasks.forEach((task) => task.requestCommit())));
  }

  /** An outage must not delay the stop. If offsets are missing after all, the next start reports it. */
  private async restoreOffsetsBeforeStop(topologies: readonly HostedTopology[]): Promise<void> {
    const restored = this.restoreOffsets(topologies).catch(() => undefined);
    await within(LAST_OFFSET_CHECK_MS, restored, undefined);
  }

  private hasWarmedUp({ tasks, assignment }: HostedTopology): boolean {
    const { caughtUp } = tasks!.claims(this.settings.acceptableRecoveryLag);
    return caughtUp.some((key) => assignment?.warmup.includes(key));
  }

  /** Restarts the topologies that must wait for other upstream tasks than before. */
  private relinkSoon(): void {
    if (!this.settings.chainsTime) return;
    this.relinking ??= setImmediate(() => {
      this.relinking = undefined;
      for (const topology of this.hosted()) {
        const order = this.links.orderOf(topology.plan.applicationId);
        const { progress } = topology.tasks!.context;
        if (signatureOf(order) === signatureOf(progress.order)) progress.reorder(order);
        else this.dispatch(topology, "changed");
      }
    });
  }

  /** Uncommitted work is discarded, because its offsets may belong to a deleted topic. */
  private unload(topology: HostedTopology): Promise<void> {
    return this.exclusively(async () => {
      if (topology.isLive) await this.processor.rollBack([], () => this.withdraw(topology));
      this.dispatch(topology, "unloaded");
    });
  }

  private async retire(topology: HostedTopology): Promise<void> {
    await this.restoreOffsetsBeforeStop([topology]);
    await this.awaitAssignment();
    await this.exclusively(async () => {
      await this.settle();
      await this.withdraw(topology);
    });
    this.dispatch(topology, "retired");
  }

  /** Closes the topology's tasks, and lets the group assign them again. */
  private async withdraw(topology: HostedTopology): Promise<void> {
    const { tasks } = topology;
    if (tasks === undefined) return;
    topology.tasks = undefined;
    topology.assignment = undefined;
    this.processor.setTopologies(this.topologies.values());
    await tasks
      .close()
      .catch((error: Error) => topology.warn("STATE_REBUILT", `Local state was not saved: ${error.message}`));
    this.rejoinSoon();
  }

  /** The cost of a rebalance grows with the number of topologies, so changes that follow each other closely share one. */
  private rejoinSoon(): void {
    const rejoin = (): void => {
      this.rejoining = undefined;
      if (this.state.name === "running") this.state.member.rejoin();
    };
    if (this.topologies.size < FEW_TOPOLOGIES) return rejoin();
    this.rejoining ??= setTimeout(
      rejoin,
      timerMs(Math.min(1000, REJOIN_MS_PER_TOPOLOGY * this.topologies.size)),
    ).unref();
  }

  private async finish(topology: HostedTopology): Promise<void> {
    await topology.directory?.close().catch((error: unknown) => topology.beginToStop(asError(error)));
    this.topologies.delete(topology.plan.applicationId);
    this.preparing.delete(topology);
    if (topology.error === undefined) this.links.onRemoved(topology.plan.applicationId, performance.now());
    topology.finish();
  }

  private async release(): Promise<Error | undefined> {
    assert(this.isStopping, "the engine releases its resources while it runs");
    if (this.error === undefined) {
      await this.restoreOffsetsBeforeStop(this.hosted());
      await this.awaitAssignment();
      await this.exclusively(() => this.settle());
    }
    await Promise.all([this.admin.close(), this.output.close()]);
    await Promise.all(this.preparing.values());
    await this.exclusively(async () => {
      for (const topology of this.topologies.values()) await this.withdraw(topology);
    });
    await Promise.all([this.memberIfJoined?.leave(), this.sources.close(), this.changelogs.close()]);
    for (const topology of this.topologies.values()) await this.finish(topology);
    await this.directory.close().catch((error: unknown) => this.stop(asError(error)));
    return this.error;
  }

  /** Work can be committed only with an assignment. */
  private async awaitAssignment(): Promise<void> {
    const untilMs = performance.now() + this.settings.sessionTimeoutMs;
    while (!this.membership.isAssigned && this.processor.hasUncommittedWork && performance.now() < untilMs) {
      await delay(10);
    }
  }

  private settle(): Promise<void> {
    return this.membership.isAssigned ? this.processor.settle() : this.processor.rollBack();
  }

  /** An error stops the engine. */
  private exclusively(work: () => Promise<void>): Promise<void> {
    return this.mutex.run(work).catch((error: unknown) => this.stop(asError(error)));
  }

  /** The topologies that have tasks, without those that have failed and are being removed. */
  private hosted(): HostedTopology[] {
    return [...this.topologies.values()].filter(({ tasks, error }) => tasks !== undefined && error === undefined);
  }

  /** An error stops only its topology. */
  private async forEachTopology(
    work: (tasks: TopologyTasks, topology: HostedTopology) => Promise<void> | void,
  ): Promise<void> {
    await Promise.all(
      this.hosted().map(async (topology) => {
        try {
          await work(topology.tasks!, topology);
        } catch (error) {
          void this.remove(topology, asError(error));
        }
      }),
    );
  }
}
