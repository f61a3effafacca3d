// Runs a sink that fetches its own input. The worker adds pauses, retries and reports.
import type { SinkConnector, SinkFeed } from "@moldau/connect";
import type { Task } from "../connector/task";
import { briefly } from "../thread/scope";
import { writingClusterOf } from "./writing-cluster";

/** Runs until the task stops or fails. */
export async function runFeed(task: Task<SinkConnector>): Promise<void> {
  const { plugin, context, scope } = task.connector;
  const writingCluster = () => writingClusterOf(scope.worker);
  const feed = await plugin.openFeed!({ ...context, writingCluster });
  task.tables = () => feed.tables();
  task.lag = () => ({ lagSeconds: feed.lagSeconds() });
  scope.started();
  try {
    await transfer(task, feed);
  } finally {
    // The feed can resolve its incidents only before the scope closes their reporter.
    await briefly(Promise.resolve(feed.close()));
  }
}

async function transfer(task: Task<SinkConnector>, feed: SinkFeed): Promise<void> {
  const { scope } = task.connector;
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
