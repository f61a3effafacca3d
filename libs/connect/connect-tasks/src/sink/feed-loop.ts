// Runs a sink that fetches its own input. The worker adds pauses, retries and reports.
import type { SinkConnector } from "@moldau/connect";
import type { Task } from "../connector/task";
import { writingClusterOf } from "./writing-cluster";

/** Runs until the task stops or fails. */
export async function runFeed(task: Task<SinkConnector>): Promise<void> {
  const { plugin, context, scope } = task.connector;
  const writingCluster = () => writingClusterOf(scope.worker);
  const feed = scope.own(await plugin.openFeed!({ ...context, writingCluster }));
  task.tables = () => feed.tables();
  task.lag = () => ({ lagSeconds: feed.lagSeconds() });
  scope.started();
  while (!scope.isStopping) {
    await scope.until(() => !scope.isPaused);
    try {
      await feed.wait();
      if (scope.isPaused) continue;
      const records = await feed.write();
      task.counters.records += records;
      task.recovered();
    } catch (error) {
      if (!scope.isStopping) await scope.sleep(task.retryPauseMs(error));
    }
  }
}
