import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { Worker } from "node:worker_threads";
import { startThread } from "@moldau/threads";
import { CompressionError } from "../compression-error";
import { workerSource } from "./worker-source";
import type { Work, WorkReply } from "./worker-main";

/** The worker ends after this time without work, which frees its memory. */
const IDLE_MS = 10_000;

interface Job {
  work: Work;
  /** Whether `work.bytes` may be transferred to the worker. */
  isOwned: boolean;
  resolve(result: unknown): void;
  reject(error: Error): void;
}

/**
 * The one thread beside the event loop, for the content of large batches. It processes one job at a time, so that a single batch
 * bounds the memory for decompressed data. Started by the first job.
 */
class BatchWorker {
  readonly #waiting: Job[] = [];
  #current: Job | undefined;
  #worker: Worker | undefined;
  #idle: NodeJS.Timeout | undefined;

  run(work: Work, isOwned: boolean): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ work, isOwned, resolve, reject });
      if (!this.#current) this.#next();
    });
  }

  #next(): void {
    clearTimeout(this.#idle);
    const job = (this.#current = this.#waiting.shift());
    if (!job) {
      this.#worker?.unref();
      this.#idle = setTimeout(() => this.#endIdleWorker(), IDLE_MS);
      this.#idle.unref();
      return;
    }
    const worker = (this.#worker ??= this.#start());
    // Keeps the process alive until the response has arrived.
    worker.ref();
    // The batch is usually a view of a larger buffer, so it has to be copied. That happens only now, so that waiting jobs take no
    // memory.
    const bytes = job.isOwned ? job.work.bytes : Uint8Array.from(job.work.bytes);
    worker.postMessage({ ...job.work, bytes }, [bytes.buffer as ArrayBuffer]);
  }

  /** A thread takes a while to exit, and a job that arrives meanwhile needs a new one. */
  #endIdleWorker(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
  }

  #start(): Worker {
    // Programs are bundled into one file each, so there is no file from which a worker could start.
    const worker = startThread({ code: workerSource }, { workerData: { file: __filename } });
    let failure: Error | undefined;
    worker.on("message", (reply: WorkReply) => {
      const job = this.#current!;
      if ("result" in reply) job.resolve(reply.result);
      else job.reject(new CompressionError(reply.error.message, reply.error.code as KafkaErrorCode));
      this.#next();
    });
    worker.on("error", (error: Error) => (failure = error));
    worker.on("exit", () => {
      if (this.#worker !== worker) return;
      this.#worker = undefined;
      const job = this.#current;
      if (!job) return;
      const message = `the batch worker thread exited: ${failure?.message ?? "no reason is known"}`;
      job.reject(new CompressionError(message, KafkaError.UNKNOWN_SERVER_ERROR, { cause: failure }));
      this.#next();
    });
    return worker;
  }
}

const batchWorker = new BatchWorker();

/**
 * Runs the work in the worker. Rejects with a CompressionError. `isOwned`: `work.bytes` came from the worker, and returns to it
 * without a copy.
 */
export function inWorker(work: Work, isOwned = false): Promise<unknown> {
  return batchWorker.run(work, isOwned);
}
