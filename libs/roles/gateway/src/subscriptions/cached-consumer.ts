import { assert, timerMs } from "@moldau/base";
import { newReadResult } from "@moldau/contracts";
import type { FetchContext } from "../fetch-sessions";
import type { PartitionRead } from "../routing/read-routes";
import { BRIEF_MS, ResponseBlocks } from "./cache-memory";
import type { CachedPartition, Isolation, PartitionReader, ReadWaiter } from "./cached-partition";
import { abortedIn, sampledIn } from "./cached-range";
import { ConsumerPositions, type ConsumerTerms } from "./consumer-positions";
import type { Selection, SelectionLimits } from "./partition-ranges";
import { type Gap, SharedRead } from "./shared-read";

/** How long after its deadline a fetch waits for an update or a shared read, before it asks the broker itself. */
const GRACE_MS = 1_000;
/** How many shared reads of a partition a fetch without enough records waits for. */
const READS_MAX = 3;

export interface FetchLimits {
  /** Monotonic. */
  readonly deadlineMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
}

/**
 * How a wait has ended.
 *
 * - `ready`: `read` returns the response.
 * - `lost`: a partition has left the subscription, and may be added again.
 * - `uncached`: only the broker can respond, or no other consumer needs the records.
 */
export type WaitOutcome = "ready" | "lost" | "uncached";

export interface CachedResponse {
  readonly reads: PartitionRead[];
  readonly sizeBytes: number;
  /** The part of `sizeBytes` that another consumer had received before. */
  readonly savedBytes: number;
  /** Whether a second consumer reads any of the partitions with records. */
  readonly isShared: boolean;
}

/** The state of one waiting fetch. */
interface Wait extends FetchLimits {
  readonly end: (outcome: WaitOutcome) => void;
  /** Whether it has had a reason to respond, and has waited only for the broker since. */
  isDue: boolean;
  /** The number of shared reads that have ended, by partition. */
  reads: Map<CachedPartition, number> | undefined;
  /** How far each partition's records have been counted. A fetch with a large minimum waits for many updates. */
  counted: Map<CachedPartition, Pick<Selection, "sizeBytes" | "nextOffset">> | undefined;
}

/** What the cache has for a fetch. */
interface Survey {
  /** The bytes that are available. A partition whose byte limit is reached counts as that limit. */
  sizeBytes: number;
  readonly gaps: Gap[];
  hasUnknownPartition: boolean;
  /** An offset is outside the log, which only the broker can explain. */
  isOutOfRange: boolean;
}

/**
 * A connection whose fetches are served from the gateway's cache of records. A fetch waits for two things. First, the cache
 * must have enough records, and *gaps* in it are filled by reads at the broker that all consumers share. Second, the broker
 * must have *confirmed* the fetch: an update of the subscription must be newer than the request, which an increasing number,
 * the fetch's *mark*, shows.
 */
export class CachedConsumer implements PartitionReader, ReadWaiter {
  readonly positions: ConsumerPositions;
  readonly isolation: Isolation;
  /** Whether it has fetched since the last sweep. */
  isActive = true;
  /** Whether the current fetch has begun a read at the broker. */
  hasMissed = false;
  /** Set when its fetches can no longer be served. */
  #failure: Exclude<WaitOutcome, "ready"> | undefined;
  /** The mark of the current fetch. */
  #mark = Infinity;
  #hasRecords = false;
  #wait: Wait | undefined;
  /** The timer outlives a wait, because nearly all waits end early, and a timer for each would cost more than the wait. */
  #timer: NodeJS.Timeout | undefined;
  /** When `#timer` fires (monotonic). */
  #timerMs = 0;

  constructor(
    readonly terms: ConsumerTerms,
    /** Whether another consumer is likely to need the batches from this offset. */
    private readonly isShared: (partition: CachedPartition, offset: number) => boolean,
  ) {
    this.positions = new ConsumerPositions(terms, this);
    this.isolation = terms.isolationLevel === 1 ? "committed" : "uncommitted";
  }

