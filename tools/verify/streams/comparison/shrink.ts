import type { Scenario } from "../scenario/scenario";

/** Removes steps and events for as long as the scenario still fails. */
export async function shrink(scenario: Scenario, fails: (scenario: Scenario) => Promise<boolean>): Promise<Scenario> {
  const attempt = async (candidate: Scenario): Promise<void> => {
    if (await fails(candidate)) scenario = candidate;
  };
  const removeSteps = async (): Promise<void> => {
    for (const { id } of scenario.steps.toReversed()) {
      const { steps, events } = scenario;
      if (steps.length === 1 || steps.some((step) => step.inputs.includes(id))) continue;
      await attempt({
        ...scenario,
        steps: steps.filter((step) => step.id !== id),
        events: events.filter((event) => !("topic" in event) || event.topic !== `in-${id}`),
      });
    }
  };
  await removeSteps();
  for (const count of [16, 8, 4, 2, 1]) {
    for (let end = scenario.events.length; end > 0; end -= count) {
      await attempt({ ...scenario, events: scenario.events.filter((_, index) => index < end - count || index >= end) });
    }
  }
  await removeSteps();
  return scenario;
}
