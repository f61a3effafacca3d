import { createAdmin } from "@moldau/client";

// Takes the place of libs/testing/testkit/src/start-cluster.ts, with the same interface. The clusters belong to run.mjs.

interface ClusterOptions {
  brokers?: number;
  config?: Readonly<Record<string, string>>;
  /** These are about Moldau's roles. */
  coordinators?: number;
  telemetry?: unknown;
}

export interface TestCluster {
  readonly bootstrap: readonly string[];
  restart(): Promise<void>;
  stop(): Promise<void>;
}

async function ask<T>(what: string, body: unknown): Promise<T> {
  const response = await fetch(`${process.env.CLIENT_TESTS_CLUSTERS}/${what}`, {
    method: "POST",
    body: JSON.stringify(body),
  });
  const answer = (await response.json()) as T & { error?: string };
  if (!response.ok) throw new Error(answer.error);
  return answer;
}

export async function startCluster({ brokers = 1, config = {} }: ClusterOptions = {}): Promise<TestCluster> {
  // JSON would omit inherited keys.
  const own: Record<string, string> = {};
  for (const key in config) own[key] = config[key]!;
  const { id, bootstrap } = await ask<{ id: number; bootstrap: string[] }>("start", { brokers, config: own });
  await empty(bootstrap);
  return {
    bootstrap,
    restart: () => ask("restart", { id }),
    stop: () => ask("stop", { id }),
  };
}

/** Removes what an earlier spec has left. */
async function empty(bootstrap: readonly string[]): Promise<void> {
  await using admin = createAdmin({ bootstrap });
  // Groups of static members, which do not leave, last until their sessions end.
  for (const { groupId } of await admin.listGroups()) await admin.deleteGroup(groupId).catch(() => undefined);
  for (const { name, internal } of await admin.listTopics()) if (!internal) await admin.deleteTopic(name);
  // The first group of a cluster creates the topic for offsets, and is refused until it is loaded.
  await admin.committedOffsets("");
}
