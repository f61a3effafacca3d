// Advances topologies together from one cut of their input to the next. A cut is one end offset for each topic, at which the
// topics are consistent with each other, such as after a database commit.
//
// A follower is the only task of such a topology:
//   at rest → reading      a newer cut has the ends of all its inputs
//   reading → reached      it has processed its input up to these ends, and has released its results
//   reached → at rest      the runtime has committed; the end of its output joins the cut, which lets its readers take that cut
//
// The next cut is taken when all followers are at rest, so they pass through the same cuts. One that is slow is left behind, and skips cuts.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import type { CutSource } from "../api/options";

interface Cut {
  readonly number: number;
  readonly takenMs: number;
  /** The exclusive end of each topic's only partition. */
  readonly ends: Map<string, number>;
}

export interface Follower {
  readonly applicationId: string;
  readonly inputs: readonly string[];
  readonly output: string;
  isPaused(): boolean;
  /** Whether it has committed only a part of the results of a cut. */
  readonly hasPartialOutput?: boolean;
  /** Whether the topic has records after the end up to which the task may read. */
  hasMore(topic: string): boolean;
  /** Returns whether the task has work to do, after which it calls `onCommitted`. */
  readUpTo(ends: ReadonlyMap<string, number>): boolean;
}

interface Progress {
  /** The follower takes only cuts with a higher number, because earlier ones may be older than its committed offsets. */
  readonly joinedAfter: number;
  /** The cut that the follower is reading up to. It equals `published` while the follower is at rest. */
  target: Cut | undefined;
  /** The last cut whose results the follower has committed. */
  published: Cut | undefined;
  outputEnd: number;
}

interface LockstepServices {
  readonly source: CutSource;
  /** The shortest time between two cuts, each of which costs a commit. */
  readonly gapMs: number;
  readonly signal: AbortSignal;
  wake(): void;
  warn(message: string): void;
}

/** How long the next cut waits for a follower. */
const FOLLOWER_WAIT_MS = 500;
/** The backoff while new records exist, but the source has no cut that includes them yet. */
const BACKOFF = { firstMs: 2, maxMs: 50 };
/** While a follower has not reached its cut, the ends are requested at least this often. */
const RECHECK_MS = 5000;
const RETRY_MS = 1000;

export class Lockstep {
  private readonly followers = new Map<Follower, Progress>();
  private readonly listeners = new Set<() => void>();
  private current: Cut = { number: 0, takenMs: -Infinity, ends: new Map() };
  private isTaking = false;
  private requestedMs = -Infinity;
  private attemptsWithoutNewCut = 0;

  constructor(private readonly services: LockstepServices) {}

  join(follower: Follower, outputEnd: number): void {
    const joinedAfter = this.current.number + Number(this.isTaking);
    this.followers.set(follower, { joinedAfter, target: undefined, published: undefined, outputEnd });
  }

  leave(follower: Follower): void {
    this.followers.delete(follower);
  }

  /** Notes that the follower has committed all results of its cut. */
  onCommitted(follower: Follower, outputEnd: number): void {
    const progress = this.followers.get(follower)!;
    progress.outputEnd = outputEnd;
    this.publish(follower, progress);
  }

  /** Gives the followers their cuts, and requests the next one when that is due. */
  step(nowMs: number): void {
    while (this.assignCuts());
    if (this.isTaking || this.followers.size === 0) return;
    const { current } = this;
    const running = [...this.followers].filter(([follower]) => !follower.isPaused());
    const isAwaited = ({ target, published }: Progress) =>
      target === current && published !== undefined && published !== current;
    if (nowMs < current.takenMs + FOLLOWER_WAIT_MS && running.some(([, progress]) => isAwaited(progress))) return;
    const changed = new Set<string>();
    let isDue = false;
    for (const [follower, { joinedAfter, target, published, outputEnd }] of running) {
      const isNew = joinedAfter >= current.number;
      const isOverdue = target !== published && nowMs > this.requestedMs + RECHECK_MS;
      // A step that follows the clock has results without new input.
      isDue ||= isNew || (published === current && outputEnd > current.ends.get(follower.output)!);
      for (const topic of follower.inputs) {
        const mayHaveNewEnd = isNew || isOverdue || !current.ends.has(topic) || follower.hasMore(topic);
        // A derived topic is the output of another follower, which adds its end to the cut itself.
        if (mayHaveNewEnd && !this.services.source.isDerived(topic)) changed.add(topic);
      }
    }
    if (isDue || changed.size > 0) void this.takeCut([...changed], isDue);
  }

