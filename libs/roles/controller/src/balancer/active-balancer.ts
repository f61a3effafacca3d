import { type Move, type Plan, planNextMoves } from "@moldau/balancer";
import { timerMs } from "@moldau/base";
import {
  type BalancerMove,
  type BalancerObstacle,
  type BalancerStatus,
  type DecommissionRequest,
  type DecommissionResult,
  obstacleText,
} from "@moldau/extensions";
import { DynamicConfig } from "@moldau/config";
import {
  type ApiError,
  BalancerMemory,
  concludeMoves,
  type ControlSettings,
  decommissionBroker,
  executePlan,
  hasTopicsToGrow,
  isReassigning,
  type MoveEvent,
  MoveProgress,
  type NodeSessions,
  removeDrainedBroker,
} from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import {
  ConfigResourceType,
  cordonedBrokers,
  type MetadataDelta,
  type MetadataImage,
  ownMovesOf,
  partitionKey,
} from "@moldau/metadata";
import { rateLimited } from "@moldau/telemetry";
import { type ControllerQueue, type Decided, isTemporaryFailure, NotActiveError } from "../metadata/controller-queue";
import type { MetadataLog } from "../metadata/metadata-log";
import { runInTurns } from "../turns";
import type { BalancerCounters } from "./balancer-metrics";
import { balancerSettingsOf } from "./balancer-settings";
import { BrokerCalls } from "./broker-calls";

export interface BalancerParts {
  readonly metadata: Pick<MetadataLog, "image" | "onChange">;
  readonly queue: Pick<ControllerQueue, "decide">;
  readonly sessions: Pick<NodeSessions, "isLive">;
  readonly settings: ControlSettings;
}

interface Planned {
  readonly plan: Plan;
  readonly basis: MetadataImage;
  /** The inputs of the plan. It is reused while all of them are identical. */
  readonly version: readonly unknown[];
  readonly loadRevision: number;
}

/** The pause between rounds while moves are running, and after a command. */
const BUSY_MS = 500;
/**
 * While moves are running, load reports are collected this many times per interval. During a move between directories they are
 * collected in every round, because only a report shows its end.
 */
const BUSY_REPORTS = 5;
/** The time constant of the moving averages, in intervals. */
const AVERAGED_INTERVALS = 6;
/** The shortest time after which a move without progress counts as stalled. The throttle makes a copy pause after a large fetch. */
const PATIENCE_MS_MIN = 15_000;
const RECENT_MAX = 50;
/** The balancer ignores this node's own dynamic configuration, because its settings would otherwise change with a failover. */
const NO_VALUES: ReadonlyMap<string, string> = new Map();

/**
 * The balancer during one term of the active controller. Each round collects the load, concludes the moves that have ended,
 * plans if anything has changed, and starts the next moves. Planning runs outside the controller's queue, so it delays no election.
 */
export class ActiveBalancer {
  /** A process that is only a controller does not follow the dynamic configuration by itself. */
  private readonly config: DynamicConfig;
  private readonly memory: BalancerMemory;
  private readonly progress: MoveProgress;
  private readonly brokers: BrokerCalls;
  private readonly recent: BalancerStatus["recent"] = [];
  private last: Planned | undefined;
  private planning: Promise<unknown> = Promise.resolve();
  private collecting: Promise<void> | undefined;
  private collectedMs: number | undefined;
  private logged = new Set<string>();
  /** The timer of the next round; undefined during a round. */
  private timer: { handle: NodeJS.Timeout; delayMs: number } | undefined;
  private isStopped = false;

  constructor(
    private readonly context: RoleContext<"controller">,
    private readonly parts: BalancerParts,
    private readonly counters: BalancerCounters,
  ) {
    this.config = new DynamicConfig(context.config.atStart);
    this.memory = new BalancerMemory(parts.metadata.image, this.nowMs, parts.settings);
    this.progress = new MoveProgress(this.memory.load);
    this.brokers = new BrokerCalls(context);
    this.schedule(this.hasWork || this.mayGrow ? BUSY_MS : this.settings.intervalMs);
  }

  stop(): void {
    this.isStopped = true;
    clearTimeout(this.timer?.handle);
  }

  /** Brings the next round forward. */
  wake(): void {
    if (this.timer !== undefined && this.timer.delayMs > BUSY_MS) this.schedule(BUSY_MS);
  }

