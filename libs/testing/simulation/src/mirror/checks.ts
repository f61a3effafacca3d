// Compares the clusters with the model after a takeover, when no application writes.
import type { MirrorHandover } from "@moldau/extensions";
import { nameOf, type TopicPartition } from "../clients/client";
import { GROUP, type Group, GROUP_TOPIC } from "./group";
import { check, checkRead, checkRecords, Control, describeWrite, type Log, promisedMs, type Write } from "./model";
import type { Operator } from "./operator";
import { newestLog, offsetOf, readCommitted, replicaLogs } from "./read-logs";
import type { Site } from "./site";
import type { Stage } from "./stage";

/** The logs of a cluster at one time, by `topic-partition`. */
export type Logs = ReadonlyMap<string, Log>;

export async function logsOf(site: Site, partitions: readonly TopicPartition[]): Promise<Logs> {
  return new Map(await Promise.all(partitions.map(async (at) => [nameOf(at), await newestLog(site, at)] as const)));
}

export class Checks {
  /** By `topic-partition`: the records below it were deleted on request. */
  readonly startOffsets = new Map<string, number>();
  polled = 0;

  constructor(
    private readonly stage: Stage,
    private readonly group: Group,
  ) {}

  /** The writes that the target has taken over become its own. `sourceLogs` replaces the disks of a source that has lost power. */
  async takeover(
    operator: Operator,
    { isFailover, sourceLogs }: { isFailover: boolean; sourceLogs?: Logs },
  ): Promise<void> {
    const { stage } = this;
    const { source, target } = operator;
    const handovers = await operator.handovers();
    const unmirrored = new Set<string>();
    for (const at of stage.partitions) {
      const name = `${nameOf(at)} of ${target.name}`;
      const handover = handovers.get(nameOf(at));
      check(handover !== undefined, "mirror-unreported", `${name} has no handover`);
      const log = await this.#settledLog(target, at);
      const original = sourceLogs?.get(nameOf(at)) ?? (await newestLog(source, at));
      const writes = this.#writesOf(at);
      for (const write of writes.filter((each) => this.#isOwed(each))) {
        if (write.keeper === source.name && log.keeps(write) && write.ack!.offset < handover.stableOffset)
          write.keeper = target.name;
        if (write.keeper === target.name)
          check(log.keeps(write), "mirror-lost-write", `${target.name} lacks ${describeWrite(write)}`);
        if (write.keeper !== source.name) continue;
        const isExcused = isFailover
          ? write.ack!.offset >= handover.stableOffset
          : promisedMs(write) >= operator.takeoverRequestedMs;
        check(isExcused, "mirror-lost-write", `${target.name} has not taken over ${describeWrite(write)}`);
        if (!log.keeps(write)) unmirrored.add(at.topic);
      }
      checkRecords(name, log, writes);
      this.#compare(at, { name, log, original, handover, isFailover });
      await this.#read(target, at, log);
    }
    for (const topic of isFailover ? [] : unmirrored) {
      const names = ({ kind, subject }: { kind: string; subject: string }) =>
        kind === "write" && subject.startsWith(topic);
      await operator.status(
        `a note about later writes to ${topic}`,
        ({ notes }) => notes.some(names),
        "mirror-unreported",
      );
      stage.count("later write reported");
    }
    await this.#groupHasAll(target);
  }

  /** After a failback has copied the source: what only the target had must be in a saved topic, at the same offsets. */
  async saved({ source, target }: Operator, writes: readonly Write[]): Promise<void> {
    const { stage } = this;
    const topics = (await stage.until("the topics", () => target.admin.listTopics())).map(({ name }) => name);
    for (const at of stage.partitions) {
      const log = await newestLog(source, at);
      const saved: Log[] = [];
      for (const topic of topics.filter((name) => name.startsWith(`${at.topic}.unmirrored-`))) {
        if (target.stateOf({ ...at, topic })) saved.push(await newestLog(target, { ...at, topic }));
      }
      for (const write of writes.filter((each) => nameOf(each) === nameOf(at) && each.keeper === target.name)) {
        // A later record of the other side does not replace it.
        const isCopied = log.committed.some(
          ({ offset, value }) => value === write.value && offset === write.ack?.offset,
        );
        const isSafe = !this.#isOwed(write) || isCopied || saved.some((each) => each.keeps(write));
        check(isSafe, "mirror-not-saved", `${describeWrite(write)} is neither on ${source.name} nor in a saved topic`);
        write.keeper = undefined;
      }
      if (at.partition === 0) stage.count(saved.length > 0 ? "topic saved" : "topic continued");
    }
  }

  /** Before a return to standby: the writes from before the takeover are the source's again, which may have compacted them. */
  async giveBack(operator: Operator): Promise<void> {
    const { source, target } = operator;
    const handovers = await operator.handovers();
    for (const at of this.stage.partitions) {
      const log = await newestLog(source, at);
      for (const write of this.#writesOf(at).filter((each) => each.keeper === target.name && this.#isOwed(each)))
        if (write.ack!.offset < handovers.get(nameOf(at))!.stableOffset && log.keeps(write)) write.keeper = source.name;
    }
  }

  /** No replica may keep a record that the source lacks. Each cluster compacts at its own pace. */
  async standby({ source, target }: Operator): Promise<void> {
    for (const at of this.stage.partitions.filter(({ topic }) => topic !== "compacted")) {
      const difference = (await this.#settledLog(target, at)).differenceFrom(await this.#settledLog(source, at));
      check(difference === undefined, "mirror-batches-differ", `${nameOf(at)} of ${target.name} has ${difference}`);
    }
  }

  #writesOf(at: TopicPartition): Write[] {
    return this.stage.writes.filter(({ topic, partition }) => topic === at.topic && partition === at.partition);
  }

  #startOf(at: TopicPartition): number {
    return this.startOffsets.get(nameOf(at)) ?? 0;
  }

  #isOwed(write: Write): boolean {
    return promisedMs(write) < Infinity && write.ack!.offset >= this.#startOf(write);
  }

