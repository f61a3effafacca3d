import { assert, type Clock, type Steps, stepsOfATurn } from "@moldau/base";
import { affectsShards, assignShards, type Decision, rewindsOfElections } from "@moldau/control";
import {
  applyRecords,
  historyIdOf,
  ImageBuilder,
  type MetadataDelta,
  type MetadataImage,
  packEntry,
  writeMetadataRecord,
} from "@moldau/metadata";
import type { MetadataLog } from "./metadata-log";
import { NotLeaderError, ProposalRefusedError, type Quorum, SupersededError } from "../quorum";
import { nextTurn } from "../turns";

/** This controller is not active, or not any more. If the change was already proposed, its outcome is unknown. */
export class NotActiveError extends Error {
  override name = "NotActiveError";
}

/**
 * Whether the caller should retry, with this controller or the next one: this one is not active, or accepts no changes at the
 * moment.
 */
export function isTemporaryFailure(error: unknown): boolean {
  return error instanceof NotActiveError || (error instanceof ProposalRefusedError && !error.isTooLarge);
}

/** A decision that has taken effect. */
export interface Decided<R> {
  readonly reply: R;
  /** Offset of its records; undefined if there are none. */
  readonly offset: number | undefined;
  /** The image that the decision is based on. */
  readonly image: MetadataImage;
}

/** A decision, or the steps of a long one. */
export type Deciding<R> = Decision<R> | Steps<Decision<R>>;

interface Job {
  /** Whether the job may run before `hasBegun` is true, while the cluster is being created or restored. */
  isEarly: boolean;
  decide(image: MetadataImage): Deciding<unknown>;
  resolve(decided: Decided<unknown>): void;
  reject(error: Error): void;
}

export interface ControllerQueueOptions {
  quorum: Pick<Quorum, "isActive" | "propose">;
  metadata: Pick<MetadataLog, "image" | "prepare">;
  clock: Clock;
  /** Until this returns true, `decide` rejects as if the controller were not active. */
  hasBegun?(image: MetadataImage): boolean;
}

/**
 * All changes of the metadata go through this queue. Decisions are made one after another. Each is based on the image that includes all
 * earlier proposals, even if these are not committed yet: so the quorum can write many of them with one sync. A reply is sent when the
 * records are committed, and a reply without records when everything that it is based on is committed.
 *
 * - idle -> in flight: a decision with records is proposed, and the image is ahead of the committed one.
 * - in flight -> idle: all proposals are committed.
 * - in flight -> held: a node registers. Its epoch is the offset of this entry, which is known only after the commit, so no other decision
 *   is made before. A predicted offset could be wrong, and the wrong epoch would stay in the log.
 * - in flight -> held: the log gets its history id, a random id that tells it from an unrelated log with the same cluster id. Any later
 *   entry then proves that the id is committed.
 * - any -> idle: the leadership has changed. All waiting callers get NotActiveError, and the image is the committed one again.
 *
 * Deciding ahead is safe because the quorum commits the proposals of one term in their order: if one is lost, so are
 * all that were based on it. A proposal that the quorum rejects is withdrawn before the next decision.
 */
export class ControllerQueue {
  private waiting: Job[] = [];
  private running = false;
  /** Number of proposals that are not committed yet. */
  private inFlight = 0;
  /** No decision is made until all proposals are committed; see the states above. */
  private held = false;
  /** The image with all proposals; undefined if all of them are committed. */
  private ahead: MetadataImage | undefined;
  /** The commit of the latest proposal; undefined if all are committed. */
  private last: Promise<unknown> | undefined;
  /** Incremented by `revert`, so that late results from before it are ignored. */
  private generation = 0;
  /** Time from a proposal to its commit, as a moving average of about sixteen; 0 before the first. Unit: ms. */
  commitLatencyMs = 0;
  /** The sum of the earlier periods with proposals in flight, and the start of the current one. */
  private committedMs = 0;
  private inFlightSinceMs = 0;