  get isWaiting(): boolean {
    return this.#wait !== undefined;
  }

  /** Whether one of its partitions has left the subscription. */
  get hasLostPartition(): boolean {
    return this.#failure === "lost";
  }

  /** Takes the positions of a request. Returns false if the cache cannot serve it. */
  seek(session: FetchContext, mark: number): boolean {
    this.#mark = mark;
    this.isActive = true;
    this.hasMissed = false;
    return this.#failure !== "lost" && this.positions.seek(session);
  }

  wait({ deadlineMs, minBytes, maxBytes }: FetchLimits): Promise<WaitOutcome> {
    assert(this.#wait === undefined, "two fetches of a connection wait at once");
    return new Promise((end) => {
      const wait: Wait = {
        deadlineMs,
        minBytes,
        maxBytes,
        end,
        isDue: false,
        reads: undefined,
        counted: undefined,
      };
      this.#wait = wait;
      if (this.#timer === undefined || deadlineMs < this.#timerMs) this.#startTimer(wait);
      this.#continue(wait, "begins");
    });
  }

  /** The changed partitions, after a wait that is `ready`. Undefined if the cache has changed too much since. */
  read(maxBytes: number, lend: (giveBack: () => void) => void): CachedResponse | undefined {
    if (this.#failure !== undefined || !this.#isConfirmed) return undefined;
    const { changed } = this.positions;
    const { memory, clock } = this.terms.subscription.options;
    for (const partition of changed) if (this.#isOutOfRange(partition)) return undefined;
    const nowMs = clock.monotonicMs();
    const blocks = new ResponseBlocks(memory, lend);
    const reads: PartitionRead[] = [];
    let sizeBytes = 0;
    let savedBytes = 0;
    let isShared = false;
    for (const partition of [...changed]) {
      const wanted = this.positions.of(partition);
      const limitBytes = Math.min(wanted.partitionMaxBytes, maxBytes - sizeBytes);
      const selection = this.#select(partition, wanted.fetchOffset, {
        maxBytes: limitBytes,
        atLeastOne: sizeBytes === 0,
        blocks,
      });
      const { slices } = selection;
      const result = newReadResult(partition.subscribed);
      result.highWatermark = partition.highWatermark;
      result.lastStableOffset = partition.lastStableOffset;
      result.logStartOffset = partition.logStartOffset;
      reads.push({ wanted, topicId: result.topicId, nodeId: this.terms.nodeId, result });
      if (slices.length === 0) {
        if (selection.stop === "end") changed.delete(partition);
        continue;
      }
      const savedBefore = savedBytes;
      for (const { range, start, end } of slices) {
        result.records.push(range.block.bytes.subarray(start, end));
        savedBytes += Math.max(0, Math.min(end, range.deliveredEnd) - start);
        range.deliveredEnd = Math.max(range.deliveredEnd, end);
      }
      if (this.isolation === "committed") result.aborted = abortedIn(slices);
      result.sampled = sampledIn(slices, nowMs);
      partition.served.sizeBytes += selection.sizeBytes;
      sizeBytes += selection.sizeBytes;
      if (savedBytes > savedBefore) partition.expectSharing("seen", nowMs);
      isShared ||= partition.readers.size > 1 || this.isShared(partition, wanted.fetchOffset);
      // The other partitions come first in the next response. A consumer that does not advance gets the same records again.
      changed.delete(partition);
      changed.add(partition);
    }
    // The records have been evicted since the wait has counted them.
    if (sizeBytes === 0 && this.#hasRecords) return undefined;
    this.positions.countFetch();
    this.terms.subscription.flush();
    return { reads, sizeBytes, savedBytes, isShared };
  }

  noteChange(partition: CachedPartition): void {
    this.positions.changed.add(partition);
    if (partition.state === "ended") this.#failure = "lost";
  }

  resume(): void {
    if (this.#wait !== undefined) this.#continue(this.#wait, "resumes");
  }

  onReadEnd(partitions: readonly CachedPartition[], failed: ReadonlySet<CachedPartition>): void {
    const wait = this.#wait;
    for (const partition of partitions) {
      // If the fetch has returned other records meanwhile, the next one gets the error.
      if (failed.has(partition) && partition.readers.has(this)) this.#failure ??= "uncached";
      if (wait !== undefined) (wait.reads ??= new Map()).set(partition, (wait.reads.get(partition) ?? 0) + 1);
    }
    this.resume();
  }

  /** The next fetch goes to the broker. */
  retire(): void {
    this.#failure ??= "uncached";
  }

  close(): void {
    this.#failure ??= "uncached";
    this.positions.close();
    clearTimeout(this.#timer);
    this.#endWait(this.#failure);
  }

  get #isConfirmed(): boolean {
    return this.terms.subscription.confirmedMark >= this.#mark;
  }

  #continue(wait: Wait, event: "begins" | "resumes"): void {
    const outcome = this.#failure ?? this.#decide(wait, event);
    if (outcome !== undefined) this.#endWait(outcome);
    this.terms.subscription.flush();
  }

  /**
   * Returns how the wait ends, or undefined if it continues. In that case it has requested what the fetch still needs from
   * the broker.
   */
  #decide(wait: Wait, event: "begins" | "resumes"): WaitOutcome | undefined {
    const { subscription } = this.terms;
    const lateMs = subscription.options.clock.monotonicMs() - wait.deadlineMs;
    if (lateMs >= GRACE_MS) return "uncached";
    if (wait.isDue && !this.#isConfirmed) return void subscription.confirm(this, this.#mark);
    const survey = this.#survey(wait);
    if (survey.hasUnknownPartition) return undefined;
    this.#hasRecords = survey.sizeBytes > 0;
    const isEnough = survey.sizeBytes >= Math.min(wait.minBytes, wait.maxBytes);
    const loading = survey.gaps.length === 0 ? "nothing" : this.#load(wait, survey, { isEnough, isLate: lateMs >= 0 });
    if (loading === "impossible") return "uncached";
    const waitsForNewRecords = !isEnough && loading === "nothing" && !survey.isOutOfRange && lateMs < 0;
    if (waitsForNewRecords) {
      if (event === "begins") subscription.noteWait();
      return undefined;
    }
    if (event === "resumes" && !wait.isDue && lateMs < 0) subscription.announcements.noteWakeUp(this.#isConfirmed);
    wait.isDue = true;
    if (!this.#isConfirmed) return void subscription.confirm(this, this.#mark);
    if (survey.isOutOfRange) return "uncached";
    return loading === "nothing" ? "ready" : undefined;
  }

  #survey(wait: Wait): Survey {
    const survey: Survey = { sizeBytes: 0, gaps: [], hasUnknownPartition: false, isOutOfRange: false };
    for (const partition of this.positions.changed) {
      if (partition.state === "requested") survey.hasUnknownPartition = true;
      else if (this.#isOutOfRange(partition)) survey.isOutOfRange = true;
      else this.#count(partition, wait, survey);
    }
    return survey;
  }

  /** Adds the cached bytes of one partition to the survey, and notes a gap if more should be read from the broker. */
  #count(partition: CachedPartition, wait: Wait, survey: Survey): void {
    const { fetchOffset, partitionMaxBytes: maxBytes } = this.positions.of(partition);
    const before = wait.counted?.get(partition) ?? { sizeBytes: 0, nextOffset: fetchOffset };
    const limits = { maxBytes: maxBytes - before.sizeBytes, atLeastOne: before.sizeBytes === 0 };
    const { stop, nextOffset, sizeBytes: addedBytes } = this.#select(partition, before.nextOffset, limits);
    const sizeBytes = before.sizeBytes + addedBytes;
    if (wait.minBytes > 1) (wait.counted ??= new Map()).set(partition, { sizeBytes, nextOffset });
    survey.sizeBytes += stop === "full" ? Math.max(sizeBytes, maxBytes) : sizeBytes;
    // A response that is half full does not wait for the rest.
    const needsMore = 2 * sizeBytes <= Math.max(0, maxBytes) || sizeBytes < Math.min(wait.minBytes, maxBytes);
    if (stop === "missing" && needsMore) survey.gaps.push({ partition, fetchOffset: nextOffset, maxBytes });
  }

  /** Joins or begins the reads that fill the gaps. A fetch with enough records waits for no download from remote storage. */
  #load(
    wait: Wait,
    { gaps, sizeBytes }: Survey,
    { isEnough, isLate }: { isEnough: boolean; isLate: boolean },
  ): "nothing" | "pending" | "impossible" {
    const { options } = this.terms.subscription;
    if (!options.sharesReads) return "impossible";
    const nowMs = options.clock.monotonicMs();
    if (gaps.some(({ partition }) => partition.lacksMemory(nowMs))) return "impossible";
    const isWorthIt = ({ partition, fetchOffset }: Gap) =>
      partition.reads.has(fetchOffset) || this.isShared(partition, fetchOffset);
    if (sizeBytes === 0 && !gaps.some(isWorthIt)) return "impossible";
    const unread: Gap[] = [];
    let isPending = false;
    for (const gap of gaps) {
      const endedReads = wait.reads?.get(gap.partition) ?? 0;
      if (endedReads > 0 && (isEnough || isLate)) continue;
      if (endedReads >= READS_MAX) return "impossible";
      const read = gap.partition.reads.get(gap.fetchOffset);
      if (read === undefined || (this.isolation === "committed" && !read.isStable)) unread.push(gap);
      else if (!isEnough || !read.mayWait) {
        read.waiters.add(this);
        isPending = true;
      }
    }
    if (unread.length > 0) {
      const roomBytes = Math.min(wait.maxBytes, options.memory.responseBytesMax) - sizeBytes;
      const demand = { isolation: this.isolation, mayWait: !isEnough, roomBytes, partitions: this.positions.size };
      new SharedRead(options, unread, demand).waiters.add(this);
      this.hasMissed = isPending = true;
    }
    return isPending ? "pending" : "nothing";
  }

  #select(
    partition: CachedPartition,
    fetchOffset: number,
    { maxBytes, atLeastOne, blocks }: Pick<SelectionLimits, "maxBytes" | "atLeastOne" | "blocks">,
  ): Selection {
    const { subscription } = this.terms;
    const { isolation } = this;
    const selection = partition.ranges.select({
      fetchOffset,
      endOffset: partition.endOffset(isolation),
      maxBytes,
      atLeastOne,
      blocks,
      isCommitted: isolation === "committed",
      notBeforeMs: subscription.options.sharesReads ? -Infinity : subscription.options.clock.monotonicMs() - BRIEF_MS,
    });
    if (selection.stop === "end") subscription.follow(partition, isolation);
    return selection;
  }

  #isOutOfRange(partition: CachedPartition): boolean {
    const { fetchOffset } = this.positions.of(partition);
    return fetchOffset < partition.logStartOffset || fetchOffset > partition.highWatermark;
  }

  #startTimer({ deadlineMs }: Wait): void {
    clearTimeout(this.#timer);
    const nowMs = this.terms.subscription.options.clock.monotonicMs();
    this.#timerMs = nowMs < deadlineMs ? deadlineMs : deadlineMs + GRACE_MS;
    this.#timer = setTimeout(this.#onTimer, timerMs(Math.ceil(this.#timerMs - nowMs)));
  }

  readonly #onTimer = (): void => {
    this.#timer = undefined;
    // The timer comes first, so that the deadline cannot pass between the two readings of the clock.
    if (this.#wait !== undefined) this.#startTimer(this.#wait);
    this.resume();
  };

  #endWait(outcome: WaitOutcome): void {
    this.#wait?.end(outcome);
    this.#wait = undefined;
  }
}
