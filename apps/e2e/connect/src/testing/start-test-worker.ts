import { readSettings, type RunningWorker, startWorker } from "@moldau/connect-worker";
import { type Ask, callerOf, eventually } from "@moldau/e2e-support";

export interface TestWorker extends RunningWorker {
  readonly call: Ask;
  readonly logLines: string[];
}

export interface Status {
  readonly connector: { readonly state: string; readonly trace?: string };
  readonly tasks: readonly { readonly state: string; readonly worker_id: string; readonly trace?: string }[];
}

/** A worker in this process, with small topics and short intervals. */
export async function startTestWorker(
  bootstrap: readonly string[],
  keys: Record<string, string> = {},
  env = {},
): Promise<TestWorker> {
  const group = keys["group.id"] ?? "workers";
  const flags = {
    "bootstrap.servers": bootstrap.join(),
    "group.id": group,
    "config.storage.topic": `${group}-configs`,
    "offset.storage.topic": `${group}-offsets`,
    "offset.storage.partitions": "1",
    "status.storage.topic": `${group}-status`,
    "status.storage.partitions": "2",
    "heartbeat.interval.ms": "50",
    "offset.flush.interval.ms": "100",
    "rest.port": "0",
    ...keys,
  };
  const logLines: string[] = [];
  const worker = await startWorker((await readSettings({ flags, env })).config, (_, line) => logLines.push(line));
  return { ...worker, call: callerOf(worker.url), logLines };
}

/** `expected` is the connector's state, followed by those of its tasks. */
export function untilStates(call: Ask, connector: string, expected: string): Promise<void> {
  return eventually(async () => {
    const { body, text } = await call<Status>(`GET /connectors/${connector}/status`);
    const states = [body.connector, ...(body.tasks ?? [])].map((each) => each?.state).join(" ");
    if (states !== expected) throw new Error(`expected ${expected}: ${text}`);
  });
}
