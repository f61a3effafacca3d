// Shared state of a client process: its task, clock, files and progress.
import { openSync, writeSync } from "node:fs";
import { type HistoryEvent, toLine } from "@moldau/history";
import type { ClientProgress, ClientTask } from "../clients";
import { delay, monotonicMs } from "../cluster/machine";
import type { MetadataChange, MetadataEnd } from "../verdicts/metadata-verdict";

export const task = JSON.parse(process.argv[2]!) as ClientTask;
export const progress: ClientProgress = {
  type: "progress",
  acked: 0,
  unknown: 0,
  polled: 0,
  committed: 0,
  transactions: 0,
  lag: 0,
};
/** Set when the run asks the client to finish; it still completes pending operations. */
export const life = { stopping: false };

/** Milliseconds since the start of the run. */
export const nowMs = (): number => Math.round((monotonicMs() - task.originMs) * 1000) / 1000;

/** Writes each event with one system call, so that a kill leaves at most the last line incomplete. */
function recorder<T>(path: string, toText: (event: T) => string): (event: T) => void {
  let file: number | undefined;
  return (event) => void writeSync((file ??= openSync(path, "a")), toText(event));
}

export const record = recorder<HistoryEvent>(task.historyFile, toLine);
export const recordMetadata = recorder<MetadataChange | MetadataEnd>(
  task.metadataFile,
  (event) => `${JSON.stringify(event)}\n`,
);

export const partitions = task.topics.flatMap(({ name, partitions: count }) =>
  Array.from({ length: count }, (_, partition) => ({ topic: name, partition })),
);

export function noteError(error: unknown): void {
  const text = error instanceof Error ? error.message : String(error);
  if (progress.error === text) return;
  progress.error = text;
  process.stderr.write(`${new Date().toISOString()} ${task.process} at ${nowMs()}: ${text}\n`);
}

/** Retries without limit, for answers that the verdict needs. */
export async function untilItSucceeds<T>(ask: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      noteError(error);
      await delay(500);
    }
  }
}
