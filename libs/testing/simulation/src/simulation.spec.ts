import { drawPlan, profiles } from "./plan";
import { reproduction, runSeed, type RunResult } from "./run-seed";
import type { Fault } from "./schedule";

/** A sample; .ci/full sets more, and `npm run verify -- simulate` runs any number on all cores. */
const SEEDS = Number(process.env["SIMULATION_SEEDS"] ?? 8);
const SEEDS_PER_PROFILE = Math.ceil(SEEDS / 8);
const PARTS = 4;
/** One in so many seeds is run twice, and so is each seed with an event that did not occur in those. */
const AGAIN_EVERY = 5;
/** Client ids as assigned by the simulation. */
const CLIENTS = [901, 902, 903, 904, 905];

jest.setTimeout(600_000);

async function expectKept(seed: number, profile?: string): Promise<RunResult> {
  const options = profile === undefined ? {} : { profile };
  const result = await runSeed(seed, options);
  const { violations, acked, polled } = result;
  const found = violations.map(({ invariant, message }) => `${invariant}: ${message}`).join("\n");
  if (found !== "") throw new Error(`${found}\n${reproduction(seed, options)}`);
  expect(acked).toBeGreaterThan(0);
  expect(polled).toBeGreaterThanOrEqual(acked);
  return result;
}

/** Jest records a hundred stack frames for every error; `npm run verify -- simulate --seed` shows where an error was created. */
const { stackTraceLimit } = Error;
beforeAll(() => void (Error.stackTraceLimit = 0));
afterAll(() => void (Error.stackTraceLimit = stackTraceLimit));

describe("the real roles keep their guarantees in virtual time, and a seed determines a run", () => {
  /** Everything that happened in seeds that were run twice, by name. */
  const happenedTwice = new Set<string>();

  it.each(Array.from({ length: PARTS }, (_, part) => part))(`seeds, part %i of ${PARTS}`, async (part) => {
    for (let seed = 1 + part; seed <= SEEDS; seed += PARTS) {
      const { traceHash, kinds } = await expectKept(seed);
      if (seed % AGAIN_EVERY !== 0 && kinds.every((kind) => happenedTwice.has(kind))) continue;
      expect(`seed ${seed} ${(await expectKept(seed)).traceHash}`).toBe(`seed ${seed} ${traceHash}`);
      for (const kind of kinds) happenedTwice.add(kind);
    }
  });

  it.each([...Object.keys(profiles), "balancer", "volumes"])("profile %s", async (profile) => {
    for (let seed = 1; seed <= SEEDS_PER_PROFILE; seed++) await expectKept(seed, profile);
  });

  it("a gateway's cache gives only responses that the leader could have given", () => expectKept(1, "cache"));

  it.each([7, 8])("no consumer is worse off with the cache than without (seed %i)", async (seed) => {
    await expectKept(seed, "cache-comparison");
  });

  it("the procedures of recovery keep all acknowledged records", async () => {
    for (let seed = 1; seed <= 3 * SEEDS_PER_PROFILE; seed++) await expectKept(seed, "recovery");
  });

  it("brokers that stop at once upload what their followers do not know to be committed", () =>
    expectKept(37, "recovery"));

  it("a compacted log on a reverted disk continues from the bucket", () => expectKept(125, "recovery"));

  it("followers reach the end of a log whose last records were given up", () => expectKept(325, "damage"));

  it("consumers reach the end of a log whose last segment was given up", () => expectKept(103, "recovery"));

  it("a broker on older disks waits while the controller repairs the owner of the bucket", () =>
    expectKept(71, "recovery"));

  it("a replica on a snapshot that wins the comparison of replicas continues from the bucket", () =>
    expectKept(60, "recovery"));

  it("writes are acknowledged while all controllers are down or unreachable", async () => {
    for (let seed = 1, checked = 0; checked < 2 * SEEDS_PER_PROFILE; seed++) {
      const { controllers, nodes, chaosMs } = drawPlan(seed, "calm");
      if (chaosMs < 2_500) continue;
      const forMs = chaosMs;
      const others = [...nodes.map(({ nodeId }) => nodeId).filter((id) => !controllers.includes(id)), ...CLIENTS];
      const gone: Fault[] =
        seed % 2 === 0
          ? controllers.map((node) => ({ atMs: 0, kind: "kill", node, downMs: forMs }))
          : [{ atMs: 0, kind: "cut", from: controllers, to: others, bothWays: true, forMs }];
      const { violations, ackedMs, chaosFromMs } = await runSeed(seed, { profile: "calm", schedule: gone });
      expect(violations).toEqual([]);
      // A producer without an id first needs one from a controller.
      if (!ackedMs.some((ms) => ms < chaosFromMs)) continue;
      checked++;
      const meanwhile = ackedMs.filter((ms) => ms > chaosFromMs + 100 && ms < chaosFromMs + chaosMs);
      expect(Math.max(...meanwhile)).toBeGreaterThan(chaosFromMs + chaosMs - 600);
    }
  });

  it("a run without its faults is another run, and keeps the guarantees too", async () => {
    const [all, none] = [await runSeed(11), await runSeed(11, { only: [] })];
    expect(all.faults.length).toBeGreaterThan(0);
    expect(none.faults).toEqual([]);
    expect(none.violations).toEqual([]);
    expect(none.traceHash).not.toBe(all.traceHash);
  });
});
