import { timerMs } from "@moldau/base";
import type { Job, JobName, Outcome, ResultOf } from "../messages";
import { type JobListener, Thread, type ThreadOptions } from "./thread";

const JOBS_MAX = 4;
const IDLE_MS = 5_000;
/** What a job may take beyond the time limit that it applies itself: the start of its thread, and requests to Kafka. */
const GRACE_MS = 45_000;
const READING_JOBS: ReadonlySet<JobName> = new Set(["dryRun", "unmatchedRules", "replay"]);
export const REPLAY_MS = 3_600_000;

/**
 * The worker threads that run plug-in code. A thread that has finished a short job, such as a validation, is kept for a few
 * seconds. A new connector is therefore validated, divided into tasks and started in one thread, which loads the connector's
 * driver once.
 */
export class ThreadPool {
  private readonly threads = new Set<Thread>();
  private readonly idle = new Map<Thread, NodeJS.Timeout>();
  private readonly waiting: (() => void)[] = [];
  private jobs = 0;
  private isClosed = false;

  constructor(private readonly options: ThreadOptions) {}

  /** Returns an idle thread, or starts a new one. The caller must end the thread. */
  take(): Thread {
    if (this.isClosed) throw new Error("The worker is stopping.");
    for (const thread of this.threads) if (!thread.isAlive) this.threads.delete(thread);
    for (const [thread, timer] of this.idle) {
      clearTimeout(timer);
      this.idle.delete(thread);
      if (thread.isAlive) return thread;
    }
    const thread = new Thread(this.options);
    this.threads.add(thread);
    return thread;
  }

  /** Callers of the REST API choose how many jobs there are, so only a few run at a time. */
  async run<N extends Exclude<JobName, "task">>(job: Job<N>, listener: JobListener): Promise<Outcome<ResultOf<N>>> {
    if (this.jobs < JOBS_MAX) this.jobs++;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      return await this.runIn(this.take(), job, listener);
    } finally {
      const next = this.waiting.shift();
      if (next) next();
      else this.jobs--;
    }
  }

  async close(): Promise<void> {
    this.isClosed = true;
    for (const timer of this.idle.values()) clearTimeout(timer);
    await Promise.all([...this.threads].map((thread) => thread.end()));
  }

  private async runIn<N extends JobName>(thread: Thread, job: Job<N>, listener: JobListener) {
    const ownLimitMs = this.options.data.config["validation.timeout.ms"];
    const limitMs = job.name === "replay" ? REPLAY_MS : ownLimitMs + GRACE_MS;
    const timer = setTimeout(() => void thread.end(`The request did not end within ${limitMs} ms.`), timerMs(limitMs));
    const startMs = performance.now();
    const outcome = await thread.run(job, listener);
    clearTimeout(timer);
    // Plug-in code may still be running after a timeout, and after it has been stopped in the middle of its data.
    const isReusable = !READING_JOBS.has(job.name) && performance.now() - startMs < ownLimitMs;
    if (isReusable && thread.isAlive) this.idle.set(thread, setTimeout(() => this.retire(thread), IDLE_MS).unref());
    else this.retire(thread);
    return outcome;
  }

  private retire(thread: Thread): void {
    this.idle.delete(thread);
    void thread.end();
  }
}
