import { SeededRandom } from "@moldau/base";
import { Deployment, type Instance, type InstanceOptions, sleep, TOPIC } from "./deployment";

const TICK = { name: "tick", cron: "*/10 * * * * *" };
const IT = { topic: TOPIC, name: "tick" };

function scenario(name: string, play: (world: ReturnType<typeof worldOf>) => Promise<void>): void {
  it(name, () => new Deployment(1).run(async (deployment) => play(worldOf(deployment))), 180_000);
}

function worldOf(deployment: Deployment) {
  const warnings: string[] = [];
  return {
    deployment,
    admin: deployment.admin,
    warnings,
    start: (value: string, options: Partial<InstanceOptions> = {}) =>
      deployment.start({ schedules: [{ ...TICK, value }], onWarning: (text) => warnings.push(text), ...options }),
    /** The values of the jobs in the next minute, which must all be on time. */
    async nextMinute(): Promise<string[]> {
      await sleep(15_000 - (deployment.nowMs % 10_000));
      await deployment.newJobs();
      await sleep(60_000);
      const jobs = await deployment.newJobs();
      expect(jobs.filter(({ timeMs, sentMs }) => sentMs < timeMs || sentMs > timeMs + 5_000)).toEqual([]);
      return jobs.map(({ value }) => value);
    },
  };
}

const six = (value: string) => Array<string>(6).fill(value);

const DAY_MS = 86_400_000;

scenario(
  "a fast clock beside a correct one does not run ahead",
  async ({ deployment, start, nextMinute, warnings }) => {
    await start("v");
    const fast = await start("v", { clockAheadMs: DAY_MS });
    expect(await nextMinute()).toEqual(six("v"));
    await deployment.stop(fast, "kill");
    expect(await nextMinute()).toEqual(six("v"));
    expect(warnings).toEqual([expect.stringContaining("86400 s ahead")]);
  },
);

for (const clockAheadMs of [DAY_MS, -DAY_MS]) {
  scenario(
    `a clock that is ${clockAheadMs} ms ahead sends each job on time`,
    async ({ start, nextMinute, warnings }) => {
      await start("v", { clockAheadMs });
      expect(await nextMinute()).toEqual(six("v"));
      expect(warnings).toEqual([expect.stringContaining("86400 s")]);
    },
  );
}

scenario("a clock that is set back delays no job", async ({ deployment, start, nextMinute }) => {
  deployment.setClock(await start("v"), -DAY_MS);
  expect(await nextMinute()).toEqual(six("v"));
});

scenario("each occurrence is sent once if the sender's clock jumps", async ({ deployment, start }) => {
  await start("v");
  const sender = await start("v");
  await sleep(30_000);
  deployment.setClock(sender, 120_000);
  await sleep(200_000);
  const timesMs = (await deployment.newJobs()).map(({ timeMs }) => timeMs).sort((a, b) => a - b);
  expect(timesMs).toEqual(timesMs.map((_, index) => timesMs[0]! + 10_000 * index));
  expect(Math.abs(timesMs.at(-1)! - deployment.nowMs)).toBeLessThan(15_000);
});

for (const seed of [1, 2]) {
  scenario(
    `with random clocks, no job is repeated, and a correct clock misses none (${seed})`,
    async ({ deployment, start }) => {
      const random = new SeededRandom(seed);
      const drawClock = () => random.pick([0, -8_000, 15_000, 90_000, 1_200_000, DAY_MS]);
      const others: Instance[] = [];
      let correctSinceMs = Infinity;
      for (let event = 0; event < 10; event++) {
        const kind = others.length === 0 ? "start" : random.pick(["start", "kill", "set clock", "set clock"]);
        if (kind === "start") others.push(await start("v", { clockAheadMs: drawClock() }));
        else if (kind === "kill") await deployment.stop(others.pop()!, "kill");
        else deployment.setClock(random.pick(others), drawClock());
        if (event === 2) {
          await start("v");
          correctSinceMs = deployment.nowMs;
        }
        await sleep(random.pick([1_000, 7_000, 25_000]));
      }
      const lastMs = deployment.nowMs;
      await sleep(20_000);
      const timesMs = (await deployment.newJobs()).map(({ timeMs }) => timeMs);
      expect(new Set(timesMs).size).toBe(timesMs.length);
      for (let timeMs = Math.ceil(correctSinceMs / 10_000) * 10_000; timeMs <= lastMs; timeMs += 10_000)
        expect(timesMs).toContain(timeMs);
    },
  );
}

