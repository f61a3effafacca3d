import { SeededRandom } from "@moldau/base";
import { AcknowledgeType } from "./acknowledgements";
import type { StateWrite } from "./durable-state";
import { backoffMs, type ShareSettings } from "./settings";
import { SharePartition } from "./share-partition";
import { anyRequest, defaultSettings, ModelCoordinator, ModelLog } from "./testing/model-log";

const SEEDS = Number(process.env["SHARE_SEEDS"] ?? 150);
const HOLDERS = ["a", "b", "c"];
const { accept, release, reject, renew } = AcknowledgeType;

function check(condition: boolean, what: string): void {
  if (!condition) throw new Error(what);
}

/** Random steps against a share-partition, and a model with one entry for each record. */
class Run {
  readonly now = { monotonicMs: 0, wallMs: 0 };
  readonly log = new ModelLog();
  readonly coordinator = new ModelCoordinator();
  readonly settings: ShareSettings;
  records: SharePartition;
  write: StateWrite | undefined;
  logStartOffset = 0;
  /** What the present leader has delivered. */
  readonly held = new Map<number, { holder: string; untilMs: number; count: number }>();
  readonly counts = new Map<number, number>();
  readonly restoredUntilMs = new Map<number, number>();
  readonly notBeforeMs = new Map<number, number>();
  readonly settled = new Set<number>();
  /** Accepted or written as a dead letter, under any leader. */
  readonly done = new Set<number>();

  constructor(readonly random: SeededRandom) {
    this.settings = {
      ...defaultSettings,
      lockDurationMs: 100,
      deliveryCountLimit: random.pick([2, 5]),
      maxRecordLocks: random.pick([3, 10, 100]),
      unfinishedMax: random.pick([3, 10, 100]),
      hasDeadLetters: true,
      retryBackoffMs: random.pick([0, 30]),
      deliveryDelayMs: random.pick([0, 0, 50]),
      ordersByKey: random.chance(0.4),
    };
    this.records = new SharePartition(this.coordinator.state, this.settings, this.now);
  }

  step(): void {
    const { random, log } = this;
    const holder = random.pick(HOLDERS);
    const choice = random.below(100);
    if (choice < 15) {
      const keys = Array.from({ length: 1 + random.below(6) }, () => random.pick([1, 2, 3, 4, NaN]));
      log.append(keys, { isDeliverable: random.chance(0.85), maxTimestamp: this.now.wallMs });
    } else if (choice < 42) this.fetch(holder);
    else if (choice < 65) this.acknowledge(holder, () => random.pick([accept, accept, accept, release, reject, renew]));
    else if (choice < 82) this.advanceWrite();
    else if (choice < 90) this.wait(random.below(80));
    else if (choice < 94) this.writeDeadLetters();
    else if (choice < 96) this.loseSession(holder);
    else if (choice < 98) this.changeLeader();
    else if (choice < 99) log.batches.splice(random.below(log.batches.length + 1), 1);
    else this.logStartOffset = Math.min(log.endOffset, this.logStartOffset + random.below(8));
    this.checkWindow();
  }

  isJob(offset: number): boolean {
    const batch = this.log.batches.find(({ baseOffset, lastOffset }) => baseOffset <= offset && offset <= lastOffset);
    return offset >= this.logStartOffset && batch?.isDeliverable === true;
  }

