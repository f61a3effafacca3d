/**
 * Keeps a worker's tasks from starting while a standby of its cluster may be running them. A standby is another cluster that mirrors
 * this one, and takes its connectors over in a failover. The gate puts a numbered question into the cluster's metadata, and each
 * standby confirms that number for as long as it only follows. With `primaryWaits`, a standby must confirm, however long that takes.
 *
 * - closed -> open: all standbys have confirmed that they follow this cluster, or an operator has forgotten the
 *   standbys that have not. A standby without `primaryWaits` is also ignored after it has been silent for `SILENCE_MS`.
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
  /** Called when the gate has opened, or `obstacle` has changed. */
  readonly onChange: () => void;
}

export class StandbyGate {
  /** Why tasks cannot start. Undefined during a normal check. */
  obstacle: string | undefined;
  /**
   * The state since the gate was last closed. `asked.question` is the sequence number of the request that each standby must
   * confirm.
   */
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

  /** Returns the delay before the next check in milliseconds, or undefined once the gate is open. */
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

/**
 * Returns an empty response if the cluster cannot report standbys, as with Apache Kafka, or if this worker
 * lacks the permission to request them. Rethrows any other error.
 */
export function unlessUnsupported(error: unknown): MirrorResponse {
  const { UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED } = KafkaError;
  if (!hasCode(error, UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED)) throw error;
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
