import type { NodeId } from "@moldau/base";
import { type RoleContext, within } from "@moldau/host";
import { IoThrottle, type LogStore, type PartitionLog, StorageError } from "@moldau/segment-store";
import { Semaphore, sleep } from "@moldau/timers";
import { CleanerPace } from "../cleaner/cleaner-pace";

/** Opening a log's files costs about as much as reading this many bytes. */
const LOG_COST_BYTES = 64 * 1024;
const RESPONSE_WAIT_MS = 1_000;
const REQUESTED_AT_ONCE = 2;

/** Verifies every batch of every log in the background, so that damage is found while other replicas still have the records. */
export class LogChecker {
  /** When the last pass over all logs ended, or this broker started. */
  lastPassMs: number;
  readonly #stopping = new AbortController();
  /** The checks that other brokers have requested. A broker polls with the same `checkId` until its check is complete. */
  readonly #requested = new WeakMap<PartitionLog, Map<NodeId, { checkId: string; done: Promise<boolean> }>>();
  readonly #slots = new Semaphore(REQUESTED_AT_ONCE);

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly store: LogStore,
  ) {
    this.lastPassMs = context.clock.nowMs();
  }

  start(): void {
    const intervalMs = this.context.config.number("moldau.log.check.interval.ms");
    if (intervalMs >= 0) void this.#run(intervalMs);
  }

  /** A check that is in progress ends when its log is closed. */
  stop(): void {
    this.#stopping.abort();
  }

  /** Checks a log without the throttle, for a broker that is about to discard its copy. Returns whether that check is complete. */
  async checkFor({ brokerId, checkId }: { brokerId: NodeId; checkId: string }, log: PartitionLog): Promise<boolean> {
    if (!this.#requested.has(log)) this.#requested.set(log, new Map());
    const checks = this.#requested.get(log)!;
    if (checks.get(brokerId)?.checkId !== checkId)
      checks.set(brokerId, { checkId, done: this.#slots.run(() => this.#check(log, new IoThrottle(Infinity))) });
    const isComplete = await within(RESPONSE_WAIT_MS, checks.get(brokerId)!.done, undefined);
    if (isComplete === false) checks.delete(brokerId);
    return isComplete === true;
  }

  async #run(intervalMs: number): Promise<void> {
    const { clock, config, random } = this.context;
    const { signal } = this.#stopping;
    const throttle = new IoThrottle(config.number("moldau.log.check.bytes.per.second"));
    while (!signal.aborted) {
      const logs = [...this.store.logs()].filter(({ sizeBytes }) => sizeBytes > 0);
      // A broker that restarts before a pass ends must not check the same logs each time.
      const first = logs.length > 1 ? Math.floor(random.next() * logs.length) : 0;
      const interrupted: PartitionLog[] = [];
      for (const log of [...logs.slice(first), ...logs.slice(0, first)]) {
        if (!(await this.#check(log, throttle))) interrupted.push(log);
      }
      // After a start, followers often truncate their logs.
      if (interrupted.length > 0) await sleep(RESPONSE_WAIT_MS, { signal, ref: false });
      for (const log of interrupted) await this.#check(log, throttle);
      this.lastPassMs = clock.nowMs();
      await sleep(intervalMs, { signal, ref: false });
    }
  }

  async #check(log: PartitionLog, throttle: IoThrottle): Promise<boolean> {
    const { clock, telemetry } = this.context;
    if (this.#stopping.signal.aborted) return false;
    const pace = new CleanerPace(clock, throttle, () => log.isCheckAborted);
    try {
      await pace.onBytes(LOG_COST_BYTES);
      return await log.check({ pace });
    } catch (error) {
      // The store reports a failed directory.
      if (!(error instanceof StorageError)) telemetry.log.error({ err: error, path: log.path }, "cannot check a log");
      return false;
    }
  }
}
