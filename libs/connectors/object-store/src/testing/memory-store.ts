import { type Log, requireConfig, type SinkRecord } from "@moldau/connect";
import { type SinkConfig, sinkKeys } from "../config";
import { sinkOf } from "../lifecycle";
import { FileSinkTask } from "../sink-task";
import type { FileStore } from "../stores/file-store";

export type Settings = Record<string, string | number | boolean>;

export class MemoryStore implements FileStore {
  readonly location = "memory";
  readonly files = new Map<string, Buffer>();
  readonly documents = new Map<string, Buffer>();

  async put(key: string, bytes: Uint8Array): Promise<void> {
    this.files.set(key, Buffer.from(bytes));
  }

  async exists(key: string): Promise<boolean> {
    return this.files.has(key);
  }

  async hasFiles(folder: string): Promise<boolean> {
    return [...this.files.keys(), ...this.documents.keys()].some((key) => key.startsWith(folder));
  }

  async getVersioned(key: string) {
    const bytes = this.documents.get(key);
    return bytes && { bytes, version: bytes.toString() };
  }

  async swap(key: string, bytes: Uint8Array, expected: string | null): Promise<string | undefined> {
    if ((this.documents.get(key)?.toString() ?? null) !== expected) return undefined;
    return this.documents.set(key, Buffer.from(bytes)).get(key)!.toString();
  }

  async deleteDocuments(prefix: string): Promise<void> {
    for (const key of this.documents.keys()) if (key.startsWith(prefix)) this.documents.delete(key);
  }

  close(): void {}

  /** The text of each file. */
  texts(): Record<string, string> {
    return Object.fromEntries([...this.files].map(([key, bytes]) => [key, bytes.toString()]));
  }
}

export function configOf(settings: Settings = {}): SinkConfig {
  const entries = Object.entries({ "format.class": "JsonFormat", ...settings });
  return requireConfig({ config: sinkKeys }, Object.fromEntries(entries.map(([key, value]) => [key, String(value)])));
}

export function recordAt(offset: number, more: Partial<SinkRecord> = {}): SinkRecord {
  return { topic: "t", originalTopic: "t", partition: 0, offset, key: null, value: { n: offset }, ...more };
}

/** A task with a clock that the test sets. It tolerates bad records. */
export async function startTask(store: FileStore, settings: Settings = {}, clock = { nowMs: 0 }) {
  const rejected: { offset: number; message: string }[] = [];
  const [warnings, incidents]: [string[], string[]] = [[], []];
  const log: Log = {
    debug() {},
    info() {},
    warn: (message) => warnings.push(message),
    incidents: { open: ({ key }) => incidents.push(key), resolve() {} },
  };
  const sink = await sinkOf({ config: configOf(settings), connectorName: "c", log }, { store });
  const task = new FileSinkTask(sink, {
    reject: ({ offset }, { message }) => void rejected.push({ offset, message }),
    nowMs: () => clock.nowMs,
  });
  /** Writes the records, and returns the offsets that the worker could commit. */
  const write = async (records: SinkRecord[], isFinal = false): Promise<number[]> => {
    await task.put(records);
    return (await task.flush({ isFinal })).map(({ offset }) => offset);
  };
  return { task, write, rejected, clock, warnings, incidents };
}