  /** Waits until all transactions have ended, and the replicas agree with each other and with the high watermark. */
  async #settledLog(site: Site, at: TopicPartition): Promise<Log> {
    const { stage } = this;
    const name = `${nameOf(at)} of ${site.name}`;
    const isStable = async () => (await offsetOf(site, at, "stable")) === (await offsetOf(site, at, "end"));
    await stage.until(`the last stable offset of ${name} to reach the end`, isStable, "mirror-open-transaction");
    let difference: string | undefined;
    const agreed = async () => {
      const endOffset = await offsetOf(site, at, "end");
      const logs = (await replicaLogs(site, at)).map((log) => log.slice(this.#startOf(at), Infinity));
      // Each replica compacts at its own pace.
      const others = at.topic === "compacted" ? [] : logs.slice(1);
      difference = others.map((log) => log.differenceFrom(logs[0]!)).find(Boolean);
      if (logs.some((log) => log.endOffset !== endOffset)) difference ??= `a log does not end at ${endOffset}`;
      return difference === undefined && logs;
    };
    const [log, ...others] = await stage.until(
      () => `the replicas of ${name} to agree: ${difference}`,
      agreed,
      "mirror-batches-differ",
    );
    const tableOf = ({ committed }: Log) =>
      JSON.stringify([...new Map(committed.map(({ key, value }) => [key, value]))].sort());
    check(
      others.every((other) => tableOf(other) === tableOf(log!)),
      "mirror-batches-differ",
      `the replicas of ${name} have different last values`,
    );
    for (const other of others) checkRecords(name, other, this.#writesOf(at));
    check(
      log!.stableOffset === log!.endOffset,
      "mirror-open-transaction",
      `${name} has one at offset ${log!.stableOffset}`,
    );
    const { leaderEpoch } = site.stateOf(at)!;
    check(
      leaderEpoch >= log!.lastEpoch,
      "mirror-epoch-behind",
      `${name} has epoch ${leaderEpoch}, and records of ${log!.lastEpoch}`,
    );
    return log!;
  }

  #compare(
    at: TopicPartition,
    {
      name,
      log,
      original,
      handover,
      isFailover,
    }: { name: string; log: Log; original: Log; handover: MirrorHandover; isFailover: boolean },
  ): void {
    const { endOffset, stableOffset } = handover;
    const hasOpen = stableOffset < endOffset;
    check(
      isFailover || !hasOpen,
      "mirror-promoted-too-early",
      `${name} has aborted a transaction at offset ${stableOffset}`,
    );
    if (hasOpen) this.stage.count("transaction aborted by failover");
    const copied = log.slice(0, endOffset);
    if (at.topic === "compacted") {
      const originals = new Map(original.records.map(({ offset, value }) => [offset, value]));
      const wrong = copied.records.find(({ offset, value }) => (originals.get(offset) ?? value) !== value);
      return check(
        wrong === undefined,
        "mirror-batches-differ",
        `${name} has ${wrong?.value} at offset ${wrong?.offset}`,
      );
    }
    const difference = copied.differenceFrom(original.slice(this.#startOf(at), endOffset));
    check(difference === undefined, "mirror-batches-differ", `${name} has ${difference}`);
    const next = log.batches[copied.batches.length];
    const isMarked = next?.baseOffset === endOffset && next.control === Control.endOfMirror;
    check(
      isMarked,
      "mirror-batches-differ",
      `${name} has no control record at offset ${endOffset}, where the mirror ended`,
    );
    check(
      next.leaderEpoch > copied.lastEpoch,
      "mirror-epoch-behind",
      `${name} continues with the source's epoch ${next.leaderEpoch}`,
    );
    if (copied.batches.length === 0) return;
    const isReported = stableOffset === copied.stableOffset || stableOffset <= this.#startOf(at);
    check(
      isReported,
      "mirror-unreported",
      `${name} was stable up to ${copied.stableOffset}, but reports ${stableOffset}`,
    );
  }

  async #read(site: Site, at: TopicPartition, log: Log): Promise<void> {
    const { stage } = this;
    const name = `${nameOf(at)} of ${site.name}`;
    const startOffset = this.#startOf(at);
    const actualStart = await stage.until(`the start of ${name}`, () => offsetOf(site, at, "start"));
    check(
      actualStart <= startOffset || at.topic === "compacted",
      "mirror-lost-write",
      `${name} starts at offset ${actualStart}`,
    );
    const range = { startOffset: Math.max(startOffset, actualStart), endOffset: log.endOffset };
    const read = await stage.until(`a read of ${name}`, () => readCommitted(site, at, range));
    this.polled += read.length;
    const expected = log.committed.filter(({ offset }) => offset >= startOffset);
    checkRead(name, { read, expected, isCompacted: at.topic === "compacted" });
  }

  async #groupHasAll(site: Site): Promise<void> {
    const isSkipped = (write: Write) =>
      write.topic === GROUP_TOPIC &&
      write.keeper === site.name &&
      this.#isOwed(write) &&
      !this.group.received.has(write.value);
    const first = () => this.stage.writes.find(isSkipped);
    await this.group.running();
    await this.stage.until(
      () => `${GROUP} to get ${describeWrite(first()!)}`,
      () => !first(),
      "mirror-group-skips",
    );
  }
}
