import { reproduction, runSeed } from "../run-seed";
import { QUEUE_PROFILE } from "./queue-plan";

const options = { profile: QUEUE_PROFILE };

it.each([1, 2, 3])("real workers keep the promises of a job queue with seed %i", async (seed) => {
  const { violations, polled } = await runSeed(seed, options);
  expect(violations.map((each) => ({ ...each, repeat: reproduction(seed, options) }))).toEqual([]);
  expect(polled).toBeGreaterThan(0);
});
