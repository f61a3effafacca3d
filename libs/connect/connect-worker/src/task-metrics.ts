import type { TaskStatistics } from "@moldau/connect-tasks";
import type { ServiceMetrics } from "@moldau/services-kit";
import type { Herder } from "./herder/herder";

type Reading = readonly [labels: string[], value: number];

/** The metrics that have a series for each connector or task. */
export function addTaskMetrics(metrics: ServiceMetrics["registry"], { group, store, tasks }: Herder): void {
  const perTask = (field: Exclude<keyof TaskStatistics, "lastError">) => (): Reading[] =>
    tasks.all().flatMap((task): Reading[] => {
      const value = task.statistics()?.[field];
      return value === undefined ? [] : [[[task.connector, `${task.task}`], value]];
    });
  const connectorStates = (): Reading[] =>
    group.isLeader ? [...store.statuses.connectors].map(([name, { state }]) => [[name, state], 1]) : [];
  const taskStates = (): Reading[] =>
    tasks.all().map(({ connector, task, state }) => [[connector, `${task}`, state], 1]);
  const labels = ["connector", "task"];
  metrics.gauge(
    "moldau_connect_connector_state",
    "1 for each connector's state. Only the leader reports it.",
    ["connector", "state"],
    connectorStates,
  );
  metrics.gauge(
    "moldau_connect_task_state",
    "1 for the state of each task on this worker.",
    ["connector", "task", "state"],
    taskStates,
  );
  metrics.gauge(
    "moldau_connect_task_lag_seconds",
    "How far a task is behind its source or its topics.",
    labels,
    perTask("lagSeconds"),
  );
  metrics.gauge(
    "moldau_connect_task_lag_records",
    "Records that a sink task has not written yet.",
    labels,
    perTask("lagRecords"),
  );
  metrics.observedCounter(
    "moldau_connect_task_records_total",
    "Records that a task has written.",
    labels,
    perTask("records"),
  );
  metrics.observedCounter(
    "moldau_connect_task_bytes_total",
    "Size of these records in Kafka.",
    labels,
    perTask("bytes"),
  );
  metrics.observedCounter(
    "moldau_connect_task_filtered_total",
    "Records that transforms dropped.",
    labels,
    perTask("filtered"),
  );
  metrics.observedCounter(
    "moldau_connect_task_skipped_total",
    "Records that failed, and were tolerated.",
    labels,
    perTask("skipped"),
  );
  metrics.observedCounter(
    "moldau_connect_task_dead_letters_total",
    "Records sent to the dead-letter topic.",
    labels,
    perTask("deadLetters"),
  );
  metrics.observedCounter(
    "moldau_connect_task_retries_total",
    "Retries after temporary errors.",
    labels,
    perTask("retries"),
  );
  metrics.observedCounter(
    "moldau_connect_task_restarts_total",
    "Restarts of a task on this worker.",
    labels,
    perTask("restarts"),
  );
}
