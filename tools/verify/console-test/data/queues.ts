import { createWorker, type QueuedJob } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { Cluster } from "../programs";

export const HOUR_MS = 3_600_000;

export const unfinishedJobs = ({ admin }: Cluster, name: string, state?: QueuedJob["state"]) =>
  admin.listJobs(name, { state, limit: 100_000 });

/** Runs a worker until only delayed jobs are left, and returns the values of the jobs that it has run. */
export async function runDueJobs(cluster: Cluster, name: string): Promise<string[]> {
  const values: string[] = [];
  const worker = createWorker({ ...cluster.client, groupId: name, topics: [name], maxWaitMs: 100 });
  void worker.run(({ value }) => void values.push(String(value)));
  await until("only delayed jobs are left", async () =>
    (await unfinishedJobs(cluster, name)).every(({ state }) => state === "delayed"),
  );
  await worker.close();
  await until(
    "the group is empty",
    async () => (await cluster.admin.describeShareGroups([name]))[0]!.state === "Empty",
  );
  return values;
}
