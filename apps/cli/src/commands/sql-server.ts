import { once } from "node:events";
import type { Command } from "commander";
import { collect, examples, type Session, targetFlags, usageError } from "@moldau/admin-kit";

interface Options {
  listen?: string;
  advertise?: string;
  name?: string[];
  functions?: string;
  stateDir?: string;
}

/** Adds `server` to the command `sql` of `program`. */
export function sqlServer(program: Command, sql: Command, session: Session): void {
  sql
    .command("server")
    .description("run a SQL server with ksqlDB's HTTP API; stores its statements in the cluster")
    .argument("[file]", "ksql-server.properties; KSQL_* variables and flags take precedence")
    .option("--listen <host:port>", "where; 127.0.0.1:8088 by default")
    .option("--advertise <url>", "the address at which other SQL servers reach this server")
    .option("--name <host>", "name by which a reverse proxy or a browser calls it; repeat it", collect)
    .option("--functions <dir>", "folder with SQL functions in TypeScript or JavaScript")
    .option("--state-dir <dir>", "directory for the local state of queries")
    .addHelpText(
      "after",
      examples([
        ["moldau sql server --bootstrap kafka:9092", "serves http://127.0.0.1:8088"],
        ["moldau sql server ksql-server.properties", "in place of ksql-server-start"],
      ]),
    )
    .action((file: string | undefined, options: Options) =>
      run(session, { ...options, file }, Object.values(targetFlags(program)).some(Boolean)),
    );
}

async function run(
  session: Session,
  given: Options & { file: string | undefined },
  namesCluster: boolean,
): Promise<void> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const log = (level: string, message: string): void =>
    void terminal.notes.write(`${level === "warn" ? "warning: " : ""}${message}\n`);
  // Loaded only here, so that other commands start fast.
  const { readSettings, startSqlServer, tuneHeap } = await import("@moldau/sql-server");
  const client = await session.clientOptions();
  const { options, warnings } = await readSettings({
    text: given.file && (await terminal.readFile(given.file)),
    env: terminal.env,
    client,
    flags: {
      "bootstrap.servers": namesCluster ? client.bootstrap.join() : undefined,
      listeners: given.listen,
      "ksql.advertised.listener": given.advertise,
      "moldau.host.names": given.name?.join(),
      "ksql.extension.dir": given.functions,
      "ksql.streams.state.dir": given.stateDir,
    },
  }).catch((error: Error) => Promise.reject(usageError(error.message)));
  for (const warning of warnings) log("warn", warning);
  await terminal.reach(options.client.bootstrap);
  tuneHeap();
  const running = await startSqlServer({ ...options, log }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    throw usageError(`${error.message}; "moldau up" already includes a SQL server, and --listen chooses another port`);
  });
  try {
    await session.print({ data: { url: running.url }, text: () => `SQL server ready: ${running.url}` });
    if (!interrupted.aborted) await Promise.race([running.failed, once(interrupted, "abort")]);
  } finally {
    await running.close();
  }
}
