// What the operator and the applications do in a run.
import { nameOf } from "../clients/client";
import { Checks, type Logs, logsOf } from "./checks";
import { createFragileTopic, createTopic, damageSource, deleteRecords, FRAGILE, isDamage } from "./damage";
import { Faults } from "./faults";
import { GROUP, Group } from "./group";
import { check, describeWrite } from "./model";
import { Operator, QUIET_MS } from "./operator";
import { offsetOf } from "./read-logs";
import { Rules } from "./rules";
import type { Site } from "./site";
import type { Stage } from "./stage";
import {
  IdempotentWriter,
  newWrite,
  PlainWriter,
  sendOnce,
  TOPICS,
  TransactionalWriter,
  Twin,
  type Writer,
  writeRecords,
} from "./writers";

const PLAIN = { topic: "plain", partition: 0 } as const;
const COMPACTED = { topic: "compacted", partition: 0 } as const;

export class Procedures {
  readonly checks: Checks;
  readonly #faults: Faults;
  readonly #group: Group;
  readonly #rules: Rules;
  /** The producers that can be forwarded. */
  #writers: Writer[] = [];
  #transactor: TransactionalWriter | undefined;
  #excludedTopics: string[] = [];
  /** The cluster that may have members of the group from before its failure. */
  #withDeadMembers: Site | undefined;

  constructor(private readonly stage: Stage) {
    this.#faults = new Faults(stage);
    this.#group = new Group(stage);
    this.#rules = new Rules(stage);
    this.checks = new Checks(stage, this.#group);
  }

  async run(): Promise<void> {
    const { stage } = this;
    const { procedure } = stage.plan;
    const [a, b, c] = stage.sites as [Site, Site, Site];
    stage.count(`procedure ${procedure}`);
    const twin = await this.#prepare(a, b);
    await this.#rules.change(a);
    const first = await this.#create(0, { source: a, target: b });
    let hasTwinWritten = false;
    stage.background(async () => {
      await twin.write(PLAIN, () => first.takeoverRequestedMs < Infinity);
      hasTwinWritten = true;
    });
    const second = procedure === "chain" ? await this.#create(1, { source: b, target: c }) : undefined;
    this.#faults.sides = first;
    await this.#follow(second ? [first, second] : [first]);

    const isFailover = procedure === "failover" || (procedure === "failback" && stage.random.chance(0.7));
    const failure = isFailover ? await this.#failOver(first) : undefined;
    if (!isFailover)
      await this.#promote(first, {
        forwards: procedure === "cutover" || (procedure !== "promote" && stage.random.chance(0.5)),
      });
    await this.#useTopics(first);
    await stage.until("the writes of the target's first producer", () => hasTwinWritten);
    // A leader that replays its log must forget the source's producers too.
    if (stage.random.chance(0.3)) await this.#faults.restart(b, stage.random.pick(b.nodesOf("broker")));
    await twin.write(COMPACTED);
    await this.checks.takeover(first, { isFailover, ...(failure?.logs && { sourceLogs: failure.logs }) });

