// Restarts the six members of a group in turn while records are written.
import { existsSync } from "node:fs";
import { until } from "@moldau/e2e-support";
import { holdings, rereads, sharedHoldings, untouched } from "../group-log.mjs";
import { assert, readLines, readRecords, Skip } from "../harness.mjs";

const memberCount = 6;
const partitionCount = 12;
export const titles = {
  range: "eager (range)",
  roundrobin: "eager (round robin)",
  "cooperative-sticky": "cooperative",
  consumer: "KIP-848",
};
/** Protocols with which members keep partitions that need not move. */
export const isIncremental = (protocol) => protocol !== "range" && protocol !== "roundrobin";
/** Six JVMs take more than a minute to start on a busy machine. */
const changeTimeoutMs = 240_000;
export const now = () => Number(process.hrtime.bigint() / 1000n) / 1000;

export function rollingGroupCases(context) {
  const { client } = context;
  const protocols = client.protocols ?? [];
  return [
    ...protocols.map((protocol) => [`rolling restart of 6: ${titles[protocol]}`, () => roll(context, protocol)]),
    ...(client.staticMembers ?? []).map((protocol) => [
      `static members: ${protocol === "consumer" ? "KIP-848" : "classic"}`,
      () => restartStatic(context, protocol),
    ]),
  ];
}

/** The members of one group, with their assignments according to their own logs. `runOf` gives the client of a member by its name. */
export class Members {
  files = [];

  constructor({ run, out }, { topic, group, protocol, runOf = () => run }) {
    Object.assign(this, { runOf, out, topic, group, protocol, running: new Map() });
  }

  start(name, life, instanceId) {
    const file = this.out(`${this.group}-${name}-${life}`);
    const member = { file, partitions: [], errors: [] };
    const task = { op: "member", topic: this.topic, group: this.group, protocol: this.protocol, out: file, instanceId };
    member.task = this.runOf(name)({ ...task, timeoutMs: 900_000 }, (event) => {
      if (event.event === "assigned") member.partitions = event.partitions;
      if (event.event === "retry") member.errors.push(event.error);
    });
    member.ended = member.task.finished.then(
      (done) => (member.skipped = done.skipped),
      (error) => (member.failed = error),
    );
    this.running.set(name, member);
    this.files.push([`${name}.${life}`, file]);
  }

  async stop(name) {
    const member = this.running.get(name);
    member.task.stop();
    let isOver = false;
    void member.ended.then(() => (isOver = true));
    await until(
      () => `${name} ends after SIGTERM`,
      () => isOver,
      { timeoutMs: 60_000 },
    );
    this.running.delete(name);
    if (member.failed) throw member.failed;
  }

  /** Waits until every partition has exactly one owner, and members have equal numbers of partitions, plus or minus one. */
  async untilShared() {
    const held = () => [...this.running.values()].map(({ partitions }) => partitions);
    const isShared = () => {
      for (const { failed, skipped } of this.running.values()) {
        if (failed) throw failed;
        if (skipped) throw new Skip(skipped);
      }
      const counts = held().map(({ length }) => length);
      const all = held().flat();
      return (
        all.length === partitionCount &&
        new Set(all).size === partitionCount &&
        Math.max(...counts) - Math.min(...counts) <= 1
      );
    };
    const errors = () => [...this.running.values()].flatMap(({ errors }) => errors.slice(-1));
    await until(
      () =>
        `${this.running.size} members share ${partitionCount} partitions; they own ${JSON.stringify(held())} ${errors().join("; ")}`,
      isShared,
      { timeoutMs: changeTimeoutMs },
    );
  }

  logs() {
    return new Map(this.files.filter(([, file]) => existsSync(file)).map(([name, file]) => [name, readRecords(file)]));
  }

  crashAll() {
    for (const { task } of this.running.values()) task.crash();
  }
}

/** Starts a producer; `finish` stops it and waits until the members have read all acknowledged records. */
export function startWriter({ run, out }, topic, members) {
  const acked = out(`${topic}-acked`);
  const task = run({ op: "produceStream", topic, out: acked, prefix: "w", pauseMs: 30, timeoutMs: 900_000 });
  task.finished.catch(() => undefined);
  const finish = async () => {
    task.stop();
    await task.finished;
    const wanted = new Set(readLines(acked));
    assert(wanted.size > 0, "no record was acknowledged");
    let missing = [];
    const seenAll = () => {
      const seen = new Set([...members.logs().values()].flatMap((events) => events.map(({ v }) => v)));
      missing = [...wanted].filter((value) => !seen.has(value));
      return missing.length === 0;
    };
    await until(
      () => `${missing.length} of ${wanted.size} acknowledged records are read, e.g. ${missing.slice(0, 3).join(", ")}`,
      seenAll,
      { timeoutMs: 60_000 },
    );
    return wanted.size;
  };
  return { finish, crash: () => task.crash() };
}

