// One service under load, whose servers are killed one after the other.
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createProducer } from "@moldau/client";
import { eventually, until } from "../../../support/cluster";
import { readCommitted } from "../deployment/read-committed";
import { ServerProcess } from "../deployment/server-process";
import { Payments, statementsOf } from "./payments";

export interface Scenario {
  readonly bootstrap: string[];
  readonly folder: string;
  readonly serverCount: number;
  readonly kills: number;
}

const BATCH_RECORDS = 40;
const BATCH_MS = 20;
const patience = { timeoutMs: 90_000 };

/** Resolves with the number of payments. @throws Error with the servers' output, if a result is wrong */
export async function runScenario({ bootstrap, folder, serverCount, kills }: Scenario): Promise<number> {
  const name = `payments${serverCount}`;
  const env = {
    KSQL_KSQL_SERVICE_ID: name,
    KSQL_KSQL_STREAMS_SESSION_TIMEOUT_MS: "2000",
    KSQL_KSQL_STREAMS_HEARTBEAT_INTERVAL_MS: "200",
  };
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  const payments = new Payments(name);
  const servers: ServerProcess[] = [];
  let isProducing = true;
  const produce = async (): Promise<void> => {
    for (; isProducing; await delay(BATCH_MS)) {
      await producer.sendAll(Array.from({ length: BATCH_RECORDS }, () => payments.next()));
    }
  };
  try {
    const start = async (i: number) =>
      servers.push(await ServerProcess.start(bootstrap, join(folder, `${name}-${i}`), env));
    await Promise.all(Array.from({ length: serverCount }, (_, i) => start(i)));
    // A statement can fail with 503 while a server joins the election.
    await eventually(() => servers[0]!.run(statementsOf(name)), patience);
    const killAll = async (): Promise<void> => {
      for (let round = 0; round < kills; round++) await killOne(servers, round, payments);
    };
    await Promise.all([produce(), killAll().finally(() => (isProducing = false))]);
    await eventually(() => payments.checkOutput((topic) => readCommitted(admin, topic)), patience);
    for (const server of servers) await eventually(() => payments.checkState((sql) => server.rows(sql)), patience);
    return payments.count;
  } catch (error) {
    const output = servers.map(({ url, program }) => `${url}:\n${program.output}`).join("\n");
    throw new Error(`${(error as Error).message}\n${output}`, { cause: error });
  } finally {
    isProducing = false;
    await Promise.all([admin.close(), producer.close(), ...servers.map(({ program }) => program.stop())]);
  }
}

/** Even rounds kill the leader, and odd rounds another server, which also loses its local state. */
async function killOne(servers: readonly ServerProcess[], round: number, payments: Payments): Promise<void> {
  const findLeader = async () => {
    const roles = await Promise.all(servers.map((server) => server.metric("moldau_sql_is_leader")));
    return servers[roles.indexOf(1)];
  };
  const leader = await until("a server leads", findLeader, patience);
  const victim = servers[(servers.indexOf(leader) + (round % 2)) % servers.length]!;
  const processed = () => victim.metric("moldau_sql_query_records_total");
  const before = await processed();
  await until(`${victim.url} processes records`, async () => (await processed()) > before + 200, patience);
  // At any point of a commit.
  await delay(300 * Math.random());
  await victim.program.stop("SIGKILL");
  const survivor = servers.find((server) => server !== victim);
  if (survivor !== undefined) {
    const { count } = payments;
    await eventually(() => survivor.run(`CREATE TYPE IF NOT EXISTS round${round} AS INT;`), patience);
    const hasTakenOver = async (): Promise<boolean> => {
      const rows = await survivor.rows("SELECT n FROM totals;").catch(() => []);
      return rows.reduce((sum, row) => sum + Number(row.slice(1, -1)), 0) > count + 1_000;
    };
    await until("the other servers have taken over", hasTakenOver, { ...patience, intervalMs: 250 });
  }
  if (round % 2 === 1) victim.deleteState();
  await victim.restart();
}
