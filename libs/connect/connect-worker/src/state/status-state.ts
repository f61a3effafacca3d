// The records of the status topic. Source: KafkaStatusBackingStore. Kafka ignores the fields that it does not know.
import type { TableStatus } from "@moldau/connect";
import type { StoredRecord } from "@moldau/services-kit";
import { parseTaskId, type TaskId } from "./task-id";

export type State = "UNASSIGNED" | "RUNNING" | "PAUSED" | "FAILED" | "RESTARTING" | "STOPPED";

export interface Status {
  readonly state: State;
  readonly trace: string | null;
  readonly worker_id: string;
  readonly generation: number;
  readonly version: string | null;
  /**
   * The instance id of the worker on which a task may be running. The worker writes it before it starts the task, and
   * removes it after the task has stopped.
   */
  readonly holder?: string | undefined;
  /** The configuration that the status is about: a connector's `revision`, or a task's `taskGeneration`. */
  readonly config_offset?: number | undefined;
}

/** The states of a connector's tables. `tables` has fewer entries than `table_count` if the list was shortened. */
export interface TablesStatus {
  readonly tables: readonly TableStatus[];
  readonly table_count: number;
  /** The offset of the configuration with which the task runs. */
  readonly config_offset?: number | undefined;
}

/** The record must stay below the default of max.message.bytes. */
const TABLES_BYTES_MAX = 500_000;

/** Limits the list to `TABLES_BYTES_MAX`. Tables that are not in sync are kept first, and then the most recently migrated ones. */
export function tablesStatusOf(all: readonly TableStatus[]): TablesStatus {
  let bytes = 0;
  const byState = (a: TableStatus, b: TableStatus) => Number(a.state === "IN_SYNC") - Number(b.state === "IN_SYNC");
  const kept = new Set(
    all
      .toSorted((a, b) => byState(a, b) || (b.revision ?? 0) - (a.revision ?? 0))
      .filter((table) => (bytes += Buffer.byteLength(JSON.stringify(table))) <= TABLES_BYTES_MAX),
  );
  const tables = all.filter((table) => kept.has(table)).sort(byState);
  return { tables, table_count: all.length };
}

const TABLES = "status-tables-";
const CONNECTOR = "status-connector-";
const TASK = "status-task-";
const TOPIC = "status-topic-";
const TOPIC_OF = ":connector-";
const WORKER = "status-worker-";

export const StatusKey = {
  connector: (name: string) => CONNECTOR + name,
  task: (id: TaskId) => TASK + id,
  /** KIP-558. */
  topic: (connector: string, topic: string) => TOPIC + topic + TOPIC_OF + connector,
  /** Kafka's workers have no such key. */
  tables: (connector: string) => TABLES + connector,
  /** Kafka's workers have no such key. The record proves that the worker at this URL may write to the status topic. */
  worker: (url: string) => WORKER + url,
};

/** The last value of each key of the status topic. */
export class StatusState {
  /** Changes whenever a connector's list of topics loses an entry. */
  topicResets = 0;
  readonly connectors = new Map<string, Status>();
  readonly tasks = new Map<TaskId, Status>();
  /** The topics that each connector has used. */
  readonly topics = new Map<string, Set<string>>();
  readonly tables = new Map<string, TablesStatus>();
  private readonly texts = new Map<string, string>();

  text(key: string): string | null {
    return this.texts.get(key) ?? null;
  }

  /** @throws if the record is malformed, and then changes nothing */
  apply({ key, value }: StoredRecord): void {
    if (key.startsWith(CONNECTOR)) setStatus(this.connectors, key.slice(CONNECTOR.length), value);
    else if (key.startsWith(TASK)) this.setTask(key.slice(TASK.length), value);
    else if (key.startsWith(TABLES)) this.setTables(key.slice(TABLES.length), value);
    else if (key.startsWith(TOPIC)) this.setTopic(key.slice(TOPIC.length), value !== null);
    if (value === null) this.texts.delete(key);
    else this.texts.set(key, value);
  }

  private setTask(id: TaskId, value: string | null): void {
    // This throws if the id is malformed.
    parseTaskId(id);
    setStatus(this.tasks, id, value);
  }

  private setTables(connector: string, value: string | null): void {
    if (value === null) return void this.tables.delete(connector);
    const status = JSON.parse(value) as TablesStatus | null;
    if (!Array.isArray(status?.tables)) throw new Error("the value has no tables");
    this.tables.set(connector, status);
  }

  private setTopic(name: string, isUsed: boolean): void {
    // A topic's name contains no colon.
    const at = name.indexOf(TOPIC_OF);
    if (at < 0) throw new Error("the key names no connector");
    const [topic, connector] = [name.slice(0, at), name.slice(at + TOPIC_OF.length)];
    const topics = this.topics.get(connector) ?? new Set();
    if (isUsed) topics.add(topic);
    else if (topics.delete(topic)) this.topicResets++;
    if (topics.size > 0) this.topics.set(connector, topics);
    else this.topics.delete(connector);
  }
}

function setStatus(statuses: Map<string, Status>, name: string, value: string | null): void {
  if (value === null) return void statuses.delete(name);
  const status = JSON.parse(value) as Status | null;
  if (typeof status?.state !== "string") throw new Error("the value has no state");
  statuses.set(name, status);
}
