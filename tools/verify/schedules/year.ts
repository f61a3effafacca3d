// One seed: an application with a schedule in each of ten time zones lives through its releases. Events happen in the seconds around
// an occurrence, and the quiet time in between is skipped.
import { SeededRandom } from "@moldau/base";
import { crontabOccurrences } from "./crontab";
import { type Declaration, Deployment, type Instance, sleep, TOPIC } from "./deployment";
import { DEADLINE_MS, isoOf, ScheduleModel, type Version } from "./model";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** An instance notices within this time that the clock has moved. */
const LEAD_MS = 5_200;
/** Another instance has taken over by then. */
const TAKEOVER_MS = 3_500;

/** They change their clocks at 02:00, at midnight, just before it, by half an hour, for Ramadan, or never. */
const ZONES = [
  "Europe/Prague",
  "America/New_York",
  "America/Santiago",
  "America/Havana",
  "America/Nuuk",
  "Australia/Lord_Howe",
  "Pacific/Chatham",
  "Africa/Casablanca",
  "Asia/Kathmandu",
  "UTC",
];
const EXPRESSIONS = [
  "30 2,14 * * SUN",
  "15 2-3 * * 7",
  "0 0 * * 0",
  "30 0,23 * * 6",
  "30 1 * * 0,3",
  "*/30 2 * 3,4,9-11 0",
  "0 8 * * MON-FRI",
  "45 2 * * *",
  "0 12 1,15 * 5",
  "59 23 28-31 * *",
  "0 6 */10 * *",
];
const CLOCKS_AHEAD_MS = [0, 0, 0, 0, 1_500, -8_000, -20 * MINUTE_MS, 90_000, 20 * MINUTE_MS, 3 * DAY_MS];
const EVENT_SHARE = 0.1;
const RELEASE_EVENTS = ["rollout", "canary", "short canary", "rollback", "restart"] as const;
const EVENTS = [...RELEASE_EVENTS, ...RELEASE_EVENTS, "set clock", "outage", "pause", "trigger", "node"] as const;

interface Release extends Version {
  readonly schedules: readonly Declaration[];
}

interface Running extends Instance {
  readonly release: Release;
}

export interface Outcome {
  readonly violations: string[];
  readonly jobs: number;
  readonly events: number;
}

export class Year {
  private readonly deployment: Deployment;
  private readonly random: SeededRandom;
  private readonly model = new ScheduleModel();
  private readonly violations: string[] = [];
  /** In the order of their starts. */
  private running: Running[] = [];
  private readonly paused = new Set<string>();
  private readonly lastRuns = new Map<string, number>();
  /** The warnings that the current event justifies. */
  private excused: RegExp[] = [];
  private readonly counts = { releases: 0, jobs: 0, events: 0, awaitedTriggers: 0 };
  private endMs = 0;

  constructor(
    private readonly options: { seed: number; days: number },
    private readonly log: (line: string) => void = () => undefined,
  ) {
    this.deployment = new Deployment(options.seed);
    this.random = new SeededRandom(options.seed);
  }

  async run(): Promise<Outcome> {
    const { deployment, random, violations, counts } = this;
    await deployment.run(async () => {
      // A part of a year begins shortly before the clocks change in most zones.
      if (this.options.days < 365) deployment.skipTo(Date.parse(random.pick(["2026-03-20", "2026-10-17"])));
      this.endMs = deployment.nowMs + this.options.days * DAY_MS;
      const first = this.newRelease();
      for (let i = 0; i < 2; i++) await this.start(first);
      while (deployment.nowMs < this.endMs && violations.length === 0) await this.passNextOccurrence();
    });
    return { violations, jobs: counts.jobs, events: counts.events };
  }

