import { randomBytes } from "node:crypto";
import { errorKindOf, type SinkRecord, type SinkTask } from "@moldau/connect";
import { forEachLimited } from "@moldau/connectors-kit";
import { OpenFile, receiverAmong } from "./commit/open-file";
import { isWritten, type Sink } from "./commit/partition-writer";
import type { TaskOptions } from "./sink-task";

const FILES_IN_FLIGHT_MAX = 8;

/**
 * Returns the task that replays records from a dead-letter topic. The commit records already cover their offsets and belong to
 * the running tasks, so each batch goes to files with names of their own. A replay that is interrupted can write a record
 * twice.
 */
export function replayTask(sink: Sink, { reject, nowMs }: TaskOptions): SinkTask {
  const { config, layout, contentsOf, store } = sink;
  const suffix = `${config["file.delim"]}replay-${randomBytes(6).toString("hex")}`;
  let batchCount = 0;

  async function put(records: readonly SinkRecord[]): Promise<void> {
    await sink.prepare(records);
    const files = new Map<OpenFile, SinkRecord>();
    const receivers = new Map<string, OpenFile[]>();
    for (const given of records) {
      try {
        if (!isWritten(given, config)) continue;
        const record = sink.complete(given);
        const [{ folder }, contents] = [layout.placeOf(record, nowMs()), contentsOf(record)];
        const id = `${record.partition} ${record.originalTopic} ${folder}`;
        const candidates = receivers.get(id) ?? [];
        let { file, rows } = receiverAmong(candidates, record, contents) ?? {};
        if (!file || !rows) {
          file = new OpenFile(folder, contents, record);
          rows = file.encode(record, contents)!;
          files.set(file, record);
          receivers.set(id, [file, ...candidates]);
        }
        file.append(record.offset, rows);
      } catch (error) {
        if (errorKindOf(error) !== "data") throw error;
        reject(given, error as Error);
      }
    }
    // A batch that is retried keeps its number, and so replaces its own files.
    await forEachLimited(files, FILES_IN_FLIGHT_MAX, ([file, { originalTopic: topic, partition }]) =>
      file.store(store, `${layout.fileName({ topic, partition }, file.offsets)}${suffix}-${batchCount}`),
    );
    batchCount++;
  }

  return { put, close: () => store.close() };
}
