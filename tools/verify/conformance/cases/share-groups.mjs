// Share groups (KIP-932). A client's `shareMember` runs until SIGTERM. It rejects the jobs named "bad-…", releases
// "retry-…" on their first delivery, and accepts the others. It prints "received" for each delivery, and "accepted"
// with the jobs whose acceptance the cluster has confirmed.
import { createAdmin, createConsumer, createProducer } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";
import { assert, runTask, Skip } from "../harness.mjs";

const PARTITIONS = 3;
const MEMBERS = 2;
/** The lowest value that brokers allow by default. Records of a lost session return after it at the latest. */
const LOCK_MS = 15_000;
/** The partition of a killed member has no consumer for this long. A new coordinator starts the timeout again. */
const SESSION_MS = 15_000;
/**
 * The undelivered jobs that a partition may have during the kills. With `record_limit`, Java's consumer fetches from one
 * broker at a time, and waits 500 ms at an idle one, so a backlog in a single partition shrinks by about 30 jobs a second.
 */
const BACKLOG_MAX = 200;
const PATIENCE_MS = 120_000;

/** The bounds of a cluster for these cases. With Kafka's defaults, replacing a killed member takes 45 s. */
export const shareGroupBounds = { "group.share.min.session.timeout.ms": String(SESSION_MS) };

const delay = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const secondsSince = (atMs) => Math.round((performance.now() - atMs) / 1000);
const jobOf = (number) => `${number % 50 === 7 ? "bad" : number % 10 === 3 ? "retry" : "good"}-${number}`;
const partitionOf = (job) => Number(job.split("-")[1]) % PARTITIONS;

export function shareGroupCases(context) {
  if (context.client.shareMember === undefined) return [];
  return [
    ["share group: accept, release, reject, dead letters", () => withQueue(context, "calm", calm)],
    ...(context.options.brief ? [] : [["share group: kill -9", () => withQueue(context, "killed", underKills)]]),
  ];
}

/** Without faults, each job is delivered exactly as often as its name asks for. */
async function calm(queue) {
  for (let i = 0; i < MEMBERS; i++) queue.startMember();
  await queue.untilMembers(MEMBERS);
  for (let i = 0; i < 20; i++) await queue.send(50);
  const letters = await queue.finish();
  for (const job of queue.jobs) {
    const counts = (queue.deliveries.get(job) ?? []).sort().join();
    assert(counts === (job.startsWith("retry") ? "1,2" : "1"), `${job} had the delivery counts ${counts}`);
    assert(job.startsWith("bad") || queue.accepted.has(job), `the acceptance of ${job} was not confirmed`);
  }
  assert(new Set(letters).size === letters.length, "a dead letter was written twice");
  return `${queue.jobs.length} jobs, ${letters.length} dead letters`;
}

/** Jobs arrive while a member and then each process of the cluster is killed. */
async function underKills(queue, { cluster, options }) {
  if (options.bootstrap) throw new Skip("a cluster given with --bootstrap is not killed");
  await queue.admin.alterConfigs({ type: "group", name: queue.name }, { "share.session.timeout.ms": `${SESSION_MS}` });
  const [victim] = Array.from({ length: MEMBERS + 1 }, () => queue.startMember());
  await queue.untilMembers(MEMBERS + 1);
  let isSending = true;
  const sending = (async () => {
    while (isSending) await Promise.all([queue.send(10, { backlogMax: BACKLOG_MAX }), delay(50)]);
  })();
  sending.catch(() => undefined);
  const roles = cluster.shape.args.includes("--split") ? cluster.roles() : [undefined];
  try {
    await queue.untilProgress("the start");
    victim.crash();
    for (const role of roles) {
      await (role === undefined ? cluster.crash() : cluster.kill(role));
      await queue.untilProgress(`kill -9 of ${role ?? "the cluster"}`);
    }
  } finally {
    isSending = false;
  }
  await sending;
  await queue.finish();
  const repeated = queue.jobs.filter((job) => queue.deliveries.get(job).length > (job.startsWith("retry") ? 2 : 1));
  return `${queue.jobs.length} jobs, ${roles.length} kills, 0 lost, ${repeated.length} repeated before their acceptance`;
}

async function withQueue(context, name, run) {
  const queue = new Queue(context, `${context.prefix}-share-${name}`);
  try {
    await queue.create();
    return await run(queue, context);
  } finally {
    await queue.close();
  }
}

function describePartition({ partition, startOffset, lag, waiting, running, deadLettersPending, error }, members) {
  const assigned = members.filter(({ assignment }) =>
    assignment.some(({ partitions }) => partitions.includes(partition)),
  );
  const figures = { startOffset, lag, waiting, running, deadLettersPending, members: assigned.length };
  return `partition ${partition}: ${error?.message ?? JSON.stringify(figures)}`;
}

/** A topic, a share group of the same name, its dead-letter topic, and what the members have reported. */
class Queue {
  jobs = [];
  /** Delivery counts by job. */
  deliveries = new Map();
  accepted = new Set();
  #nextNumber = 0;
  /** By partition: the jobs that no member has received yet. */
  #undelivered = Array.from({ length: PARTITIONS }, () => new Set());
  #lastDeliveryMs = performance.now();
  #acceptedTwice = [];
  #problems = [];
  #members = new Set();

  constructor({ client, cluster }, name) {
    Object.assign(this, { client, cluster, name, deadLetters: `dlq.${name}` });
    this.options = { bootstrap: cluster.bootstrap.split(",") };
    this.admin = createAdmin(this.options);
    this.producer = createProducer(this.options);
  }

