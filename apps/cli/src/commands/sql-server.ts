import type { Command } from "commander";
import { collect, examples, type Session } from "@moldau/admin-kit";
import { serve } from "../serve";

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
    .action(async (file: string | undefined, given: Options) =>
      serve(session, (await import("@moldau/sql-server")).sqlService, {
        program,
        file,
        keys: {
          listeners: given.listen,
          "ksql.advertised.listener": given.advertise,
          "moldau.host.names": given.name?.join(),
          "ksql.extension.dir": given.functions,
          "ksql.streams.state.dir": given.stateDir,
        },
      }),
    );
}
