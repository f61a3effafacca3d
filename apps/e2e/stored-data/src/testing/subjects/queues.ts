// A queue with finished, failed, waiting and delayed jobs, and its schedules.
import { until } from "@moldau/e2e-support";
import { CENTURY_MS, type Cluster, SINCE } from "../site";
import type { Subject } from "../subject";
import { configsOf, textOf } from "../topics";

const QUEUE = "emails";
const SINCE_DELAYS = 4;
/** Schedules, and the calls for single jobs. */
const SINCE_SCHEDULES = 6;
/** Job ids, and the calls for schedules. */
const SINCE_JOB_IDS = 7;

/** Takes jobs until each of `outcomes` has arrived, and returns all that arrived, with their attempts. */
async function work(
  { site, bootstrap }: Cluster,
  outcomes: Record<string, "accept" | "reject" | "release">,
): Promise<string[]> {
  const consumer = site.libraries.client().createShareConsumer({ bootstrap, groupId: QUEUE });
  const attempts = new Map<string, number>();
  const taken: string[] = [];
  try {
    await consumer.subscribe([QUEUE]);
    await until("the jobs have arrived", async () => {
      for (const job of await consumer.poll(100)) {
        const name = textOf(job.value)!;
        attempts.set(name, job.deliveryCount);
        taken.push(`${name}, attempt ${job.deliveryCount}`);
        consumer.acknowledge(job, outcomes[name] ?? "accept");
      }
      return Object.keys(outcomes).every((name) => attempts.has(name));
    });
    await consumer.commit();
  } finally {
    await consumer.close();
  }
  return taken.sort();
}

function declare({ site, bootstrap }: Cluster, name: string) {
  const options = { bootstrap, topic: QUEUE, name, cron: "0 8 29 2 *", timeZone: "Europe/Prague", value: name };
  return site.libraries.client().startSchedule({ ...options, missed: "none" });
}

export const queues: Subject = {
  since: SINCE.queues,

  async write(cluster) {
    const { site, bootstrap, admin } = cluster;
    const client = site.libraries.client();
    if (site.minor >= SINCE_DELAYS) {
      const own = client.createAdmin({ bootstrap });
      await own.createQueue({ name: QUEUE, partitions: 1, attempts: 4, retentionMs: -1 });
      await own.close();
    } else {
      await admin.createTopic({ name: QUEUE, partitions: 1 });
      await admin.alterConfigs({ type: "group", name: QUEUE }, { "share.auto.offset.reset": "earliest" });
    }
    const producer = client.createProducer({ bootstrap });
    const send = (value: string, more = {}) => producer.send({ topic: QUEUE, value, ...more });
    if (site.minor >= SINCE_DELAYS)
      await send("delayed", { delayMs: CENTURY_MS, ...(site.minor >= SINCE_JOB_IDS && { jobId: "order-17" }) });
    await Promise.all(["released", "done", "rejected"].map((name) => send(name)));
    await work(cluster, { released: "release", done: "accept", rejected: "reject" });
    await send("waiting");
    await producer.close();
    if (site.minor < SINCE_SCHEDULES) return;
    for (const name of ["digest", "paused"]) await (await declare(cluster, name)).close();
    if (site.minor >= SINCE_JOB_IDS) await cluster.moldau(`schedule pause ${QUEUE} paused`);
  },

  async read({ admin, site }, check) {
    await check("queue", async () => ({
      configs: await configsOf(admin, { type: "group", name: QUEUE }),
      starts: (await admin.describeShareGroupOffsets(QUEUE)).map(({ startOffset }) => startOffset),
    }));
    if (site.minor < SINCE_SCHEDULES) return;
    // Release 0.6 has no call that lists its schedules, so its recording uses that of a later client.
    await check("schedules", async () =>
      (await admin.listSchedules(QUEUE)).map(({ name, cron, timeZone, missed, value, state }) =>
        [name, cron, timeZone, missed, textOf(value), state === "paused" ? "paused" : "not paused"].join(" | "),
      ),
    );
  },

  async resume(cluster, check) {
    const taken = await work(cluster, { released: "accept", waiting: "accept" });
    await check("jobs that a worker gets", () => taken);
    if (cluster.site.minor < SINCE_SCHEDULES) return;
    await check("jobs that remain", async () =>
      (await cluster.admin.listJobs(QUEUE)).map(({ value, state, jobId, dueMs }) => ({
        value: textOf(value),
        state,
        jobId,
        dueMs,
      })),
    );
  },
};
