import {
  createWorker,
  type Job,
  type JobContext,
  RejectedJobError,
  RetryLaterError,
  type Worker,
} from "@moldau/client";
import type { SimulatedProcess } from "../node/process";
import type { World } from "../world";
import { sleep } from "./client-modules";
import type { JobHistory, Outcome, QueueModel } from "./queue-model";
import { JOB_TIMEOUT_MS, QUEUE, type QueuePlan, RETRY_LATER_MS } from "./queue-plan";

const JOIN_MS = 1_000;

export interface WorkerSurroundings {
  readonly world: World;
  readonly plan: QueuePlan;
  readonly model: QueueModel;
  readonly bootstrap: string[];
  readonly registryDownUntilMs: number;
  /** The bugs are fixed: every job succeeds. */
  readonly isRedriving: boolean;
  onGone(worker: ScriptedWorker): void;
  onBlocked(process: SimulatedProcess, partition: number): void;
}

/** A real worker in a process of its own, whose handler follows the scripts of the jobs. */
export class ScriptedWorker {
  #worker!: Worker<unknown, number>;
  readonly #runs = new Set<{ history: JobHistory; deliveryCount: number }>();
  #state: "running" | "stopping" | "gone" = "running";
  #busyUntilMs = performance.now() + JOIN_MS;

  constructor(
    private readonly around: WorkerSurroundings,
    private readonly process: SimulatedProcess,
  ) {
    this.#inProcess(0, () => this.#run());
  }

  /** A worker that isolates a suspect leaves slots empty on purpose, so after crashes only an empty worker counts as free. */
  freeSinceMs(hasSuspects: boolean): number {
    const slots = hasSuspects ? 1 : this.around.plan.concurrency;
    if (this.#state !== "running" || this.#runs.size >= slots) this.#noteBusy(0);
    return this.#busyUntilMs;
  }

  stop(): void {
    this.#state = "stopping";
    this.#inProcess(0, () => this.#worker.close());
  }

  pause(forMs: number): void {
    this.#noteBusy(forMs);
    this.#inProcess(0, () => this.#worker.pause());
    this.#inProcess(forMs, () => this.#worker.resume());
  }

  kill(): void {
    // No queue can tell this from a crash of the job, if the job has been interrupted before and runs alone.
    if (this.#runs.size === 1) for (const { history } of this.#runs) history.failures++;
    this.#die({ isFrozen: false });
  }

  /** The connections of a frozen worker stay open. Its jobs, and those with an ordered key, wait until their locks expire. */
  #die({ isFrozen }: { isFrozen: boolean }): void {
    const { world, model, plan } = this.around;
    world.note(`worker ${this.process.nodeId} dies`);
    this.process.owner.alive = false;
    if (!isFrozen) world.network.detach(this.process, false);
    model.excuseRepeats(0);
    const lockMs = plan.lockMs + (plan.hasTimeout ? 2 * JOB_TIMEOUT_MS : 0);
    model.excuseWaiting(isFrozen ? lockMs + 500 : plan.orderByKey ? lockMs : 0);
    this.#end();
  }

  #end(): void {
    for (const { history, deliveryCount } of this.#runs)
      this.around.model.onEnded(history, "interrupted", deliveryCount);
    this.#runs.clear();
    this.#state = "gone";
    this.around.onGone(this);
  }

  #noteBusy(forMs: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, performance.now() + forMs);
  }

  #inProcess(afterMs: number, work: () => unknown): void {
    this.around.world.time.after(afterMs, work, this.process.owner);
  }

  async #run(): Promise<void> {
    const { around } = this;
    const deserialize = (bytes: Uint8Array | null): number => {
      if (performance.now() >= around.registryDownUntilMs) return Buffer.from(bytes!).readInt32BE();
      throw Object.assign(new Error("the registry is down"), { retriable: true });
    };
    this.#worker = createWorker({
      bootstrap: around.bootstrap,
      groupId: QUEUE,
      topics: [QUEUE],
      concurrency: around.plan.hasDefaults ? undefined : around.plan.concurrency,
      jobTimeoutMs: around.plan.hasTimeout ? JOB_TIMEOUT_MS : undefined,
      value: { serialize: () => null, deserialize },
      onFailure: () => undefined,
      onWarning: (message) => {
        around.world.note(`worker ${this.process.nodeId}: ${message}`);
        around.model.onWarning(message);
      },
    });
    await this.#worker.run((job, context) => this.#handle(job, context));
    this.#end();
  }

  async #handle(
    { value: id, partition, offset, deliveryCount }: Job<unknown, number>,
    context: JobContext,
  ): Promise<void> {
    const { model, world, plan, isRedriving } = this.around;
    const history = model.historyOf(id, isRedriving ? undefined : { partition, offset });
    // A dead process still completes its current event.
    if (this.#state === "gone" || history === undefined) return never();
    if (isRedriving) return void history.redrivenRuns++;
    world.note(
      `worker ${this.process.nodeId} starts job ${id} (${history.job.script}, ${partition}:${offset}) #${deliveryCount}`,
    );
    history.place = { partition, offset };
    model.onStarted(history, deliveryCount);
    const run = { history, deliveryCount };
    if (this.#runs.add(run).size === plan.concurrency) this.#noteBusy(0);
    const end = (outcome: Outcome) => this.#runs.delete(run) && model.onEnded(history, outcome, deliveryCount);
    const { script, times, durationMs } = history.job;
    if (durationMs > 0) await sleep(durationMs);
    if (script === "crash" || script === "freeze") {
      end("failed");
      this.#die({ isFrozen: script === "freeze" });
      return never();
    }
    if (script === "compute") await this.#block(1.3 * plan.lockMs, partition);
    if (script === "hang once" && history.runs === 1) {
      await new Promise((resolve) => (context.signal.aborted ? resolve(null) : (context.signal.onabort = resolve)));
      end("failed");
      throw context.signal.reason;
    }
    if (context.stopping.aborted && id % 2 === 0) {
      end("interrupted");
      throw context.stopping.reason;
    }
    const outcome = outcomeOf(script, history.runs <= times);
    end(outcome);
    if (outcome === "postponed") throw new RetryLaterError(RETRY_LATER_MS);
    if (outcome !== "succeeded") throw new (outcome === "failed" ? Error : RejectedJobError)(`error of job ${id}`);
  }

  /** A blocked worker can neither return the jobs that it has fetched, nor follow a change of leader. */
  #block(forMs: number, partition: number): Promise<void> {
    this.around.onBlocked(this.process, partition);
    this.process.owner.pausedUntilMs = performance.now() + forMs;
    this.around.model.excuseWaiting(forMs);
    return sleep(forMs);
  }
}

function outcomeOf(script: string, isEarlyRun: boolean): Outcome {
  if (script === "reject") return "rejected";
  if (script === "fail" && isEarlyRun) return "failed";
  return script === "postpone" && isEarlyRun ? "postponed" : "succeeded";
}

function never(): Promise<never> {
  return new Promise(() => undefined);
}
