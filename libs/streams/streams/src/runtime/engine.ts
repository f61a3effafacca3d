// Hosts topologies on one producer, one group membership and shared readers.
//
//   waiting → running             the first topology is prepared: the engine joins the group, and starts its loop and periodic work
//   waiting, running → stopping   it is closed, or has failed. Nothing follows but the release of its resources.
//
// `LifeCycle` decides what happens to each topology, and the engine carries it out. `engine-parts.ts` creates what the topologies share,
// `Preparations` creates their tasks, `Rebalances` takes part in the group, and `periodic-work.ts` lists the timers.
//
// The steps of the processing loop, rebalances, and the removal of topologies all hold one mutex, so none of them sees
// a commit in progress. Tasks look up their offsets outside it, and only report back. Work is committed only with an
// assignment, and is otherwise rolled back, so a task's next owner continues from a commit that includes its state.
import { setMaxListeners } from "node:events";
import { setImmediate as nextIteration, setTimeout as delay } from "node:timers/promises";
import { assert } from "@moldau/base";
import { type Admin, createAdmin, type GroupMember } from "@moldau/client";
import { openStateDirectory, type StateDirectory } from "@moldau/state-store";
import { within } from "@moldau/timers";
import { asError } from "../errors";
import type { RuntimeSettings } from "../settings";
import { outlastOutage } from "../tasks/task-context";
import type { TopologyTasks } from "../tasks/topology-tasks";
import { signatureOf } from "../time/time-order";
import { createEngineParts, type EngineParts } from "./engine-parts";
import type { HostedTopology } from "./hosted-topology";
import { findTasksToRecommit, repeat } from "./housekeeping";
import { type LifeAction, LifeCycle, type LifeEvent } from "./life-cycle";
import { periodicJobsOf } from "./periodic-work";
import { Preparations } from "./preparations";
import { Rebalances } from "./rebalances";
import { Mutex } from "./scheduling";

/** The number of steps between updates of the state, while the loop is busy. An update visits all tasks. */
const STEPS_PER_STATE_UPDATE = 8;
const LAST_OFFSET_CHECK_MS = 2000;

type State =
  | { readonly name: "waiting" }
  | { readonly name: "running"; readonly member: GroupMember }
  /** `member` is set if the engine was running. `error` is the first failure; without one, the work is committed. */
  | { readonly name: "stopping"; readonly member: GroupMember | undefined; readonly error: Error | undefined };

