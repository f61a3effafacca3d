import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { startLocalCluster, until } from "../../../support/cluster";
import { startMoldauWorker } from "../../../support/connect/moldau-worker";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { accountChanges, accountTables, type Envelope, Replica } from "./replica";
import { type Check, followTopic, prepare, routeTo } from "./setup";

const ROWS_PER_TABLE = 40_000;

/** Kills the worker and the database during the snapshot, and the worker again within a large transaction. */
async function survive(server: PostgresServer): Promise<string> {
  const { config, database, sql } = await prepare(server, accountTables(ROWS_PER_TABLE));
  const cluster = await startLocalCluster();
  const properties = {
    "exactly.once.source.support": "enabled",
    "key.converter.schemas.enable": false,
    "value.converter.schemas.enable": false,
    "session.timeout.ms": 6000,
    "heartbeat.interval.ms": 1000,
    "scheduled.rebalance.max.delay.ms": 0,
  };
  const startWorker = (port?: number) => startMoldauWorker({ bootstrap: cluster.bootstrap.join(), properties, port });
  let worker = await startWorker();
  const topic = await followTopic(cluster.bootstrap, "accounts");
  const replica = new Replica(true);
  let last: Envelope | undefined;
  let isStreaming = false;
  const follow = (what: string, holds: () => boolean) =>
    until(
      what,
      async () => {
        for (const { value } of (await topic.poll()).splice(0)) {
          if (value) replica.apply((last = value as Envelope));
          isStreaming ||= last?.source.snapshot === "last";
        }
        return holds();
      },
      { intervalMs: 0, timeoutMs: 120_000 },
    );
  const killWorker = async (): Promise<void> => {
    await worker.stop("SIGKILL");
    worker = await startWorker(worker.port);
  };
  const killDatabase = async (): Promise<void> => {
    await server.kill();
    await server.restart();
  };

  let isWriting = true;
  const writer = (async () => {
    // A transaction fails while the database is down.
    for (let round = 1; isWriting; round++)
      await sql(accountChanges(round, 2000))
        .catch(() => undefined)
        .then(() => delay(1000));
  })();
  try {
    await worker.api.put("accounts", { ...config, ...routeTo("accounts"), "exactly.once.support": "required" });
    const killedAt: number[] = [];
    for (const kill of [killWorker, killDatabase, killWorker]) {
      const before = replica.counts.r!;
      await follow("the snapshot advances", () => replica.counts.r! > before + 5000 || isStreaming);
      killedAt.push(replica.counts.r!);
      await kill();
    }
    assert.ok(killedAt[0]! < 2 * ROWS_PER_TABLE, "the first kill interrupts the snapshot");
    await follow("the snapshot ends", () => isStreaming);
    isWriting = false;
    await writer;

    const updates = replica.counts.u!;
    await sql(
      "UPDATE numbers SET version = version + 1; UPDATE uuids SET version = version + 1; INSERT INTO numbers (id) VALUES (0)",
    );
    await follow("the large transaction arrives", () => replica.counts.u! > updates + ROWS_PER_TABLE / 8);
    await killWorker();
    await follow("the last row arrives", () => last?.after?.id === 0);
    await replica.assertEquals(server, database);
    return `killed after ${killedAt.join(", ")} rows, events ${JSON.stringify(replica.counts)}`;
  } finally {
    isWriting = false;
    await writer;
    await topic.close();
    await worker.stop("SIGKILL");
    await cluster.stop();
  }
}

export const killChecks: Record<string, Check> = {
  "with exactly-once delivery, kill -9 of worker and database repeats and loses no event": survive,
};