async function roll(context, protocol) {
  const topic = await context.create(`${context.prefix}-rolling-${protocol}`, partitionCount);
  const members = new Members(context, { topic, group: `${context.prefix}-rolling-${protocol}`, protocol });
  const writer = startWriter(context, topic, members);
  try {
    const names = Array.from({ length: memberCount }, (_, i) => `m${i}`);
    for (const name of names) members.start(name, 0);
    await members.untilShared();
    const steps = [];
    const change = async (what, act) => {
      const fromMs = now();
      await act();
      await members.untilShared();
      // Leaves time to see that the other partitions are still being read.
      await new Promise((resolve) => setTimeout(resolve, 1500));
      steps.push({ what, fromMs, toMs: now() });
    };
    for (const name of context.options.quick || context.options.brief ? names.slice(0, 2) : names) {
      await change(`${name} stops`, () => members.stop(name));
      await change(`${name} starts`, async () => members.start(name, 1));
    }
    const acked = await writer.finish();
    for (const name of names) await members.stop(name);
    return checkMembers(members.logs(), { protocol, steps, acked, mayReread: context.client.rereads === true });
  } finally {
    writer.crash();
    members.crashAll();
  }
}

export function checkMembers(logs, { protocol, steps, acked, mayReread }) {
  const all = holdings(logs);
  const again = rereads(all);
  const problems = [...sharedHoldings(all), ...(mayReread ? [] : again)];
  let kept = 0;
  let gapMs = 0;
  for (const { what, ...step } of steps) {
    const found = untouched(all, step);
    kept += found.kept.length;
    if (!isIncremental(protocol)) continue;
    gapMs = Math.max(gapMs, found.gapMs);
    for (const { member, partition } of found.revoked) {
      problems.push(`when ${what}, partition ${partition} was revoked from ${member} and assigned again`);
    }
    for (const { member, partition } of found.silent) {
      problems.push(`when ${what}, ${member} read nothing from partition ${partition}, which it kept`);
    }
  }
  assert(problems.length === 0, `${problems.length} problems: ${problems.slice(0, 3).join("; ")}`);
  if (isIncremental(protocol)) assert(kept > 0, "no partition kept its owner in any step");
  const records = all.flatMap((holding) => holding.records);
  const twice = records.length - new Set(records.map(({ p, o }) => `${p}-${o}`)).size;
  const keptText = isIncremental(protocol)
    ? `; ${kept} times a partition kept its owner, longest pause ${Math.round(gapMs)} ms`
    : "";
  const rereadText = mayReread ? `, ${again.length} of them by the same owner (known for this client)` : "";
  return `${acked} acknowledged, all read, ${twice} again by the next owner${rereadText}; ${steps.length} rebalances${keptText}`;
}

/** A static member that returns within its session must not cause a rebalance. */
async function restartStatic(context, protocol) {
  const topic = await context.create(`${context.prefix}-static-${protocol}`, partitionCount);
  const members = new Members(context, { topic, group: `${context.prefix}-static-${protocol}`, protocol });
  const writer = startWriter(context, topic, members);
  try {
    const names = ["s0", "s1", "s2"];
    for (const name of names) members.start(name, 0, name);
    await members.untilShared();
    const before = new Map([...members.running].map(([name, { partitions }]) => [name, [...partitions].sort()]));
    const steps = [];
    for (const name of names) {
      const fromMs = now();
      await members.stop(name);
      members.start(name, 1, name);
      await members.untilShared();
      const has = [...members.running.get(name).partitions].sort();
      assert(
        String(has) === String(before.get(name)),
        `${name} had partitions ${before.get(name)} and has ${has} after the restart`,
      );
      await new Promise((resolve) => setTimeout(resolve, 1500));
      steps.push({ what: `${name} is restarted`, fromMs, toMs: now() });
    }
    const acked = await writer.finish();
    for (const name of names) await members.stop(name);
    const all = holdings(members.logs());
    const problems = [...sharedHoldings(all), ...rereads(all)];
    for (const { what, ...step } of steps) {
      for (const { member, partition } of untouched(all, step).revoked)
        problems.push(`when ${what}, partition ${partition} was revoked from ${member} and assigned again`);
      const moved = all.filter(
        ({ fromMs, member }) => fromMs > step.fromMs && fromMs < step.toMs && !what.startsWith(member.split(".")[0]),
      );
      if (moved.length > 0) problems.push(`when ${what}, ${moved[0].member} got partition ${moved[0].partition}`);
    }
    assert(problems.length === 0, `${problems.length} problems: ${problems.slice(0, 3).join("; ")}`);
    return `${acked} acknowledged, all read; 3 restarts without a rebalance`;
  } finally {
    writer.crash();
    members.crashAll();
  }
}
