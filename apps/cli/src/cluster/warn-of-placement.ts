import { placementProblem, type Session } from "@moldau/admin-kit";
import type { BrokerLocation } from "@moldau/base";

/** Warns if the user's choice of brokers excludes a safer placement. A plan is otherwise already as safe as its brokers allow. */
export async function warnOfPlacement(
  { terminal }: Session,
  moves: readonly { topic: string; partition: number; to: readonly number[] }[],
  running: readonly BrokerLocation[],
): Promise<void> {
  const problem = placementProblem(
    moves.map(({ to, ...move }) => ({ replicas: to, ...move })),
    running,
  );
  if (problem !== undefined) await terminal.notes.write(`warning: on the chosen brokers, ${problem}\n`);
}
