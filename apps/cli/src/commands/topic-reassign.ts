import type { Admin, Reassignment } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import type { Command } from "commander";
import {
  brokerLocations,
  CliError,
  describeError,
  examples,
  parseAssignments,
  parseBrokers,
  parsePartitions,
  plural,
  type Session,
  table,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { warnOfPlacement } from "../cluster/warn-of-placement";
import { withTopic } from "../nearest";
import { startProgress } from "../terminal/progress";
import { planReassignment, type PlanPartition } from "@moldau/balancer";
import { drainingBrokers, rejectDraining } from "../rebalance/cluster-load";

interface Options {
  brokers?: string;
  replicationFactor?: number;
  assign?: string;
  partitions?: string;
  dryRun?: boolean;
  wait?: boolean;
  status?: boolean;
  cancel?: boolean;
}

/** Polling interval of --wait. */
const POLL_MS = 250;

export function topicReassign(parent: Command, session: Session): void {
  parent
    .command("reassign")
    .description("move partitions to other brokers, or change the number of replicas")
    .argument("[topic...]", "topics; optional with --status and --cancel")
    .option("--brokers <ids>", "distribute the replicas over these brokers and their racks")
    .option("--replication-factor <n>", "new number of replicas", wholeNumber("--replication-factor", 1))
    .option("--assign <ids;ids;…>", "explicit replicas, the preferred leader first: of partition 0, of partition 1, …")
    .option("--partitions <list>", "only these partitions, such as 0,3")
    .option("--dry-run", "show the plan, change nothing")
    .option("--wait", "show progress until done; the cluster continues if interrupted")
    .option("--status", "show reassignments in progress")
    .option("--cancel", "cancel reassignments in progress")
    .addHelpText(
      "after",
      examples([
        ["moldau topic reassign orders --brokers 1,2,4 --dry-run", "show what would move"],
        ["moldau topic reassign orders --brokers 1,2,4 --wait", "move the topic to these brokers, with progress"],
        ["moldau topic reassign orders --replication-factor 3", "more replicas, on the brokers in use"],
        ["moldau topic reassign orders --assign '1,2;3,1'", "partition 0 on 1 and 2, partition 1 on 3 and 1"],
        ["moldau topic reassign --status", "reassignments in progress, for all topics"],
        ["moldau topic reassign orders --cancel", "back to the old replicas"],
      ]),
    )
    .action((topics: string[], options: Options) => reassignTopics(session, topics, options));
}

/** Moves partitions of these topics according to the options of `moldau topic reassign`. */
export async function reassignTopics(session: Session, topics: string[], options: Options): Promise<void> {
  checkOptions(topics, options);
  await session.withAdmin(async (admin) => {
    for (const name of topics) await withTopic(admin, name, () => admin.describeTopics([name]));
    if (options.status) return status(session, admin, await ongoing(admin, topics, options));
    if (options.cancel) return cancel(session, admin, await ongoing(admin, topics, options));
    return reassign(session, admin, await planOf(session, admin, topics, options), options);
  });
}

function checkOptions(topics: readonly string[], options: Options): void {
  const { brokers, replicationFactor, assign, partitions, status, cancel, dryRun, wait } = options;
  const hasTarget = brokers !== undefined || replicationFactor !== undefined || assign !== undefined;
  if (status && cancel) throw usageError("--status cannot be combined with --cancel");
  if (status || cancel) {
    if (hasTarget || dryRun || wait)
      throw usageError(`--${status ? "status" : "cancel"} can only be combined with topics and --partitions`);
    return;
  }
  if (topics.length === 0) throw usageError("name the topics to move");
  if (!hasTarget) throw usageError("name a target: --brokers, --replication-factor or --assign");
  if (assign === undefined) return;
  if (brokers !== undefined || replicationFactor !== undefined) {
    throw usageError("--assign names all replicas; omit --brokers and --replication-factor");
  }
  if (topics.length > 1) throw usageError("--assign works for one topic only");
  if (partitions !== undefined && parsePartitions([partitions]).length !== parseAssignments(assign).length) {
    throw usageError("--assign needs one list of brokers for each of --partitions");
  }
}

interface Move {
  topic: string;
  partition: number;
  from: readonly number[];
  to: readonly number[];
}

/** The changes to make, without partitions that stay as they are. */
async function planOf(session: Session, admin: Admin, topics: readonly string[], options: Options): Promise<Move[]> {
  const [described, running, all, reassignments] = await Promise.all([
    admin.describeTopics(topics),
    brokerLocations(admin),
    admin.describeTopics(),
    admin.listReassignments(),
  ]);
  const only = options.partitions === undefined ? undefined : parsePartitions([options.partitions]);
  const removing = new Map(reassignments.map((each) => [partitionName(each), each.removing]));
  const present: PlanPartition[] = described.flatMap(({ name, partitions }) => {
    const unknown = only?.find((id) => !partitions.some(({ partition }) => partition === id));
    if (unknown !== undefined) {
      throw new CliError(`topic ${name} has no partition ${unknown}; it has 0 to ${partitions.length - 1}`);
    }
    return partitions
      .filter(({ partition }) => only?.includes(partition) ?? true)
      .sort((a, b) =>
        only === undefined ? a.partition - b.partition : only.indexOf(a.partition) - only.indexOf(b.partition),
      )
      .map(({ partition, replicas }) => {
        const leaving = removing.get(partitionName({ topic: name, partition })) ?? [];
        return { topic: name, partition, replicas: replicas.filter((id) => !leaving.includes(id)) };
      });
  });
  const draining = await drainingBrokers(admin);
  const targets = options.assign === undefined ? spread() : parseAssignments(options.assign);
  if (targets.length !== present.length) {
    throw new CliError(
      `--assign names replicas of ${plural(targets.length, "partition")}, topic ${topics[0]} has ${present.length}; select some with --partitions`,
    );
  }
  const moves = present.flatMap(({ topic, partition, replicas: from }, index) => {
    const to = targets[index]!;
    return from.join() === to.join() ? [] : [{ topic, partition, from, to }];
  });
  await warnOfPlacement(session, moves, running);
  return moves;

  /** Distributes the replicas over --brokers, or else over the brokers that have replicas and are not being decommissioned. */
  function spread(): number[][] {
    // A broker without replicas may have been drained on purpose.
    const holders = new Set(all.flatMap((topic) => topic.partitions.flatMap(({ replicas }) => replicas)));
    const ids =
      options.brokers === undefined
        ? [...holders].filter((id) => !draining.includes(id))
        : parseBrokers(options.brokers);
    rejectDraining(ids, draining);
    const brokers = running.filter(({ nodeId }) => ids.includes(nodeId));
    const absent = ids.filter((id) => !brokers.some(({ nodeId }) => nodeId === id));
    if (options.brokers !== undefined && absent.length > 0) {
      throw new CliError(`broker ${absent.join(", ")} is not alive; see moldau cluster info`);
    }
    const replicasMax = options.replicationFactor ?? Math.max(0, ...present.map(({ replicas }) => replicas.length));
    if (replicasMax > brokers.length) {
      throw new CliError(
        `${plural(replicasMax, "replica")} need as many brokers; available: ${brokers.length} (name more with --brokers)`,
      );
    }
    return planReassignment(present, brokers, options.replicationFactor);
  }
}

async function reassign(session: Session, admin: Admin, moves: readonly Move[], options: Options): Promise<void> {
  const outcomes = options.dryRun ? moves.map((move) => ({ ...move, error: null })) : await begin(admin, moves);
  const rejected = outcomes.filter(({ error }) => error !== null);
  if (rejected.length > 0) session.exitCode = 1;
  const data = outcomes.map(({ topic, partition, from, to, error }) => ({
    topic,
    partition,
    from,
    to,
    error: error === null ? null : describeError(error),
  }));
  const begun = outcomes.filter(({ error }) => error === null);
  const done = options.wait && !options.dryRun ? await waitFor(session, admin, begun) : undefined;
  await session.print({
    data: { planned: options.dryRun ?? false, done: done ?? null, partitions: data },
    text: async () => {
      if (data.length === 0) return "nothing to move: every partition is in place";
      const rows = data.map((each) => [
        partitionName(each),
        each.from.join(","),
        each.to.join(","),
        ...(rejected.length > 0 ? [each.error ?? ""] : []),
      ]);
      const head = ["PARTITION", "FROM", "TO", ...(rejected.length > 0 ? ["REFUSED"] : [])];
      const count = plural(begun.length, "partition");
      let summary: string;
      if (options.dryRun) summary = `${count} would move; nothing was changed`;
      else if (done === undefined) summary = `${count} moving; see moldau topic reassign --status`;
      else if (done) summary = `${count} moved`;
      else summary = "interrupted; the reassignment continues, see moldau topic reassign --status";
      return [await table(head, rows), "", summary].join("\n");
    },
  });
}

async function begin(admin: Admin, moves: readonly Move[]) {
  if (moves.length === 0) return [];
  const results = await admin.reassignPartitions(
    moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to })),
  );
  return moves.map((move, index) => ({ ...move, error: results[index]?.error ?? null }));
}

