import { backoffMs, type Clock, type NodeId, stepsOfATurn, timerMs } from "@moldau/base";
import type { MetadataUpdate } from "@moldau/contracts";
import { diffImages, emptyImage, historyIdOf, type MetadataDelta, type MetadataImage } from "@moldau/metadata";
import type { ClusterRole, ControllerAddress, PeersOf } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import { entryChecksum } from "./entry-checksum";
import type { MetadataListener, RunningMetadataObserver } from "./observer";
import { UpdateReader } from "./update-reader";

export interface MetadataObserverOptions {
  peers: Pick<PeersOf<ClusterRole>, "controller">;
  nodeId: NodeId;
  log: Pick<Logger, "info" | "warn" | "error" | "debug">;
  clock: Clock;
  /** Connects only after `resume`, e.g. when this process's own controller is running. */
  paused?: boolean;
  /** Called when a controller sends the controllers' addresses. */
  onControllers?(controllers: readonly ControllerAddress[]): void;
  /** The first pause before reconnecting; it doubles up to 20 times as much. Default: 50 ms. */
  retryMs?: number;
  /**
   * A stream that is silent for this long is closed; controllers send something twice a second. Default: 1.5 s. Any data on the
   * connection count: over a slow link an update waits behind others.
   */
  silenceMs?: number;
}

/**
 * `silenceMs` is divided into two timers with these shares. In a process that was paused, only one of them expires, and the
 * process reads what has arrived before the next one does.
 * The first part is longer than the interval of a controller's updates, so no timer fires while those arrive.
 */
const SILENCE_PARTS = [0.8, 0.2];

/**
 * How a stream has ended: `silent` before any update, or `heard` after one. `unverified` means that it was abandoned because it
 * would continue from a snapshot of an earlier stream. A snapshot has no checksum, so the controller cannot tell whether it
 * belongs to its own log, and the next stream must start over.
 */
type StreamEnd = "silent" | "heard" | "unverified";

interface Waiter {
  offset: number;
  resolve(): void;
  reject(error: Error): void;
  timer: NodeJS.Timeout;
}

/** Follows the cluster's metadata. The image is empty until the first snapshot has arrived. */
export function startMetadataObserver(options: MetadataObserverOptions): RunningMetadataObserver {
  return new Observer(options);
}

class Observer implements RunningMetadataObserver {
  image: MetadataImage = emptyImage();
  leaderId: NodeId = -1;
  caughtUp = false;
  lastChecksum: number | undefined;
  isRolledBack = false;

  private readonly listeners = new Set<MetadataListener>();
  private readonly waiters = new Set<Waiter>();
  private readonly stopping = new AbortController();
  private running: Promise<void> | undefined;
  private wakeUp: (() => void) | undefined;
  /** Starts waiting for the next update again. */
  private restartWait: (() => void) | undefined;

  constructor(private readonly options: MetadataObserverOptions) {
    if (options.paused !== true) this.resume();
  }

  resume(): void {
    if (!this.stopping.signal.aborted) this.running ??= this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.wakeUp?.();
    for (const waiter of [...this.waiters]) {
      this.settle(waiter);
      waiter.reject(new Error("the metadata observer is stopping"));
    }
    await this.running;
  }

  subscribe(listener: MetadataListener): () => void {
    this.listeners.add(listener);
    if (this.image.offset >= 0) this.notify(listener, diffImages(emptyImage(), this.image));
    return () => this.listeners.delete(listener);
  }