    if (procedure === "failback") await this.#failBack(first, failure);
    if (second === undefined) return procedure === "failover" ? undefined : this.#returnToStandby(first);
    this.#faults.sides = second;
    this.#startApplications(b);
    await this.#promoteAndCheck(second);
  }

  #pause(maxMs: number): Promise<void> {
    return this.stage.sleep(this.stage.random.below(maxMs));
  }

  /** Gives the source a history. Returns the target's first producer. */
  async #prepare(source: Site, target: Site): Promise<Twin> {
    const { stage } = this;
    const small = { "internal.segment.bytes": "2048" };
    const compaction = { ...small, "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0.01" };
    await createTopic(stage, source, {
      name: "plain",
      partitions: 1 + stage.random.below(2),
      configs: stage.random.chance(0.5) ? small : {},
    });
    await createTopic(stage, source, { name: "compacted", partitions: 1, configs: compaction });
    if (stage.plan.events.some(({ kind }) => isDamage(kind))) await createFragileTopic(stage, source);
    stage.partitions = source.partitionsOf(TOPICS);
    const [original, twin] = [await Twin.start(stage, source), await Twin.start(stage, target)];
    if (original.producerId === twin.producerId) stage.count("same producer id");
    if (source.plan.brokers > 1 && stage.random.chance(0.3)) await this.#faults.elect(source, PLAIN);
    this.#startApplications(source);
    this.#group.start(source, { isExact: true });
    await this.#pause(1_500);
    await this.#group.running();
    if (stage.random.chance(0.2)) await this.#deleteRecords(source, [source]);
    for (const at of [PLAIN, COMPACTED]) await original.write(at);
    return twin;
  }

  #startApplications(site: Site): void {
    this.#writers = [new IdempotentWriter(this.stage, site), new PlainWriter(this.stage, site)];
    this.#transactor = new TransactionalWriter(this.stage, site);
  }

  async #create(
    index: number,
    sides: { source: Site; target: Site },
    { isFailback } = { isFailback: false },
  ): Promise<Operator> {
    const operator = new Operator(this.stage, sides);
    this.#faults.sides = sides;
    this.#faults.watch(index, operator.name, sides);
    if (index === 0) this.#faults.startClock();
    await operator.create({ isFailback, options: { excludedTopics: this.#excludedTopics, deletedTopics: "stop" } });
    return operator;
  }

  /** Deletes half of the records that all of `holders` have. */
  async #deleteRecords(source: Site, holders: readonly Site[]): Promise<void> {
    const { stage } = this;
    const ends = holders.map((site) => stage.until("the end of the log", () => offsetOf(site, PLAIN, "stable")));
    const beforeOffset = Math.floor(Math.min(...(await Promise.all(ends))) / 2);
    if (beforeOffset <= (this.checks.startOffsets.get(nameOf(PLAIN)) ?? 0)) return;
    this.checks.startOffsets.set(nameOf(PLAIN), beforeOffset);
    stage.count("DeleteRecords");
    await deleteRecords(stage, source, { ...PLAIN, beforeOffset });
    for (const site of holders) {
      await stage.until(
        `the log start offset of ${site.name}`,
        async () => (await offsetOf(site, PLAIN, "start")) === beforeOffset,
      );
    }
  }

  /** Ordinary life at the source, while the mirrors follow it. */
  async #follow(operators: readonly Operator[]): Promise<void> {
    const { stage } = this;
    const { random } = stage;
    const first = operators[0]!;
    const { source, target } = first;
    stage.background(async () => {
      while (first.takeoverRequestedMs === Infinity)
        await Promise.all([this.#group.checkOffsets(target), stage.sleep(500)]);
    });
    if (random.chance(0.3)) await createTopic(stage, source, { name: "late", partitions: 1 });
    if (random.chance(0.3)) {
      const count = source.partitionsOf(["plain"]).length + 1;
      const hasGrown = () => source.partitionsOf(["plain"]).length === count;
      await stage.until(
        "a new partition",
        () => hasGrown() || source.admin.createPartitions("plain", count).then(hasGrown),
      );
      await stage.spread(source);
    }
    stage.partitions = source.partitionsOf(TOPICS);
    for (const operator of operators) await operator.catchUp();
    await this.#checkRejection(target);
    if (random.chance(0.25))
      await this.#deleteRecords(
        source,
        operators.map((each) => each.target),
      );
    const damage = stage.plan.events.map(({ kind }) => kind).find(isDamage);
    if (damage !== undefined) {
      // The damages depend on which nodes run.
      this.#faults.isSuspended = damage === "unclean-election" || damage === "truncation";
      if (this.#faults.isSuspended) await stage.until("the end of the faults", () => stage.isCalm);
      if (!(await damageSource(stage, first, damage))) {
        this.#excludedTopics = [FRAGILE.topic];
        // A recreated topic that is selected but not copied would decline the promotion.
        await first.command({ action: "update", options: { excludedTopics: this.#excludedTopics } });
      }
      this.#faults.isSuspended = false;
    }
    await this.#pause(1_000);
  }

  async #checkRejection(target: Site): Promise<void> {
    const { stage } = this;
    const write = newWrite(stage, target, stage.random.pick(stage.partitions));
    await sendOnce(stage, target, write);
    check(write.ack === undefined, "mirror-local-write-accepted", describeWrite(write));
  }

  /** Restarts producers at another cluster, one by one. */
  async #moveWriters(site: Site, count = this.#writers.length): Promise<void> {
    for (const [i, writer] of this.#writers.slice(0, count).entries()) {
      if (writer.site === site) continue;
      await writer.stop();
      this.#writers[i] =
        writer instanceof PlainWriter ? new PlainWriter(this.stage, site) : new IdempotentWriter(this.stage, site);
      await this.#pause(400);
    }
  }

  async #moveGroup({ target }: Operator): Promise<void> {
    await this.#group.move(target, { overlapMs: this.stage.random.pick([0, 0, 700]) });
    if (target === this.#withDeadMembers) await this.#group.running();
  }

  async #goBack(operator: Operator): Promise<void> {
    const { stage } = this;
    const { source, target } = operator;
    stage.count("cancelled cutover");
    await this.#moveWriters(source);
    if (this.#group.site === target) {
      await this.#group.move(source, { isExact: false });
      await this.#group.running();
      await operator.status("the group to follow", ({ groups }) =>
        groups.some(({ groupId, state }) => groupId === GROUP && state === "following"),
      );
    }
    await operator.command({ action: "cancel-cutover" });
    await stage.spread(target);
    await this.#checkRejection(target);
  }

  async #promote(operator: Operator, { forwards }: { forwards: boolean }): Promise<void> {
    const { stage } = this;
    const { random } = stage;
    const { source, target } = operator;
    if (forwards) {
      await operator.cutOver();
      if (random.chance(0.2)) {
        await this.#moveWriters(target);
        if (random.chance(0.5)) await this.#moveGroup(operator);
        await this.#goBack(operator);
        await operator.cutOver();
      }
    }
    if (forwards && random.chance(0.5)) await this.#rules.createTopic(operator);
    if (random.chance(0.5)) await this.#rules.change(source);
    await this.#moveGroup(operator);
    if (forwards) await this.#moveWriters(target);
    else for (const writer of this.#writers.splice(0)) await writer.stop();
    const obstacle = random.pick(["producer", "transaction", "race", undefined, undefined]);
    await (obstacle === "transaction" ? this.#transactor!.leaveOpen() : this.#transactor!.stop());

    if (obstacle === "producer" && (await this.#promoteBesideProducer(operator))) return;
    if (obstacle === "transaction") {
      await stage.sleep(QUIET_MS + 400);
      check(
        (await operator.tryPromotion()) !== undefined,
        "mirror-promoted-too-early",
        "a transaction is open at the source",
      );
      stage.count("declined for a transaction");
      await this.#transactor!.end();
    }
    if (obstacle === "race") {
      // One write at about the time of the takeover is either copied, declines the promotion, or is reported.
      await stage.sleep(QUIET_MS + 400);
      const [, reasons] = await Promise.all([
        this.#pause(random.pick([30, 300])).then(() => writeRecords(stage, source, random.pick(stage.partitions), 1)),
        operator.tryPromotion(),
      ]);
      if (reasons === undefined) return;
      stage.count("declined for a racing write");
    }
    await operator.promote();
    if (random.chance(0.3)) await writeRecords(stage, source, random.pick(stage.partitions), 2);
  }

  /** A producer has stayed at the source. Returns whether the promotion succeeded, because a fault had silenced it. */
  async #promoteBesideProducer(operator: Operator): Promise<boolean> {
    const { stage } = this;
    const writer = new (stage.random.pick([IdempotentWriter, PlainWriter]))(stage, operator.source);
    await stage.sleep(QUIET_MS);
    const beganMs = stage.nowMs;
    const reasons = await operator.tryPromotion();
    const endedMs = stage.nowMs;
    await writer.stop();
    if (reasons !== undefined) {
      stage.count("declined for a producer");
      return false;
    }
    // Each write was appended between its request and its response.
    let appendedAfterMs = beganMs - QUIET_MS;
    for (const { sentMs, ack } of writer.writes
      .filter((write) => write.ack)
      .sort((x, y) => x.ack!.atMs - y.ack!.atMs)) {
      if (Math.min(ack!.atMs, endedMs) - appendedAfterMs >= QUIET_MS) break;
      appendedAfterMs = Math.max(appendedAfterMs, sentMs);
    }
    check(
      endedMs - appendedAfterMs >= QUIET_MS,
      "mirror-promoted-too-early",
      "a producer has written to the source all the time",
    );
    return true;
  }

  async #failOver(operator: Operator): Promise<Failure> {
    const { stage } = this;
    const { random } = stage;
    const { source, target } = operator;
    await this.#rules.expectAt(target);
    if (random.chance(0.6)) {
      await operator.cutOver();
      await this.#moveWriters(target, random.pick([1, 2, 2]));
      if (random.chance(0.3)) await this.#moveGroup(operator);
    }
    if (random.chance(0.4)) await this.#transactor!.leaveOpen();
    // The mirror falls behind before the source fails.
    const endLag = stage.link.cut("fetches");
    const endDisturbance = stage.disturb();
    await stage.sleep(random.pick([0, 300, 1_000]));

    const kind = random.pick(["kill", "kill", "cut", source.plan.brokers === 1 ? "power-cut" : "cut"] as const);
    stage.count(`source lost by ${kind}`);
    const logs = kind === "power-cut" ? await logsOf(source, stage.partitions) : undefined;
    const mend = stage.link.cut("everything");
    source.isDead = kind !== "cut";
    for (const node of source.isDead ? source.nodes : []) {
      if (kind === "power-cut") this.#faults.cutPower(node);
      else node.crash("process");
    }
    endLag();
    const stranded = [...this.#writers.filter(({ site }) => site === source), this.#transactor!];
    for (const writer of stranded) writer.mayFail = true;
    this.#writers = this.#writers.filter(({ site }) => site === target);
    this.#group.strand(source);
    await this.#pause(1_000);
    endDisturbance();
    await operator.failOver();
    for (const writer of stranded) writer.halt();
    if (this.#group.site === source) this.#group.start(target, { isExact: false });
    return { stranded, transactor: this.#transactor!, mend, logs };
  }

  /** Applications of each kind write to the new owner, and stop. */
  async #useTopics({ target }: Operator): Promise<void> {
    const { stage } = this;
    await stage.spread(target);
    await this.#rules.expectAt(target);
    const forwarded = this.#writers;
    this.#startApplications(target);
    await stage.sleep(500);
    await Promise.all([...forwarded, ...this.#writers, this.#transactor!].map((writer) => writer.stop()));
    for (const at of stage.partitions) await writeRecords(stage, target, at, 1);
  }

  async #failBack({ source: former, target: owner }: Operator, failure: Failure | undefined): Promise<void> {
    const { stage } = this;
    const { random } = stage;
    if (failure !== undefined) await this.#revive(former, failure);
    await this.#rules.change(owner);
    this.#startApplications(owner);
    // It still writes when the failback begins.
    const straggler = random.chance(0.6) ? new PlainWriter(stage, former) : undefined;
    if (straggler) straggler.mayFail = true;
    await this.#pause(600);
    const operator = await this.#create(1, { source: owner, target: former }, { isFailback: true });
    // The failback waits for a transaction that was open when the cluster failed.
    await this.#pause(1_000);
    await failure?.transactor.end();
    if (failure?.logs !== undefined && !former.plan.fsync) await operator.abortHangingTransactions();
    await operator.catchUp();
    await straggler?.stop();
    await operator.status("the saved topics", ({ topics }) => topics.every(({ state }) => state !== "saving"));
    await this.checks.saved(operator, stage.writes);
    await this.#promoteAndCheck(operator);
  }

  /** The takeover was a rehearsal, or the source has failed back. */
  async #returnToStandby(operator: Operator): Promise<void> {
    const { stage } = this;
    const { source, target } = operator;
    if (stage.random.chance(0.5)) return;
    stage.count("return to standby");
    this.#group.strand(target);
    await this.checks.giveBack(operator);
    for (const at of stage.partitions) await writeRecords(stage, source, at, 2);
    await operator.command({ action: "standby" });
    await stage.spread(target);
    if (stage.random.chance(0.4)) await this.#faults.restart(target, stage.random.pick(target.nodesOf("broker")));
    await operator.catchUp();
    await this.checks.saved(operator, stage.writes);
    await this.checks.standby(operator);
    await this.#rules.expectAt(target);
  }

  async #revive(site: Site, { stranded, mend, logs }: Failure): Promise<void> {
    const { stage } = this;
    const end = stage.disturb();
    site.isDead = false;
    for (const node of site.nodes) node.start();
    mend();
    const hasLostRecords = logs !== undefined && !site.plan.fsync;
    await stage.until(`the start of ${site.name}`, async () => {
      if (hasLostRecords) await site.stopWaitingForEmptyLogs();
      return site.isWhole;
    });
    if (hasLostRecords) {
      // Without fsync, a power cut loses acknowledged records. A failback must save those that are left.
      const left = await logsOf(site, stage.partitions);
      for (const write of stage.writes) {
        if (write.keeper === site.name && write.ack && !left.get(nameOf(write))?.keeps(write)) write.keeper = undefined;
      }
    }
    for (const writer of stranded) await writer.stop();
    if (stage.random.chance(0.8)) await this.#group.removeMembers(site);
    else this.#withDeadMembers = site;
    end();
  }

  async #promoteAndCheck(operator: Operator): Promise<void> {
    await this.#promote(operator, { forwards: this.stage.random.chance(0.8) });
    await this.#useTopics(operator);
    await this.checks.takeover(operator, { isFailover: false });
  }
}

/** What is left of a source that has failed. */
interface Failure {
  /** Its producers, which still retry. */
  readonly stranded: readonly Writer[];
  readonly transactor: TransactionalWriter;
  /** Connects the clusters again. */
  mend(this: void): void;
  /** Its logs before a power cut. */
  readonly logs: Logs | undefined;
}