/** Waits for the moves. Returns true when all have finished, and false if the user interrupted the wait. */
async function waitFor(session: Session, admin: Admin, moves: readonly Move[]): Promise<boolean> {
  if (moves.length === 0) return true;
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const names = new Set(moves.map(partitionName));
  const progress = await startProgress(terminal.notes, { what: "reassign", total: names.size, unit: "partitions" });
  try {
    for (;;) {
      const left = (await admin.listReassignments()).filter((each) => names.has(partitionName(each))).length;
      progress.update(names.size - left);
      if (left === 0) return true;
      if (interrupted.aborted) return false;
      await terminal.sleep(POLL_MS, interrupted);
    }
  } finally {
    progress.stop();
  }
}

async function ongoing(admin: Admin, topics: readonly string[], options: Options): Promise<Reassignment[]> {
  const only = options.partitions === undefined ? undefined : parsePartitions([options.partitions]);
  const isChosenTopic = (topic: string) => topics.length === 0 || topics.includes(topic);
  const isChosenPartition = (partition: number) => only === undefined || only.includes(partition);
  return (await admin.listReassignments()).filter(
    ({ topic, partition }) => isChosenTopic(topic) && isChosenPartition(partition),
  );
}

async function status(session: Session, admin: Admin, moves: readonly Reassignment[]): Promise<void> {
  const topics = moves.length === 0 ? [] : await admin.describeTopics([...new Set(moves.map(({ topic }) => topic))]);
  const data = moves.map((move) => {
    const partitions = topics.find(({ name }) => name === move.topic)?.partitions;
    const inSync = partitions?.find(({ partition }) => partition === move.partition)?.isr ?? [];
    return { ...move, missing: move.adding.filter((id) => !inSync.includes(id) && !move.removing.includes(id)) };
  });
  await session.print({
    data,
    text: () =>
      data.length === 0
        ? "no partition is being moved"
        : table(
            ["PARTITION", "REPLICAS", "ADDING", "REMOVING", "NOT IN SYNC YET"],
            data.map((each) => [
              partitionName(each),
              each.replicas.join(","),
              each.adding.join(",") || undefined,
              each.removing.join(",") || undefined,
              each.missing.join(",") || undefined,
            ]),
          ),
  });
}

async function cancel(session: Session, admin: Admin, moves: readonly Reassignment[]): Promise<void> {
  const results =
    moves.length === 0
      ? []
      : await admin.reassignPartitions(moves.map(({ topic, partition }) => ({ topic, partition, replicas: null })));
  const data = results.map(({ topic, partition, error }) => ({
    topic,
    partition,
    cancelled: error === null,
    error: error === null ? null : describeError(error),
  }));
  if (data.some(({ cancelled }) => !cancelled)) session.exitCode = 1;
  await session.print({
    data,
    text: () =>
      data.length === 0
        ? "no partition is being moved"
        : data.map((each) => `${partitionName(each)}: ${each.error ?? "cancelled"}`).join("\n"),
  });
}
