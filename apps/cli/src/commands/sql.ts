import { type Command, InvalidArgumentError, Option } from "commander";
import { collect, examples, registryOption, type Session, usageError } from "@moldau/admin-kit";
import { sqlServer } from "./sql-server";

interface Options {
  server?: string;
  execute?: string;
  file?: string;
  define?: string[];
  fromBeginning?: boolean;
}

export function sqlCommands(program: Command, session: Session): void {
  const sql = program
    .command("sql")
    .description("query topics with SQL: a prompt, a script, or tests")
    .option(
      "--server <url>",
      "address of the SQL server; env MOLDAU_SQL_SERVER, else the profile's ksql.server.url, else http://127.0.0.1:8088",
    )
    .option("-e, --execute <text>", "run these statements and exit", once)
    .option("-f, --file <file>", "run the statements of this file and exit; - is standard input", once)
    .option("-d, --define <name=value>", "a variable for ${name}; repeat it", collect)
    .option("--from-beginning", "start push queries at the earliest offset, as SET 'auto.offset.reset'='earliest' does")
    .addHelpText(
      "after",
      examples([
        ["moldau sql", "a prompt; type help"],
        ["moldau sql -e 'SELECT * FROM orders LIMIT 10'", "any topic with a schema or JSON values"],
        ["moldau sql -e 'SELECT * FROM orders EMIT CHANGES' --output json", "one object in each line, until Ctrl-C"],
        ["moldau sql -f pipeline.sql -d env=prod", "stops at the first error, with exit status 1"],
      ]),
    )
    .action((options: Options, { args: [argument] }: Command) => {
      if (argument === undefined) return run(session, options);
      throw usageError(
        `unexpected argument ${argument}; pass statements with -e, a file with -f, and a server with --server`,
      );
    });
  sql
    .command("test")
    .description("run test files in ksqlDB's JSON format")
    .argument("<file...>", "test files, or folders with them")
    .option("--functions <dir>", "folder with SQL functions in TypeScript or JavaScript")
    .addOption(
      new Option("--dialect <name>", "dialect of the cases that set none; default: standard").choices([
        "standard",
        "ksql",
      ]),
    )
    .addOption(registryOption())
    .addHelpText(
      "after",
      examples([
        ["moldau sql test orders.json", "cases with responses run on a temporary cluster, others without a broker"],
        ["moldau sql test orders.json --server localhost:8088", "on a running server, and the cluster of --bootstrap"],
      ]),
    )
    .action(async (files: string[], options: { functions?: string; dialect?: string; registry?: string }) => {
      const { runSqlTests } = await import("@moldau/sql-cli");
      await runSqlTests(session, files, { ...options, server: sql.opts<Options>().server });
    });
  sqlServer(program, sql, session);
  // Set last, because subcommands would inherit it.
  sql.allowExcessArguments();
}

/** Rejects a repeated option, because the second value would replace the first one, whose statements would not run. */
function once(value: string, earlier: string | undefined): string {
  if (earlier === undefined) return value;
  throw new InvalidArgumentError(
    "Pass the option once; separate statements with semicolons, and use RUN SCRIPT for files.",
  );
}

async function run(session: Session, { define = [], ...options }: Options): Promise<void> {
  if (options.execute !== undefined && options.file !== undefined) throw usageError("pass either -e or -f, not both");
  if (session.settings().output === "yaml") throw usageError("moldau sql prints rows with --output table or json");
  const variables = define.map((text) => {
    const [, name, value] = /^([\w@]+)=(.*)$/s.exec(text) ?? [];
    if (name === undefined) throw usageError(`--define ${text}: write NAME=VALUE`);
    return [name, value!] as const;
  });
  // Loaded only here, so that other commands start fast.
  const { runSql } = await import("@moldau/sql-cli");
  await runSql(session, { ...options, variables });
}
