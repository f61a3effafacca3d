// Plays the events of one seed against a simulated cluster, with real producers and consumers in virtual time.
import { setTimeout as delay } from "node:timers/promises";
import { SeededRandom } from "@moldau/base";
import { type Admin, createAdmin, createProducer, createTransactionalProducer, type Producer } from "@moldau/client";
import { ClientCluster, type Owner } from "@moldau/simulation";
import { GROUP, type Library, runMember, TOPIC } from "./member";
import { GroupModel, type Written } from "./model";
import type { Plan, PlannedEvent } from "./plan";

const CLUSTER_CONFIG = {
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
};
/** The session of a killed member and the transaction of a killed writer have both expired by then. */
const DEADLINE_MS = 120_000;
const RUN_MS_MAX = 3_600_000;
const RESTART_MS = 2_000;
const RECOVERY_MS = 15_000;

/** The warning of `moldau/client`, and the log line of `moldau/kafkajs`. */
const CLIENT_GAP = /^offset \d+ of \w+-(\d+) is no longer in the log.* offsets (\d+) to (\d+) were not read/;
const KAFKAJS_GAP = /^Offsets (\d+) to (\d+) were deleted/;

/** The library of the first members, their options besides the plan's, and the library after the event "upgrade". */
export interface Libraries {
  readonly first: Library;
  readonly firstOptions?: Plan["consumer"];
  readonly upgraded: Library;
}

interface Member {
  readonly id: number;
  readonly owner: Owner;
  readonly stop: AbortController;
  hasEnded: boolean;
}

/** Returns the violations. The timers, clocks, sockets and warnings of the whole process belong to the run meanwhile. */
export async function runPlan(plan: Plan, libraries: Libraries, log: (line: string) => void): Promise<string[]> {
  const run = new Run(plan, libraries, log);
  const { emitWarning } = process;
  process.emitWarning = (warning) => run.onWarning(String(warning));
  try {
    await run.cluster.run(() => run.play(), RUN_MS_MAX);
  } catch (error) {
    run.model.violation("failure", `${String(error)}, after ${Math.round(run.cluster.time.nowMs)} ms`);
  } finally {
    process.emitWarning = emitWarning;
  }
  return run.model.violations;
}

class Run {
  readonly cluster: ClientCluster;
  readonly model: GroupModel;
  private readonly random: SeededRandom;
  private readonly members: Member[] = [];
  private started = 0;
  private isUpgraded = false;
  private admin!: Admin;
  private producer!: Producer;

  constructor(
    private readonly plan: Plan,
    private readonly libraries: Libraries,
    private readonly log: (line: string) => void,
  ) {
    this.cluster = new ClientCluster(plan.seed, CLUSTER_CONFIG);
    this.model = new GroupModel((plan.style === "each" && plan.each.orderBy) || "partition");
    this.random = new SeededRandom(plan.seed);
  }

  async play(): Promise<void> {
    const { plan, model } = this;
    const { bootstrap } = this.cluster;
    this.admin = createAdmin({ bootstrap });
    this.producer = createProducer({ bootstrap, ...plan.producer });
    await this.admin.createTopic({ name: TOPIC, partitions: plan.partitions, replicationFactor: 1 });
    const starts = Array.from({ length: plan.partitions }, (_, partition) => ({ topic: TOPIC, partition, offset: 0 }));
    if (plan.hasOffsets) await this.admin.commitOffsets(GROUP, starts);
    this.start();
    await this.write(this.producer, { isVisible: true });
    for (const event of plan.events) {
      this.note(event.kind);
      await this.apply(event);
      await delay(event.pauseMs);
    }
    const deadlineMs = performance.now() + DEADLINE_MS;
    while (model.missing().length > 0 && performance.now() < deadlineMs) await delay(500);
    model.violations.push(...model.missing());
    // A record that must not arrive has this time to do so.
    await delay(2_000);
  }

  onWarning(message: string, partition?: number): void {
    this.note(message);
    const numbers = CLIENT_GAP.exec(message)?.slice(1) ?? [partition, ...(KAFKAJS_GAP.exec(message)?.slice(1) ?? [])];
    const [at, offset, lastOffset] = numbers.map(Number);
    if (lastOffset !== undefined)
      this.model.onGapReported({ partition: at!, offset: offset!, nextOffset: lastOffset + 1 });
    else if (!this.model.isInOutage(performance.now())) this.model.violation("false alarm", message);
  }