  private async passNextOccurrence(): Promise<void> {
    const { deployment, random, model } = this;
    const timeMs = this.nextOccurrenceMs(deployment.nowMs);
    if (random.next() < EVENT_SHARE) {
      deployment.skipTo(timeMs - 40_000);
      // Every third event meets the transaction of the occurrence.
      const offsetMs = random.below(3) === 0 ? random.below(40) : -random.below(30_000);
      await this.watchUntil(timeMs + offsetMs);
      await this.cause(random.pick(EVENTS));
      await this.watchUntil(Math.max(timeMs, deployment.nowMs) + DEADLINE_MS);
      this.excused = [];
      await this.compareWithAdmin();
    } else {
      deployment.skipTo(timeMs - LEAD_MS);
      await this.watchUntil(timeMs + TAKEOVER_MS);
      while (model.awaits(timeMs) && this.violations.length === 0) await this.watchUntil(deployment.nowMs + 1_000);
    }
  }

  private async cause(event: (typeof EVENTS)[number]): Promise<void> {
    const { deployment, random, model } = this;
    const name = random.pick(ZONES);
    this.counts.events++;
    this.note(event);
    switch (event) {
      case "rollout":
        return this.rollOut(this.newRelease());
      case "canary":
        return this.start(this.newRelease());
      case "short canary":
        await this.start(this.newRelease());
        await this.watchUntil(deployment.nowMs + random.below(30_000));
        return this.stop(this.running.at(-1)!);
      case "rollback": {
        const { release } = this.running[0]!;
        for (const instance of this.running.filter((each) => each.release !== release)) await this.stop(instance);
        return;
      }
      case "restart":
        return this.restart(random.pick(this.running));
      case "set clock":
        return deployment.setClock(random.pick(this.running), this.drawClock());
      case "outage":
        return this.stopAllForDays();
      case "pause":
        for (const each of this.paused) {
          await deployment.admin.resumeSchedule({ topic: TOPIC, name: each });
          model.onResume(each, deployment.nowMs);
        }
        this.paused.clear();
        model.onPause(name, deployment.nowMs);
        this.paused.add(name);
        return deployment.admin.pauseSchedule({ topic: TOPIC, name });
      case "trigger":
        this.counts.awaitedTriggers++;
        return void (await deployment.admin.triggerSchedule({ topic: TOPIC, name }));
      case "node":
        this.excused.push(/retrying$/);
        return deployment.cluster.restart(random.pick(["broker", "coordinator"] as const), random.below(4_000));
    }
  }

  /** In every second rollout, the last old instance restarts after all new ones have started. */
  private async rollOut(release: Release): Promise<void> {
    const [last, ...others] = this.running;
    await this.start(release);
    for (const instance of others) await this.stop(instance);
    await this.start(release);
    if (this.random.below(2) === 0) await this.restart(last!);
    await this.watchUntil(this.deployment.nowMs + this.random.below(20_000));
    for (const instance of this.running.filter((each) => each.release !== release)) await this.stop(instance);
  }

  private async restart(instance: Running): Promise<void> {
    await this.stop(instance);
    await this.start(instance.release);
  }

  private async stopAllForDays(): Promise<void> {
    const { deployment } = this;
    const { release } = this.running.at(-1)!;
    await this.watchUntil(deployment.nowMs + DEADLINE_MS);
    let endMs = deployment.nowMs + DAY_MS + this.random.below(8 * DAY_MS);
    // The occurrences of the last minute would not count as missed.
    while (this.nextOccurrenceMs(endMs - 2 * MINUTE_MS) < endMs + MINUTE_MS && endMs < this.endMs) endMs += MINUTE_MS;
    for (const instance of this.running) await this.stop(instance);
    deployment.skipTo(endMs);
    this.excused.push(/missed occurrences/);
    const next = this.random.below(2) === 0 ? release : this.newRelease();
    for (let i = 0; i < 2; i++) await this.start(next);
  }

  private newRelease(): Release {
    const before = this.running.at(-1)?.release.schedules;
    const value = `v${++this.counts.releases}`;
    const schedules = ZONES.map((timeZone, index) => {
      const cron = before && this.random.below(2) === 0 ? before[index]!.cron : this.random.pick(EXPRESSIONS);
      return { name: timeZone, timeZone, cron, value };
    });
    const period = { fromMs: this.deployment.nowMs - DAY_MS, untilMs: this.endMs + 60 * DAY_MS };
    const occurrences = new Map(schedules.map((schedule) => [schedule.name, crontabOccurrences(schedule, period)]));
    this.note(`${value} is ${schedules.map(({ name, cron }) => `${name} "${cron}"`).join(", ")}`);
    return { value, schedules, occurrences };
  }