export class Engine {
  readonly topologies = new Map<string, HostedTopology>();
  /** Resolves when everything is released, with the error that has stopped the engine, if any. */
  readonly ended: Promise<Error | undefined>;
  private readonly parts: EngineParts;
  private readonly life: LifeCycle<HostedTopology>;
  private readonly preparations: Preparations;
  private readonly rebalances: Rebalances;
  private readonly mutex = new Mutex();
  private readonly stopping = new AbortController();
  /** Set while a check of the links is scheduled, so that further requests share it. */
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
    directory: StateDirectory,
  ) {
    const { signal } = this.stopping;
    // Each periodic job and each topology that waits for the cluster listens to it.
    setMaxListeners(0, signal);
    this.parts = createEngineParts({
      settings,
      admin,
      directory,
      signal,
      topologies: this.topologies,
      member: () => this.member,
      onFailed: (topology, error) => void this.remove(topology, error),
    });
    this.life = new LifeCycle(settings.mode);
    this.preparations = new Preparations(this.parts, (topology) => this.dispatch(topology, "prepared"));
    this.rebalances = new Rebalances(this.parts, {
      isRunning: () => this.state.name === "running",
      hosted: () => this.hosted(),
      exclusively: (work) => this.exclusively(work),
      forEachTopology: (work) => this.forEachTopology(work),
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

  /** Adds a topology. The outcome is reported through the topology. */
  add(topology: HostedTopology): void {
    this.topologies.set(topology.plan.applicationId, topology);
    this.dispatch(topology, "add");
    topology.setState("REBALANCING");
  }

  /** Commits the topology's work, unless it has failed, and releases its tasks and its state directory. Never rejects. */
  remove(topology: HostedTopology, error?: Error): Promise<void> {
    topology.beginToStop(error);
    this.dispatch(topology, "remove");
    return this.isStopping ? this.ended.then(() => undefined) : topology.finished;
  }

  /** The readers of the topology's output no longer wait for it. */
  forget(applicationId: string): void {
    if (this.parts.links.forget(applicationId)) this.relinkSoon();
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

  readonly wake = (): void => this.parts.alarm.wake();

  private dispatch(topology: HostedTopology, event: LifeEvent): void {
    for (const action of this.life.step(topology, event)) this.perform(action, topology);
  }

  private perform(action: LifeAction, topology: HostedTopology): void {
    switch (action) {
      case "prepare":
        return this.preparations.begin(topology, (work) => work());
      case "prepareAgain":
        return this.preparations.begin(topology, (work) => outlastOutage(work, this.stopping.signal, topology.warn));
      case "host":
        topology.tasks?.global?.start();
        this.rebalances.rejoinSoon();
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

  private async run(): Promise<void> {
    const { signal, output, processor, alarm, warn } = this.parts;
    if (signal.aborted) return;
    const begun = outlastOutage(() => output.open(), signal, warn);
    // The group is joined meanwhile. The mutex delays the first assignment until the producer is ready.
    void this.exclusively(() =>
      begun.catch((error: unknown) => (signal.aborted ? undefined : Promise.reject(asError(error)))),
    );
    this.join();
    this.startPeriodicWork();
    for (let steps = 0; !signal.aborted;) {
      const { wakes } = alarm;
      const sleepMs = await this.mutex.run(() =>
        signal.aborted ? Promise.resolve(0) : processor.step(this.permissions()),
      );
      if (sleepMs > 0 || ++steps % STEPS_PER_STATE_UPDATE === 0) this.rebalances.updateStates();
      if (sleepMs > 0 && wakes === alarm.wakes) await alarm.sleep(sleepMs);
      else await nextIteration();
    }
  }

  /**
   * Returns what the processor may do now. Work that has outlasted the session is repeated only once a longer session has
   * begun.
   */
  private permissions(): { mayProcess: boolean; mayCommit: boolean } {
    const { mayProcess, mayCommit, sessionMs } = this.parts.membership;
    return { mayProcess: mayProcess && sessionMs >= this.parts.timeouts.sessionMs, mayCommit };
  }

  private join(): void {
    assert(this.state.name === "waiting", "the engine joins its group twice, or after its stop");
    const member = this.rebalances.join();
    this.state = { name: "running", member };
    member.ended.catch((error: unknown) => this.stop(asError(error)));
  }

  private startPeriodicWork(): void {
    const { admin, links, output, timeouts, signal, warn } = this.parts;
    const jobs = periodicJobsOf({
      admin,
      output,
      timeouts,
      heartbeatIntervalMs: this.settings.heartbeatIntervalMs,
      topologies: this.topologies,
      hosted: () => this.hosted(),
      rejoinIfDue: () => this.rebalances.rejoinIfDue(),
      restart: (topology, topic) => this.restart(topology, topic),
      expireLinks: () => (links.expire(performance.now()) ? this.relinkSoon() : undefined),
      restoreOffsets: (topologies) => this.restoreOffsets(topologies),
      recommit: () =>
        this.exclusively(() => this.forEachTopology((tasks) => tasks.active().forEach((task) => task.requestCommit()))),
    });
    for (const { everyMs, run } of jobs) void repeat(everyMs, signal, run, (error) => warn("RETRY", error.message));
  }

  private restart(topology: HostedTopology, changedTopic: string): void {
    if (topology.isLive && this.life.phaseOf(topology) === "hosted")
      topology.warn("TOPICS", `The topic ${changedTopic} was deleted, recreated or extended, so the tasks restart.`);
    this.dispatch(topology, "changed");
  }

  /** Makes the next commit include the tasks whose committed offsets are deleted or outdated. */
  private async restoreOffsets(topologies: readonly HostedTopology[]): Promise<void> {
    const exposed = topologies.filter(
      ({ error, history }) => (this.settings.mode === "runtime" || !history?.isComplete) && error === undefined,
    );
    const tasks = (
      await Promise.all(exposed.map((topology) => findTasksToRecommit(this.parts.admin, topology)))
    ).flat();
    if (tasks.length > 0) await this.exclusively(() => Promise.resolve(tasks.forEach((task) => task.requestCommit())));
  }

  /**
   * Restores missing offsets before a stop, within a time limit. An outage must not delay the stop. If offsets are missing
   * after all, the next start reports it.
   */
  private async restoreOffsetsBeforeStop(topologies: readonly HostedTopology[]): Promise<void> {
    const restored = this.restoreOffsets(topologies).catch(() => undefined);
    await within(LAST_OFFSET_CHECK_MS, restored, undefined);
  }

  /**
   * Restarts the topologies that must wait for other upstream tasks than before. `links` knows which topologies read each
   * other's output, so that a reader can process records in the order of their timestamps.
   */
  private relinkSoon(): void {
    if (!this.settings.chainsTime) return;
    this.relinking ??= setImmediate(() => {
      this.relinking = undefined;
      for (const topology of this.hosted()) {
        const order = this.parts.links.orderOf(topology.plan.applicationId);
        const { progress } = topology.tasks!.context;
        if (signatureOf(order) === signatureOf(progress.order)) progress.reorder(order);
        else this.dispatch(topology, "changed");
      }
    });
  }

  /** Closes the tasks for a restart. Uncommitted work is discarded, because its offsets may belong to a deleted topic. */
  private unload(topology: HostedTopology): Promise<void> {
    return this.exclusively(async () => {
      if (topology.isLive) await this.parts.processor.rollBack([], () => this.withdraw(topology));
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
    this.parts.processor.setTopologies(this.topologies.values());
    await tasks
      .close()
      .catch((error: Error) => topology.warn("STATE_REBUILT", `Local state was not saved: ${error.message}`));
    this.rebalances.rejoinSoon();
  }

  private async finish(topology: HostedTopology): Promise<void> {
    await topology.directory?.close().catch((error: unknown) => topology.beginToStop(asError(error)));
    this.topologies.delete(topology.plan.applicationId);
    this.preparations.forget(topology);
    if (topology.error === undefined) this.parts.links.onRemoved(topology.plan.applicationId, performance.now());
    topology.finish();
  }

  private async release(): Promise<Error | undefined> {
    assert(this.isStopping, "the engine releases its resources while it runs");
    const { admin, output, sources, changelogs, directory } = this.parts;
    if (this.error === undefined) {
      await this.restoreOffsetsBeforeStop(this.hosted());
      await this.awaitAssignment();
      await this.exclusively(() => this.settle());
    }
    await Promise.all([admin.close(), output.close()]);
    await this.preparations.allEnded();
    await this.exclusively(async () => {
      for (const topology of this.topologies.values()) await this.withdraw(topology);
    });
    await Promise.all([this.memberIfJoined?.leave(), sources.close(), changelogs.close()]);
    for (const topology of this.topologies.values()) await this.finish(topology);
    await directory.close().catch((error: unknown) => this.stop(asError(error)));
    return this.error;
  }

  /** Waits up to one session timeout for an assignment, without which the remaining work cannot be committed. */
  private async awaitAssignment(): Promise<void> {
    const { membership, processor } = this.parts;
    const untilMs = performance.now() + this.settings.sessionTimeoutMs;
    while (!membership.isAssigned && processor.hasUncommittedWork && performance.now() < untilMs) {
      await delay(10);
    }
  }

  /** Commits the uncommitted work, or rolls it back if this instance has no assignment. */
  private settle(): Promise<void> {
    const { membership, processor } = this.parts;
    return membership.isAssigned ? processor.settle() : processor.rollBack();
  }

  /** Runs `work` under the mutex. An error stops the engine. */
  private exclusively(work: () => Promise<void>): Promise<void> {
    return this.mutex.run(work).catch((error: unknown) => this.stop(asError(error)));
  }

  /** The topologies that have tasks, without those that have failed and are being removed. */
  private hosted(): HostedTopology[] {
    return [...this.topologies.values()].filter(({ tasks, error }) => tasks !== undefined && error === undefined);
  }

  /** Runs `work` for all hosted topologies concurrently. An error stops only the topology that caused it. */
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
