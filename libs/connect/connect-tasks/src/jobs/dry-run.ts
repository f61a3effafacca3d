// Shows a connector's first records after its transforms. It starts without offsets, and it does not start a sink.
import { setImmediate } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import { formatJson } from "@moldau/connect";
import type { ConnectRecord, Properties, SourceConnector, SourceRecord } from "@moldau/connect";
import type { DryRun, PreviewRecord, TaskError } from "../api";
import { type Connector, isSource, openConnector, readsTopic } from "../connector/connector";
import { BadRecord, messageOf, placeOfIncoming, placeOfSource, type RecordPlace } from "../connector/failures";
import { partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { convert } from "../sink/sink-writer";
import { batchOf, closeItems, pollStep } from "../source/source-loop";
import type { Scope } from "../thread/scope";
import { taskConfigs } from "./task-configs";

const RECORDS_MAX = 10;
/** A source that has delivered some records may have no more. */
const IDLE_MS = 1_500;

/** Stops the job when it has enough, or when no more records seem to come. */
class Preview implements DryRun {
  readonly records: PreviewRecord[] = [];
  readonly errors: TaskError[] = [];
  private idle: NodeJS.Timeout | undefined;

  constructor(private readonly scope: Scope) {}

  async add(place: () => RecordPlace, work: () => ConnectRecord | null | Promise<ConnectRecord | null>): Promise<void> {
    try {
      const record = await work();
      if (record === null || this.scope.isStopping) return;
      this.records.push(previewOf(record));
      this.progressed();
    } catch (error) {
      if (!(error instanceof BadRecord)) throw error;
      this.addError(error.at(place()));
    }
  }

  addError(error: unknown): void {
    if (this.scope.isStopping) return;
    this.errors.push({ message: messageOf(error), atMs: Date.now(), record: (error as BadRecord | undefined)?.record });
    this.progressed();
  }

  private progressed(): void {
    clearTimeout(this.idle);
    if (Math.max(this.records.length, this.errors.length) >= RECORDS_MAX) this.scope.stop();
    else this.idle = setTimeout(() => this.scope.stop(), IDLE_MS);
  }
}

/** The connector with the properties of its first task. */
export async function openFirstTask(properties: Properties, scope: Scope): Promise<Connector> {
  const connector = await openConnector({ ...properties, "tasks.max": "1" }, scope);
  const [first] = connector.plugin.tasks ? await taskConfigs(connector) : [];
  return first ? openConnector({ ...properties, ...first }, scope) : connector;
}

export async function dryRun(properties: Properties, scope: Scope): Promise<DryRun> {
  const connector = await openFirstTask(properties, scope);
  const preview = new Preview(scope);
  const timer = setTimeout(() => scope.stop(), timerMs(scope.worker.config["validation.timeout.ms"]));
  const previewing = isSource(connector) ? previewSource(connector, preview) : previewSink(connector, preview);
  await previewing.catch((error: unknown) => preview.addError(error));
  clearTimeout(timer);
  return { records: preview.records, errors: preview.errors };
}

async function previewSource(connector: Connector<SourceConnector>, preview: Preview): Promise<void> {
  const { plugin, context, scope, codec } = connector;
  const source = plugin.read({
    ...context,
    taskId: 0,
    taskCount: 1,
    isDryRun: true,
    offset: () => undefined,
    onCommitted: () => undefined,
    sleep: (ms) => scope.sleep(ms),
    reportLag: () => undefined,
    reject: (input, cause) => preview.addError(new BadRecord(pollStep(connector), cause, placeOfSource(input))),
  });
  const items = source[Symbol.asyncIterator]();
  // Converters that use a registry, which are those with `check`, would register the schema. A dry run must change nothing.
  const mayConvert = !codec.steps.key.converter.check && !codec.steps.value.converter.check;
  const transform = async (given: SourceRecord) => {
    const record = connector.transform(given);
    if (record && mayConvert) await codec.serialize(record);
    return record;
  };
  try {
    while (!scope.isStopping) {
      const next = await scope.unlessStopped(items.next());
      if (next === undefined || next.done) return;
      for (const item of batchOf(next.value)) {
        if (item.topic !== undefined && !scope.isStopping)
          await preview.add(
            () => placeOfSource(item),
            () => transform(item),
          );
      }
      await setImmediate();
    }
  } catch (error) {
    preview.addError(error);
  } finally {
    scope.stop();
    await closeItems(items, scope);
  }
}

async function previewSink(connector: Connector, preview: Preview): Promise<void> {
  const { admin, common, clients, scope } = connector;
  const listed =
    common.topics.length > 0
      ? common.topics
      : (await admin.listTopics()).flatMap((each) => (each.internal ? [] : each.name));
  const partitions = [];
  for (const topic of listed.filter((each) => readsTopic(common, each))) {
    const found = await partitionsOf(admin, topic);
    if (found.length === 0) preview.addError(new Error(`The topic ${topic} does not exist.`));
    partitions.push(...found);
  }
  for await (const records of readRanges(
    clients.consumer,
    await rangesOf(admin, partitions, "read_committed"),
    scope.signal,
  )) {
    for (const record of records) {
      if (!scope.isStopping)
        await preview.add(
          () => placeOfIncoming(record),
          () => convert(connector, record),
        );
    }
  }
}

function previewOf(record: ConnectRecord & { offset?: number }): PreviewRecord {
  const { topic, partition, offset, timestampMs, headers = [] } = record;
  return {
    topic,
    partition,
    offset,
    timestampMs,
    key: formatJson(record.key, record.keySchema),
    value: formatJson(record.value, record.valueSchema),
    headers: headers.map(({ key, value, schema }) => ({ key, value: formatJson(value, schema) })),
  };
}