  private async start(release: Release): Promise<void> {
    const clockAheadMs = this.drawClock();
    const onWarning = (message: string): void => {
      this.note(`warning: ${message}`);
      const isOfClock = /this machine's clock/.test(message) && this.deployment.hasWrongClock;
      if (!isOfClock && !this.excused.some((pattern) => pattern.test(message))) this.fail(`false alarm: ${message}`);
    };
    this.note(`start of ${release.value}, with a clock ${clockAheadMs} ms ahead`);
    this.model.onChange(this.deployment.nowMs, release);
    const instance = await this.deployment.start({ schedules: release.schedules, onWarning, clockAheadMs });
    this.running.push({ ...instance, release });
  }

  private async stop(instance: Running): Promise<void> {
    const how = this.random.pick(["close", "kill"] as const);
    this.note(`${how} of ${instance.release.value}`);
    this.running = this.running.filter((each) => each !== instance);
    this.model.onChange(this.deployment.nowMs, this.running.at(-1)?.release);
    this.excused.push(/no running instance has the stored declaration/);
    await this.deployment.stop(instance, how);
  }

  private get hasWrongClocks(): boolean {
    return this.options.seed % 2 !== 0;
  }

  private drawClock(): number {
    return this.hasWrongClocks ? this.random.pick(CLOCKS_AHEAD_MS) : 0;
  }

  /** Of any running release, because a declaration that does not apply must stay silent at its times. */
  private nextOccurrenceMs(afterMs: number): number {
    const lists = this.running.flatMap(({ release }) => [...release.occurrences.values()]);
    return Math.min(this.endMs + DAY_MS, ...lists.map((times) => times.find((timeMs) => timeMs > afterMs) ?? Infinity));
  }

  private async watchUntil(timeMs: number): Promise<void> {
    const { deployment, model, counts } = this;
    if (timeMs > deployment.nowMs) await sleep(timeMs - deployment.nowMs);
    for (const job of await deployment.newJobs()) {
      this.note(`job of ${job.name} for ${isoOf(job.timeMs)} with ${job.value}`);
      counts.jobs++;
      this.lastRuns.set(job.name, job.timeMs);
      if (!job.isTriggered) this.fail(model.onJob(job));
      else if (counts.awaitedTriggers-- === 0) this.fail(`a manual run of ${job.name} is repeated`);
    }
    for (const problem of model.overdue(deployment.nowMs)) this.fail(problem);
  }

  /** No worker runs, so every job is waiting. */
  private async compareWithAdmin(): Promise<void> {
    const { admin } = this.deployment;
    const { release } = this.running.at(-1)!;
    const nowMs = this.deployment.nowMs;
    const nextMs = this.nextOccurrenceMs(nowMs - DEADLINE_MS);
    // The next pass would overlap with these calls.
    if (nextMs < nowMs + DEADLINE_MS) return;
    if (this.counts.awaitedTriggers > 0) this.fail("a manual run has no job");
    const [offsets] = await admin.describeShareGroupOffsets(TOPIC);
    if (offsets?.waiting !== this.counts.jobs)
      this.fail(`${offsets?.waiting} jobs are counted, not ${this.counts.jobs}`);
    const listed = (await admin.listSchedules()).map(({ name, cron, lastRunMs, nextRunMs }) =>
      JSON.stringify([name, cron, lastRunMs, nextRunMs]),
    );
    for (const { name, cron } of release.schedules) {
      const nextRunMs = this.paused.has(name) ? null : release.occurrences.get(name)!.find((each) => each > nowMs);
      const expected = JSON.stringify([name, cron, this.lastRuns.get(name), nextRunMs]);
      if (nextRunMs !== undefined && !listed.includes(expected)) this.fail(`${expected} is not in ${listed.join()}`);
    }
  }

  private fail(problem: string | undefined): void {
    if (problem !== undefined) this.violations.push(problem);
  }

  private note(line: string): void {
    this.log(`${isoOf(this.deployment.nowMs)} ${line}`);
  }
}
