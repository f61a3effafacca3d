import { timerMs } from "@moldau/base";
import { ConfigError, type Properties } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import type { Scope } from "../thread/scope";

/** Stops the job when `validation.timeout.ms` is over. */
export async function withinTimeLimit<T>(scope: Scope, work: () => T | Promise<T>): Promise<T> {
  const limitMs = scope.worker.config["validation.timeout.ms"];
  const timer = setTimeout(() => scope.stop(), timerMs(limitMs));
  const result = await scope
    .unlessStopped((async () => ({ value: await work() }))())
    .finally(() => clearTimeout(timer));
  if (result) return result.value;
  throw new Error(
    `The other system did not respond within ${limitMs} ms. Check its address, and firewalls on the way.`,
  );
}

export async function taskConfigs({ plugin, context, common, scope }: Connector): Promise<readonly Properties[]> {
  const tasksMax = common["tasks.max"];
  if (!plugin.tasks) return Array.from({ length: plugin.kind === "sink" ? tasksMax : 1 }, () => ({}));
  const tasks = await withinTimeLimit(scope, () => plugin.tasks!(context, tasksMax));
  if (tasks.length > tasksMax) {
    throw new ConfigError(`The connector returned ${tasks.length} tasks, but tasks.max is ${tasksMax}.`, {
      key: "tasks.max",
    });
  }
  return tasks.map((task) => Object.fromEntries(Object.entries(task).map(([key, value]) => [key, String(value)])));
}
