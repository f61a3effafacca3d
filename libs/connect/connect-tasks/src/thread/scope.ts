import { setMaxListeners } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { ClientOptions } from "@moldau/client";
import type { Access, Log } from "@moldau/connect";
import type { FinishedSpan } from "@moldau/telemetry";
import { within } from "@moldau/timers";
import type { Catalog } from "../catalog";
import type { JobEvent, ThreadData } from "../messages";
import type { Redact } from "../secrets";
import type { Plugin } from "./plugins";

/** What all jobs of a thread share. */
export interface ThreadServices extends Omit<ThreadData, "client"> {
  readonly client: ClientOptions;
  readonly access: Access;
  readonly catalog: Promise<Catalog<Plugin>>;
  confirmOwnership(): Promise<void>;
}

/**
 * The lifetime of one job in a worker thread, such as a task or a validation: the commands that it has received, its first
 * failure, and what must be closed at its end. `emit` sends an event to the main thread.
 */
export class Scope {
  readonly log: Log = {
    debug: (message) => this.emit({ type: "log", level: "debug", message: String(message) }),
    info: (message) => this.emit({ type: "log", level: "info", message: String(message) }),
    warn: (message) => this.emit({ type: "log", level: "warn", message: String(message) }),
  };
  readonly spans = { isWatched: false, add: (span: FinishedSpan) => this.emit({ type: "span", span }) };
  isPaused = false;
  /** Whether the connector, if it is a source, writes in transactions. */
  isExactlyOnce = false;
  /** Works like `signal.aborted`, but cheap enough for each record. */
  isStopping = false;
  /** A source has written records after its last offset, which a restart would write again. */
  repeatsRecords = false;
  private failure: { readonly error: unknown } | undefined;
  private hasStarted = false;
  private readonly stopping = new AbortController();
  private readonly topics = new Set<string>();
  private readonly resources: { close?(): unknown }[] = [];
  private readonly waiters: (() => void)[] = [];

  constructor(
    readonly worker: ThreadServices,
    readonly emit: (event: JobEvent) => void,
    /** Removes secrets from text that goes to Kafka or to a collector. The main thread redacts what it receives. */
    readonly redact: Redact,
  ) {
    setMaxListeners(0, this.stopping.signal);
  }

  get signal(): AbortSignal {
    return this.stopping.signal;
  }

  /** Closes the resource when the job ends. */
  own<R extends { close?(): unknown }>(resource: R): R {
    this.resources.push(resource);
    return resource;
  }

  /** Forgets a resource that its user closes, so that a long job does not collect them. */
  disown(resource: object): void {
    const index = this.resources.indexOf(resource);
    if (index >= 0) this.resources.splice(index, 1);
  }

  started(): void {
    this.hasStarted = true;
    this.setPaused(this.isPaused);
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    if (this.hasStarted) this.emit({ type: "state", state: isPaused ? "PAUSED" : "RUNNING" });
    this.wake();
  }

  usesTopic(topic: string): void {
    if (this.topics.has(topic)) return;
    this.topics.add(topic);
    this.emit({ type: "topic", topic });
  }

  forgetTopics(): void {
    this.topics.clear();
  }

  stop(): void {
    this.isStopping = true;
    this.stopping.abort();
    this.wake();
  }

  /** Stops the job. Later errors are usually consequences of the first, and are dropped. */
  fail(error: unknown): void {
    this.failure ??= { error };
    this.stop();
  }

  throwIfFailed(): void {
    if (this.failure) throw this.failure.error;
  }

  /** Returns early when the job stops. */
  sleep(ms: number): Promise<void> {
    return delay(timerMs(ms), undefined, { signal: this.signal }).catch(() => undefined);
  }

  /** Waits until the condition holds or the job stops. The condition is tested after each `wake`. */
  async until(condition: () => boolean): Promise<void> {
    while (!this.isStopping && !condition()) await new Promise<void>((resolve) => this.waiters.push(resolve));
  }

  wake(): void {
    if (this.waiters.length > 0) for (const resolve of this.waiters.splice(0)) resolve();
  }

  /** Settles as `work` does, or with undefined when the job stops. It is for plug-in code that may ignore its signal. */
  unlessStopped<T>(work: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const stopped = (): void => resolve(undefined);
      this.signal.addEventListener("abort", stopped);
      void work.then(resolve, reject).finally(() => this.signal.removeEventListener("abort", stopped));
      if (this.isStopping) stopped();
    });
  }

  /**
   * Stops the job and closes its resources. The job's result is known by then, so a resource that fails or stalls cannot
   * change it.
   */
  async close(): Promise<void> {
    this.stop();
    const closing = this.resources.map(async (resource) => resource.close?.());
    await briefly(Promise.allSettled(closing));
  }
}

const CLEANUP_MS = 3_000;

/** Waits for a cleanup, but for no more than a few seconds. */
export async function briefly(cleanup: Promise<unknown>): Promise<void> {
  await within(CLEANUP_MS, cleanup, undefined);
}
