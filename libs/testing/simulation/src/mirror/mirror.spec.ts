import { reproduction, runSeed } from "../run-seed";
import { drawMirrorPlan, MIRROR_PROFILE } from "./mirror-plan";

const options = { profile: MIRROR_PROFILE };

/** The first seed of a procedure that has faults. */
function seedOf(procedure: string): number {
  for (let seed = 1; ; seed++) {
    const plan = drawMirrorPlan(seed);
    if (plan.procedure === procedure && plan.events.length > 0) return seed;
  }
}

it.each(["cutover", "failover", "failback"])("a %s keeps every acknowledged write", async (procedure) => {
  const seed = seedOf(procedure);
  const { violations, polled } = await runSeed(seed, options);
  expect(violations.map((each) => ({ ...each, repeat: reproduction(seed, options) }))).toEqual([]);
  expect(polled).toBeGreaterThan(0);
});

it("a failback copies a topic again if a power failure has left a gap in it", async () => {
  expect((await runSeed(22, { only: [], ...options })).violations).toEqual([]);
});

it("a failback continues after a power failure has taken all records of a partition", async () => {
  expect((await runSeed(264, { only: [], ...options })).violations).toEqual([]);
});
