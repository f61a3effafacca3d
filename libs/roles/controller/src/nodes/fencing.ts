import { type Clock, type NodeId, type Steps, type Timer, timerMs } from "@moldau/base";
import {
  type ControlSettings,
  type Decision,
  type FailureCause,
  fenceNodeInSteps,
  type NodeSessions,
} from "@moldau/control";
import type { MetadataImage } from "@moldau/metadata";
import type { Logger } from "@moldau/telemetry";
import { type ControllerQueue, NotActiveError } from "../metadata/controller-queue";
import type { RollCall } from "../replicas/roll-call";

export interface FencingOptions {
  queue: Pick<ControllerQueue, "decide">;
  image(): MetadataImage;
  isActive(): boolean;
  sessions: NodeSessions;
  rollCall?: Pick<RollCall, "after">;
  settings: Pick<ControlSettings, "topicDefaults" | "sessionTimeoutMs">;
  clock: Omit<Clock, "nowMs">;
  log: Pick<Logger, "warn" | "error">;
  /** Called after this process was paused, when all sessions have started again. */
  onStall?(): void;
}

const failures: Readonly<Record<FailureCause, string>> = {
  "process-ended": "its process has exited",
  unreachable: "it cannot be reached, but other nodes can",
};

/** Time before a failed attempt to fence a node is repeated. */
const RETRY_MS = 100;
/** If a timer is this late, this process was paused, and missing heartbeats prove nothing. Unit: fraction of the session timeout. */
const STALL_SHARE = 0.25;

/**
 * Fences nodes whose sessions have ended, by their timeout or because a probe found them dead. There is one timer, for the earliest time at
 * which a session can end. Heartbeats do not change the timer: when it fires, the sessions are checked again.
 */
export class Fencing {
  private timer: Timer | undefined;
  private dueMs = 0;
  /** When the timer should fire. That is after `dueMs` if a session has ended while others were being fenced. */
  private firesMs = 0;
  private stopped = false;
  private isFencing = false;

  constructor(private readonly options: FencingOptions) {}

  /** Call this when the controller becomes active, when nodes have changed, and when a node was found dead. */
  watch(): void {
    if (this.stopped || this.isFencing) return;
    const { sessions, image, isActive } = this.options;
    if (!isActive()) return this.clear();
    const next = sessions.nextExpiryMs(image());
    if (next === undefined) return this.clear();
    // An earlier timer is fine: it calls `watch` again.
    if (this.timer !== undefined && this.dueMs <= next) return;
    this.set(next);
  }

  stop(): void {
    this.stopped = true;
    this.clear();
  }

  private set(dueMs: number): void {
    this.clear();
    const nowMs = this.options.clock.monotonicMs();
    this.dueMs = dueMs;
    this.firesMs = Math.max(dueMs, nowMs);
    // Timers may fire slightly early. Then the sessions are checked once more.
    this.timer = this.options.clock.after(Math.max(1, Math.ceil(dueMs - nowMs)), () => void this.check()).unref();
  }

  private clear(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private async check(): Promise<void> {
    this.timer = undefined;
    const { sessions, image, isActive, clock } = this.options;
    if (this.stopped || !isActive()) return;
    const nowMs = clock.monotonicMs();
    if (this.forgivePause(nowMs - this.firesMs)) return this.watch();
    const expired = sessions.expired(image(), nowMs);
    if (expired.length === 0) return this.watch();
    this.isFencing = true;
    const longestGapMs = this.measureGaps();
    // Other members of the expired brokers' ISRs may have failed with them, so they are probed first.
    await this.options.rollCall?.after(expired);
    const fenced = await Promise.all(expired.map((nodeId) => this.fence(nodeId)));
    this.isFencing = false;
    const gapMs = longestGapMs();
    if (this.stopped) return;
    this.forgivePause(gapMs);
    if (fenced.includes(false)) this.set(clock.monotonicMs() + RETRY_MS);
    else this.watch();
  }

  /**
   * Restarts all sessions if this process was paused for too long, and returns whether it was. It may then have received
   * heartbeats that it has not read yet.
   */
  private forgivePause(lateMs: number): boolean {
    const { sessions, image, isActive, clock, settings, log } = this.options;
    if (lateMs <= settings.sessionTimeoutMs * STALL_SHARE || !isActive()) return false;
    log.warn({ lateMs: Math.round(lateMs) }, "this controller was paused; all nodes get a full session timeout again");
    sessions.reset(image(), clock.monotonicMs());
    this.options.onStall?.();
    return true;
  }

  /**
   * Measures the longest event-loop pause during fencing; waiting for brokers or the quorum is not a pause. The returned function
   * ends the measurement, and returns the result in ms.
   */
  private measureGaps(): () => number {
    const { clock, settings } = this.options;
    const intervalMs = timerMs((settings.sessionTimeoutMs * STALL_SHARE) / 2);
    let lastMs = clock.monotonicMs();
    let lateMs = 0;
    const tick = (): void => {
      const nowMs = clock.monotonicMs();
      lateMs = Math.max(lateMs, nowMs - lastMs - intervalMs);
      lastMs = nowMs;
    };
    const timer = clock.every(intervalMs, tick).unref();
    return () => {
      timer.cancel();
      tick();
      return lateMs;
    };
  }

  private async fence(nodeId: NodeId): Promise<boolean> {
    const { queue, settings, log, sessions, clock } = this.options;
    const { sessionTimeoutMs } = settings;
    const cause = sessions.failureCause(nodeId);
    if (cause === undefined)
      log.warn({ nodeId, sessionTimeoutMs }, "fencing a node: no heartbeat within its session timeout");
    else log.warn({ nodeId }, `fencing a node: ${failures[cause]}`);
    try {
      await queue.decide((image) => {
        // The node may have sent a heartbeat while this decision was waiting.
        const late = sessions.expired(image, clock.monotonicMs()).includes(nodeId);
        return late ? fencingDecision(image, settings, nodeId, sessions) : { records: [], reply: undefined };
      });
      return true;
    } catch (error) {
      if (!(error instanceof NotActiveError)) log.error({ err: error, nodeId }, "a node could not be fenced");
      return false;
    }
  }
}

function* fencingDecision(...node: Parameters<typeof fenceNodeInSteps>): Steps<Decision<undefined>> {
  return { records: yield* fenceNodeInSteps(...node), reply: undefined };
}
