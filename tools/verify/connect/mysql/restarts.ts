// Stops the task at random records while the tables change, and continues from its last checkpoint.
import assert from "node:assert/strict";
import type { StoredOffset } from "@moldau/connect";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import { type Change, changeOf, CHECKPOINT, withLocal } from "./local-task";
import { Replica, seededRandom, Workload } from "./workload";

export async function checkRestarts(
  server: MysqlServer,
  { isExactlyOnce = true, rows = 2500, seed = 7 },
): Promise<string> {
  const workload = new Workload(server, "restarts", rows);
  const replica = new Replica(isExactlyOnce);
  const random = seededRandom(seed);
  const stops = { "in the snapshot": 0, "in a transaction": 0, "between transactions": 0 };
  let offsets: StoredOffset[] = [];
  // Without the lock, a change at the start of the snapshot can appear twice.
  const config = { "snapshot.locking.mode": isExactlyOnce ? "minimal" : "none" };
  let hasEnded = false;
  await workload.create();
  // These changes meet the moment at which a snapshot starts.
  workload.start(seed + 1, 150);
  try {
    while (!replica.isComplete) {
      await withLocal(server, workload.database, { config, offsets, isExactlyOnce }, async (task) => {
        let uncommitted: Change[] = [];
        // The task ends a few records after a checkpoint. An aborted transaction discards them, and otherwise they stay.
        let [checkpoints, records] = [hasEnded ? 2 + random(2) : 4 + random(5), random(300)];
        while (!replica.isComplete && (checkpoints > 0 || records-- > 0)) {
          const [record] = await task.take(1);
          if (record!.topic !== CHECKPOINT) uncommitted.push(changeOf(record!));
          else if (checkpoints-- === 0) break;
          else {
            for (const change of uncommitted) replica.apply(change);
            [uncommitted, offsets] = [[], task.commit()];
          }
        }
        if (!isExactlyOnce) for (const change of uncommitted) replica.apply(change);
      });
      const { snapshot, in_transaction } = offsets[0]!.offset;
      stops[snapshot ? "in the snapshot" : in_transaction ? "in a transaction" : "between transactions"]++;
      if (hasEnded) continue;
      if (random(3) === 0) await server.query("FLUSH BINARY LOGS");
      if (snapshot) continue;
      await workload.stop();
      await server.query("UPDATE restarts.by_number SET version = version + 1");
      await workload.end();
      hasEnded = true;
    }
  } finally {
    await workload.stop();
  }
  assert.ok(stops["in the snapshot"] > 0 && stops["in a transaction"] > 0, JSON.stringify(stops));
  const places = Object.entries(stops).map(([place, count]) => `${count} ${place}`);
  return `${await workload.check(replica)} rows equal after ${replica.events} events; stops: ${places.join(", ")}`;
}