  async create() {
    const { admin, name, deadLetters } = this;
    const { replicationFactor } = this.cluster.shape;
    await admin.createTopic({ name, partitions: PARTITIONS, replicationFactor });
    const configs = { "errors.deadletterqueue.group.enable": "true" };
    await admin.createTopic({ name: deadLetters, partitions: 1, replicationFactor, configs });
    await admin.alterConfigs(
      { type: "group", name },
      {
        "share.auto.offset.reset": "earliest",
        "share.record.lock.duration.ms": String(LOCK_MS),
        "share.delivery.count.limit": "10",
        "errors.deadletterqueue.topic.name": deadLetters,
        "errors.deadletterqueue.copy.record.enable": "true",
      },
    );
  }

  startMember() {
    const { client, cluster, name } = this;
    const command = () => client.shareMember([cluster.bootstrap, name, name]);
    const task = runTask({ command }, { op: "share member", timeoutMs: 900_000 }, (event) => this.#note(event));
    task.finished.catch((error) => this.#members.has(task) && this.#note({ error: error.message }));
    this.#members.add(task);
    return { crash: () => this.#members.delete(task) && task.crash() };
  }

  #note({ event, job, deliveryCount, jobs, error }) {
    if (event === "received") {
      this.deliveries.set(job, [...(this.deliveries.get(job) ?? []), deliveryCount]);
      this.#undelivered[partitionOf(job)].delete(job);
      this.#lastDeliveryMs = performance.now();
    }
    if (error !== undefined) this.#problems.push({ text: error, atMs: performance.now() });
    for (const each of event === "accepted" ? jobs : []) {
      if (this.accepted.has(each)) this.#acceptedTwice.push(each);
      this.accepted.add(each);
    }
  }

  /** Sends the next jobs, except those whose partition has `backlogMax` undelivered ones. */
  async send(count, { backlogMax = Infinity } = {}) {
    const next = Array.from({ length: count }, () => jobOf(this.#nextNumber++));
    const jobs = next.filter((job) => this.#undelivered[partitionOf(job)].size < backlogMax);
    for (const job of jobs) this.#undelivered[partitionOf(job)].add(job);
    await Promise.all(
      jobs.map((job) => this.producer.send({ topic: this.name, partition: partitionOf(job), value: job })),
    );
    this.jobs.push(...jobs);
  }

  untilMembers(count) {
    return this.#poll(`the group has ${count} members`, async () => {
      const [{ members }] = await this.admin.describeShareGroups([this.name]);
      return members.filter(({ assignment }) => assignment.length > 0).length === count;
    });
  }

  /** Waits until each partition has an accepted job that was sent from now on. */
  untilProgress(after) {
    const from = this.jobs.length;
    return this.#poll(`a job of each partition is accepted after ${after}`, () => {
      const accepted = this.jobs.slice(from).filter((job) => this.accepted.has(job));
      return new Set(accepted.map(partitionOf)).size === PARTITIONS;
    });
  }

  /** Distinguishes slow progress from a stalled partition, and from a partition without a member. */
  async #describe() {
    const { admin, name } = this;
    const counts = `${this.jobs.length} sent, ${this.deliveries.size} delivered, ${this.accepted.size} accepted`;
    const partitions = await Promise.all([
      admin.describeShareGroupOffsets(name),
      admin.describeShareGroups([name]),
    ]).then(
      ([offsets, [{ members }]]) => offsets.map((each) => describePartition(each, members)),
      (error) => [`the group cannot be described: ${error.message}`],
    );
    return [
      `${counts}; the last delivery was ${secondsSince(this.#lastDeliveryMs)} s ago`,
      `undelivered by partition: ${this.#undelivered.map(({ size }) => size).join(", ")}`,
      ...partitions,
      ...this.#problems.slice(-2).map(({ text, atMs }) => `a member reported ${secondsSince(atMs)} s ago: ${text}`),
    ].join("\n");
  }

  /** Waits for a lag of 0, stops the members, and checks what must hold under any fault. Returns the dead letters. */
  async finish() {
    const { admin, name, jobs } = this;
    await this.#poll("the lag is 0", async () => {
      const offsets = await admin.describeShareGroupOffsets(name);
      return offsets.length === PARTITIONS && offsets.every(({ lag }) => lag === 0);
    });
    for (const task of this.#members) task.stop();
    await Promise.all([...this.#members].map((task) => task.finished));
    const lost = jobs.filter((job) => !this.deliveries.has(job));
    assert(lost.length === 0, `${lost.length} jobs were never delivered, e.g. ${lost.slice(0, 3)}`);
    assert(
      this.#acceptedTwice.length === 0,
      `delivered again after its acceptance: ${this.#acceptedTwice.slice(0, 3)}`,
    );
    const letters = await this.#readDeadLetters();
    const bad = jobs.filter((job) => job.startsWith("bad"));
    const found = [...new Set(letters)];
    assert(found.sort().join() === bad.sort().join(), `${found.length} dead letters for ${bad.length} rejected jobs`);
    return letters;
  }

  async #readDeadLetters() {
    const at = { topic: this.deadLetters, partition: 0 };
    const [{ offset: end }] = await this.admin.offsetsFor([{ ...at, timestamp: "latest" }]);
    const consumer = createConsumer(this.options);
    try {
      await consumer.assign([{ ...at, offset: "earliest" }]);
      const letters = [];
      await this.#poll("the dead letters are read", async () => {
        for (const { value } of await consumer.poll(500)) letters.push(Buffer.from(value).toString());
        return letters.length >= end;
      });
      return letters;
    } finally {
      await consumer.close();
    }
  }

  async #poll(what, isDone) {
    if (await holdsWithin(isDone, PATIENCE_MS, 200)) return;
    throw new Error(`timed out waiting until ${what}\n${await this.#describe()}`);
  }

  async close() {
    for (const task of this.#members) task.crash();
    await Promise.all([this.producer.close(), this.admin.close()]);
  }
}
