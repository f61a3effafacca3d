// Consumes the partitions of one assignment, until a rebalance or a stop. `schedule` visits the partitions in turn, and starts
// at most one task for each: a seek, a batch for the program's handler, or a recovery from an error. `freeHandlers` limits how
// many batches are handled at once.
import { setMaxListeners } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import {
  type Admin,
  type BatchReaders,
  type GroupMember,
  type IncomingRecord,
  KafkaClientError,
  KafkaError,
  LogTruncationError,
} from "@moldau/client";
import { KafkaJSNonRetriableError, type TopicPartition } from "../api";
import { EARLIEST, LATEST } from "../arguments";
import { nameOf } from "../partitions";
import { asError, retriesExceeded } from "../translate-error";
import { Commits, isRebalance } from "./commits";
import type { FetchEvents } from "./fetch-events";
import { handleBatch, type HandlerHost, recordsMaxOf } from "./handle-batch";
import { OwnedPartition } from "./owned-partition";
import type { Pauses } from "./pauses";
import { findEnds, findPositions, type Position, resetOffsetOf } from "./positions";
import type { RunContext } from "./run-context";

/** The state and callbacks of the `Membership`, which outlast a generation. */
export interface GenerationHost {
  readonly pauses: Pauses;
  /** The seeks that have not been applied, by `nameOf`. */
  readonly seeks: Map<string, { offset: number }>;
  readonly fetchEvents: FetchEvents;
  wake(): void;
  crash(error: unknown): void;
}

const UNSTABLE_RETRY_MS = 100;
/** Errors of the program itself, which a retry cannot fix. */
const PROGRAM_ERRORS = ["TypeError", "RangeError", "ReferenceError", "SyntaxError"];

export class Generation implements HandlerHost {
  state: HandlerHost["state"] = "consuming";
  readonly commits: Commits;
  /** Resolves when the positions are known, or their lookup has failed. */
  readonly opened: Promise<unknown>;
  /** The partitions, in the order in which they are served next. */
  private readonly partitions = new Map<string, OwnedPartition>();
  private readonly tasks = new Set<Promise<void>>();
  private readonly ended = new AbortController();
  private freeHandlers: number;
  private isScheduled = false;

  constructor(
    readonly context: RunContext,
    private readonly host: GenerationHost,
    private readonly client: { admin: Admin; readers: BatchReaders; member: GroupMember },
    assigned: readonly TopicPartition[],
  ) {
    const { eachMessage, eachBatch, partitionsConsumedConcurrently } = context.options;
    this.freeHandlers = (eachMessage ?? eachBatch) ? partitionsConsumedConcurrently || 1 : 0;
    this.commits = new Commits(context, client.member, this.partitions, () => {
      if (this.state !== "consuming") return;
      this.state = "rebalancing";
      client.member.rejoin();
    });
    setMaxListeners(0, this.ended.signal);
    this.opened = this.open(assigned).catch((error: unknown) => this.state === "consuming" && host.crash(error));
  }

  /** Whether a seek is pending for the partition, so that the rest of its batch must be skipped. */
  isStale({ name }: OwnedPartition): boolean {
    return this.host.seeks.size > 0 && this.host.seeks.has(name);
  }

  /** Whether a handler runs, or a partition that is not paused is known to have more messages. */
  hasMessagesToHandle(): boolean {
    for (const { isBusy, resolved, reader } of this.partitions.values()) {
      if (isBusy || (!reader.isPaused && resolved < Math.max(reader.position, reader.endOffset))) return true;
    }
    return false;
  }

  setPaused({ topic, partition }: OwnedPartition, isPaused: boolean): void {
    this.host.pauses.set([{ topic, partitions: [partition] }], isPaused);
    this.host.wake();
  }

  /** A pause applies before the next message. */
  applyPauses(): void {
    for (const owned of this.partitions.values()) owned.reader.isPaused = this.host.pauses.has(owned);
  }

