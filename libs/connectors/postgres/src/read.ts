/**
 * Runs the task of the PostgreSQL connector: it aligns the publication, creates or checks the replication slot, takes the
 * snapshot, and then streams the changes. An interrupted snapshot continues in a new transaction at a later position, for
 * which a temporary slot exports a snapshot. A *catch-up* first streams the changes up to that position. A *capture* is a
 * connector that keeps its topics equal to its tables, so it can replace a lost slot and repair the gap.
 */
import { ConfigError, type SourceContext, type SourceItem } from "@moldau/connect";
import { IncrementalSnapshots, reportMissedChanges } from "@moldau/connectors-change-capture";
import { untilRestored } from "./catalog/activity";
import { hasOtherCommits, readHistory, type ServerHistory } from "./catalog/history";
import { findPublication } from "./catalog/publication";
import { readAddedTables, reviewPublication } from "./catalog/publication-review";
import { checkServer } from "./catalog/server";
import { createSlot, createTemporarySlot, dropSlot, dropUnusedSlot, findSlot, slotConflict } from "./catalog/slot";
import type { PostgresConfig } from "./config";
import { Connection } from "./connection/connection";
import { isPublicationLost, taskError } from "./connection/remedies";
import { yieldingToShutdown } from "./connection/shutdown-watch";
import { createScope } from "./events/capture";
import type { TaskScope } from "./events/task-scope";
import { formatLsn, type Lsn } from "./lsn";
import { commitOffset, type Offset, parseOffset } from "./offsets";
import { catchUpFilter } from "./snapshot/catch-up";
import { Snapshot } from "./snapshot/snapshot";
import { TableChunks } from "./snapshot/table-chunks";
import { mayHaveLostCommits, planStart } from "./start-plan";
import { SideConnection } from "./stream/side-connection";
import { streamChanges, type StreamScope } from "./stream/stream-changes";

type Batches<Result = void> = AsyncGenerator<SourceItem[], Result>;

const DROP_TIMEOUT_MS = 4000;

export async function* read(context: SourceContext<PostgresConfig>): Batches {
  const { config, signal, isDryRun } = context;
  const usesSlot = !isDryRun && config["snapshot.mode"] !== "initial_only";
  try {
    yield* yieldingToShutdown(context, async function* (context) {
      const server = await Connection.use(context, "sql", (connection) => checkServer(connection, config));
      const scope: TaskScope = createScope(context, server);
      const position = isDryRun ? undefined : context.offset(scope.capture.sourcePartition);
      const stored = position && parseOffset(position);
      if (stored === undefined) scope.capture.states.noteFirstStart();
      yield* usesSlot ? readWithSlot(scope, stored, server.lsn) : readSnapshotOnly(scope, stored, server.lsn);
    });
  } catch (error) {
    // Stopping the task closes its connections, which rejects the running statements.
    if (!signal.aborted) throw taskError(error, config);
  } finally {
    if (signal.aborted && usesSlot && config["slot.drop.on.stop"]) {
      const cleanup = { ...context, signal: AbortSignal.timeout(DROP_TIMEOUT_MS) };
      await Connection.use(cleanup, "replication", (replication) => dropSlot(replication, config, { waits: true }));
    }
  }
}

async function* readWithSlot(task: TaskScope, stored: Offset | undefined, serverLsn: Lsn): Batches {
  const { context, config, capture } = task;
  const side = new SideConnection(context);
  const snapshots = new IncrementalSnapshots(context, capture, new TableChunks(task, side, { isInStream: true }));
  const scope = { ...task, side, snapshots };
  const history = await readHistory(context);
  await snapshots.listen();
  for (let offset = stored; ; offset ??= { lsn: serverLsn }) {
    try {
      return yield* readFrom(scope, offset, { serverLsn, history });
    } catch (error) {
      if (!config.capture || !isPublicationLost(error, config)) throw error;
    }
    // Restoring a dump leaves the slot unusable in this way, even though it creates the publication again.
    context.log.warn(`The publication ${config["publication.name"]} was dropped, so the capture replaces its slot.`);
    await Connection.use(context, "replication", (replication) => dropSlot(replication, config, { waits: true }));
    await Connection.use(context, "sql", (connection) => untilRestored(scope, connection));
  }
}

