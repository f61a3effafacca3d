// `moldau rebalance` plans an even distribution of replicas, leaders and bytes in the client, and executes it as ordinary
// reassignments. Unlike the controller's balancer, it also works with Apache Kafka. Brokers that are being decommissioned
// (draining) get no replicas.
import { planRebalance, type PlannedMove, type RebalancePlan } from "@moldau/balancer";
import type { Admin } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import type { Command } from "commander";
import {
  brokerLocations,
  CliError,
  describeError,
  examples,
  parseBrokers,
  plural,
  saveThrottles,
  type Session,
  table,
  throttleCopies,
  type ThrottledCopy,
  unthrottleBrokers,
  unthrottleTopics,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { warnOfPlacement } from "../cluster/warn-of-placement";
import { bytes, startProgress } from "../terminal/progress";
import { drainingBrokers, readClusterLoad, rejectDraining } from "../rebalance/cluster-load";

interface PlanOptions {
  brokers?: string;
  remove?: string;
}

interface ApplyOptions extends PlanOptions {
  throttle?: number;
  batch: number;
  dryRun?: boolean;
}

const POLL_MS = 250;

export function rebalanceCommands(parent: Command, session: Session): void {
  planCommand(parent, session);
  applyCommand(parent, session);
  parent
    .command("unthrottle")
    .description("remove the replication throttle left by an interrupted apply")
    .addHelpText("after", examples([["moldau rebalance unthrottle", "replication at full speed again"]]))
    .action(() => removeThrottle(session));
}

const withBrokerOptions = (command: Command): Command =>
  command
    .option("--brokers <ids>", "brokers that should hold replicas (default: all)")
    .option("--remove <ids>", "brokers to drain, e.g. before shutting them down");

function planCommand(parent: Command, session: Session): void {
  withBrokerOptions(parent.command("plan"))
    .description("show the moves that would balance replicas, leaders and bytes; changes nothing")
    .addHelpText(
      "after",
      examples([
        ["moldau rebalance plan", "after adding brokers"],
        ["moldau rebalance plan --remove 3", "before shutting down broker 3"],
      ]),
    )
    .action(async (options: PlanOptions) =>
      show(session, await session.withAdmin((admin) => planOf(session, admin, options))),
    );
}

function applyCommand(parent: Command, session: Session): void {
  withBrokerOptions(parent.command("apply"))
    .description("compute the plan and execute it in batches")
    .option("--throttle <bytes/s>", "replication rate limit, into and out of each broker", wholeNumber("--throttle", 1))
    .option("--batch <n>", "partitions to move at a time", wholeNumber("--batch", 1), 20)
    .option("--dry-run", "show the plan, change nothing")
    .addHelpText(
      "after",
      examples([
        ["moldau rebalance apply --throttle 50000000", "at 50 MB/s, with progress"],
        ["moldau rebalance apply --remove 3", "empty broker 3"],
      ]),
    )
    .action((options: ApplyOptions) => apply(session, options));
}

async function planOf(session: Session, admin: Admin, options: PlanOptions): Promise<RebalancePlan> {
  const { partitions, brokers } = await readClusterLoad(admin);
  const live = brokers.map(({ nodeId }) => nodeId);
  const removed = options.remove === undefined ? [] : parseBrokers(options.remove);
  const known = new Set([...live, ...partitions.flatMap(({ replicas }) => replicas)]);
  for (const id of removed.filter((each) => !known.has(each))) {
    await session.terminal.notes.write(
      `warning: broker ${id} of --remove is not alive and has no replicas; live brokers are ${live.join(", ")}\n`,
    );
  }
  const draining = await drainingBrokers(admin);
  if (options.brokers === undefined) removed.push(...draining);
  const wanted = (options.brokers === undefined ? live : parseBrokers(options.brokers)).filter(
    (id) => !removed.includes(id),
  );
  rejectDraining(wanted, draining);
  const absent = wanted.filter((id) => !live.includes(id));
  if (absent.length > 0)
    throw new CliError(`broker ${absent.join(", ")} is not alive; live brokers are ${live.join(", ")}`);
  const replicasMax = Math.max(0, ...partitions.map(({ replicas }) => replicas.length));
  if (wanted.length < replicasMax) {
    const name = partitionName(partitions.find(({ replicas }) => replicas.length === replicasMax)!);
    throw new CliError(
      `${name} has ${plural(replicasMax, "replica")}, and ${plural(wanted.length, "broker")} would be left; ` +
        "add brokers, or reduce the replicas with moldau partition set-replication",
    );
  }
  const plan = planRebalance(
    partitions,
    brokers.filter(({ nodeId }) => wanted.includes(nodeId)),
  );
  await warnOfPlacement(session, plan.moves, brokers);
  return plan;
}

async function show(session: Session, plan: RebalancePlan, summary = plannedText(plan)): Promise<void> {
  await session.print({
    data: plan,
    text: async () => {
      if (plan.moves.length === 0) return "nothing to move: replicas, leaders and bytes are balanced";
      const change = (from: number, to: number, text: (count: number) => string = String) =>
        from === to ? text(from) : `${text(from)} -> ${text(to)}`;
      return [
        await table(
          ["BROKER", "RACK", "REPLICAS", "LEADERS", "BYTES"],
          plan.brokers.map(({ nodeId, rack, before, after }) => [
            nodeId,
            rack ?? undefined,
            change(before.replicas, after.replicas),
            change(before.leaders, after.leaders),
            change(before.bytes, after.bytes, bytes),
          ]),
        ),
        "",
        summary,
      ].join("\n");
    },
  });
}

const plannedText = ({ moves, bytesToMove }: RebalancePlan): string =>
  `${plural(moves.length, "partition")} would move, copying ${bytes(bytesToMove)}; nothing was changed`;

async function apply(session: Session, options: ApplyOptions): Promise<void> {
  await session.withAdmin(async (admin) => {
    const plan = await planOf(session, admin, options);
    if (options.dryRun || plan.moves.length === 0) return show(session, plan);
    const { terminal } = session;
    const running = (await brokerLocations(admin)).map(({ nodeId }) => nodeId);
    const interrupted = terminal.interrupted();
    const progress = await startProgress(terminal.notes, {
      what: "rebalance",
      total: Math.max(1, plan.bytesToMove),
      unit: "bytes",
    });
    let moved: readonly PlannedMove[] = [];
    try {
      while (moved.length < plan.moves.length && !interrupted.aborted) {
        const batch = plan.moves.slice(moved.length, moved.length + options.batch);
        const copies = copiesOf(batch, running);
        const restore = options.throttle === undefined ? undefined : await saveThrottles(admin, copies);
        if (options.throttle !== undefined) await throttleCopies(admin, copies, options.throttle);
        await begin(admin, batch);
        const done = sizeOf(moved);
        if (!(await awaitMoves(session, admin, batch, interrupted, (size) => progress.update(done + size)))) break;
        await restore?.();
        moved = plan.moves.slice(0, moved.length + batch.length);
      }
    } finally {
      progress.stop();
    }
    const isDone = moved.length === plan.moves.length;
    // The controller would move leadership to the preferred replicas later; do it now.
    if (isDone) await admin.electLeaders("preferred", null);
    else session.exitCode = 130;
    const rest =
      options.throttle === undefined ? "" : ", still throttled (moldau rebalance unthrottle removes the throttle)";
    await show(
      session,
      plan,
      isDone
        ? `${plural(moved.length, "partition")} moved, ${bytes(plan.bytesToMove)} copied`
        : `interrupted after ${moved.length} of ${plural(plan.moves.length, "partition")}; running moves continue${rest}. ` +
            "Run the command again to finish.",
    );
  });
}

/** The moves that copy data; a mere change of the preferred leader does not. */
function copiesOf(moves: readonly PlannedMove[], running: readonly number[]): ThrottledCopy[] {
  return moves.flatMap(({ topic, partition, from, to }) => {
    const destinations = to.filter((id) => !from.includes(id));
    return destinations.length === 0
      ? []
      : [{ topic, partition, sources: from.filter((id) => running.includes(id)), destinations }];
  });
}

const sizeOf = (moves: readonly PlannedMove[]): number => moves.reduce((sum, { bytes: size }) => sum + size, 0);

async function begin(admin: Admin, moves: readonly PlannedMove[]): Promise<void> {
  const results = await admin.reassignPartitions(
    moves.map(({ topic, partition, to }) => ({ topic, partition, replicas: to })),
  );
  const rejected = results.find(({ error }) => error !== null);
  if (rejected?.error) throw new CliError(`${partitionName(rejected)} cannot move: ${describeError(rejected.error)}`);
}

/** Waits for the moves. Returns true when all have finished, and false if the user interrupted the wait. */
async function awaitMoves(
  session: Session,
  admin: Admin,
  moves: readonly PlannedMove[],
  interrupted: AbortSignal,
  progress: (size: number) => void,
): Promise<boolean> {
  for (;;) {
    const ongoing = new Set((await admin.listReassignments()).map(partitionName));
    const left = moves.filter((move) => ongoing.has(partitionName(move)));
    progress(sizeOf(moves) - sizeOf(left));
    if (left.length === 0) return true;
    if (interrupted.aborted) return false;
    await session.terminal.sleep(POLL_MS, interrupted);
  }
}

async function removeThrottle(session: Session): Promise<void> {
  await session.withAdmin(async (admin) => {
    const { partitions, brokers } = await readClusterLoad(admin);
    if (brokers.length === 0) throw usageError("there are no brokers");
    const ids = brokers.map(({ nodeId }) => nodeId);
    const topics = [...new Set(partitions.map(({ topic }) => topic))].sort();
    await unthrottleBrokers(admin, ids);
    await unthrottleTopics(admin, topics);
    await session.print({
      data: { brokers: ids, topics },
      text: () =>
        `${plural(ids.length, "broker")} and ${plural(topics.length, "topic")} now replicate without a throttle`,
    });
  });
}
