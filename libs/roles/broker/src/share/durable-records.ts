import { assert, KafkaError, kafkaErrorName } from "@moldau/base";
import type { SharePartitionId } from "@moldau/metadata";
import type { Now, Rejection, SharePartition, StateWrite } from "@moldau/share-partition";
import { isCoordinatorUnavailable, type Outcome, type StateUpdate } from "./persister";
import type { ShareHost } from "./share-host";

const RETRY_MS = 100;
/** Acknowledgements fail when the share coordinator has been unavailable for this long. The write itself is still retried. */
const PATIENCE_MS = 10_000;
/** The share coordinator stores a request as one record, so a larger write is sent in parts. */
const PART_BYTES = 400_000;
/** The estimated size of one range of offsets in a write, without its texts. */
const RANGE_BYTES = 44;

/**
 * A former leader that has not heard of its successor must not deliver a record whose accept the successor has confirmed. So a leader
 * serves only fetches that arrive within this time of the start of a successful write, and a new leader confirms no acknowledgement for
 * this time after it has fenced its predecessor. Under load, the writes of acknowledgements renew the lease at no cost.
 */
const LEASE_MS = 250;

const notDurable: Rejection = {
  error: KafkaError.COORDINATOR_NOT_AVAILABLE,
  message: "The share coordinator is not available. The acknowledged records may be delivered again.",
};

export function nowOf({ core: { clock } }: ShareHost): Now {
  return { monotonicMs: clock.monotonicMs(), wallMs: clock.nowMs() };
}

export function sleep({ core }: ShareHost, delayMs: number): Promise<void> {
  return new Promise((resolve) => core.timers.after(delayMs, resolve));
}

/** Maps an error of the share coordinator to the one that the client gets. Source: SharePartition.fetchPersisterError. */
export function rejectionOf({ errorCode, errorMessage }: Outcome): Rejection {
  const message = errorMessage ?? "";
  switch (errorCode) {
    case KafkaError.FENCED_LEADER_EPOCH:
    case KafkaError.FENCED_STATE_EPOCH:
      return { error: KafkaError.NOT_LEADER_OR_FOLLOWER, message };
    case KafkaError.UNKNOWN_TOPIC_OR_PARTITION:
      return { error: KafkaError.UNKNOWN_TOPIC_OR_PARTITION, message };
    default:
      return { error: KafkaError.UNKNOWN_SERVER_ERROR, message };
  }
}

export interface DurableRecordsOptions {
  readonly key: SharePartitionId;
  readonly leaderEpoch: number;
  readonly stateEpoch: number;
  readonly records: SharePartition;
  onWritten(): void;
  /** The share coordinator rejects this leader's state for good. */
  onFenced(rejection: Rejection): void;
}

/**
 * The records of a share-partition in one state epoch, and the writes that make their changes durable. One write is in progress at a
 * time, and the next one has all changes that were made meanwhile.
 *
 * - durable → writing: the records have changed, or the lease needs a renewal.
 * - writing → writing: the coordinator is unavailable, so the same write is repeated; or there are further parts or
 *   changes.
 * - writing → durable: the coordinator has committed everything.
 * - any → closed: the owner closes it, for example because the coordinator has rejected a write. Waiting callers get
 *   the rejection.
 *
 * An acknowledgement is confirmed only when its write is committed, so the next leader does not deliver that record
 * again. A lost write can only cause another delivery. The coordinator rejects the writes of an earlier leader or state
 * epoch, and `LEASE_MS` explains why a former leader stops delivering in time.
 */
export class DurableRecords {
  readonly records: SharePartition;
  readonly stateEpoch: number;
  #waits: { writeNumber: number; resolve: (rejection: Rejection | undefined) => void }[] = [];
  #isWriting = false;
  #isClosed = false;
  #failingSinceMs: number | undefined;
  #leaseEndMs = -Infinity;
  /** No acknowledgement is confirmed before this time (monotonic); see `LEASE_MS`. */
  readonly #confirmsFromMs: number;
  /** The write that is not confirmed yet. */
  #write: StateWrite | undefined;
  /** The indexes of the write's batches that the next or current request has. */
  #part = { from: 0, to: 0 };

  constructor(
    private readonly host: ShareHost,
    private readonly options: DurableRecordsOptions,
  ) {
    this.records = options.records;
    this.stateEpoch = options.stateEpoch;
    this.#confirmsFromMs = options.leaderEpoch === 0 ? -Infinity : host.core.clock.monotonicMs() + LEASE_MS;
  }

