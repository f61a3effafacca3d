import type { ConfigDefinition } from "../config/definition";
import type { SinkRecord } from "../data/record";
import type { PartitionOffset, Report, ReportTopic, SinkConnector } from "../plugins/sink";
import { putIsolating } from "../plugins/put-isolating";
import { type HarnessOptions, testContext } from "./test-context";

export interface SinkHarness {
  /** By default, a record is from partition 0 of the topic `test`, at the next offset. A `RetriableError` is thrown, not retried. */
  put(records: readonly Partial<SinkRecord>[]): Promise<void>;
  /** The offsets that the worker would commit. */
  flush(options?: { readonly isFinal: boolean }): Promise<readonly PartitionOffset[]>;
  readonly rejected: readonly { readonly record: SinkRecord; readonly error: Error }[];
  /** What the task has written through `openReports`. */
  readonly reports: readonly (Report & { readonly topic: string })[];
  /** Stops the task as the worker does, after a final flush. */
  close(): Promise<void>;
}

/** Validates the configuration, and runs one task of a sink without a cluster. */
export async function testSink<D extends ConfigDefinition>(
  sink: SinkConnector<D>,
  options: HarnessOptions = {},
): Promise<SinkHarness> {
  const stop = new AbortController();
  const context = testContext(sink, options, stop.signal);
  await sink.validate?.(context);
  const rejected: SinkHarness["rejected"][number][] = [];
  const reject = (record: SinkRecord, error: Error): void => {
    if (!options.tolerateErrors) throw error;
    rejected.push({ record, error });
  };
  const reports: SinkHarness["reports"][number][] = [];
  const openReports =
    async ({ name: topic }: ReportTopic) =>
    async (written: readonly Report[]) => {
      reports.push(...written.map((report) => ({ ...report, topic })));
    };
  const task = await sink.start({ ...context, openReports, reject });
  const positions = new Map<string, PartitionOffset>();
  const flush: SinkHarness["flush"] = async ({ isFinal } = { isFinal: false }) =>
    task.flush ? task.flush({ isFinal }) : [...positions.values()];

  return {
    rejected,
    reports,
    flush,
    async put(records) {
      const batch: SinkRecord[] = [];
      const next = new Map(positions);
      for (const record of records) {
        const { topic = "test", originalTopic = topic, partition = 0 } = record;
        const id = `${partition} ${originalTopic}`;
        if (!next.has(id)) {
          const [stored] = (await task.assigned?.([{ topic: originalTopic, partition }])) ?? [];
          positions.set(id, stored ?? { topic: originalTopic, partition, offset: 0 });
        }
        const offset = record.offset ?? (next.get(id) ?? positions.get(id)!).offset;
        next.set(id, { topic: originalTopic, partition, offset: offset + 1 });
        batch.push({ key: null, value: null, ...record, topic, originalTopic, partition, offset });
      }
      const size = task.batchSizeMax ?? batch.length;
      for (let start = 0; start < batch.length; start += size) {
        await putIsolating(batch.slice(start, start + size), async (part) => task.put(part), reject);
      }
      for (const [id, position] of next) positions.set(id, position);
    },
    async close() {
      try {
        await flush({ isFinal: true });
      } finally {
        stop.abort();
        await task.close?.();
      }
    },
  };
}
