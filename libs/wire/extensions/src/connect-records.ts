// The part of Connect's config topic that both a worker and a restore use. Source: KafkaConfigBackingStore.

export const ConnectConfigKey = {
  connector: "connector-",
  task: "task-",
  commit: "commit-",
  targetState: "target-state-",
  taskCount: "tasks-fencing-",
  restart: "restart-connector-",
  logger: "logger-cluster-",
} as const;

/** Whether the config topic has records with such a key. Only Kafka's workers write `session-key`. */
export function isConnectConfigKey(key: string): boolean {
  return key === "session-key" || Object.values(ConnectConfigKey).some((prefix) => key.startsWith(prefix));
}

/** The field of a connector's or a task's record that lists the keys with passwords, which only its plug-ins know. */
export const SECRET_KEYS_FIELD = "moldau.secret.keys";
/** Stands for a secret that a bucket or a backup has not brought back. */
export const MISSING_SECRET = "[missing-secret]";

type ConfigRecord = Record<"key" | "value", string>;

/** Workers from before KIP-875 read only `state`. */
export function targetStateRecord(connector: string, state: "STARTED" | "PAUSED" | "STOPPED"): ConfigRecord {
  const value = JSON.stringify({ state: state === "STOPPED" ? "PAUSED" : state, "state.v2": state });
  return { key: ConnectConfigKey.targetState + connector, value };
}

/** The task configurations before this record take effect together. */
export function taskCommitRecord(connector: string, tasks: number): ConfigRecord {
  return { key: ConnectConfigKey.commit + connector, value: JSON.stringify({ tasks }) };
}

/** Keys of sinks that a worker may add to a stored configuration, and then keeps when a replacement omits them. */
export const COERCION_KEY = "coercion.enabled";
export const RAW_ENCODINGS_KEY = "raw.encodings.enabled";
