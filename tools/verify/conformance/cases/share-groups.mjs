// Share groups (KIP-932). A client's `shareMember` runs until SIGTERM. It rejects the jobs named "bad-…", releases
// "retry-…" on their first delivery, and accepts the others. It prints "received" for each delivery, and "accepted"
// with the jobs whose acceptance the cluster has confirmed.
import { createAdmin, createConsumer, createProducer } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { assert, runTask, Skip } from "../harness.mjs";

const PARTITIONS = 3;
const MEMBERS = 2;
/** The lowest value that brokers allow by default. Records of a lost session return after it at the latest. */
const LOCK_MS = 15_000;
const PATIENCE_MS = 120_000;

const delay = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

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
  const [victim] = Array.from({ length: MEMBERS + 1 }, () => queue.startMember());
  await queue.untilMembers(MEMBERS + 1);
  let isSending = true;
  const sending = (async () => {
    while (isSending) await Promise.all([queue.send(10), delay(50)]);
  })();
  sending.catch(() => undefined);
  const roles = cluster.shape.args.includes("--split") ? cluster.roles() : [undefined];
  try {
    await queue.untilProgress();
    victim.crash();
    for (const role of roles) {
      await (role === undefined ? cluster.crash() : cluster.kill(role));
      await queue.untilProgress(role);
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

/** A topic, a share group of the same name, its dead-letter topic, and what the members have reported. */
class Queue {
  jobs = [];
  /** Delivery counts by job. */
  deliveries = new Map();
  accepted = new Set();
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
    task.finished.catch((error) => this.#members.has(task) && this.#problems.push(error.message));
    this.#members.add(task);
    return { crash: () => this.#members.delete(task) && task.crash() };
  }

  #note({ event, job, deliveryCount, jobs, error }) {
    if (event === "received") this.deliveries.set(job, [...(this.deliveries.get(job) ?? []), deliveryCount]);
    if (error !== undefined) this.#problems.push(error);
    for (const each of event === "accepted" ? jobs : []) {
      if (this.accepted.has(each)) this.#acceptedTwice.push(each);
      this.accepted.add(each);
    }
  }

  async send(count) {
    const records = Array.from({ length: count }, (_, i) => {
      const number = this.jobs.length + i;
      const value = `${number % 50 === 7 ? "bad" : number % 10 === 3 ? "retry" : "good"}-${number}`;
      return { topic: this.name, partition: number % PARTITIONS, value };
    });
    await Promise.all(records.map((record) => this.producer.send(record)));
    this.jobs.push(...records.map(({ value }) => value));
  }

  untilMembers(count) {
    return this.#poll(`the group has ${count} members`, async () => {
      const [{ members }] = await this.admin.describeShareGroups([this.name]);
      return members.filter(({ assignment }) => assignment.length > 0).length === count;
    });
  }

  /** Waits until a job that is sent from now on has been accepted. */
  untilProgress(after = "the start") {
    const from = this.jobs.length;
    const isAccepted = () => this.jobs.slice(from).some((job) => this.accepted.has(job));
    return until(() => `a job is accepted after ${after} (${this.#state()})`, isAccepted, { timeoutMs: PATIENCE_MS });
  }

  #state() {
    const counts = `${this.jobs.length} sent, ${this.deliveries.size} delivered, ${this.accepted.size} accepted`;
    return [counts, ...this.#problems.slice(-2)].join("; ");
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
    await until(() => `${what} (${this.#state()})`, isDone, { timeoutMs: PATIENCE_MS, intervalMs: 200 });
  }

  async close() {
    for (const task of this.#members) task.crash();
    await Promise.all([this.producer.close(), this.admin.close()]);
  }
}
