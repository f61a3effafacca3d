// One seed of the queue model test: real workers, a real producer and the real admin client against a simulated cluster.
import { SeededRandom } from "@moldau/base";
import {
  type Admin,
  createAdmin,
  createProducer,
  createTransactionalProducer,
  type Producer,
  type QueuedJob,
  type RecordSink,
} from "@moldau/client";
import { deadLetterOrigin, readQueue, redrive } from "@moldau/inspect";
import type { SimulatedProcess } from "../node/process";
import { type Owner, SIMULATION, type VirtualTime } from "../time/virtual-time";
import { World } from "../world";
import { ClientProcesses, sleep } from "./client-modules";
import { type DeadLetter, QueueModel } from "./queue-model";
import { ACTIVE_MS, MESSAGE_BYTES_MAX, type PlannedJob, QUEUE, type QueueEvent, type QueuePlan } from "./queue-plan";
import { Reminders } from "./reminders";
import { Schedulers } from "./schedulers";
import { ScriptedWorker, type WorkerSurroundings } from "./scripted-worker";

const LETTERS = `dlq.${QUEUE}`;
const RUN_MS_MAX = 400_000;
const OUTAGE_MS = 2_000;
/** Longer than the append of a dead letter waits for its replicas. */
const STALL_MS = 6_500;
const FAILOVER_MS = 5_000;
/** The jobs that no burst has. The one of an aborted transaction is unknown to the model, so its run counts as invented. */
const EXTRA_IDS = { early: 10_000, repeated: 10_001, aborted: 10_002 };
const PLAIN_JOB = { script: "succeed", times: 0, durationMs: 0, delayMs: 0, key: null, isLarge: false } as const;

export class QueueRun implements WorkerSurroundings {
  readonly world: World;
  readonly model: QueueModel;
  readonly bootstrap: string[];
  registryDownUntilMs = 0;
  isRedriving = false;
  readonly #workers = new Set<ScriptedWorker>();
  #workersWanted = 0;
  #workersGone = 0;
  #isChanging = false;
  #processes!: ClientProcesses;
  #operator!: Owner;
  #wasBlocked = false;
  #admin!: Admin;
  #producer!: Producer;
  #schedulers!: Schedulers;

  constructor(
    readonly plan: QueuePlan,
    time: VirtualTime,
    keepLines: boolean,
  ) {
    this.world = new World(plan.cluster, time, { keepLines });
    this.model = new QueueModel(plan, (invariant, message) => this.world.violation(invariant, message));
    this.bootstrap = plan.cluster.nodes.flatMap(({ bootstrapPort }) => (bootstrapPort ? `sim:${bootstrapPort}` : []));
  }

