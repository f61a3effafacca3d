// Exactly-once delivery while the worker and the database server are killed, during the snapshot and afterwards.
import assert from "node:assert/strict";
import { until } from "../../../support/cluster";
import { type MoldauWorker, startMoldauWorker } from "../../../support/connect/moldau-worker";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import type { Change } from "./local-task";
import { connectorConfig } from "./scenario";
import { readTopic, routedTo } from "./topics";
import { Replica, Workload } from "./workload";

const ROWS_PER_TABLE = 20_000;

export async function checkKills(servers: readonly MysqlServer[], bootstrap: string[]): Promise<string> {
  const lines: string[] = [];
  for (const server of servers) lines.push(`${server.flavor}: ${await killWhileReading(server, bootstrap)}`);
  return lines.join("\n        ");
}

async function killWhileReading(server: MysqlServer, bootstrap: string[]): Promise<string> {
  const name = `kills_${server.flavor}`;
  const properties = {
    "group.id": name,
    "exactly.once.source.support": "enabled",
    "task.restart.backoff.max.ms": 1000,
  };
  const workload = new Workload(server, "kills", ROWS_PER_TABLE);
  await workload.create();
  let worker: MoldauWorker = await startMoldauWorker({ bootstrap: bootstrap.join(), properties });
  const victims = {
    async worker(): Promise<void> {
      await worker.stop("SIGKILL");
      worker = await startMoldauWorker({ bootstrap: bootstrap.join(), properties, port: worker.port });
    },
    async server(): Promise<void> {
      await server.kill();
      await server.restart();
    },
  };
  const offset = async () => (await worker.api.offsets(name))[0]?.offset ?? undefined;

  try {
    workload.start(3, 100);
    await worker.api.put(name, {
      ...connectorConfig(server, name, workload.database),
      ...routedTo(name),
      "exactly.once.support": "required",
      "include.schema.changes": false,
      "key.converter": "org.apache.kafka.connect.json.JsonConverter",
      "key.converter.schemas.enable": false,
      "value.converter": "org.apache.kafka.connect.json.JsonConverter",
      "value.converter.schemas.enable": false,
    });
    const killedIn: string[] = [];
    const kill = async (
      victim: keyof typeof victims,
      holds: (stored: Record<string, unknown>) => boolean,
    ): Promise<void> => {
      const before = JSON.stringify(await offset());
      const look = async () => {
        const stored = await offset();
        return stored !== undefined && JSON.stringify(stored) !== before && holds(stored) && stored;
      };
      const stored = await until(`the ${victim} is to be killed`, look, { intervalMs: 20 });
      killedIn.push(`${victim} in ${(stored.snapshot_table as string | undefined) ?? "the binlog"}`);
      await victims[victim]();
    };
    const hasReached = (table: string) => (stored: Record<string, unknown>) =>
      !stored.snapshot || (stored.snapshot_table as string) >= table;
    await kill("worker", hasReached("by_number"));
    await kill("server", hasReached("by_text"));
    await kill("worker", (stored) => !stored.snapshot);
    await kill("server", (stored) => !stored.snapshot);
    assert.notEqual(killedIn[0], "worker in the binlog", "The snapshot ended before the first kill.");
    await workload.end();

    const replica = new Replica();
    await readTopic({ bootstrap, topic: name }, ({ value }) => {
      if (value !== null) replica.apply(JSON.parse(value) as Change);
      return replica.isComplete;
    });
    return `${await workload.check(replica)} rows equal after ${replica.events} events, none repeated; killed: ${killedIn.join(", ")}`;
  } finally {
    await worker.stop("SIGKILL");
    await workload.stop();
  }
}