  schedule(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      for (const owned of [...this.partitions.values()]) this.serve(owned);
    });
  }

  /** Waits for the running handlers and their commits. It never rejects. */
  async end(state: "rebalancing" | "stopping"): Promise<void> {
    if (this.state !== "stopping") this.state = state;
    this.ended.abort();
    // A handler may have called this before its own task was registered.
    await Promise.resolve();
    await Promise.all(this.tasks);
    await this.commits.settled();
    for (const { reader } of this.partitions.values()) reader.close();
  }

  private async open(assigned: readonly TopicPartition[]): Promise<void> {
    let positions: Map<string, Position> | undefined;
    while (positions === undefined) {
      positions = await findPositions(this.context, this.client.admin, assigned).catch((error: unknown) => {
        // A transaction may stay open for longer than the retries last (KIP-447).
        if (!(error instanceof KafkaClientError) || error.code !== KafkaError.UNSTABLE_OFFSET_COMMIT) throw error;
        return delay(UNSTABLE_RETRY_MS, undefined);
      });
      if (this.state !== "consuming") return;
    }
    for (const at of assigned) {
      const reader = this.client.readers.open({ ...positions.get(nameOf(at))!, ...at });
      this.partitions.set(nameOf(at), new OwnedPartition(at, reader));
    }
    this.host.wake();
  }

  private serve(owned: OwnedPartition): void {
    if (this.state !== "consuming" || owned.isBusy) return;
    const seek = this.host.seeks.get(owned.name);
    if (seek !== undefined) return this.track(owned, this.seek(owned, seek));
    if (owned.reader.isPaused || this.freeHandlers <= 0) return;
    try {
      const records = owned.take(recordsMaxOf(this.context));
      if (records === undefined) return;
      this.partitions.delete(owned.name);
      this.partitions.set(owned.name, owned);
      this.track(owned, this.process(owned, records));
    } catch (error) {
      this.track(owned, this.recover(owned, error));
    }
  }

  /** Marks the partition as busy until `work` has ended, and crashes the consumer if that fails for any reason but a rebalance. */
  private track(owned: OwnedPartition, work: Promise<void>): void {
    owned.isBusy = true;
    const task = work
      .catch((error: unknown) => {
        if (!isRebalance(error)) this.host.crash(error);
      })
      .finally(() => {
        owned.isBusy = false;
        this.tasks.delete(task);
        this.schedule();
      });
    this.tasks.add(task);
  }

  private async process(owned: OwnedPartition, records: IncomingRecord[]): Promise<void> {
    const from = owned.resolved;
    this.freeHandlers--;
    // A batch of transaction markers reaches no handler.
    const fetchEvents = records.length > 0 ? this.host.fetchEvents : undefined;
    fetchEvents?.beforeBatch();
    const failure = await handleBatch(this, owned, records).catch(asError);
    fetchEvents?.afterBatch();
    owned.release();
    if (owned.resolved > from || !failure) owned.failures = 0;
    try {
      // A stop or a rebalance may follow, so the commit must not pass the messages that a seek is to repeat.
      const seek = this.host.seeks.get(owned.name);
      if (this.context.options.autoCommit) await (seek ? this.seek(owned, seek) : this.commits.commit());
    } finally {
      this.freeHandlers++;
    }
    if (failure && !(isRebalance(failure) && this.state !== "consuming")) await this.backOff(owned, failure);
  }

  /** Delays the redelivery after a handler has failed, or throws if there is to be none. The other partitions continue. */
  private async backOff(owned: OwnedPartition, error: Error & { retriable?: boolean }): Promise<void> {
    const { session, options } = this.context;
    const { topic, partition, resolved } = owned;
    const handler = options.eachMessage ? "eachMessage" : "eachBatch";
    session.logger.error(`Error when calling ${handler}`, {
      topic,
      partition,
      offset: String(resolved),
      stack: error.stack,
      error: error.message,
    });
    if (error.retriable === false || PROGRAM_ERRORS.includes(error.name)) {
      throw new KafkaJSNonRetriableError(error, { cause: (error.cause as Error | undefined) ?? error });
    }
    if (owned.failures >= session.retry.retries) throw retriesExceeded(error, session.retry);
    // The handler may have changed the buffers of its messages.
    owned.fetchAgain();
    this.schedule();
    const delayMs = session.retry.delayMs(owned.failures++, Math.random());
    await delay(timerMs(delayMs), undefined, { signal: this.ended.signal }).catch(() => undefined);
  }

  private async seek(owned: OwnedPartition, to: { offset: number }): Promise<void> {
    const { topic, partition, name } = owned;
    const offset =
      to.offset >= 0 ? to.offset : (await findEnds(this.context, this.client.admin, [owned], to.offset)).get(name)!;
    owned.seek(offset);
    if (this.context.options.autoCommit) await this.commits.commit([{ topic, partition, offset }]);
    if (this.host.seeks.get(name) === to) this.host.seeks.delete(name);
  }

  private async recover(owned: OwnedPartition, error: unknown): Promise<void> {
    if (error instanceof LogTruncationError) {
      const { topic, partition, divergingOffset } = error.truncation;
      const offset = Math.min(divergingOffset, owned.resolved);
      this.context.session.logger.error(`Continuing at offset ${offset}, because ${error.message}`, {
        topic,
        partition,
      });
      return this.seek(owned, { offset });
    }
    const code = error instanceof KafkaClientError ? error.code : undefined;
    const isRecreated = code === KafkaError.INCONSISTENT_TOPIC_ID;
    if (!isRecreated && code !== KafkaError.OFFSET_OUT_OF_RANGE) throw error;
    const { topic, partition, name, resolved } = owned;
    const logStartOffset = (await findEnds(this.context, this.client.admin, [owned], EARLIEST)).get(name)!;
    // `fromBeginning` must not skip the records that retention has left.
    const isDeleted = resolved < logStartOffset;
    const offset = isRecreated || isDeleted ? logStartOffset : resetOffsetOf(this.context, owned);
    let cause = `Offset ${resolved} is beyond the end of the log`;
    if (isRecreated) cause = "The topic was recreated";
    else if (isDeleted) cause = `Offsets ${resolved} to ${logStartOffset - 1} were deleted before they were read`;
    this.context.session.logger.error(
      `${cause}; continuing at the partition's ${offset === LATEST ? "end" : "start"}`,
      { topic, partition },
    );
    await this.seek(owned, { offset });
  }
}
