import { BALANCER_GOALS } from "@moldau/balancer";
import type { BalancerGoal, BalancerStatus } from "@moldau/extensions";
import type { MoveEvent } from "@moldau/control";
import type { GaugeReading, Metrics } from "@moldau/telemetry";

export interface BalancerCounters {
  notePlan(): void;
  noteMove(goal: BalancerGoal, event: MoveEvent["event"]): void;
}

/**
 * Registers the balancer's metrics. Only the active controller has a status, so the sum of a gauge over all controllers is
 * right.
 */
export function registerBalancerMetrics(
  metrics: Metrics,
  statusOf: () => BalancerStatus | undefined,
): BalancerCounters {
  const gauge = (name: string, help: string, labels: string[], read: (status: BalancerStatus) => GaugeReading[]) =>
    metrics.gauge(name, help, labels, () => {
      const status = statusOf();
      return status === undefined ? [] : read(status);
    });
  const byGoal = (items: readonly { goal: BalancerGoal }[]) =>
    BALANCER_GOALS.map((goal): GaugeReading => [[goal], items.filter((each) => each.goal === goal).length]);

  gauge("moldau_balancer_mode", "Always 1; the label holds the balancer's mode.", ["mode"], ({ mode }) => [
    [[mode], 1],
  ]);
  gauge("moldau_balancer_running_moves", "Moves of the balancer that are in progress.", ["goal"], ({ running }) =>
    byGoal(running),
  );
  gauge("moldau_balancer_advised_moves", "Moves that a higher mode would start now.", ["goal"], ({ advised }) =>
    byGoal(advised),
  );
  gauge("moldau_balancer_obstacles", "Obstacles that an operator has to remove.", ["goal"], ({ obstacles }) =>
    byGoal(obstacles.filter(({ needsOperator }) => needsOperator)),
  );
  gauge("moldau_balancer_remaining_bytes", "Bytes that the running moves have yet to copy.", [], ({ running }) => [
    [[], running.reduce((sum, { bytes, copiedBytes }) => sum + bytes - copiedBytes, 0)],
  ]);
  gauge(
    "moldau_balancer_draining_replicas",
    "Replicas on brokers that are being decommissioned.",
    [],
    ({ brokers }) => [
      [[], brokers.reduce((sum, { decommission, replicas }) => sum + (decommission === null ? 0 : replicas), 0)],
    ],
  );
  const plans = metrics
    .counter("moldau_balancer_plans_total", "Plans computed. An idle cluster needs none.", [])
    .cell();
  const moves = metrics.counter(
    "moldau_balancer_moves_total",
    "Moves that the balancer has started, finished or cancelled.",
    ["goal", "event"],
  );
  return {
    notePlan: () => void plans.value++,
    noteMove: (goal, event) => void moves.cell(goal, event).value++,
  };
}