  async run(): Promise<void> {
    const { world } = this;
    const { time } = world;
    this.#processes = new ClientProcesses(world);
    try {
      for (const node of world.nodes.values()) node.start();
      await time.run(RUN_MS_MAX, () => world.isReady);
      let isDone = false;
      this.#operator = this.#processes.spawn().owner;
      time.after(0, () => void this.#operate().finally(() => (isDone = true)), this.#operator);
      await time.run(RUN_MS_MAX, () => isDone || world.violations.length > 0);
      if (!isDone && world.violations.length === 0) this.model.violation("queue-lost-job", "the queue does not drain");
    } finally {
      this.#processes.restoreModules();
    }
  }

  onGone(worker: ScriptedWorker): void {
    this.#workers.delete(worker);
    this.#workersGone++;
  }

  onBlocked(process: SimulatedProcess, partition: number): void {
    const kind = this.plan.whileBlocked;
    if (kind === undefined || this.#wasBlocked) return;
    this.#wasBlocked = true;
    const disconnect = (): void => {
      this.#workersGone++;
      this.model.excuseRepeats(0);
      this.#processes.disconnect(process);
    };
    const apply = () => (kind === "disconnect" ? disconnect() : this.#apply({ kind, atMs: 0, pick: partition }));
    this.world.time.after(0, () => void apply(), this.#operator);
  }

  async #operate(): Promise<void> {
    const { plan, model, bootstrap } = this;
    const admin = (this.#admin = createAdmin({ bootstrap }));
    const batching = plan.hasDefaults ? ({ compression: "gzip" } as const) : { batchBytesMax: MESSAGE_BYTES_MAX };
    const producer = (this.#producer = createProducer({ bootstrap, ...batching }));
    await this.#createQueue();
    // This job holds back the start offset, until the operator skips it.
    await producer.send({ topic: QUEUE, partition: 0, value: "stuck", delayMs: 2 * RUN_MS_MAX });
    await this.#send({ ...PLAIN_JOB, id: EXTRA_IDS.early });
    this.#schedulers = new Schedulers(this, this.#processes, admin);
    await this.#schedulers.start();
    const reminders = new Reminders(this, this.#processes, admin, (at) =>
      this.#alone({ isLossy: false }, () => this.#moveLeader(at)),
    );
    await reminders.create();
    this.#workersWanted = plan.workers;
    setInterval(() => this.#supervise(), 100);
    // The operator needs the group and its dead-letter topic.
    while (plan.isImplicit && model.jobs.get(EXTRA_IDS.early)!.runs === 0) await sleep(100);
    await Promise.all([
      sleep(ACTIVE_MS),
      reminders.operate(),
      ...plan.bursts.map(({ atMs, jobs }) => sleep(atMs).then(() => Promise.all(jobs.map((job) => this.#send(job))))),
      ...plan.events.map((event) => sleep(event.atMs).then(() => this.#apply(event))),
    ]);
    await this.#schedulers.check();
    await reminders.check();
    const isStuck = !model.deletedBelow.has(0);
    await this.#drain(isStuck ? 1 : 0);
    const letters = await this.#readLetters();
    const expired = this.world.brokers.map(({ counters }) => counters.get("moldau_share_group_expired_records_total"));
    model.checkEnds(
      letters,
      expired.reduce((sum, cell) => sum + (cell?.value ?? 0), 0),
    );

    this.isRedriving = true;
    // A dead worker stays a member until its session expires.
    if (isStuck && (await admin.describeShareGroups([QUEUE]))[0]!.state === "Empty") {
      await admin.alterShareGroupOffsets(QUEUE, [{ topic: QUEUE, partition: 0, offset: 1 }]);
    }
    const lag = await this.#lag();
    await this.#redriveAlone(letters);
    await this.#killRedrive();
    for (const limit of [1, undefined, undefined])
      await redrive({ admin, producer }, { topic: LETTERS, groupId: QUEUE, limit });
    this.#workersWanted = 1;
    await this.#drain(Math.min(1, lag));
    model.checkRedrive(letters);
  }

  /** Sends the newest letter back, which then no longer counts as failed. */
  async #redriveAlone(letters: readonly DeadLetter[]): Promise<void> {
    if (letters.length === 0) return;
    const only = [{ partition: 0, offset: letters.length - 1 }];
    const { sent } = await redrive({ admin: this.#admin, producer: this.#producer }, { topic: LETTERS, only });
    const failed = (await readQueue(this.#admin, QUEUE, Date.now()))?.deadLetters?.records;
    if (failed !== letters.length - sent)
      this.model.violation(
        "queue-redrive",
        `${failed} of ${letters.length} jobs count as failed after ${sent} were sent back`,
      );
  }

  /** Starts a redrive, and kills it when its first record has arrived. */
  #killRedrive(): Promise<void> {
    const { world, bootstrap } = this;
    const process = this.#processes.spawn();
    return new Promise((resolve) => {
      const kill = (): void => {
        if (!process.owner.alive) return;
        process.owner.alive = false;
        world.network.detach(process, false);
        world.time.after(0, resolve, this.#operator);
      };
      const run = () => {
        const [admin, real] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
        const producer: RecordSink = { send: (record) => real.send(record).then(() => new Promise<never>(kill)) };
        return redrive({ admin, producer }, { topic: LETTERS, groupId: QUEUE }).then(kill);
      };
      world.time.after(0, () => void run(), process.owner);
    });
  }

  async #createQueue(): Promise<void> {
    const { partitions, attempts, backoffMs, orderByKey, hasTightLimits, hasDefaults, isImplicit, lockMs } = this.plan;
    if (isImplicit) return this.#admin.createTopic({ name: QUEUE, partitions, replicationFactor: 3 });
    if (hasDefaults) return void (await this.#admin.createQueue({ name: QUEUE, partitions, replicationFactor: 3 }));
    const group = { type: "group", name: QUEUE } as const;
    await this.#admin.alterConfigs(group, {
      "share.record.lock.duration.ms": String(lockMs),
      "share.partition.max.record.locks": hasTightLimits ? "100" : "2000",
    });
    await this.#admin.createQueue({ name: QUEUE, partitions, replicationFactor: 3, attempts, backoffMs, orderByKey });
    for (const name of hasTightLimits ? [QUEUE, LETTERS] : [QUEUE]) {
      await this.#admin.alterConfigs({ type: "topic", name }, { "max.message.bytes": String(MESSAGE_BYTES_MAX) });
    }
  }

  #supervise(): void {
    const workers = this.#workers;
    while (workers.size < this.#workersWanted) workers.add(new ScriptedWorker(this, this.#processes.spawn()));
    this.model.checkIdle(Math.min(...[...workers].map((worker) => worker.freeSinceMs(this.#workersGone >= 2))));
  }

  async #send(job: PlannedJob, jobId?: string): Promise<void> {
    const { id, key, delayMs, isLarge } = job;
    const random = new SeededRandom(id);
    const largeBytes = MESSAGE_BYTES_MAX - (delayMs > 0 ? 100 : 78);
    const value = Buffer.from(Array.from({ length: isLarge ? largeBytes : 4 }, () => random.below(256)));
    value.writeInt32BE(id);
    const history = this.model.onSending(job);
    // Timestamps are out of order, as those of events are. A delay would count from them.
    const timestampMs = Date.now() - (delayMs > 0 || isLarge ? 0 : random.pick([0, 0, 5, 7_200_000]));
    history.place = await this.#producer.send({ topic: QUEUE, key, value, delayMs, timestampMs, jobId });
    if (history.runs === 0) history.readyMs = Math.max(history.notBeforeMs, performance.now());
  }

  /** The second job must not run. A plain topic rejects both. */
  async #sendTwice(): Promise<void> {
    const id = EXTRA_IDS.repeated;
    if (!this.plan.isImplicit) await this.#send({ ...PLAIN_JOB, id }, "order-17");
    const again = this.#producer.send({ topic: QUEUE, value: valueOf(id), jobId: "order-17" });
    const outcome = await again.then(({ isDuplicate }) => (isDuplicate ? "dropped" : "written"), String);
    if (
      !outcome.includes(this.plan.isImplicit ? "does not deduplicate" : "dropped") &&
      this.model.deletedBelow.size === 0
    )
      this.model.violation("queue-deduplication", `a job with a repeated id: ${outcome}`);
  }

  async #abortJobs(partition: number): Promise<void> {
    await using producer = createTransactionalProducer({ bootstrap: this.bootstrap, transactionalId: QUEUE });
    await producer.initTransactions();
    await producer.beginTransaction();
    await producer.send({ topic: QUEUE, partition, value: valueOf(EXTRA_IDS.aborted) });
    await producer.abortTransaction();
  }

  async #apply({ kind, pick }: QueueEvent): Promise<void> {
    const { model } = this;
    const worker = [...this.#workers][pick % this.#workers.size];
    const partition = pick % this.plan.partitions;
    this.world.note(kind);
    switch (kind) {
      case "start worker":
        return void this.#workersWanted++;
      case "stop worker":
        return worker?.stop();
      case "kill worker":
        return worker?.kill();
      case "pause worker":
        return worker?.pause(OUTAGE_MS);
      case "registry outage":
        this.registryDownUntilMs = performance.now() + OUTAGE_MS;
        return model.excuseWaiting(OUTAGE_MS + 1_000);
      case "pause queue":
        return this.#alone({ isLossy: false }, async () => {
          await this.#admin.pauseQueue(QUEUE);
          await sleep(OUTAGE_MS);
          await this.#admin.resumeQueue(QUEUE);
        });
      case "move leader":
        return this.#alone({ isLossy: true }, () => this.#moveLeader({ topic: QUEUE, partition }));
      case "move dead-letter leader":
        return this.#alone({ isLossy: false }, () => this.#moveLeader({ topic: LETTERS, partition: 0 }));
      case "kill broker":
      case "stall follower":
        return this.#alone({ isLossy: true }, () => (kind === "kill broker" ? this.#killBroker(pick) : this.#stall()));
      case "cancel job":
      case "run job now":
        return this.#changeJob(kind === "cancel job" ? "cancel" : "run", pick);
      case "kill schedulers":
        return this.#schedulers.kill(pick);
      case "abort jobs":
        return this.#abortJobs(partition);
      case "repeat job id":
        return this.#sendTwice();
      case "retention":
        return this.#alone({ isLossy: false }, () => this.#deleteOlderHalf(partition));
    }
  }

  async #changeJob(action: "cancel" | "run", pick: number): Promise<void> {
    const { model } = this;
    const checkList = model.onListing();
    const listed = (await this.#admin.listJobs(QUEUE, { limit: 1_000 })).filter(
      ({ value }) => String(value) !== "stuck",
    );
    const idOf = ({ value }: QueuedJob) => Buffer.from(value!).readInt32BE();
    checkList(listed.map(idOf));
    const delayed = listed.filter(({ state }) => state === "delayed");
    const choices = delayed.length > 0 && (action === "run" || pick % 2 === 0) ? delayed : listed;
    const job = choices[(pick >> 1) % choices.length];
    const history = job && model.historyOf(idOf(job), job);
    if (job === undefined || history === undefined) return;
    const onOutcome = model.onChanging(history, action);
    const outcome = await this.#admin[action === "cancel" ? "cancelJob" : "runJobNow"](QUEUE, job);
    this.world.note(`${action} ${job.state} job ${history.job.id}: ${outcome}`);
    onOutcome(outcome);
  }

  /** Makes one change of the cluster at a time, and omits one that would overlap. */
  async #alone({ isLossy }: { isLossy: boolean }, change: () => Promise<void>): Promise<void> {
    if (this.#isChanging) return;
    const excuse = (): void => {
      this.model.excuseWaiting(isLossy ? FAILOVER_MS : 1_000);
      if (isLossy) this.model.excuseRepeats(1_000);
    };
    this.#isChanging = true;
    excuse();
    const timer = setInterval(excuse, 200);
    await change();
    clearInterval(timer);
    this.#isChanging = false;
  }

  async #replicasOf({ topic, partition }: { topic: string; partition: number }) {
    const { leader, replicas } = (await this.#admin.describeTopics([topic]))[0]!.partitions[partition]!;
    return { leader, followers: replicas.filter((id) => id !== leader) };
  }

  async #moveLeader(at: { topic: string; partition: number }): Promise<void> {
    const { leader, followers } = await this.#replicasOf(at);
    await this.#admin.reassignPartitions([{ ...at, replicas: [...followers, leader] }]);
    await this.#admin.electLeaders("preferred", [at]);
  }

  async #killBroker(pick: number): Promise<void> {
    const { brokers, time } = this.world;
    const broker = brokers[pick % brokers.length]!;
    time.after(0, () => broker.crash("process"), SIMULATION);
    time.after(OUTAGE_MS, () => broker.start(), SIMULATION);
    await sleep(2 * OUTAGE_MS);
  }

  /** Appends of dead letters time out, although they are in the leader's log. */
  async #stall(): Promise<void> {
    const { leader, followers } = await this.#replicasOf({ topic: LETTERS, partition: 0 });
    this.world.network.cut(leader, followers[0]!);
    await sleep(STALL_MS);
    this.world.network.mendAll();
    await sleep(FAILOVER_MS);
  }

  async #deleteOlderHalf(partition: number): Promise<void> {
    const sent = [...this.model.jobs.values()].filter(({ place }) => place?.partition === partition);
    const beforeOffset = Math.floor(sent.length / 2);
    if (beforeOffset === 0) return;
    this.model.deletedBelow.set(partition, beforeOffset);
    await this.#admin.deleteRecords([{ topic: QUEUE, partition, beforeOffset }]);
  }

  async #lag(): Promise<number> {
    return (await this.#admin.describeShareGroupOffsets(QUEUE)).reduce((sum, { lag }) => sum + (lag ?? Infinity), 0);
  }

  /** Waits until only `lag` jobs are unfinished, and stops the workers. */
  async #drain(lag: number): Promise<void> {
    while ((await this.#lag()) > lag) await sleep(1_000);
    this.#workersWanted = 0;
    for (const worker of this.#workers) worker.stop();
    while (this.#workers.size > 0) await sleep(100);
  }

  async #readLetters(): Promise<DeadLetter[]> {
    const { records } = await this.#admin.readRecords(
      { topic: LETTERS, partition: 0, offset: 0 },
      { bytesMax: 1 << 20 },
    );
    return [...records].map((letter) => {
      const { partition, offset, error } = deadLetterOrigin(letter)!;
      return {
        partition: partition!,
        offset: offset!,
        error: error!,
        id: letter.value ? Buffer.from(letter.value).readInt32BE() : undefined,
      };
    });
  }
}

function valueOf(id: number): Buffer {
  const value = Buffer.alloc(4);
  value.writeInt32BE(id);
  return value;
}
