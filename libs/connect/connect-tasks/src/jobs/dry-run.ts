// Shows a connector's first records after its transforms. It starts without offsets, and it does not start a sink.
import { setImmediate } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import { errorKindOf, formatJson } from "@moldau/connect";
import type {
  ConfigError,
  ConfigProblem,
  ConnectRecord,
  Properties,
  SourceConnector,
  SourceRecord,
} from "@moldau/connect";
import type { DryRun, PreviewRecord, TaskError } from "../api";
import { type Connector, isSource, openConnector, readsTopic } from "../connector/connector";
import { BadRecord, blame, messageOf, placeOfIncoming, placeOfSource, type RecordPlace } from "../connector/failures";
import { partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { convert } from "../sink/sink-writer";
import { batchOf, closeItems, pollStep } from "../source/source-loop";
import type { Scope } from "../thread/scope";
import { taskConfigs } from "./task-configs";

const RECORDS_MAX = 10;
/** A source that has delivered some records may have no more. */
const IDLE_MS = 1_500;
/** How long validation waits for sample records. */
const SAMPLING_MS = 4_000;
/** The last offsets of a partition can be tombstones and transaction markers. */
const SAMPLED_OFFSETS = 4;

/** Stops the job when it has enough, or when no more records seem to come. */
class Preview implements DryRun {
  readonly records: PreviewRecord[] = [];
  readonly errors: TaskError[] = [];
  /** The settings that do not fit a record. */
  readonly unmatched: ConfigProblem[] = [];
  /** The tables of a change capture source. */
  tables = (): readonly { name: string }[] => [];
  private idle: NodeJS.Timeout | undefined;

  constructor(private readonly scope: Scope) {}

  async add(place: () => RecordPlace, work: () => ConnectRecord | null | Promise<ConnectRecord | null>): Promise<void> {
    try {
      const record = await work();
      if (record === null || this.scope.isStopping) return;
      this.records.push(previewOf(record));
      this.progressed();
    } catch (error) {
      const key = errorKindOf(error) === "config" ? (error as ConfigError).key : undefined;
      if (key !== undefined) this.unmatched.push({ key, message: messageOf(error) });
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
  const { records, errors } = await runPreview(connector, { timeoutMs: scope.worker.config["validation.timeout.ms"] });
  return { records, errors };
}

/** Applies the connector's rules to a source's first records, or to a sink's latest, and returns the settings that do not fit them. */
export async function unmatchedRules(properties: Properties, scope: Scope): Promise<ConfigProblem[]> {
  const connector = await openFirstTask(properties, scope);
  const preview = await runPreview(connector, { timeoutMs: SAMPLING_MS, offsetsMax: SAMPLED_OFFSETS });
  return [...preview.unmatched, ...connector.unmatchedPredicates(allTopicsOf(connector, preview))];
}

/** The topics of the connector's records before its transforms, or none if they are not all known. */
function allTopicsOf(connector: Connector, preview: Preview): readonly string[] {
  if (!isSource(connector)) return connector.common.topics;
  const { topic, "topic.prefix": prefix, "topic.delimiter": delimiter } = connector.context.config;
  if (typeof topic === "string") return [topic];
  const topics = preview.tables().map(({ name }) => `${prefix as string}.${name}`);
  // The connector would replace other characters.
  const arePlain = delimiter === "." && topics.every((each) => /^[\w.-]+$/.test(each));
  return arePlain && connector.context.properties["topic.naming.strategy"] === undefined ? topics : [];
}

/** A sink's preview begins at most `offsetsMax` before the end of each partition. */
async function runPreview(
  connector: Connector,
  { timeoutMs, offsetsMax = Infinity }: { timeoutMs: number; offsetsMax?: number },
): Promise<Preview> {
  const { scope } = connector;
  const preview = new Preview(scope);
  const timer = setTimeout(() => scope.stop(), timerMs(timeoutMs));
  const work = isSource(connector) ? previewSource(connector, preview) : previewSink(connector, preview, offsetsMax);
  await work.catch((error: unknown) => preview.addError(error));
  clearTimeout(timer);
  return preview;
}

async function previewSource(connector: Connector<SourceConnector>, preview: Preview): Promise<void> {
  const { plugin, context, scope, codec } = connector;
  const source = plugin.read({
    ...context,
    taskId: 0,
    taskCount: 1,
    isDryRun: true,
    reportTables: (current) => void (preview.tables = current),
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

async function previewSink(connector: Connector, preview: Preview, offsetsMax: number): Promise<void> {
  const { admin, common, clients, scope, plugin, context } = connector;
  const check = plugin.kind === "sink" ? plugin.ruleCheck?.(context) : undefined;
  const checked = async (incoming: IncomingRecord) => {
    const record = await convert(connector, incoming);
    try {
      if (record) check?.(record);
    } catch (error) {
      throw blame({ stage: "TASK_PUT", className: plugin.name, label: "The sink" }, error);
    }
    return record;
  };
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
  const ranges = (await rangesOf(admin, partitions, "read_committed")).map((range) => ({
    ...range,
    start: Math.max(range.start, range.end - offsetsMax),
  }));
  for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
    for (const record of records) {
      if (!scope.isStopping)
        await preview.add(
          () => placeOfIncoming(record),
          () => checked(record),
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
