// Runs a source task: takes the items that the connector yields while the producer has room, and passes them to the writer. An
// item is a record, or only an offset. `Commits` decides when offsets are stored. A capture, which is a source with one topic
// for each table of a database, also has a `CaptureTask` that manages those topics.
import { setImmediate } from "node:timers/promises";
import type { Position, SourceConnector, SourceContext, SourceItem } from "@moldau/connect";
import { CaptureTask } from "../capture/capture-task";
import { findDifference } from "../capture/topic-difference";
import type { Connector } from "../connector/connector";
import { BadRecord, messageOf, placeOfSource, type Step } from "../connector/failures";
import type { Task } from "../connector/task";
import { briefly, type Scope } from "../thread/scope";
import { type Commits, PeriodicCommits, type SourceOffset, TransactionalCommits } from "./commits";
import { isState, OffsetStore } from "./offset-store";
import { openSignals } from "./signals";
import { type LagReport, lagSecondsAt } from "./source-lag";

export type Items = AsyncIterator<SourceItem | readonly SourceItem[]>;

/** A source that never waits for I/O would otherwise keep commands and timers from running. */
const BUSY_MS_MAX = 20;

export function pollStep({ plugin }: Connector): Step {
  return { stage: "TASK_POLL", className: plugin.name, label: "The connector" };
}

export function batchOf(value: SourceItem | readonly SourceItem[]): readonly SourceItem[] {
  return Array.isArray(value) ? (value as SourceItem[]) : [value as SourceItem];
}

/** Runs until the task stops or fails. A source that ends leaves its task running. */
export async function runSource(task: Task<SourceConnector>): Promise<void> {
  const { scope, plugin } = task.connector;
  const listeners: ((offset: Position, partition: Position) => void)[] = [];
  const store = new OffsetStore(task.connector);
  const mirror = store.createMirror();
  const onCommitted = (offsets: readonly SourceOffset[]): void => {
    mirror?.(offsets);
    for (const each of offsets)
      if (!isState(each)) for (const listener of listeners) listener(each.offset!, each.partition);
  };
  const commits = new (scope.isExactlyOnce ? TransactionalCommits : PeriodicCommits)(task, store, onCommitted);
  await store.createTopic();
  await commits.start();
  await store.load();

  let stored = store.list().find((each) => !isState(each))?.offset ?? undefined;
  listeners.push((offset) => (stored = offset));
  const capture = task.connector.isCapture
    ? new CaptureTask(task, { commits, state: store.state, stored: () => stored })
    : undefined;
  commits.writer.capture = capture;
  listeners.push(() => capture?.onCommitted());
  let lag: LagReport | undefined;
  task.lag = () => ({ lagSeconds: lag && lagSecondsAt(performance.now(), lag) });
  const context: SourceContext<Connector["context"]["config"]> = {
    ...task.connector.context,
    ...task.place,
    isDryRun: false,
    state: store.state,
    openSignals: (options) => openSignals(task.connector, store, options),
    reportTables: (current) => void (task.tables = () => (capture?.isStarting ? undefined : current())),
    tableTopics: capture ?? {
      compare: (name, known) =>
        findDifference(task.connector, { ...known, name, stored: () => stored, flush: () => commits.flush() }),
    },
    isExactlyOnce: scope.isExactlyOnce,
    offset: (partition = {}) => store.get(partition),
    onCommitted: (listener) => void listeners.push(listener),
    sleep: (ms) => scope.sleep(ms),
    reportLag: (lagMs, { nextReportMs } = { nextReportMs: Infinity }) =>
      void (lag = { lagMs, nextReportMs, reportedMs: performance.now() }),
    reject({ topic, value }, cause) {
      const error = new BadRecord(pollStep(task.connector), cause, placeOfSource({ topic, value }));
      task.skip(error, () => ({ topic, value, encoding: "input" }));
    },
  };
  scope.started();
  await scope.until(() => !scope.isPaused);
  if (scope.isStopping) return;

  const items = plugin.read(context)[Symbol.asyncIterator]();
  await pump(items, { commits, capture }, scope).catch((error: unknown) => scope.fail(error));
  await commits.finish().catch((error: unknown) => {
    // A restart repeats records only if one was written. The rejected record may have been the only one.
    scope.repeatsRecords = commits.writer.hasWritten;
    scope.fail(error);
  });
  await closeItems(items, scope);
}

export async function closeItems(items: Items, scope: Scope): Promise<void> {
  const closed = (async () => items.return?.())();
  await briefly(
    closed.catch((error: unknown) => scope.log.debug(`The source failed while it stopped: ${messageOf(error)}`)),
  );
}

/**
 * The loop over the source's items. Its calls return a promise only if they must wait, so that a record usually costs no
 * `await`.
 */
async function pump(
  items: Items,
  { commits, capture }: { commits: Commits; capture: CaptureTask | undefined },
  scope: Scope,
): Promise<void> {
  const { writer } = commits;
  const mayRead = (): boolean => !writer.isFull && !(scope.isPaused && commits.canRest);
  let yieldedMs = performance.now();
  for (;;) {
    const next = scope.isStopping ? undefined : await scope.unlessStopped(items.next());
    if (next === undefined || scope.isStopping) return;
    if (next.done) break;
    // A source that was waiting for data when it was paused has delivered one more batch.
    if (!mayRead()) await scope.until(mayRead);
    const batch = batchOf(next.value);
    const lastWithOffset = batch.findLastIndex((item) => Boolean(item.sourceOffset));
    const lastCommit = capture ? batch.findLastIndex((item) => item.endsTransaction) : -1;
    const reviewing = capture?.beforeBatch();
    if (reviewing) await reviewing;
    for (let i = 0; i < batch.length && !scope.isStopping; i++) {
      const item = batch[i]!;
      let waiting = commits.before();
      if (waiting) await waiting;
      if (item.topic !== undefined) waiting = writer.write(item);
      else if (!item.sourceOffset)
        throw new Error("The connector yielded an item that has neither a topic nor a sourceOffset.");
      if (waiting) await waiting;
      scope.repeatsRecords = !item.sourceOffset;
      if (i === lastCommit) capture!.atCommit();
      waiting = commits.after(item, i === lastWithOffset || i === batch.length - 1);
      if (waiting) await waiting;
      if (writer.isFull) await scope.until(() => !writer.isFull);
    }
    if (performance.now() - yieldedMs > BUSY_MS_MAX) {
      await setImmediate();
      yieldedMs = performance.now();
    }
    if (!mayRead()) await scope.until(mayRead);
  }
  await commits.sourceEnded();
  // The task stays RUNNING until it is stopped.
  await scope.until(() => false);
}
