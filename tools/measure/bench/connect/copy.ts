// npm run bench -- copy: what `moldau connect copy` costs the process of `moldau up`, which has the worker, the broker and the registry.
import { existsSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { freePorts, launcher, Program, startLocalCluster, until } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { PeakMemory } from "../figures/memory";
import { cpuSeconds } from "../figures/process";
import { wholeNumber } from "../options";
import { markdown } from "../report/table";

const usage = `Copies one table from PostgreSQL to PostgreSQL, and verifies the copy and the topic. It needs Linux and PostgreSQL.

  --rows N           rows in the table (default 500000)
  --format FORMAT    avro, which is the default here, or json
  --release FOLDER   measure this built checkout of Moldau instead`;

const WAIT = { timeoutMs: 1_800_000, intervalMs: 500 };

const tableOf = (rows: number): string => `
  CREATE TABLE orders (id bigint PRIMARY KEY, customer int NOT NULL, status text NOT NULL, total numeric(12, 2), note text,
    token uuid, is_paid boolean, placed timestamptz);
  INSERT INTO orders SELECT g, g % 9973, (ARRAY['new', 'paid', 'sent'])[1 + g % 3], g % 100000 / 100.0, md5(g::text) || ' by the door',
    md5((-g)::text)::uuid, g % 2 = 0, timestamptz '2026-01-01' + g * interval '1.001 s' FROM generate_series(1, ${rows}) g`;

async function measure(pid: number, work: () => Promise<unknown>): Promise<string[]> {
  const [startMs, startSeconds] = [performance.now(), cpuSeconds(pid)];
  const peak = new PeakMemory(pid);
  await work().finally(() => peak.stop());
  return [cpuSeconds(pid) - startSeconds, (performance.now() - startMs) / 1000, peak.mb].map((each) => each.toFixed(0));
}

async function main(): Promise<void> {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    options: {
      rows: { ...text, default: "500000" },
      format: text,
      release: text,
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return console.log(usage);
  if (!existsSync("/proc/self/stat") || !findPostgres()) return console.log("SKIPPED: it needs Linux and PostgreSQL.");
  const rows = wholeNumber("--rows", values.rows, 1);
  const command = values.release ? join(values.release, "apps/cli/bin/moldau.cjs") : launcher;
  const [connectPort, registryPort] = await freePorts(2);
  const postgres = await PostgresServer.start();
  const cluster = await startLocalCluster({
    args: ["--connect-port", `${connectPort}`, "--registry-port", `${registryPort}`, "--no-sql", "--no-rest"],
    launch: (args) => Program.node([command, ...args]),
  });
  const api = new ConnectApi(`http://127.0.0.1:${connectPort}`);
  const connect = async (...words: string[]): Promise<void> => {
    const program = Program.node([command, "connect", ...words, "--url", api.url]);
    if ((await program.ended) !== 0) throw new Error(program.output);
  };
  try {
    const urls = ["shop", "reports"].map(
      (name) => `postgresql://${postgres.user}:${postgres.password}@${postgres.host}:${postgres.port}/${name}`,
    );
    for (const name of ["shop", "reports"]) await postgres.query(`CREATE DATABASE ${name}`);
    await postgres.query(tableOf(rows), "shop");
    const target = await postgres.connect("reports");
    const hasLastRow = () =>
      target.query(`SELECT FROM orders WHERE id = ${rows}`).then(
        ({ rowCount }) => rowCount === 1,
        () => false,
      );
    const phases = {
      async Copying() {
        await connect("copy", ...urls, "--name", "c", "--no-wait", "--format", values.format ?? "avro");
        const isDone = async () => (
          await api.healthyStatus("c-source"),
          await api.healthyStatus("c-sink"),
          hasLastRow()
        );
        await until("the last row has arrived", isDone, WAIT).finally(() => target.end());
      },
      "Verifying the copy": () => connect("verify", "c-source", "public.orders", "--sink", "c-sink"),
      "Verifying the topic": () => connect("verify", "c-source", "public.orders"),
    };
    console.log(`${cpus()[0]?.model}, ${cpus().length} cores, Node ${process.version}, ${rows} rows`);
    const table = [["Phase", "CPU time, s", "Duration, s", "Peak memory, MB"]];
    for (const [name, work] of Object.entries(phases)) {
      table.push([name, ...(await measure(cluster.program.child.pid!, work))]);
      console.log(`${name} took ${table.at(-1)![1]} s of CPU time, with up to ${table.at(-1)![3]} MB.`);
    }
    console.log(markdown(table, 1).join("\n"));
  } finally {
    await Promise.all([cluster.stop(), postgres.stop()]);
  }
}

void main();
