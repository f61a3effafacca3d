import { assert } from "@moldau/base";
import { newReadResult } from "@moldau/contracts";
import type { PartitionRead } from "../partition-read";
import type { BrokerSubscription } from "./broker-subscription";
import type { CacheContext, CachedResponse, CacheFetch, CacheOutcome, Isolation, Route, Timed } from "./cache-context";
import type { CachedPartition, PartitionReader } from "./cached-partition";
import { abortedIn, sampledIn } from "./cached-range";
import { ConsumerPositions } from "./consumer-positions";
import { SWEEP_MS } from "./limits";
import { type Gap, type ReadWaiter, SharedRead } from "./shared-read";
import { type Progress, type Survey, surveyOf } from "./survey";

/** The state of one waiting fetch. */
interface Wait extends Progress {
  readonly fetch: CacheFetch;
  /** See `FetchMarks`. */
  readonly mark: number;
  /** Whether it has had a reason to respond, and has waited only for the broker since. */
  isDue: boolean;
  /** The latest read that it has begun. */
  ownRead: SharedRead | undefined;
  readUpTo: Map<CachedPartition, number> | undefined;
}

/** The cache's knowledge of the other consumers. */
export interface Admission {
  /** Whether another consumer is likely to need the batches from this offset. */
  isShared(partition: CachedPartition, offset: number): boolean;
  onEnd(outcome: CacheOutcome): void;
}

/**
 * A connection whose fetches are served from the cache. A fetch waits for two things. First, `responseNeeds` must be met, and *gaps*
 * in the cache are filled by reads at the broker that all consumers share. Second, the broker must have *confirmed* the fetch: an
 * update of the subscription must be newer than the request.
 */
export class CachedConsumer implements PartitionReader, ReadWaiter, Timed {
  readonly positions: ConsumerPositions;
  /** Whether it has fetched since the last sweep. */
  isActive = true;
  /** Set when its fetches can no longer be served. */
  #failure: Exclude<CacheOutcome, CachedResponse> | undefined;
  #wait: Wait | undefined;
  /** The timer outlives a wait, because nearly all waits end early, and a timer for each would cost more than the wait. */
  #timerMs = Infinity;

  constructor(
    private readonly context: CacheContext,
    readonly subscription: BrokerSubscription,
    readonly route: Route,
    private readonly admission: Admission,
  ) {
    this.positions = new ConsumerPositions(subscription, route, this);
  }

  get isolation(): Isolation {
    return this.route.isolation;
  }

  get isWaiting(): boolean {
    return this.#wait !== undefined;
  }

  /** Whether one of its partitions has left the subscription. */
  get isOutdated(): boolean {
    return this.#failure === "outdated";
  }