  fetch(holder: string): void {
    const { records, random, log, now, settings } = this;
    records.onLogStartOffset(this.logStartOffset);
    const first = records.nextOffset(0);
    if (first === undefined) return;
    const limits = {
      maxRecords: 1 + random.below(8),
      isRecordLimit: random.chance(0.5),
      maxBytes: random.pick([1, 900, Infinity]),
    };
    const request = { ...anyRequest, ...limits, holder, readableOffset: log.endOffset };
    const acquisition = records.acquire(request, log.page(first, 1 + random.below(4)), now);
    check(!limits.isRecordLimit || acquisition.records <= limits.maxRecords, "more than the record limit");
    for (const { firstOffset, lastOffset, deliveryCount } of acquisition.ranges) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const part = acquisition.parts.find((each) => each.firstOffset <= offset && offset <= each.lastOffset);
        check(part !== undefined && this.isJob(offset), `${offset} is no job of the response`);
        check(!this.held.has(offset), `${offset} has two holders`);
        check(now.wallMs >= (this.restoredUntilMs.get(offset) ?? 0), `${offset} has a holder at the previous leader`);
        check(!this.settled.has(offset) && !this.coordinator.isSettled(offset), `${offset} has returned`);
        check(
          deliveryCount === (this.counts.get(offset) ?? 0) + 1 && deliveryCount <= settings.deliveryCountLimit,
          `${offset} has the wrong count`,
        );
        check(
          now.wallMs >= (this.notBeforeMs.get(offset) ?? part!.batch.maxTimestamp + settings.deliveryDelayMs),
          `${offset} is early`,
        );
        const isAhead = (key: number, earlier: number) =>
          earlier < offset && key === log.keys[offset] && this.isJob(earlier) && !this.coordinator.isSettled(earlier);
        check(!settings.ordersByKey || !log.keys.some(isAhead), `${offset} has overtaken its key`);
        this.held.set(offset, { holder, untilMs: now.wallMs + settings.lockDurationMs, count: deliveryCount });
        this.counts.set(offset, deliveryCount);
      }
    }
  }

  acknowledge(holder: string, typeOf: () => number): void {
    const own = [...this.held]
      .filter(([, each]) => each.holder === holder && this.random.chance(0.7))
      .sort(([a], [b]) => a - b);
    const batches: { firstOffset: number; lastOffset: number; types: number[] }[] = [];
    for (const [offset, holding] of own) {
      const type = typeOf();
      const last = batches.at(-1);
      if (last?.lastOffset === offset - 1) last.lastOffset = last.firstOffset + last.types.push(type) - 1;
      else batches.push({ firstOffset: offset, lastOffset: offset, types: [type] });
      if (type === renew) holding.untilMs = this.now.wallMs + this.settings.lockDurationMs;
      else this.endAttempt(offset);
      if (type === accept || type === reject) this.settled.add(offset);
      if (type === accept) this.done.add(offset);
    }
    check(
      batches.length === 0 || this.records.acknowledge("stranger", batches, this.now) !== undefined,
      "a stranger has acknowledged",
    );
    check(this.records.acknowledge(holder, batches, this.now) === undefined, "the holder cannot acknowledge");
  }

  endAttempt(offset: number): void {
    this.notBeforeMs.set(offset, this.now.wallMs + backoffMs(this.settings, this.held.get(offset)!.count));
    this.held.delete(offset);
  }

  loseSession(holder: string): void {
    this.records.release((each) => each === holder, "lost", this.now);
    for (const [offset, each] of this.held) if (each.holder === holder) this.endAttempt(offset);
  }

  wait(ms: number): void {
    this.now.wallMs += ms;
    this.now.monotonicMs += ms;
    if (this.records.dueMs <= this.now.monotonicMs) this.records.expire(this.now);
    for (const [offset, { untilMs }] of this.held) if (untilMs <= this.now.wallMs) this.endAttempt(offset);
  }

  /** A write is taken in one step and stored in another, so that other steps come between. */
  advanceWrite(): void {
    if (this.write === undefined) return void (this.write = this.records.takeWrite(this.now));
    this.coordinator.write(this.write);
    this.records.onWritten(this.write);
    this.write = undefined;
  }

  writeDeadLetters(): void {
    for (const { offset } of this.records.deadLetters(3)) {
      this.done.add(offset);
      this.records.onDeadLetterWritten(offset);
    }
  }

  changeLeader(): void {
    if (this.write !== undefined && this.random.chance(0.5)) this.coordinator.write(this.write);
    this.write = undefined;
    for (const each of [this.held, this.counts, this.notBeforeMs, this.restoredUntilMs, this.settled]) each.clear();
    const { state } = this.coordinator;
    for (const { firstOffset, deliveryCount, notBeforeMs, member } of state.batches) {
      this.counts.set(firstOffset, deliveryCount);
      if (member) this.restoredUntilMs.set(firstOffset, this.now.wallMs + this.settings.lockDurationMs);
      this.notBeforeMs.set(firstOffset, notBeforeMs);
    }
    this.now.monotonicMs = this.random.below(10_000);
    this.records = new SharePartition(state, this.settings, this.now);
  }

  checkWindow(): void {
    const { ranges, counts } = this.records;
    check(
      ranges.every((range, i) => range.firstOffset > (ranges[i - 1]?.lastOffset ?? -1)),
      "the ranges overlap",
    );
    const unfinished = ranges.reduce((sum, range) => sum + range.lastOffset - range.firstOffset + 1, 0);
    check(unfinished === Object.values(counts).reduce((sum, count) => sum + count), "the counts are wrong");
    check(unfinished < this.settings.unfinishedMax + 6, "the window exceeds the limit by more than a batch");
    check(
      HOLDERS.reduce((sum, holder) => sum + this.records.heldBy(holder), 0) === this.held.size,
      "the holders are wrong",
    );
  }

  drain(): void {
    for (let round = 0; round < 5_000 && !(this.coordinator.state.startOffset >= this.log.endOffset); round++) {
      this.fetch("a");
      this.acknowledge("a", () => accept);
      this.writeDeadLetters();
      this.advanceWrite();
      this.wait(20);
    }
    check(this.coordinator.state.startOffset >= this.log.endOffset, "the group does not reach the end");
    this.log.keys.forEach((_, offset) => check(!this.isJob(offset) || this.done.has(offset), `${offset} was lost`));
  }
}

it("no record has two holders, returns after an accept, overtakes its key, is early or is lost", () => {
  let finished = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const run = new Run(new SeededRandom(seed));
    try {
      for (let i = 0; i < 300; i++) run.step();
      run.drain();
    } catch (cause) {
      throw new Error(`seed ${seed}: ${(cause as Error).message}`, { cause });
    }
    finished += run.done.size;
  }
  expect(finished).toBeGreaterThan(50 * SEEDS);
});