  constructor(private readonly options: ControllerQueueOptions) {}

  /** For how long, in all, proposals have been in flight. A caller has waited for the quorum while this has grown. */
  get committingMs(): number {
    return this.committedMs + (this.inFlight > 0 ? this.options.clock.monotonicMs() - this.inFlightSinceMs : 0);
  }

  /**
   * Makes a decision after all earlier ones. Other work of the process can run between the steps of a long decision, but no other
   * decision. Rejects with NotActiveError, with the error that `decide` throws, or with ProposalRefusedError if the records are too large
   * for an entry. In the last two cases, nothing was written.
   */
  decide<R>(decide: (image: MetadataImage) => Deciding<R>): Promise<Decided<R>> {
    return this.enqueue(decide, false);
  }

  /** Works like `decide`, for the first records of a new or restored cluster. */
  decideEarly<R>(decide: (image: MetadataImage) => Deciding<R>): Promise<Decided<R>> {
    return this.enqueue(decide, true);
  }

  private enqueue<R>(decide: (image: MetadataImage) => Deciding<R>, isEarly: boolean): Promise<Decided<R>> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ isEarly, decide, resolve: resolve as Job["resolve"], reject });
      this.wake();
    });
  }

  /** Call this after each change of the leadership. Drops all uncommitted changes, and rejects all waiting decisions. */
  revert(): void {
    this.generation++;
    this.committedMs = this.committingMs;
    this.inFlight = 0;
    this.held = false;
    this.ahead = undefined;
    this.last = undefined;
    const waiting = this.waiting;
    this.waiting = [];
    for (const job of waiting) job.reject(new NotActiveError("leadership changed"));
  }

  private wake(): void {
    if (this.running) return;
    this.running = true;
    void this.run();
  }

  private async run(): Promise<void> {
    // The caller may be a listener of the quorum, which would not process a proposal before the listener returns.
    await Promise.resolve();
    while (!this.held) {
      const job = this.waiting.shift();
      if (job === undefined) break;
      const long = this.take(job);
      if (long !== undefined) await long;
      // If the quorum rejects the proposal, that is known now, before the next decision is based on it.
      await Promise.resolve();
    }
    this.running = false;
  }

  /** Makes and proposes one decision. Returns a promise only if the decision needs more than one event-loop iteration. */
  private take(job: Job): Promise<void> | undefined {
    const { quorum, metadata } = this.options;
    if (!quorum.isActive) return void job.reject(new NotActiveError("another controller is active"));
    const image = this.ahead ?? metadata.image;
    if (!job.isEarly && this.options.hasBegun?.(image) === false) {
      return void job.reject(new NotActiveError("the cluster has not begun yet"));
    }
    const steps = changeOf(image, job, this.options.clock);
    try {
      const done = stepsOfATurn(steps);
      if (done === undefined) return this.takeLong(job, image, steps);
      this.propose(job, image, done.value);
    } catch (error) {
      job.reject(error as Error);
    }
    return undefined;
  }

  private async takeLong(job: Job, image: MetadataImage, steps: Steps<Change>): Promise<void> {
    const { generation } = this;
    try {
      for (;;) {
        await nextTurn();
        if (this.generation !== generation) return job.reject(new NotActiveError("leadership changed"));
        const done = stepsOfATurn(steps);
        if (done !== undefined) return this.propose(job, image, done.value);
      }
    } catch (error) {
      job.reject(error as Error);
    }
  }

  private propose(job: Job, image: MetadataImage, change: Change): void {
    const { quorum, metadata, clock } = this.options;
    const { reply } = change;
    if (change.payload === undefined) return this.replyWithoutRecords(job, { reply, offset: undefined, image });
    const { payload, delta, registers } = change;
    const { generation, ahead: formerImage, last: formerLast } = this;
    assert(!this.held, "a decision is proposed while the queue is held");
    const proposedMs = clock.monotonicMs();
    if (!registers) metadata.prepare(payload, delta);
    const proposed = quorum.propose(payload);
    this.ahead = delta.after;
    this.last = proposed;
    if (this.inFlight++ === 0) this.inFlightSinceMs = proposedMs;
    this.held = registers || historyIdOf(image) !== historyIdOf(delta.after);
    proposed.then(
      ({ index: offset }) => {
        this.leaveFlight(generation);
        const tookMs = clock.monotonicMs() - proposedMs;
        this.commitLatencyMs += (tookMs - this.commitLatencyMs) / (this.commitLatencyMs === 0 ? 1 : 16);
        job.resolve({ reply, offset, image });
      },
      (error: Error) => {
        if (error instanceof ProposalRefusedError && this.generation === generation) {
          // Nothing was written, and no other decision is based on it.
          this.ahead = formerImage;
          this.last = formerLast;
          this.held = false;
          // Earlier proposals may have been committed since this one was made, so their former number is of no use.
          this.leaveFlight(generation);
          this.wake();
        } else if (this.generation === generation) this.revert();
        job.reject(notActive(error));
      },
    );
  }

  private replyWithoutRecords(job: Job, decided: Decided<unknown>): void {
    if (this.last === undefined) return job.resolve(decided);
    this.last.then(
      () => job.resolve(decided),
      (error: Error) => job.reject(notActive(error)),
    );
  }

  /** Counts the end of a proposal, which is committed or was rejected. */
  private leaveFlight(generation: number): void {
    if (this.generation !== generation) return;
    assert(this.inFlight > 0, "more proposals have ended than were made");
    if (this.inFlight === 1) this.committedMs = this.committingMs;
    this.inFlight--;
    if (this.inFlight > 0) return;
    this.ahead = undefined;
    this.last = undefined;
    if (!this.held) return;
    this.held = false;
    this.wake();
  }
}

