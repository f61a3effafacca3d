import type { Properties } from "@moldau/connect";
import type { StoredRecord } from "@moldau/services-kit";
import { ConfigKey, EXACTLY_ONCE_MARK, type RestartRequest, type TargetState, targetStates } from "./config-records";
import { parseTaskId, type TaskId, taskIdOf } from "./task-id";

export interface StoredConnector {
  readonly name: string;
  readonly config: Properties;
  /** The release that its record names. Only `convertConnector` interprets it. */
  readonly release: string | undefined;
  /** The offset of the record with `config`. */
  readonly revision: number;
  readonly targetState: TargetState;
  readonly tasks: readonly Properties[];
  /** The offset of the commit record of `tasks`; -1 before the first one. */
  readonly taskGeneration: number;
  /** Whether producers of earlier tasks may still be able to write (KIP-618). */
  readonly needsFencing: boolean;
}

/** A record that is a request to the running workers, and has no meaning when it is read later. */
export type ConfigEvent =
  | { readonly type: "restart"; readonly request: RestartRequest }
  | { readonly type: "logger"; readonly namespace: string; readonly level: string };

type Fields = Readonly<Record<string, unknown>>;

/**
 * The connectors and tasks that result from replaying the config topic, in the format of Kafka's KafkaConfigBackingStore. The
 * records of tasks take effect together, with the commit record that follows them.
 */
export class ConfigState {
  /** Changes whenever a task is added or removed. */
  taskSetVersion = 0;
  /** Whether the topic has had no record. */
  isNew = true;
  private readonly stored = new Map<string, StoredConnector>();
  // These records can precede their connector's, after compaction or for an initial state (KIP-980).
  private readonly targetStates = new Map<string, TargetState>();
  private readonly taskCounts = new Map<string, number>();
  private readonly uncommitted = new Map<string, Map<number, Properties>>();

  get connectors(): ReadonlyMap<string, StoredConnector> {
    return this.stored;
  }

  /** An existing group may lack the permissions for transactions, or have workers that do not fence, so only a new one is. */
  get isExactlyOnceByDefault(): boolean {
    return this.isNew || this.taskCounts.has(EXACTLY_ONCE_MARK);
  }

  taskIds(): TaskId[] {
    return [...this.stored.values()].flatMap(({ name, tasks }) => tasks.map((_, task) => taskIdOf(name, task)));
  }

  hasTask(id: TaskId): boolean {
    const { connector, task } = parseTaskId(id);
    return task < (this.stored.get(connector)?.tasks.length ?? 0);
  }

  /** The number of tasks whose producers the next fencing round must fence. */
  unfencedTaskCount(name: string): number {
    return this.taskCounts.get(name) ?? 0;
  }

  /** Ignores unknown keys, such as Kafka's `session-key`. @throws if the value is malformed, and then changes nothing */
  apply({ key, value }: StoredRecord, offset: number): ConfigEvent | undefined {
    this.isNew = false;
    const prefix = Object.values(ConfigKey).find((each) => key.startsWith(each));
    if (prefix === undefined) return undefined;
    const name = key.slice(prefix.length);
    const fields = value === null ? null : parseFields(value);
    if (prefix === ConfigKey.connector) return void this.setConfig(name, fields, offset);
    if (prefix === ConfigKey.targetState) return void this.setTargetState(name, fields);
    if (fields === null) return undefined;
    switch (prefix) {
      case ConfigKey.task:
        return void this.addTask(name, fields);
      case ConfigKey.commit:
        return void this.commitTasks(name, countOf(fields.tasks), offset);
      case ConfigKey.taskCount:
        this.taskCounts.set(name, countOf(fields["task-count"]));
        return void this.update(name, { needsFencing: false });
      case ConfigKey.restart: {
        const includeTasks = fields["include-tasks"] === true;
        const onlyFailed = fields["only-failed"] === true;
        return { type: "restart", request: { connector: name, includeTasks, onlyFailed } };
      }
      case ConfigKey.logger:
        return { type: "logger", namespace: name, level: String(fields.level) };
    }
  }

  private setConfig(name: string, fields: Fields | null, revision: number): void {
    const before = this.stored.get(name);
    if (fields === null) {
      if (before?.tasks.length) this.taskSetVersion++;
      for (const map of [this.stored, this.targetStates, this.uncommitted]) map.delete(name);
      return;
    }
    const targetState = this.targetStates.get(name) ?? "STARTED";
    const initial = { name, targetState, tasks: [], taskGeneration: -1, needsFencing: false };
    const release = typeof fields["moldau.release"] === "string" ? fields["moldau.release"] : undefined;
    this.stored.set(name, { ...(before ?? initial), config: propertiesOf(fields), release, revision });
  }

  private setTargetState(name: string, fields: Fields | null): void {
    const known = (state: unknown) => targetStates.find((each) => each === state);
    const targetState = fields === null ? "STARTED" : (known(fields["state.v2"]) ?? known(fields.state));
    if (targetState === undefined) throw new Error("the target state is unknown");
    if (fields === null) this.targetStates.delete(name);
    else this.targetStates.set(name, targetState);
    this.update(name, { targetState });
  }

  private addTask(id: TaskId, fields: Fields): void {
    const { connector, task } = parseTaskId(id);
    const tasks = this.uncommitted.get(connector) ?? new Map<number, Properties>();
    this.uncommitted.set(connector, tasks.set(task, propertiesOf(fields)));
  }

  private commitTasks(name: string, count: number, taskGeneration: number): void {
    const written = [...(this.uncommitted.get(name) ?? [])].filter(([task]) => task < count).sort(([a], [b]) => a - b);
    this.uncommitted.delete(name);
    // Tasks without a connector belong to a deleted one, or to a configuration that compaction removed (KAFKA-16838).
    const before = this.stored.get(name);
    if (before === undefined) return;
    // An interrupted write and compaction can leave a part of the tasks. The leader then generates them again.
    const tasks = written.length === count ? written.map(([, properties]) => properties) : [];
    if (tasks.length !== before.tasks.length) this.taskSetVersion++;
    this.update(name, { tasks, taskGeneration, needsFencing: true });
  }

  private update(name: string, changes: Partial<StoredConnector>): void {
    const before = this.stored.get(name);
    if (before !== undefined) this.stored.set(name, { ...before, ...changes });
  }
}

/** Parses JSON, and replaces the error of `JSON.parse`, which would quote a text that may contain a password. */
function parseFields(text: string): Fields | null {
  try {
    return JSON.parse(text) as Fields | null;
  } catch {
    throw new Error("the value is not JSON");
  }
}

/** Kafka accepts null for some keys, which means the same as leaving them out. */
export function propertiesOf({ properties }: Fields): Properties {
  if (typeof properties !== "object" || properties === null) throw new Error("the value has no properties");
  const entries = Object.entries(properties).filter(([, value]) => value !== null && value !== undefined);
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

function countOf(value: unknown): number {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number;
  throw new Error("the value has no number of tasks");
}