  onChange({ before, after, nodes, topics }: MetadataDelta): void {
    if (nodes.size > 0) this.memory.noteBrokers(after, this.nowMs);
    if (nodes.size > 0 && (cordonedBrokers(after).length > 0 || this.mayGrow)) this.wake();
    for (const { id: topicId, kind, partitions } of topics.values()) {
      if (kind === "deleted") this.memory.load.forgetTopic(topicId);
      if (kind !== "changed") continue;
      // The balancer leaves a partition alone for moldau.balancer.rest.ms after an operator has moved it. That time must begin when
      // the reassignment ends, so each change of a partition that was being reassigned restarts it.
      for (const partition of partitions) {
        const former = before.partition(topicId, partition);
        if (former === undefined || !isReassigning(former)) continue;
        const key = partitionKey({ topicId, partition });
        if (!ownMovesOf(before).has(key)) this.noteOperatorMove(key);
      }
    }
  }

  noteOperatorMove(key: string): void {
    this.memory.noteOperatorMove(key, this.nowMs);
  }

  /** Describes the balancer with the current metadata and the latest load. */
  async describe(): Promise<BalancerStatus> {
    if (this.collectedMs === undefined || this.isOff) await this.collect();
    return this.statusOf((await this.plan({ isExact: true })).plan);
  }

  /** Returns the status as of the last plan, without any work. */
  lastStatus(): BalancerStatus | undefined {
    return this.last && this.statusOf(this.last.plan);
  }

  async decommission(request: DecommissionRequest): Promise<Decided<DecommissionResult | ApiError>> {
    await this.collect();
    const decided = await this.decide((image) =>
      decommissionBroker(image, this.memory.clusterAt(image, this.settings, this.nowMs), request),
    );
    if (decided.offset !== undefined) {
      const message = request.action === "cancel" ? "decommission cancelled" : "decommission started";
      this.context.telemetry.log.info({ nodeId: request.brokerId }, message);
      this.wake();
    }
    return decided;
  }

  private get settings(): ReturnType<typeof balancerSettingsOf> {
    const clusterDefault = this.parts.metadata.image.configs(ConfigResourceType.BROKER, "");
    this.config.update({ own: NO_VALUES, clusterDefault });
    return balancerSettingsOf(this.config);
  }

  private get nowMs(): number {
    return this.context.clock.monotonicMs();
  }

  private get isOff(): boolean {
    if (this.settings.mode !== "off" || this.hasWork) return false;
    return cordonedBrokers(this.parts.metadata.image).length === 0 && !this.mayGrow;
  }

  private get mayGrow(): boolean {
    return hasTopicsToGrow(this.parts.metadata.image, this.parts.settings);
  }

  /** Whether moves are running or planned, or a broker that is being decommissioned (cordoned) needs more than to be stopped. */
  private get hasWork(): boolean {
    const { image } = this.parts.metadata;
    const waitsForStop = (id: number) =>
      image.brokers.get(id)?.fenced === false &&
      this.last?.plan.brokers.some(({ nodeId, decommission }) => nodeId === id && decommission === "drained");
    return ownMovesOf(image).size > 0 || !!this.last?.plan.moves.length || !cordonedBrokers(image).every(waitsForStop);
  }

  /** If this controller has become active again meanwhile, the timers of this term are not valid. */
  private readonly decide: ControllerQueue["decide"] = (decide) =>
    this.isStopped ? Promise.reject(new NotActiveError("leadership changed")) : this.parts.queue.decide(decide);

  private schedule(delayMs: number): void {
    clearTimeout(this.timer?.handle);
    if (this.isStopped) return;
    const handle = setTimeout(() => {
      this.timer = undefined;
      void this.round()
        .catch((error: unknown) => {
          if (isTemporaryFailure(error)) return;
          rateLimited(this.context.telemetry.log).error({ err: error }, "a round of the balancer failed");
        })
        .then(() => this.schedule(this.hasWork ? BUSY_MS : this.settings.intervalMs));
    }, timerMs(delayMs));
    handle.unref();
    this.timer = { handle, delayMs };
  }

  private async round(): Promise<void> {
    const { metadata, settings } = this.parts;
    if (this.isOff) {
      this.last = undefined;
      return;
    }
    // A collection that a client has caused may have begun before the last moves.
    await this.collecting;
    const ageMs = this.nowMs - (this.collectedMs ?? -Infinity);
    const movesLocally = [...ownMovesOf(metadata.image).values()].some(({ local }) => local !== undefined);
    if (movesLocally || ageMs >= this.settings.intervalMs / BUSY_REPORTS) await this.collect();
    if (ownMovesOf(metadata.image).size > 0) {
      this.note((await this.decide((image) => concludeMoves(image, settings, this.memory.load))).reply);
    }
    const planned = await this.plan({ isExact: false });
    this.memory.notePlan(planned.plan, this.nowMs);
    this.logObstacles([...planned.plan.obstacles, ...this.progress.obstacles]);
    await this.execute(planned);
    await this.removeDrained(planned.plan);
  }

