import { getHeapStatistics } from "node:v8";
import type { Properties, SinkConnector, SourceConnector } from "@moldau/connect";
import { formatInTopics, removeCapture } from "../capture/capture-jobs";
import { type Connector, isSource, openConnector } from "../connector/connector";
import { Task } from "../connector/task";
import { Tracer } from "../connector/tracer";
import { type InputOf, type Job, type JobName, REPORT_MS, type ResultOf } from "../messages";
import { followSchemas, resync } from "../schema/follow-schemas";
import { runFeed } from "../sink/feed-loop";
import { SinkLoop } from "../sink/sink-loop";
import { transactionalIdOf } from "../source/commits";
import { runSource } from "../source/source-loop";
import { describePlugin } from "../thread/plugins";
import type { Scope } from "../thread/scope";
import { pendingRepairs, verifyOrRepair, verifyTables } from "../verify/repair";
import { dryRun, unmatchedRules } from "./dry-run";
import { alterOffsets, listOffsets, resetOffsets } from "./offsets";
import { replay } from "./replay";
import { snapshot } from "./snapshot";
import { taskConfigs } from "./task-configs";
import { validate } from "./validate";

type Runner<N extends JobName> = (properties: Properties, scope: Scope, input: InputOf<N>) => Promise<ResultOf<N>>;

function withConnector<I, R>(work: (connector: Connector, input: I) => Promise<R>) {
  return async (properties: Properties, scope: Scope, input: I) => work(await openConnector(properties, scope), input);
}

const runners: { readonly [N in JobName]: Runner<N> } = {
  async plugins(_properties, scope) {
    const { plugins, problems } = await scope.worker.catalog;
    return { plugins: plugins.map(describePlugin), problems };
  },
  validate,
  dryRun,
  unmatchedRules,
  task: runTask,
  taskConfigs: withConnector(taskConfigs),
  offsets: withConnector(listOffsets),
  alterOffsets: withConnector(alterOffsets),
  resetOffsets: withConnector(resetOffsets),
  snapshot: withConnector(snapshot),
  verify: withConnector(verifyOrRepair),
  verifyTables: withConnector(verifyTables),
  resync: withConnector(resync),
  followSchemas: withConnector(followSchemas),
  pendingRepairs: withConnector(pendingRepairs),
  formatInTopics: withConnector(formatInTopics),
  removeCapture: withConnector(removeCapture),
  replay,
  fence: withConnector(async (connector, taskCount: number) => {
    const ids = Array.from({ length: taskCount }, (_, taskId) => transactionalIdOf(connector, taskId));
    await Promise.all(ids.map((id) => connector.admin.fenceProducer(id)));
  }),
};

export function runJob<N extends JobName>({ name, properties, input }: Job<N>, scope: Scope): Promise<ResultOf<N>> {
  return runners[name](properties, scope, input);
}

async function runTask(properties: Properties, scope: Scope, { isPaused, ...place }: InputOf<"task">): Promise<void> {
  scope.isPaused = isPaused;
  const connector = await openConnector(properties, scope);
  const task = new Task(connector, place);
  const report = (): void =>
    scope.emit({ type: "report", report: { ...task.takeReport(), bufferBytes: getHeapStatistics().external_memory } });
  const timer = setInterval(report, REPORT_MS);
  try {
    task.tracer = new Tracer(connector, place.taskId);
    await task.deadLetters?.create();
    if (isSource(connector)) await runSource(task as Task<SourceConnector>);
    else if ((connector.plugin as SinkConnector).openFeed) await runFeed(task as Task<SinkConnector>);
    else await new SinkLoop(task as Task<SinkConnector>).run();
  } catch (error) {
    // Stopping aborts a start.
    if (!scope.isStopping) throw error;
  } finally {
    clearInterval(timer);
    report();
  }
  scope.throwIfFailed();
}