scenario(
  "a broker's fast clock silences no schedule once it is corrected",
  async ({ deployment, start, nextMinute }) => {
    await deployment.stop(await start("v"), "close");
    const broker = deployment.cluster.nodes.get(1)!;
    broker.wallSkewMs = 1_800_000;
    await deployment.stop(await start("v"), "close");
    const early = (await deployment.newJobs())
      .map(({ timeMs }) => timeMs)
      .filter((timeMs) => timeMs > deployment.nowMs);
    broker.wallSkewMs = 0;
    await start("v");
    expect(await nextMinute()).toEqual(six("v"));
    deployment.skipTo(early[0]! - 30_000);
    await sleep(early.at(-1)! + 25_000 - deployment.nowMs);
    const later = (await deployment.newJobs()).map(({ timeMs }) => timeMs).filter((timeMs) => timeMs >= early[0]!);
    expect(later).toEqual([early.at(-1)! + 10_000, early.at(-1)! + 20_000]);
  },
);

scenario('a test may set the time, with clock "local"', async ({ deployment, start }) => {
  const instance = await start("v", { schedules: [{ name: "it", cron: "30 * * * *", clock: "local" }] });
  deployment.setClock(instance, 1_800_000);
  await sleep(10_000);
  expect(await deployment.newJobs()).toHaveLength(1);
});

scenario(
  "instances that agree again write nothing but their jobs",
  async ({ deployment, admin, start, nextMinute }) => {
    await start("stable");
    const canary = await start("canary");
    expect([await nextMinute(), await nextMinute()]).toEqual([six("canary"), six("canary")]);
    await deployment.stop(canary, "kill");
    await admin.pauseSchedule(IT);
    await sleep(90_000);
    const endOffset = () => admin.listOffsets([{ topic: `schedules.${TOPIC}`, partition: 0 }], "latest");
    const before = await endOffset();
    expect([await nextMinute(), await endOffset()]).toEqual([[], before]);
    await admin.resumeSchedule(IT);
    expect(await nextMinute()).toEqual(six("stable"));
  },
);

scenario("an instance that was frozen takes its schedule back", async ({ deployment, start, nextMinute }) => {
  await start("old");
  const { owner } = await start("new");
  owner.pausedUntilMs = deployment.cluster.time.nowMs + 120_000;
  await sleep(30_000);
  expect(await nextMinute()).toEqual(six("old"));
  await sleep(50_000);
  expect(await nextMinute()).toEqual(six("new"));
});

scenario("a removal ends a schedule, but the loss of its topic does not", async ({ admin, start, nextMinute }) => {
  await start("v");
  await start("v");
  await admin.deleteTopic(`schedules.${TOPIC}`);
  await sleep(30_000);
  expect(await nextMinute()).toEqual(six("v"));
  await admin.removeSchedule(IT);
  expect([await nextMinute(), await admin.listSchedules()]).toEqual([[], []]);
  await start("again");
  expect(await nextMinute()).toEqual(six("again"));
});

scenario("a schedule without an instance becomes overdue", async ({ deployment, admin, start }) => {
  await deployment.stop(await start("v"), "close");
  await sleep(90_000);
  expect(await admin.listSchedules()).toMatchObject([{ state: "overdue" }]);
});
