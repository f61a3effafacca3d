// The trials of `npm run bench -- --worker --ids`, in the process of one library.
import { createRequire } from "node:module";
import { createAdmin, createProducer } from "@moldau/client";

export const ID_LOADS = [
  "add in bulk, without ids",
  "add in bulk, deduplicated",
  "add duplicates in bulk",
  "find by id, the first time",
  "find by id, one by one",
  "cancel by id, 1,000 at a time",
  "add one by one, without ids",
  "add one by one, deduplicated",
  "find by id, among jobs added one by one",
] as const;

/** The process prepares the queue, or runs one load. It responds with the number of jobs that the load has handled. */
export interface IdTrial {
  queue: string;
  load: (typeof ID_LOADS)[number] | "open" | "close";
  /** Of the loads in bulk. */
  jobs: number;
}

interface IdQueue {
  /** Returns how many of the jobs were duplicates. */
  add(numbers: readonly number[], options: { hasIds: boolean }): Promise<number>;
  has(number: number): Promise<boolean>;
  /** Returns how many jobs were cancelled. */
  cancel(numbers: readonly number[]): Promise<number>;
  close(): Promise<unknown>;
}

interface BullQueue {
  addBulk(jobs: object[]): Promise<{ id: string }[]>;
  add(name: string, data: object, options: object): Promise<{ id: string }>;
  getJob(id: string): Promise<object | undefined>;
  remove(id: string): Promise<number>;
  close(): Promise<void>;
}

type Server = { library: "moldau" | "bullmq"; port: number; manifest: string };

const PERIOD_MS = 3_600_000;
const BULK = 1_000;
const SINGLE_JOBS = 1_000;
const SEARCHES = 3_000;
const CANCELLED_JOBS = 2_000;

const idOf = (number: number) => `order-${number}`;
const dataOf = (n: number) => ({
  n,
  to: `customer-${n}@example.com`,
  subject: "Your order has shipped, and arrives soon",
});
const numbersFrom = (first: number, length: number) => Array.from({ length }, (_, index) => first + index);

async function moldauQueue({ port }: Server, topic: string): Promise<IdQueue> {
  const bootstrap = [`127.0.0.1:${port}`];
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  await admin.createQueue({ name: topic, partitions: 1, deduplicationMs: PERIOD_MS });
  return {
    async add(numbers, { hasIds }) {
      const records = numbers.map((n) => ({
        topic,
        value: JSON.stringify(dataOf(n)),
        jobId: hasIds ? idOf(n) : undefined,
      }));
      return (await producer.sendAll(records)).filter(({ isDuplicate }) => isDuplicate).length;
    },
    has: async (number) => (await admin.getJob(topic, idOf(number))) !== undefined,
    cancel: async (numbers) =>
      (
        await admin.cancelJobs(
          topic,
          numbers.map((n) => ({ jobId: idOf(n) })),
        )
      ).done,
    close: () => Promise.all([admin.close(), producer.close()]),
  };
}

/** `jobId` is BullMQ's cheapest way to both find and deduplicate a job. Its result does not show a duplicate, so the count is kept here. */
function bullQueue({ port, manifest }: Server, name: string): IdQueue {
  const { Queue } = createRequire(manifest)("bullmq") as { Queue: new (name: string, options: object) => BullQueue };
  const queue = new Queue(name, { connection: { host: "127.0.0.1", port } });
  let highest = -1;
  return {
    async add(numbers, { hasIds }) {
      const jobs = numbers.map((n) => ({ name: "email", data: dataOf(n), opts: hasIds ? { jobId: idOf(n) } : {} }));
      await (jobs.length === 1 ? queue.add("email", jobs[0]!.data, jobs[0]!.opts) : queue.addBulk(jobs));
      if (!hasIds) return 0;
      const duplicates = numbers.filter((n) => n <= highest).length;
      highest = Math.max(highest, ...numbers);
      return duplicates;
    },
    has: async (number) => (await queue.getJob(idOf(number))) !== undefined,
    cancel: async (numbers) => (await Promise.all(numbers.map((n) => queue.remove(idOf(n))))).filter(Boolean).length,
    close: () => queue.close(),
  };
}

let queue: IdQueue;

export async function runIdTrial(server: Server, { queue: name, load, jobs }: IdTrial): Promise<number> {
  const add = async ({ first = 0, count = jobs, size = BULK, hasIds = true, duplicates = 0 }) => {
    for (let n = first; n < first + count; n += size) duplicates -= await queue.add(numbersFrom(n, size), { hasIds });
    if (duplicates !== 0) throw new Error(`${server.library} reports a wrong number of duplicates`);
    return count;
  };
  const find = async (numbers: readonly number[]) => {
    for (const n of numbers) if (!(await queue.has(n))) throw new Error(`${server.library} has not found a job`);
    return numbers.length;
  };
  switch (load) {
    case "open":
      queue = server.library === "moldau" ? await moldauQueue(server, name) : bullQueue(server, name);
      return add({ count: 1, size: 1, hasIds: false });
    case "add in bulk, without ids":
      return add({ hasIds: false });
    case "add in bulk, deduplicated":
      return add({});
    case "add duplicates in bulk":
      return add({ duplicates: jobs });
    case "add one by one, without ids":
      return add({ count: SINGLE_JOBS, size: 1, hasIds: false });
    case "add one by one, deduplicated":
      return add({ first: jobs, count: SINGLE_JOBS, size: 1 });
    // Moldau reads the queue's log into an index at the first search.
    case "find by id, the first time":
      return find([jobs - 1]);
    case "find by id, one by one":
      return find(numbersFrom(0, SEARCHES).map((i) => (i * 7_919) % jobs));
    case "find by id, among jobs added one by one":
      return find(numbersFrom(0, SEARCHES).map((i) => jobs + ((i * 7_919) % SINGLE_JOBS)));
    case "cancel by id, 1,000 at a time":
      for (let first = 0; first < CANCELLED_JOBS; first += BULK) {
        const spread = numbersFrom(first, BULK).map((i) => Math.floor((i * jobs) / CANCELLED_JOBS));
        if ((await queue.cancel(spread)) !== BULK) throw new Error(`${server.library} has not cancelled each job`);
      }
      return CANCELLED_JOBS;
    case "close":
      await queue.close();
      return 0;
  }
}