  waitFor(offset: number, timeoutMs: number): Promise<void> {
    if (this.image.offset >= offset) return Promise.resolve();
    if (this.stopping.signal.aborted) return Promise.reject(new Error("the metadata observer is stopping"));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.settle(waiter);
        reject(
          new Error(
            `metadata offset ${offset} did not arrive within ${timeoutMs} ms; the latest offset is ${this.image.offset}`,
          ),
        );
      }, timerMs(timeoutMs));
      const waiter: Waiter = { offset, resolve, reject, timer };
      this.waiters.add(waiter);
    });
  }

  private async run(): Promise<void> {
    const { log, retryMs = 50 } = this.options;
    let retries = 0;
    let startOver = false;
    while (!this.stopping.signal.aborted) {
      try {
        const end = await this.watch(startOver);
        startOver = end === "unverified";
        if (end !== "silent") retries = 0;
        log.debug({ offset: this.image.offset }, "metadata stream ended");
      } catch (error) {
        if (this.stopping.signal.aborted) return;
        // An update that does not apply to this image may apply to a new one.
        startOver = this.applying;
        const level = startOver ? "error" : "debug";
        log[level]({ err: error, offset: this.image.offset }, "metadata stream failed; reconnecting");
      }
      if (this.stopping.signal.aborted) return;
      await this.pause(backoffMs({ firstMs: retryMs, maxMs: 20 * retryMs }, retries++, Math.random()));
    }
  }

  /** Whether the last failure occurred while applying an update, not while receiving one. */
  private applying = false;

  /**
   * Follows one stream of metadata updates until it ends. With `startOver`, it requests everything instead of continuing after
   * the image.
   */
  private async watch(startOver: boolean): Promise<StreamEnd> {
    const { peers, nodeId, silenceMs = 1_500 } = this.options;
    this.applying = false;
    const aborter = new AbortController();
    const abort = () => aborter.abort();
    this.stopping.signal.addEventListener("abort", abort);
    const reader = new UpdateReader(this.image);
    let end: StreamEnd = "silent";
    let needsSnapshot = this.image.offset >= 0 && this.lastChecksum === undefined;
    let iterator: AsyncIterator<MetadataUpdate> | undefined;
    try {
      const stream = peers.controller().watchMetadata(
        {
          nodeId,
          fromOffset: startOver ? 0 : this.image.offset + 1,
          clusterId: this.image.clusterId,
          lastChecksum: this.lastChecksum,
        },
        {
          traceparent: "",
          deadlineMs: 0,
          callerNodeId: nodeId,
          signal: aborter.signal,
          onData: () => this.restartWait?.(),
        },
      );
      iterator = stream[Symbol.asyncIterator]();
      for (;;) {
        const next = await this.nextWithin(iterator, silenceMs, aborter.signal);
        if (next === undefined || next.done === true) return end;
        // The snapshot of a controller that lags would look like the deletion of the newest topics.
        const { snapshotBegin, lastOffset, isRollback, records } = next.value;
        if (snapshotBegin && lastOffset < this.image.offset && !isRollback) return end;
        needsSnapshot &&= !snapshotBegin;
        if (needsSnapshot && records.length > 0 && !startOver) return "unverified";
        end = "heard";
        this.applying = true;
        await this.take(reader, next.value);
        this.applying = false;
      }
    } finally {
      this.stopping.signal.removeEventListener("abort", abort);
      aborter.abort();
      // Not awaited: a generator that is blocked on a dead connection must not block this function.
      void iterator?.return?.().then(undefined, () => undefined);
    }
  }

  /** The next update; undefined after a stop. Rejects if none arrives in time. */
  private nextWithin(
    iterator: AsyncIterator<MetadataUpdate>,
    silenceMs: number,
    signal: AbortSignal,
  ): Promise<IteratorResult<MetadataUpdate> | undefined> {
    return new Promise((resolve, reject) => {
      let timer: NodeJS.Timeout | undefined;
      const waitOn = (part: number): void => {
        if (part === SILENCE_PARTS.length) return done(() => reject(new Error(`no update for ${silenceMs} ms`)));
        timer = setTimeout(() => waitOn(part + 1), timerMs(silenceMs * SILENCE_PARTS[part]!));
      };
      const onAbort = () => done(() => resolve(undefined));
      this.restartWait = () => {
        clearTimeout(timer);
        waitOn(0);
      };
      const done = (settle: () => void) => {
        this.restartWait = undefined;
        clearTimeout(timer);
        signal.removeEventListener("abort", onAbort);
        settle();
      };
      waitOn(0);
      signal.addEventListener("abort", onAbort);
      if (signal.aborted) onAbort();
      else
        iterator.next().then(
          (result) => done(() => resolve(result)),
          (error: unknown) => done(() => reject(error instanceof Error ? error : new Error(String(error)))),
        );
    });
  }

  /** Applies one update, pausing between steps if it is large, and notifies the listeners and waiters. */
  private async take(reader: UpdateReader, update: MetadataUpdate): Promise<void> {
    const mine = this.image.clusterId;
    if (mine !== "" && update.clusterId !== "" && update.clusterId !== mine) {
      throw new Error(`the controller belongs to cluster ${update.clusterId}, this node to ${mine}`);
    }
    const history = historyIdOf(this.image);
    if (history !== undefined && (update.historyId ?? history) !== history) {
      throw new Error(`the controller has history ${update.historyId}, but this node has followed history ${history}`);
    }
    this.leaderId = update.leaderId;
    if (update.controllers !== undefined) this.options.onControllers?.(update.controllers.controllers);
    const steps = reader.read(update);
    let done = stepsOfATurn(steps);
    while (done === undefined) {
      await new Promise((resolve) => setImmediate(resolve));
      if (this.stopping.signal.aborted) return;
      done = stepsOfATurn(steps);
    }
    const next = done.value;
    if (next !== undefined) {
      if (update.isRollback) {
        this.isRolledBack = true;
        const offsets = { applied: this.image.offset, offset: next.image.offset };
        this.options.log.error(offsets, "the controllers have lost metadata that this node had applied");
      }
      this.image = next.image;
      this.lastChecksum = update.snapshotEnd ? undefined : entryChecksum(update);
      for (const listener of this.listeners) this.notify(listener, next.delta);
      for (const waiter of [...this.waiters]) {
        if (waiter.offset > this.image.offset) continue;
        this.settle(waiter);
        waiter.resolve();
      }
    }
    if (this.image.offset >= 0 && this.image.offset >= update.highWatermark) this.caughtUp = true;
  }

  private notify(listener: MetadataListener, delta: MetadataDelta): void {
    try {
      listener(delta, delta.after);
    } catch (error) {
      this.options.log.error({ err: error, offset: delta.after.offset }, "a metadata listener failed");
    }
  }

  private settle(waiter: Waiter): void {
    clearTimeout(waiter.timer);
    this.waiters.delete(waiter);
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, timerMs(ms));
      this.wakeUp = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
