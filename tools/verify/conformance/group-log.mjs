// Checks the event logs of a group's members. Pure.
//
// A member's log: {t, e: "assigned" | "revoked" | "lost", p: [partition]}, {t, e: "record", p, o: offset, v: value}, {t, e:
// "closing"}; t is in monotonic milliseconds, with the same clock for all.

/** The periods in which a member owned a partition, with the records it read. */
export function holdings(logs) {
  const all = [];
  for (const [member, events] of logs) {
    const open = new Map();
    const latest = new Map();
    const end = (partition, t) => {
      const holding = open.get(partition);
      if (holding === undefined) return;
      holding.toMs = t;
      open.delete(partition);
    };
    let isClosing = false;
    for (const event of events) {
      // A member that is told to end while it is joining may still get partitions, and gives them up by leaving.
      if (event.e === "assigned" && isClosing) continue;
      if (event.e === "assigned") {
        for (const partition of event.p) {
          end(partition, event.t);
          const holding = { member, partition, fromMs: event.t, toMs: Infinity, records: [] };
          open.set(partition, holding);
          latest.set(partition, holding);
          all.push(holding);
        }
      } else if (event.e === "revoked" || event.e === "lost") for (const partition of event.p) end(partition, event.t);
      else if (event.e === "closing") {
        isClosing = true;
        for (const partition of [...open.keys()]) end(partition, event.t);
      }
      // Records already being delivered when the partition was revoked still count for the old period.
      else if (event.e === "record") latest.get(event.p)?.records.push(event);
    }
  }
  return all.sort((a, b) => a.fromMs - b.fromMs);
}

/** Violations: partitions with two owners at the same time. */
export function sharedHoldings(all) {
  const problems = [];
  const byPartition = new Map();
  for (const holding of all) {
    const before = byPartition.get(holding.partition) ?? [];
    for (const other of before) {
      if (other.member !== holding.member && other.toMs > holding.fromMs) {
        problems.push(
          `partition ${holding.partition} was assigned to ${holding.member} at ${ms(holding.fromMs)} while ${other.member} owned it ` +
            `from ${ms(other.fromMs)} to ${ms(other.toMs)}`,
        );
      }
    }
    byPartition.set(holding.partition, [...before, holding]);
  }
  return problems;
}

/** Violations: records read twice or out of order during one period. */
export function rereads(all) {
  const found = [];
  for (const { member, partition, records } of all) {
    let last = -1;
    for (const { o } of records) {
      if (o <= last)
        found.push(`${member} read offset ${o} of partition ${partition} after ${last} within one generation`);
      last = Math.max(last, o);
    }
  }
  return found;
}

/**
 * The effect of a membership change on partitions that did not have to move: [member, partition] pairs that are the same before
 * and after. `revoked`: those that were revoked in between; `silent`: those without any record, although their usual rate would
 * have given many; `gapMs`: the longest pause between two records of one partition.
 */
export function untouched(all, { fromMs, toMs }) {
  const holders = (t) => all.filter((holding) => holding.fromMs <= t && holding.toMs > t);
  const after = holders(toMs);
  const kept = holders(fromMs).filter((before) =>
    after.some(({ member, partition }) => member === before.member && partition === before.partition),
  );
  const revoked = kept.filter((before) => before.toMs <= toMs);
  const silent = [];
  let gapMs = 0;
  for (const holding of kept) {
    const times = holding.records.map(({ t }) => t).filter((t) => t >= fromMs && t <= toMs);
    if (times.length === 0 && perMs(all, holding.partition) * (toMs - fromMs) > 10) silent.push(holding);
    const edges = [fromMs, ...times, toMs];
    for (let i = 1; i < edges.length; i++) gapMs = Math.max(gapMs, edges[i] - edges[i - 1]);
  }
  return { kept, revoked, silent, gapMs };
}

/** Average number of records per millisecond of a partition. */
function perMs(all, partition) {
  const times = all
    .filter((holding) => holding.partition === partition)
    .flatMap(({ records }) => records.map(({ t }) => t));
  return times.length < 2 ? 0 : times.length / (Math.max(...times) - Math.min(...times));
}

const ms = (t) => (t === Infinity ? "the end" : `${Math.round(t)} ms`);