  /**
   * Calls `read` as soon as the committed state of all these topologies is that of one cut, or with false after `waitMs`. Nothing
   * changes while `read` runs.
   */
  whenAligned<T>(applicationIds: readonly string[], waitMs: number, read: (isAligned: boolean) => T): Promise<T> {
    const findCuts = () =>
      applicationIds.map(
        (id) => [...this.followers].find(([{ applicationId }]) => applicationId === id)?.[1].published,
      );
    return new Promise((resolve) => {
      const finish = (isAligned: boolean): void => {
        clearTimeout(timer);
        this.listeners.delete(check);
        resolve(new Promise((settle) => settle(read(isAligned))));
      };
      const check = (): void => {
        const [first, ...others] = findCuts();
        if (first !== undefined && others.every((cut) => cut === first)) finish(true);
      };
      const timer = setTimeout(() => finish(false), timerMs(waitMs));
      this.listeners.add(check);
      check();
    });
  }

  /**
   * Returns the exclusive end of a topology's output at its last cut. Undefined before the first cut, and while a cut is partly
   * committed.
   */
  committedEndOf(id: string): number | undefined {
    const [follower, progress] = [...this.followers].find(([{ applicationId }]) => applicationId === id) ?? [];
    return progress?.published && !follower!.hasPartialOutput ? progress.outputEnd : undefined;
  }

  /** Returns whether a follower has passed a cut without any work, so that its readers can take that cut now. */
  private assignCuts(): boolean {
    let hasPublished = false;
    for (const [follower, progress] of this.followers) {
      const isFree = progress.target === progress.published || this.isUnreachable(progress.target!, follower);
      if (!isFree || progress.published === this.current || follower.isPaused()) continue;
      const cut = this.newestCutFor(follower, progress.published?.number ?? progress.joinedAfter);
      if (cut === undefined || cut === progress.target) continue;
      progress.target = cut;
      if (follower.readUpTo(cut.ends)) continue;
      this.publish(follower, progress);
      hasPublished = true;
    }
    return hasPublished;
  }

  /** Whether an input now ends before the target. The end of a topic moves back if a failover has lost its last records. */
  private isUnreachable(target: Cut, { inputs }: Follower): boolean {
    return inputs.some((topic) => this.current.ends.get(topic)! < target.ends.get(topic)!);
  }

  /**
   * Returns the newest cut that has the ends of all inputs of a follower. The writer of an input may have been left behind
   * at an earlier cut.
   */
  private newestCutFor({ inputs }: Follower, after: number): Cut | undefined {
    const ofWriters = [...this.followers].flatMap(([{ output }, { published }]) =>
      published && inputs.includes(output) ? [published] : [],
    );
    return [this.current, ...ofWriters.sort((a, b) => b.number - a.number)].find(
      ({ number, ends }) => number > after && inputs.every((topic) => ends.has(topic)),
    );
  }

  private publish({ output }: Follower, progress: Progress): void {
    progress.published = progress.target!;
    const { ends } = progress.published;
    if (!ends.has(output)) ends.set(output, progress.outputEnd);
    for (const listener of this.listeners) listener();
  }

  /** Asks the source for consistent ends. They become the next cut if one has moved, or if `isDue` demands a cut in any case. */
  private async takeCut(changed: readonly string[], isDue: boolean): Promise<void> {
    const { source, gapMs, signal } = this.services;
    const sleep = (ms: number) => (ms > 0 ? delay(timerMs(ms), undefined, { signal }).catch(() => {}) : undefined);
    const before = this.current;
    this.isTaking = true;
    this.requestedMs = performance.now();
    try {
      await sleep(before.takenMs + gapMs - performance.now());
      const topics = [...new Set([...this.followers.keys()].flatMap(({ inputs }) => inputs))].filter(
        (topic) => !source.isDerived(topic),
      );
      const found = await source.endsOf(topics, changed);
      const ends = new Map<string, number>();
      for (const topic of topics) {
        const end = found.has(topic) ? found.get(topic) : before.ends.get(topic);
        if (end !== undefined) ends.set(topic, end);
      }
      if (isDue || [...ends].some(([topic, end]) => before.ends.get(topic) !== end)) {
        this.current = { number: before.number + 1, takenMs: performance.now(), ends };
        this.attemptsWithoutNewCut = 0;
      } else await sleep(backoffMs(BACKOFF, this.attemptsWithoutNewCut++, Math.random()));
    } catch (error) {
      if (!signal.aborted) this.services.warn(`The next cut of the input is unknown: ${(error as Error).message}`);
      await sleep(RETRY_MS);
    }
    this.isTaking = false;
    this.services.wake();
  }
}
