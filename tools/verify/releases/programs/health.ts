// A script that checks the cluster's health before it goes on.
import { setTimeout as delay } from "node:timers/promises";
import { createSink, hasFailed } from "./connect";
import { execute, select } from "./sql";
import { installation, moldau, type Observations, prepare, statusOf, until } from "./user";

/** Release 0.4 reports a queue without workers after this time. */
const STALL_MS = 35_000;

/** Leaves a job waiting, as for workers that run on a schedule. Returns the time. */
export async function stopQueueWorker(): Promise<number> {
  const { bootstrap } = installation;
  await prepare("topic create jobs --partitions 1");
  await prepare("produce jobs", "first\n");
  // A static import would not bundle with the releases that have no workers.
  const { createWorker } = await import("@moldau/client");
  const worker = createWorker({ bootstrap, groupId: "nightly", topics: ["jobs"], offsetReset: "earliest" });
  let hasRun = false;
  const running = worker.run(async () => void (hasRun = true));
  await until("a job runs", () => hasRun);
  await Promise.all([worker.close(), running]);
  await prepare("produce jobs", "second\n");
  await moldau("cluster health");
  return performance.now();
}

const statuses = async () => [await statusOf("cluster health"), await statusOf("doctor")];

/** The query of `observeSql` skips the record, and keeps running. */
export async function observeBadRecord(): Promise<Observations> {
  const name = "[incidentStatus] health and doctor after a record that is not JSON";
  await prepare("produce sales", "not JSON\n");
  await execute("INSERT INTO sales VALUES (5, 'next', 1, 1);");
  await until("the query has passed it", async () => (await select("SELECT * FROM totals")).includes("next"));
  if (installation.minor < 5) return { [name]: await statuses() };
  let query: string | undefined;
  await until("health knows of it", async () => {
    query = /query (\S+): Its result lacks data/.exec((await moldau("cluster health")).output)?.[1];
    return query !== undefined;
  });
  const seen = { [name]: await statuses() };
  await prepare(`workload acknowledge ${query}`);
  return seen;
}

export async function observeHealth(stoppedMs: number): Promise<Observations> {
  await delay(Math.max(0, stoppedMs + STALL_MS - performance.now()));
  const afterCleanStops = await statuses();
  await createSink("unreadable", { "connector.class": "FileStreamSink", "value.converter": "JsonConverter" });
  await until("the connector fails", () => hasFailed("unreadable"));
  if (installation.minor >= 4)
    await until("health knows of it", async () =>
      /unreadable.*fail|fail.*unreadable/i.test((await moldau("cluster health --scope all")).output),
    );
  return {
    "health and doctor after clean stops": afterCleanStops,
    "[failedWorkloadStatus] health and doctor with a failed connector": await statuses(),
  };
}
