import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { KafkaError, timerMs } from "@moldau/base";
import { startThread } from "@moldau/threads";
import type { BatchToCheck, Findings, Job, Reply, SchemaBatches } from "./messages";

const HEAP_MB_MAX = 1024;

interface Pending {
  readonly kind: Job["kind"];
  resolve(result: unknown): void;
  reject(error: Error): void;
}

/**
 * A thread that holds the registered schemas and checks batches. Clients write both, so the thread is ended when a batch takes too much
 * time or memory: that batch is rejected, the other jobs are rejected, and the owner starts a new thread.
 */
export class ValidatorThread {
  readonly #worker = startWorker();
  readonly #pending: Pending[] = [];
  readonly #watchdog: NodeJS.Timeout;
  #ended: Error | undefined;

  constructor(batchMsMax: number) {
    this.#watchdog = setTimeout(() => {
      if (this.#pending[0]?.kind === "check") this.#giveUp(`more than ${batchMsMax} ms`);
    }, timerMs(batchMsMax)).unref();
    this.#worker.on("message", (reply: Reply) => {
      this.#watchdog.refresh();
      const job = this.#pending.shift();
      if ("failure" in reply) job?.reject(new Error(reply.failure));
      else job?.resolve(reply.result);
    });
    this.#worker.on("error", (error: NodeJS.ErrnoException) => {
      const isOfBatch = error.code === "ERR_WORKER_OUT_OF_MEMORY" && this.#pending[0]?.kind === "check";
      if (isOfBatch) this.#giveUp("too much memory");
      else void this.end(error.message);
    });
    // The first job has no time limit, so that the thread's start does not count as the time of a batch.
    this.forget("").catch(() => undefined);
  }

  get hasEnded(): boolean {
    return this.#ended !== undefined;
  }

  /** Returns undefined if all records are valid. */
  check(batch: BatchToCheck): Promise<Findings | undefined> {
    return this.#run({ kind: "check", ...batch });
  }

  /** Returns the offset after the last complete batch. */
  learn(batches: SchemaBatches): Promise<number> {
    return this.#run({ kind: "learn", ...batches });
  }

  async forget(schemaTopic: string): Promise<void> {
    await this.learn({ schemaTopic, bytes: new Uint8Array(), offset: 0 });
  }

  async end(reason: string): Promise<void> {
    this.#ended ??= new Error(`the validation thread exited: ${reason}`);
    clearTimeout(this.#watchdog);
    for (const job of this.#pending.splice(0)) job.reject(this.#ended);
    await this.#worker.terminate();
  }

  #run<T>(job: Job): Promise<T> {
    if (this.#ended) return Promise.reject(this.#ended);
    if (this.#pending.length === 0) this.#watchdog.refresh();
    // The bytes are copied, because sending a view would copy the whole buffer of its request.
    const bytes = new Uint8Array(job.bytes);
    this.#worker.postMessage({ ...job, bytes }, [bytes.buffer]);
    return new Promise((resolve, reject) => this.#pending.push({ kind: job.kind, resolve, reject }));
  }

  #giveUp(excess: string): void {
    const message = `validating the batch takes ${excess}; send smaller batches, or simplify the schema`;
    const refusal = { error: KafkaError.INVALID_RECORD, message, recordErrors: [] };
    this.#pending.shift()!.resolve({ refusal, missesSchema: false } satisfies Findings);
    void this.end(`another batch took ${excess}`);
  }
}

function startWorker(): Worker {
  const program = { bundle: "schema-validator", source: join(__dirname, "thread/main.ts") };
  return startThread(program, { resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX } });
}