async function* readFrom(
  scope: StreamScope,
  stored: Offset | undefined,
  server: { serverLsn: Lsn; history: ServerHistory },
): Batches {
  const { context, config, capture, side, snapshots } = scope;
  const { timeline } = server.history;
  const { slot, plan, isInDoubt } = await Connection.use(context, "sql", async (connection) => {
    // The server decodes with the catalog of each change's time, so a new publication would not make the slot usable again.
    if (config.capture && stored && !(await findPublication(connection, config))) {
      await dropUnusedSlot(connection, config);
      await untilRestored(scope, connection);
    }
    const slot = await findSlot(connection, config);
    // A new connector must not change the publication of the connector that owns the slot.
    const conflict = stored === undefined ? await slotConflict(connection, config) : undefined;
    if (conflict) throw new ConfigError(conflict, { key: "slot.name" });
    const isRestored = stored && slot && (await hasOtherCommits(connection, config, { stored, slot }));
    const state = { config, stored, slot, ...server, hasOtherCommits: isRestored ?? false };
    const plan = planStart(state);
    const isNew = stored === undefined || (plan.takesSnapshot && !stored.snapshot);
    const added = await reviewPublication(scope, connection, isNew ? "first-start" : "restart");
    if (!isNew) readAddedTables(scope, added, snapshots);
    return { slot, plan, isInDoubt: mayHaveLostCommits(state, context) };
  });
  const { repairs } = capture.states;
  // A new snapshot has no events for the rows that were deleted meanwhile, so it needs the comparison too.
  if (plan.warning && plan.kind !== "continue") {
    context.log.warn(`${plan.warning} The tables are compared with their topics, and repaired.`);
    repairs.suspectAll("The capture has missed a part of the database's log", { isGap: true });
  } else {
    if (plan.warning) reportMissedChanges(context.log, plan.warning, { ifChanged: true });
    if (isInDoubt) repairs.suspectAll("The database may have lost its last commits");
  }

  const resumed = plan.kind === "continue" ? { ...plan.from, timeline } : undefined;
  if (resumed && !plan.takesSnapshot) {
    context.log.info(`Streaming continues at ${formatLsn(resumed.lsn)}.`);
    return yield* streamChanges(scope, { from: { ...resumed, previousCommitLsn: stored?.lsn } });
  }

  context.log.info("Creating a replication slot. The server first waits for the transactions that are writing.");
  const { lsn, snapshot } = await Connection.use(context, "replication", async (replication) => {
    if (slot && !resumed) await dropSlot(replication, config);
    const exported = await (resumed ? createTemporarySlot(replication) : createSlot(replication, config));
    return {
      lsn: exported.lsn,
      snapshot: plan.takesSnapshot
        ? await Snapshot.open(scope, { ...exported, timeline }, resumed?.snapshot)
        : undefined,
    };
  });
  try {
    if (snapshot && resumed) {
      const { scans } = snapshot;
      // The snapshot's own connection may end meanwhile.
      const connection: Pick<Connection, "query"> = { query: async (...words) => (await side.open()).query(...words) };
      // With `always`, the topics have the rows of an earlier snapshot.
      const keepsDeletions = !context.isExactlyOnce || config["snapshot.mode"] === "always";
      const filter = resumed.snapshot && catchUpFilter({ scans, connection, keepsDeletions });
      yield* streamChanges(scope, { from: resumed, untilLsn: lsn, filter });
    }
    if (snapshot) yield* snapshot.read();
  } finally {
    await snapshot?.close();
  }
  context.log.info(`Streaming starts at ${formatLsn(lsn)}.`);
  // The old offset must not be taken for a position in the new slot.
  if (plan.kind === "repair")
    yield [
      { sourcePartition: capture.sourcePartition, sourceOffset: commitOffset(lsn, { timeline }), isBarrier: true },
    ];
  yield* streamChanges(scope, { from: { lsn, timeline } });
}

/** Reads only a snapshot, for `snapshot.mode=initial_only` and for dry runs. It creates nothing on the server. */
async function* readSnapshotOnly(scope: TaskScope, stored: Offset | undefined, lsn: Lsn): Batches {
  if (stored === undefined || stored.snapshot) {
    const snapshot = await Snapshot.open(scope, { lsn }, stored?.snapshot);
    try {
      yield* snapshot.read();
    } finally {
      await snapshot.close();
    }
  }
  scope.context.reportLag(0);
}
