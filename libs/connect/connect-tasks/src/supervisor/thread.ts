import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import type { Properties } from "@moldau/connect";
import type { RecordSpans } from "@moldau/telemetry";
import { startThread } from "@moldau/threads";
import type { FromThread, Job, JobEvent, JobName, Outcome, Request, ResultOf, ThreadData, ToThread } from "../messages";
import { applyHeapLimit } from "./heap-limit";

export interface JobListener {
  onEvent(event: JobEvent): void;
  confirmOwnership?(): Promise<void>;
}

export interface ThreadOptions {
  readonly data: ThreadData;
  readonly spans?: RecordSpans;
  isExactlyOnce(properties: Properties): boolean;
  token?(): string | Promise<string>;
}

/** Smaller than V8's default, which would double the memory of a busy task. */
const YOUNG_GENERATION_MB = 24;

/** A thread that runs plug-in code, as the main thread sees it. */
export class Thread {
  private readonly worker: Worker;
  private running: { readonly listener: JobListener; settle(outcome: Outcome): void } | undefined;
  private ended: Promise<unknown> | undefined;

  constructor(private readonly options: ThreadOptions) {
    const limitMb = applyHeapLimit(options.data.config["task.memory.max.mb"]);
    this.worker = startWorker(options.data, limitMb);
    this.worker.on("message", (message: FromThread) => this.receive(message));
    this.worker.on("exit", (status) => void this.end(`A plug-in ended its thread with status ${status}.`));
    this.worker.on("error", (error: NodeJS.ErrnoException | undefined) => {
      if (error?.code === "ERR_WORKER_OUT_OF_MEMORY") return void this.end(outOfMemory(limitMb));
      void this.end(`A plug-in did not catch an error: ${error?.message ?? String(error)}`, error?.stack);
    });
  }

  get isAlive(): boolean {
    return this.ended === undefined;
  }

  /** Runs a job, and never rejects. If the thread ends, the outcome is a failure of the job. */
  run<N extends JobName>(job: Job<N>, listener: JobListener): Promise<Outcome<ResultOf<N>>> {
    return new Promise((resolve) => {
      this.running = { listener, settle: (outcome) => resolve(outcome as Outcome<ResultOf<N>>) };
      this.worker.ref();
      this.send({ type: "job", job, isExactlyOnce: this.options.isExactlyOnce(job.properties) });
    });
  }

  send(message: ToThread): void {
    this.worker.postMessage(message);
  }

  /** Ends the thread at once. A job that is still running fails with the message. */
  async end(message = "The worker is stopping.", stack?: string): Promise<void> {
    this.ended ??= this.worker.terminate();
    this.settle({ type: "failed", failure: { message, stack } });
    await this.ended;
  }

  private settle(outcome: Outcome): void {
    this.running?.settle(outcome);
    this.running = undefined;
    if (this.isAlive) this.worker.unref();
  }

  private receive(message: FromThread): void {
    if (message.type === "done" || message.type === "failed") return this.settle(message);
    const { spans } = this.options;
    if (message.type === "span") return spans?.add(message.span);
    if (message.type === "report" && spans) this.send({ type: "watch", isWatched: spans.isWatched });
    if (message.type !== "request") return this.running?.listener.onEvent(message);
    const { id, name } = message;
    this.respondTo(name).then(
      (value) => this.send({ type: "response", id, value }),
      (error: Error) => this.send({ type: "response", id, error: error.message }),
    );
  }

  private async respondTo(request: Request): Promise<string | undefined> {
    if (request === "token") return this.options.token?.();
    await this.running?.listener.confirmOwnership?.();
    return undefined;
  }
}

export function outOfMemory(limitMb: number): string {
  return `The task needed more than ${limitMb} MB of memory. Use smaller batches, or raise the worker's task.memory.max.mb.`;
}

function startWorker(workerData: ThreadData, limitMb: number): Worker {
  const resourceLimits = { maxOldGenerationSizeMb: limitMb, maxYoungGenerationSizeMb: YOUNG_GENERATION_MB };
  const program = { bundle: "connect-thread", source: join(__dirname, "../thread/main.ts") };
  return startThread(program, { workerData, resourceLimits });
}
