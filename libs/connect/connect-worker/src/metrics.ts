import { createServiceMetrics, type ServiceMetrics } from "@moldau/services-kit";
import type { Herder } from "./herder/herder";
import type { Dispatcher } from "./http/dispatcher";
import { addTaskMetrics } from "./task-metrics";

export function createWorkerMetrics(herder: Herder, dispatcher: Dispatcher): ServiceMetrics {
  const { group, store, tasks } = herder;
  const metrics = createServiceMetrics("moldau_connect");
  metrics.gauge("is_leader", "1 in the worker that writes configurations.", () => Number(group.isLeader));
  metrics.gauge(
    "workers",
    "Workers in the group; 0 while this worker is not in it.",
    () => group.assignment?.workers.length ?? 0,
  );
  metrics.gauge("connectors", "Connectors of the group.", () => store.config.connectors.size);
  metrics.gauge("tasks", "Tasks on this worker.", () => tasks.all().length);
  metrics.gauge(
    "waiting_tasks",
    "Tasks of a lost worker that are not yet reassigned.",
    () => group.assignment?.held.length ?? 0,
  );
  metrics.counter("rebalances_total", "Rebalances in which this worker took part.", () => group.rebalances);
  metrics.counter("forwarded_total", "Requests that this worker forwarded to another.", () => dispatcher.forwarded);

  addTaskMetrics(metrics.registry, herder);
  return metrics;
}