/** The result of a decision. */
type Change = { readonly reply: unknown } & (
  | { readonly payload: undefined }
  | {
      readonly payload: Uint8Array;
      readonly delta: MetadataDelta;
      /** Whether it registers a node, whose epoch is the offset of this entry. */
      readonly registers: boolean;
    }
);

/**
 * Runs a decision, and encodes its records as one log entry. The same entry also gets the records that follow from them:
 * notes of unclean elections (*rewinds*), and new owners for the coordinators' shards if nodes or their topics have changed.
 */
function* changeOf(image: MetadataImage, job: Pick<Job, "decide">, clock: Clock): Steps<Change> {
  const deciding = job.decide(image);
  const { records, reply } = "records" in deciding ? deciding : yield* deciding;
  if (records.length === 0) return { reply, payload: undefined };
  // The offset is not known yet. Decisions do not use it.
  const position = { offset: image.offset + 1, epoch: image.epoch };
  const builder = new ImageBuilder(image, position);
  const written: Uint8Array[] = [];
  let registers = false;
  for (const each of records) {
    builder.apply(each);
    written.push(writeMetadataRecord(each));
    registers ||= each.name === "RegisterBrokerRecord";
    yield;
  }
  let { delta } = builder.finish();
  const rewinds = rewindsOfElections(delta, () => clock.nowMs());
  if (rewinds.length > 0) {
    for (const each of rewinds) written.push(writeMetadataRecord(each));
    const further = applyRecords(delta.after, rewinds, position).delta;
    delta = { ...delta, after: further.after, configs: [...delta.configs, ...further.configs] };
  }
  const shards = affectsShards(delta) ? assignShards(delta.after) : [];
  if (shards.length > 0) {
    for (const each of shards) written.push(writeMetadataRecord(each));
    const further = applyRecords(delta.after, shards, position).delta;
    // Decisions do not contain shard owners themselves, so `further` has all changes of shard owners.
    delta = { ...delta, after: further.after, shards: further.shards };
  }
  return { reply, payload: packEntry(written), delta, registers };
}

function notActive(error: Error): Error {
  if (error instanceof NotLeaderError || error instanceof SupersededError) return new NotActiveError(error.message);
  return error;
}