  private async apply({ kind, pick }: PlannedEvent): Promise<void> {
    const member = this.members[pick % this.members.length]!;
    switch (kind) {
      case "send":
        return void (await this.write(this.producer, { isVisible: true }));
      case "commit":
      case "abort":
      case "kill writer":
        return this.transact(kind, `writer-${pick % 2}`);
      case "add member":
        return this.start();
      case "stop member":
        this.start();
        return this.stop(member);
      case "kill member":
        this.kill(member);
        return this.start();
      case "retention":
        await this.write(this.producer, { isVisible: true });
        return this.deleteOldest(pick);
      case "retention while stopped":
      case "retention while killed":
        for (const each of [...this.members]) await (kind.endsWith("killed") ? this.kill(each) : this.stop(each));
        await this.write(this.producer, { isVisible: true });
        await this.deleteOldest(pick);
        return this.start();
      case "restart broker":
      case "restart coordinator":
        // The coordinator's log is on the broker.
        this.model.onOutage(performance.now(), performance.now() + RECOVERY_MS);
        this.cluster.restart(kind === "restart broker" ? "broker" : "coordinator", RESTART_MS);
        await this.write(this.producer, { isVisible: true });
        return delay(RECOVERY_MS);
      case "upgrade":
        this.isUpgraded = true;
        for (const old of [...this.members])
          await this.apply({ kind: "stop member", pauseMs: 0, pick: this.members.indexOf(old) });
    }
  }

  private start(): void {
    const { model, cluster, libraries, isUpgraded } = this;
    const [id, stop] = [this.started++, new AbortController()];
    const consumer = { ...(!isUpgraded && libraries.firstOptions), ...this.plan.consumer };
    const run = () =>
      runMember({
        plan: { ...this.plan, consumer },
        library: isUpgraded ? libraries.upgraded : libraries.first,
        bootstrap: cluster.bootstrap,
        signal: stop.signal,
        onDelivered: (delivery) => {
          this.note(`member ${id} has record ${delivery.id} at ${delivery.partition}:${delivery.offset}`);
          model.onDelivered(delivery, { member: id, atMs: performance.now() });
        },
        onError: (message, partition) => this.onWarning(message, partition),
      });
    const owner = cluster.spawn(() => void run().then(() => (member.hasEnded = true)));
    const member: Member = { id, owner, stop, hasEnded: false };
    this.members.push(member);
  }

  private async stop(member: Member): Promise<void> {
    this.members.splice(this.members.indexOf(member), 1);
    this.cluster.time.after(0, () => member.stop.abort(), member.owner);
    while (!member.hasEnded) await delay(100);
  }

  private kill(member: Member): void {
    this.members.splice(this.members.indexOf(member), 1);
    this.cluster.kill(member.owner);
    this.model.onKilled(member.id, performance.now());
  }

  /** Sends records whose timestamps are often equal or out of order. */
  private async write(producer: Producer, { isVisible }: { isVisible: boolean }): Promise<Written[]> {
    const { random, model } = this;
    const send = async (): Promise<Written> => {
      const [key, timestampMs] = [`k${random.below(8)}`, Date.now() - 1_000 * random.below(5)];
      const written: Written = { key, timestampMs, isVisible };
      const value = JSON.stringify({ id: model.written.push(written) - 1 });
      written.place = await producer.send({ topic: TOPIC, key, value, timestampMs });
      return written;
    };
    return Promise.all(Array.from({ length: random.pick([1, 5, 40]) }, send));
  }

  /** Runs a transaction in a process of its own. That of a killed writer ends by its timeout, or when its id is used again. */
  private async transact(end: "commit" | "abort" | "kill writer", transactionalId: string): Promise<void> {
    const { cluster, plan } = this;
    let hasEnded = false;
    const run = async (): Promise<void> => {
      const producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId, ...plan.producer });
      await producer.beginTransaction();
      const records = await this.write(producer, { isVisible: plan.consumer.isolation === "read_uncommitted" });
      await delay(1_000);
      if (end === "kill writer") return cluster.kill(owner);
      if (end === "commit") for (const record of records) record.isVisible = true;
      await (end === "commit" ? producer.commitTransaction() : producer.abortTransaction());
      await producer.close();
    };
    const owner = cluster.spawn(() => void run().then(() => (hasEnded = true)));
    while (!hasEnded) await delay(100);
  }

  /** Deletes the records of a partition up to one of its last few. */
  private async deleteOldest(pick: number): Promise<void> {
    const { admin } = this;
    const at = { topic: TOPIC, partition: pick % this.plan.partitions };
    const [[start], [end]] = (await Promise.all(
      (["earliest", "latest"] as const).map(async (where) => [...(await admin.listOffsets([at], where)).values()]),
    )) as [[number], [number]];
    const beforeOffset = end - (pick % 7);
    if (beforeOffset <= start) return;
    const committed = await admin.committedOffsets(GROUP, { partitions: [at] });
    this.note(`retention deletes ${at.partition}:${start} to ${beforeOffset - 1}`);
    this.model.onDeleted({ ...at, offset: beforeOffset }, { hasOffset: committed.some(({ offset }) => offset >= 0) });
    await admin.deleteRecords([{ ...at, beforeOffset }]);
  }

  private note(line: string): void {
    this.log(`${(this.cluster.time.nowMs / 1_000).toFixed(3)} ${line}`);
  }
}