  /** Collects the load reports of the brokers into moving averages. Concurrent callers share one collection. */
  private collect(): Promise<void> {
    const update = async () => {
      const { metadata } = this.parts;
      const reports = await this.brokers.loadReports(metadata.image);
      const { nowMs, settings } = this;
      const weight = 1 - Math.exp(((this.collectedMs ?? nowMs) - nowMs) / (AVERAGED_INTERVALS * settings.intervalMs));
      this.collectedMs = nowMs;
      await runInTurns(this.memory.load.update(metadata.image, reports, { weight, idleRate: settings.idleRate }));
      this.progress.update(metadata.image, { nowMs, patienceMs: Math.max(PATIENCE_MS_MIN, settings.settleMs / 5) });
    };
    return (this.collecting ??= update().finally(() => (this.collecting = undefined)));
  }

  /** Plans run one at a time. With `isExact`, even a change of the load that cannot affect the moves needs a new plan. */
  private plan({ isExact }: { isExact: boolean }): Promise<Planned> {
    const planned = this.planning.then(async () => {
      const { last, settings } = this;
      const basis = this.parts.metadata.image;
      const { version, ...cluster } = this.memory.clusterAt(basis, settings, this.nowMs);
      const loadRevision = this.memory.load.revision;
      const isCurrent = last?.version.every((part, index) => part === version[index]);
      const isLoadCurrent = !isExact || last?.loadRevision === loadRevision;
      if (last && isCurrent && isLoadCurrent) return last;
      this.counters.notePlan();
      const plan = await runInTurns(planNextMoves(cluster, settings));
      return (this.last = { plan, basis, version, loadRevision });
    });
    this.planning = planned.catch(() => undefined);
    return planned;
  }

  private async execute(planned: Planned): Promise<void> {
    const { moves, cancellations } = planned.plan;
    if (moves.length + cancellations.length === 0 || this.isStopped) return;
    const newPlaces = (move: Move) => move.places.filter(({ nodeId }) => !move.from.includes(nodeId));
    await Promise.all(moves.flatMap((move) => newPlaces(move).map((place) => this.brokers.place(move, place))));
    const { reply: events } = await this.decide((image) => executePlan(image, this.parts.settings, planned));
    this.note(events);
    await Promise.all(events.flatMap(({ move }) => (move.local ? [this.brokers.place(move, move.local)] : [])));
  }

  private async removeDrained({ brokers }: Plan): Promise<void> {
    const { metadata, sessions } = this.parts;
    for (const { nodeId, decommission } of brokers) {
      const node = metadata.image.brokers.get(nodeId);
      // A starting broker is fenced too, but it sends heartbeats.
      if (decommission !== "drained" || (node && sessions.isLive(nodeId, node.epoch, this.nowMs))) continue;
      const { reply: isRemoved } = await this.decide((image) => removeDrainedBroker(image, nodeId));
      if (isRemoved) this.context.telemetry.log.info({ nodeId }, "decommission finished");
    }
  }

  private note(events: readonly MoveEvent[]): void {
    const { telemetry, clock } = this.context;
    for (const { move, event, cause } of events) {
      this.counters.noteMove(move.goal, event);
      telemetry.log[event === "finished" ? "debug" : "info"](
        { cause, ...publicFieldsOf(move) },
        `balancer move ${event}`,
      );
      if (event === "started") continue;
      if (event === "finished") this.memory.noteFinished(move, this.nowMs);
      else this.memory.noteCancelled(move, this.nowMs);
      this.recent.unshift({
        endedMs: clock.nowMs(),
        outcome: cause ? `${event}: ${cause}` : event,
        ...publicFieldsOf(move),
      });
    }
    this.recent.splice(RECENT_MAX);
  }

  private logObstacles(obstacles: readonly BalancerObstacle[]): void {
    // In the mode `advise`, only a drain and growth are expected to make progress.
    const acts = this.settings.mode !== "advise";
    const isPursued = (goal: string) => acts || goal === "drain" || goal === "grow";
    const lasting = obstacles.filter(({ needsOperator, goal }) => needsOperator && isPursued(goal));
    for (const each of lasting) {
      if (this.logged.has(each.message)) continue;
      this.context.telemetry.log.warn({ goal: each.goal }, `the balancer is blocked: ${obstacleText(each)}`);
    }
    this.logged = new Set(lasting.map(({ message }) => message));
  }

  private statusOf(plan: Plan): BalancerStatus {
    return {
      mode: this.settings.mode,
      brokers: [...plan.brokers],
      running: this.progress.running(this.parts.metadata.image),
      planned: plan.moves.map(publicFieldsOf),
      advised: plan.advised.map(publicFieldsOf),
      obstacles: [...this.progress.obstacles, ...plan.obstacles],
      recent: this.recent,
    };
  }
}

function publicFieldsOf({ topic, partition, goal, reason, from, to, bytes }: BalancerMove): BalancerMove {
  return { topic, partition, goal, reason, from, to, bytes };
}
