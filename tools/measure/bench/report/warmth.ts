import { steadyMeans } from "../figures/steady";
import type { Results } from "../measurement";

/** Says how warm the systems were, in sentences. */
export function warmth({ warmUps = [] }: Pick<Results, "warmUps">): string[] {
  if (warmUps.length === 0) {
    return [
      "INVALID as a comparison. The JVM is cold in this run, which flatters Moldau; `npm run bench -- --table` compares warm systems.",
    ];
  }
  const runs = warmUps.map(({ costs }) => costs.length);
  const cold = warmUps.filter(({ isSteady }) => !isSteady);
  return [
    `Before the throughput of a goal was measured, each system ran that load until ${steadyMeans}: ` +
      `${Math.min(...runs)} to ${Math.max(...runs)} runs.`,
    ...cold.map(
      ({ system, workload, point }) => `INVALID, NOT WARM: ${system} was still improving at ${workload}, ${point}.`,
    ),
  ];
}
