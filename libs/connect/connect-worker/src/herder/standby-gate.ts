/**
 * Keeps a worker's tasks from starting while a standby of its cluster may be running them.
 *
 * - closed -> open: all standbys have confirmed that they follow this cluster, an operator has forgotten the others, or
 *   those without `primaryWaits` have been silent for a while.
 * - open -> closed: the worker has lost its group. It may have been cut off for long enough for a failover.
 *
 * A takeover does not close the gate, because it may be a rehearsal.
 */
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { MirrorResponse, Standby } from "@moldau/extensions";
import type { Logger } from "../loggers";
import { Reconciler } from "./reconciler";

/** A standby reports every 2 seconds, and gives up a connection to a lost source after 10. */
const SILENCE_MS = 20_000;
const CHECK_MS = 250;
const SLOW_CHECK_MS = 2_000;

interface GateOptions {
  readonly admin: Pick<Admin, "mirror">;
  readonly configTopic: string;
  readonly log: Logger;
  /** The gate has opened, or has another obstacle. */
  readonly onChange: () => void;
}

export class StandbyGate {
  /** Why the tasks wait, if that is more than the usual moment. */
  obstacle: string | undefined;
  private round: { isOpen: boolean; asked?: { question: number; atMs: number } } = { isOpen: false };
  private readonly reconciler: Reconciler;

  constructor(private readonly options: GateOptions) {
    const onError = ({ message }: Error) => options.log("warn", `cannot ask the standbys: ${message}`);
    this.reconciler = new Reconciler(() => this.check(), onError, SLOW_CHECK_MS);
  }

  /** Whether a task may start now. The standbys are asked only when a task is about to start. */
  tryPass(): boolean {
    if (!this.round.isOpen) this.reconciler.wake();
    return this.round.isOpen;
  }

  close(): void {
    this.round = { isOpen: false };
  }

  stop(): void {
    this.reconciler.close();
  }

  private async check(): Promise<number | undefined> {
    const { round, options } = this;
    if (round.isOpen) return undefined;
    const { standbys = [], question = 0 } = await options.admin
      .mirror({ action: "check", topic: options.configTopic, asksStandbys: round.asked === undefined })
      .catch(unlessUnsupported);
    if (round !== this.round) return 0;
    const asked = (round.asked ??= { question, atMs: performance.now() });
    const isLate = performance.now() - asked.atMs >= SILENCE_MS;
    const pending = standbys.filter(({ hasTakenOver, confirmed }) => hasTakenOver || confirmed < asked.question);
    const blocking =
      pending.find(({ hasTakenOver }) => hasTakenOver) ?? pending.find(({ primaryWaits }) => primaryWaits);
    if (pending.length === 0 || (isLate && !blocking)) return void this.open(pending);
    const obstacle = blocking && (blocking.hasTakenOver || isLate) ? obstacleOf(blocking) : undefined;
    if (obstacle !== this.obstacle) {
      this.obstacle = obstacle;
      if (obstacle) options.log("warn", obstacle);
      options.onChange();
    }
    return obstacle ? SLOW_CHECK_MS : CHECK_MS;
  }

  private open(silent: readonly Standby[]): void {
    for (const standby of silent)
      this.options.log(
        "warn",
        `The connectors start although ${titleOf(standby)} has not responded, and may have taken them over. If it no longer exists, run moldau mirror forget-standby ${standby.mirror}.`,
      );
    this.round.isOpen = true;
    this.obstacle = undefined;
    this.options.onChange();
  }
}

/** Apache Kafka and release 0.4 have no standbys that could be asked. */
export function unlessUnsupported(error: unknown): MirrorResponse {
  const { UNSUPPORTED_VERSION, INVALID_REQUEST, CLUSTER_AUTHORIZATION_FAILED } = KafkaError;
  if (!hasCode(error, UNSUPPORTED_VERSION, INVALID_REQUEST, CLUSTER_AUTHORIZATION_FAILED)) throw error;
  return { mirrors: [] };
}

function titleOf({ clusterId, mirror }: Standby): string {
  return `the standby ${clusterId} (mirror ${mirror})`;
}

function obstacleOf(standby: Standby): string {
  const forget = `moldau mirror forget-standby ${standby.mirror}`;
  return standby.hasTakenOver
    ? `The connectors wait, because ${titleOf(standby)} has taken them over. Run moldau mirror failback, or end the rehearsal. To run them here regardless, run ${forget}.`
    : `The connectors wait, because ${titleOf(standby)} has not confirmed that it still follows this cluster. If it has not taken them over, run ${forget}.`;
}