  get isDurable(): boolean {
    return this.records.confirmedWrite >= this.records.latestWrite;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether a fetch that arrived at this monotonic time may get records. If not, `onWritten` follows when it may be worth asking again. */
  hasLease(arrivedMs: number): boolean {
    if (arrivedMs < this.#leaseEndMs) return true;
    if (this.isDurable) this.records.requestWrite();
    return false;
  }

  /** Resolves when the present state is durable, or with the reason why that is unknown. */
  whenDurable(): Promise<Rejection | undefined> | undefined {
    const earlyMs = this.#confirmsFromMs - this.host.core.clock.monotonicMs();
    if (earlyMs <= 0) return this.#whenWritten();
    return Promise.all([this.#whenWritten(), sleep(this.host, earlyMs)]).then(([rejection]) => rejection);
  }

  #whenWritten(): Promise<Rejection | undefined> | undefined {
    if (this.isDurable) return undefined;
    return new Promise((resolve) => this.#waits.push({ writeNumber: this.records.latestWrite, resolve }));
  }

  /** Call it after each change of `records`. */
  writeChanges(): void {
    if (!this.#isWriting && !this.isDurable) void this.#writeAll();
  }

  close(rejection: Rejection): void {
    this.#isClosed = true;
    this.#resolveWaits(Infinity, rejection);
  }

  async #writeAll(): Promise<void> {
    const { host, options } = this;
    this.#isWriting = true;
    while (!this.isDurable && !this.#isClosed) {
      const startedMs = host.core.clock.monotonicMs();
      const outcome = await host.persister.writes.call(options.key, this.#nextRequest);
      if (this.#isClosed) return;
      if (outcome.errorCode === KafkaError.NONE) this.#onWritten(startedMs);
      else if (isCoordinatorUnavailable(outcome.errorCode)) await this.#onUnavailable(startedMs);
      else return this.#onRejected(outcome);
    }
    this.#isWriting = false;
  }

  /**
   * Builds the next request when it is about to be sent: the next part of the write in progress, or the first part of a new
   * write.
   */
  readonly #nextRequest = (): StateUpdate | undefined => {
    if (this.#isClosed) return undefined;
    const { key, leaderEpoch, stateEpoch } = this.options;
    const { startOffset, deliveryCompleteCount, batches } = (this.#write ??= this.records.takeWrite(nowOf(this.host))!);
    const { partition } = key;
    const part = this.#part;
    part.to = part.from;
    for (let bytes = 0; part.to < batches.length && bytes < PART_BYTES; part.to++) {
      const { failure = "", member = "" } = batches[part.to]!;
      // The size is an estimate, with three bytes for each character.
      bytes += RANGE_BYTES + 3 * (failure.length + member.length);
    }
    const stateBatches = batches.slice(part.from, part.to);
    return { partition, leaderEpoch, stateEpoch, startOffset, deliveryCompleteCount, stateBatches };
  };

  #onWritten(startedMs: number): void {
    this.#leaseEndMs = startedMs + LEASE_MS;
    this.#part.from = this.#part.to;
    if (this.#part.from < this.#write!.batches.length) return;
    this.#part.from = 0;
    assert(this.#write!.number === this.records.confirmedWrite + 1, "the writes of a share-partition have a gap");
    this.records.onWritten(this.#write!);
    this.#write = undefined;
    this.#failingSinceMs = undefined;
    this.#resolveWaits(this.records.confirmedWrite, undefined);
    this.options.onWritten();
  }

  #onRejected(outcome: Outcome): void {
    const rejection = rejectionOf(outcome);
    if (rejection.error === KafkaError.UNKNOWN_SERVER_ERROR) {
      this.host.log.warn(
        { error: kafkaErrorName(outcome.errorCode), reason: rejection.message, ...this.options.key },
        "the share coordinator rejected a write; unfinished records will be delivered again",
      );
    }
    this.options.onFenced(rejection);
  }

  #onUnavailable(startedMs: number): Promise<void> {
    const { host } = this;
    this.#failingSinceMs ??= startedMs;
    if (host.core.clock.monotonicMs() - this.#failingSinceMs >= PATIENCE_MS) {
      host.log.warn(
        this.options.key,
        "the share coordinator is not available; the share-partition delivers no records",
      );
      this.#resolveWaits(Infinity, notDurable);
    }
    return sleep(host, RETRY_MS);
  }

  #resolveWaits(upToNumber: number, rejection: Rejection | undefined): void {
    assert(
      rejection !== undefined || upToNumber <= this.records.confirmedWrite,
      "an acknowledgement is confirmed before its write",
    );
    const waits = this.#waits;
    this.#waits = waits.filter(({ writeNumber }) => writeNumber > upToNumber);
    for (const { writeNumber, resolve } of waits) if (writeNumber <= upToNumber) resolve(rejection);
  }
}