  /** Begins a fetch whose positions it has taken. An `end` effect follows. */
  begin(fetch: CacheFetch): void {
    assert(this.#wait === undefined, "two fetches of a connection wait at once");
    const counted = fetch.minBytes > 1 ? new Map<CachedPartition, never>() : undefined;
    const mark = this.context.marks.next();
    this.#wait = { fetch, mark, isDue: false, ownRead: undefined, counted, readUpTo: undefined };
    this.isActive = true;
    this.#continue(this.#wait, "begins");
  }

  noteChange(partition: CachedPartition): void {
    this.positions.changed.add(partition);
    if (partition.state === "ended") this.#failure = "outdated";
  }

  resume(): void {
    if (this.#wait !== undefined) this.#continue(this.#wait, "resumes");
  }

  /** Call for each sweep. A fetch whose update or shared read is overdue asks the broker itself. */
  sweep(): void {
    this.isActive = this.isWaiting;
    if (this.context.time.nowMs - (this.#wait?.fetch.deadlineMs ?? Infinity) >= SWEEP_MS) this.#end("uncached");
  }

  onTimer(): void {
    this.#timerMs = Infinity;
    this.resume();
  }

  onReadEnd(read: SharedRead, failed: ReadonlySet<CachedPartition>): void {
    const wait = this.#wait;
    for (const [partition, { endOffset }] of read.partitions) {
      // If the fetch has returned other records meanwhile, the next one gets the error.
      if (failed.has(partition) && partition.readers.has(this)) this.#failure ??= "uncached";
      if (wait !== undefined) (wait.readUpTo ??= new Map()).set(partition, endOffset);
    }
    // The broker has had no usable batch, for example during a slow download. Another shared read would fare no better.
    if (wait?.ownRead === read && this.#survey(wait, wait)?.sizeBytes === 0) this.#failure ??= "uncached";
    this.resume();
  }

  /** The next fetch goes to the broker. */
  retire(): void {
    this.#failure ??= "uncached";
  }

  close(): void {
    this.#failure ??= "uncached";
    if (this.#wait !== undefined) this.#end(this.#failure);
    this.positions.close();
    if (this.#timerMs < Infinity) this.#setTimer(Infinity);
  }

  #continue(wait: Wait, event: "begins" | "resumes"): void {
    const { deadlineMs } = wait.fetch;
    const outcome = this.#failure ?? this.#decide(wait, event);
    if (outcome !== undefined) this.#end(outcome);
    else if (this.context.time.nowMs < deadlineMs && deadlineMs < this.#timerMs) this.#setTimer(deadlineMs);
    this.subscription.flush();
  }

  /** Returns undefined if the wait continues. In that case it has requested what the fetch still needs from the broker. */
  #decide(wait: Wait, event: "begins" | "resumes"): CacheOutcome | undefined {
    const { subscription } = this;
    const isLate = this.context.time.nowMs >= wait.fetch.deadlineMs;
    const isConfirmed = subscription.confirmedMark >= wait.mark;
    if (wait.isDue && !isConfirmed) return void subscription.confirm(this, wait.mark);
    const survey = this.#survey(wait, wait);
    if (survey === undefined) return undefined;
    const mayRespond = survey.isEnough || (isLate && survey.sizeBytes > 0);
    const hasRead = wait.readUpTo !== undefined && mayRespond;
    const loading = survey.gaps.length === 0 || hasRead ? "nothing" : this.#load(wait, survey);
    if (loading === "impossible") return "uncached";
    if (!survey.isEnough && loading === "nothing" && !survey.isOutOfRange && !isLate) {
      if (event === "begins") subscription.noteWait();
      return undefined;
    }
    if (event === "resumes" && !wait.isDue && !isLate) subscription.announcements.noteWakeUp(isConfirmed);
    wait.isDue = true;
    if (!isConfirmed) return void subscription.confirm(this, wait.mark);
    if (survey.isOutOfRange) return "uncached";
    if (loading === "pending") return undefined;
    if (!this.route.isCurrent()) return "outdated";
    const whole = wait.counted === undefined ? survey : this.#survey(wait, { readUpTo: wait.readUpTo })!;
    const hasLostBatches = whole.sizeBytes < survey.sizeBytes && !whole.isEnough;
    return hasLostBatches ? "uncached" : this.#respond(wait, whole);
  }

  #survey({ fetch }: Wait, progress: Progress): Survey | undefined {
    const { positions, isolation } = this;
    const survey = surveyOf(fetch, { positions, isolation, shareBytes: this.context.responses.share() }, progress);
    for (const [partition, { stop }] of survey?.selections ?? [])
      if (stop === "end") this.subscription.follow(partition, isolation);
    return survey;
  }

  /** Joins or begins the reads that fill the gaps. A fetch with enough records waits for no download from remote storage. */
  #load(wait: Wait, { gaps, sizeBytes, isEnough }: Survey): "nothing" | "pending" | "impossible" {
    if (this.route.isLocal || gaps.some(({ partition }) => partition.lacksMemory)) return "impossible";
    const isWorthIt = ({ partition, fetchOffset }: Gap) =>
      SharedRead.at(partition, fetchOffset) !== undefined || this.admission.isShared(partition, fetchOffset);
    if (sizeBytes === 0 && !gaps.some(isWorthIt)) return "impossible";
    const unread: Gap[] = [];
    let isPending = false;
    for (const gap of gaps) {
      const read = SharedRead.at(gap.partition, gap.fetchOffset);
      if (read === undefined || !(read.waiters.has(this) || read.covers(gap, this.route))) unread.push(gap);
      else if (!isEnough || !read.mayWait) {
        read.waiters.add(this);
        isPending = true;
      }
    }
    if (unread.length === 0) return isPending ? "pending" : "nothing";
    wait.ownRead = new SharedRead(this.context, this.route, unread, !isEnough);
    wait.ownRead.waiters.add(this);
    return "pending";
  }

  #respond({ ownRead }: Wait, { selections, sizeBytes }: Survey): CachedResponse {
    const { memory, responses, time } = this.context;
    const { positions } = this;
    const lent = memory.lend();
    const reads: PartitionRead[] = [];
    let savedBytes = 0;
    for (const [partition, selection] of selections) {
      const { slices } = selection;
      const result = newReadResult(partition.subscribed);
      result.highWatermark = partition.highWatermark;
      result.lastStableOffset = partition.lastStableOffset;
      result.logStartOffset = partition.logStartOffset;
      reads.push({ wanted: positions.of(partition), topicId: result.topicId, nodeId: this.route.nodeId, result });
      if (slices.length === 0) {
        if (selection.stop === "end") positions.changed.delete(partition);
        continue;
      }
      const savedBefore = savedBytes;
      for (const { range, start, end } of slices) {
        result.records.push(lent.bytesOf(range.block, start, end));
        savedBytes += Math.max(0, Math.min(end, range.deliveredEnd) - start);
        range.deliveredEnd = Math.max(range.deliveredEnd, end);
      }
      if (this.isolation === "committed") result.aborted = abortedIn(slices);
      result.sampled = sampledIn(slices, time.nowMs);
      partition.served.sizeBytes += selection.sizeBytes;
      if (savedBytes > savedBefore) partition.expectSharing("seen");
      // The other partitions come first in the next response. A consumer that does not advance gets the same records again.
      positions.changed.delete(partition);
      positions.changed.add(partition);
    }
    positions.countFetch();
    const releaseShare = responses.hold(sizeBytes);
    const release = () => {
      releaseShare();
      lent.giveBack();
    };
    return { reads, sizeBytes, savedBytes, hasMissed: ownRead !== undefined, release };
  }

  #setTimer(atMs: number): void {
    this.#timerMs = atMs;
    this.context.effects.push({ kind: "timer", owner: this, atMs });
  }

  #end(outcome: CacheOutcome): void {
    this.context.effects.push({ kind: "end", fetch: this.#wait!.fetch, outcome });
    this.#wait = undefined;
    this.admission.onEnd(outcome);
  }
}
