import type { StreamsMetric, TopologyStatus } from "./api/status";

/** A status as a flat list. Groups and names follow those of Kafka Streams where it has the metric. */
export function metricsOf(status: TopologyStatus): StreamsMetric[] {
  const tags = { "application-id": status.applicationId };
  const list = (group: string, values: Record<string, number>, more = {}): StreamsMetric[] =>
    Object.entries(values).map(([name, value]) => ({ group, name, value, tags: { ...tags, ...more } }));
  const count = (role: string): number => status.tasks.filter((task) => task.role === role).length;
  return [
    ...list("stream-metrics", {
      "process-total": status.processed,
      "process-rate": status.rate,
      "commit-total": status.commits,
      "dropped-records-total": status.droppedLate + status.droppedInvalid,
      "late-record-drop-total": status.droppedLate,
      "failed-records-total": status.failed,
      "records-lag": status.lag,
      "restore-total": status.restored,
      "restore-remaining-records-total": status.restoreLag,
      "active-tasks": count("active"),
      "standby-tasks": count("standby"),
    }),
    ...status.tasks.flatMap(({ id, role, lag, restoreLag }) =>
      list(
        "stream-task-metrics",
        { "records-lag": lag, "restore-remaining-records-total": restoreLag },
        { "task-id": id, role },
      ),
    ),
    ...status.tasks.flatMap(({ id, watermarks = {} }) =>
      Object.entries(watermarks).flatMap(([step, timeMs]) =>
        list("stream-processor-node-metrics", { "watermark-ms": timeMs }, { "task-id": id, "processor-node-id": step }),
      ),
    ),
  ];
}
