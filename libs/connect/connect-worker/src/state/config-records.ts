// The records of the config topic. Source: KafkaConfigBackingStore.
import {
  ConnectConfigKey as ConfigKey,
  SECRET_KEYS_FIELD,
  targetStateRecord,
  taskCommitRecord,
} from "@moldau/extensions";
import type { Properties } from "@moldau/connect";
import type { StoredRecord } from "@moldau/services-kit";
import { taskIdOf } from "./task-id";

export const targetStates = ["STARTED", "PAUSED", "STOPPED"] as const;
export type TargetState = (typeof targetStates)[number];

export interface RestartRequest {
  readonly connector: string;
  readonly includeTasks: boolean;
  readonly onlyFailed: boolean;
}

export { ConfigKey, targetStateRecord };

const record = (key: string, value: object): StoredRecord => ({ key, value: JSON.stringify(value) });
const tombstone = (key: string): StoredRecord => ({ key, value: null });

/** Buckets and backups remove the values of these keys, in addition to those that look like secrets. */
type SecretKeys = ReadonlySet<string>;

const secretsField = (keys: SecretKeys | undefined) => (keys?.size ? { [SECRET_KEYS_FIELD]: [...keys] } : {});

export function connectorRecord(
  name: string,
  properties: Properties,
  release?: string,
  secretKeys?: SecretKeys,
): StoredRecord {
  return record(ConfigKey.connector + name, { properties, "moldau.release": release, ...secretsField(secretKeys) });
}

/** `secretKeys` has an entry for each task. */
export function taskRecords(
  name: string,
  tasks: readonly Properties[],
  previousCount: number,
  secretKeys: readonly SecretKeys[] = [],
): StoredRecord[] {
  return [
    ...tasks.map((properties, task) =>
      record(ConfigKey.task + taskIdOf(name, task), { properties, ...secretsField(secretKeys[task]) }),
    ),
    taskCommitRecord(name, tasks.length),
    ...taskTombstones(name, tasks.length, previousCount),
  ];
}

/** The task count stays, so that a new connector with this name fences the producers of the old one. */
export function deletionRecords(name: string, taskCount: number): StoredRecord[] {
  return [
    tombstone(ConfigKey.connector + name),
    tombstone(ConfigKey.targetState + name),
    ...taskTombstones(name, 0, taskCount),
  ];
}

/** Records that the producers of all earlier tasks are fenced, and how many tasks may be running from here on (KIP-618). */
export function taskCountRecord(name: string, count: number): StoredRecord {
  return record(ConfigKey.taskCount + name, { "task-count": count });
}

/**
 * The name in the first record of a group that is exactly-once by default. It is the task count of a connector that cannot
 * exist, because all workers and brokers, also Kafka's and earlier ones, accept such a record.
 */
export const EXACTLY_ONCE_MARK = "";

export function restartRecord({ connector, includeTasks, onlyFailed }: RestartRequest): StoredRecord {
  return record(ConfigKey.restart + connector, { "include-tasks": includeTasks, "only-failed": onlyFailed });
}

export function loggerRecord(namespace: string, level: string): StoredRecord {
  return record(ConfigKey.logger + namespace, { level });
}

/**
 * Deletes the records of removed tasks. Kafka's workers would keep them forever, including their passwords, and ignore these
 * tombstones.
 */
function taskTombstones(name: string, from: number, to: number): StoredRecord[] {
  return Array.from({ length: to - from }, (_, i) => tombstone(ConfigKey.task + taskIdOf(name, from + i)));
}
