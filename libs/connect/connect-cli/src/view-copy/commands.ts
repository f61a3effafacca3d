import type { Command } from "commander";
import { collect, examples, type Session } from "@moldau/admin-kit";
import { URL_HELP } from "../worker-api";
import { alter, create, list, remove, resync, show, type ViewCopyCall, type ViewCopyOptions } from "./actions";

const TARGET_HELP = "postgresql://USER:PASSWORD@HOST:PORT/DATABASE; env MOLDAU_TARGET_PASSWORD";
const SERVER_HELP =
  "address of the SQL server, which the worker must reach too; env MOLDAU_SQL_SERVER, else the profile's ksql.server.url, else http://127.0.0.1:8088";

/** Adds `moldau view-copy`. */
export function viewCopyCommands(program: Command, session: Session): void {
  const group = program
    .command("view-copy")
    .description("keep SQL views as tables in your own PostgreSQL, where any tool can read them")
    .addHelpText(
      "after",
      examples([["moldau view-copy create reports postgresql://app@dw/reports", "a table for each view"]]),
    );

  const add = (
    usage: string,
    action: (call: ViewCopyCall) => Promise<void>,
    description: string,
    lines: Parameters<typeof examples>[0],
  ): Command =>
    group
      .command(usage)
      .description(description)
      .option("--url <url>", URL_HELP)
      .addHelpText("after", examples(lines.map(([command, meaning]) => [`moldau view-copy ${command}`, meaning])))
      .action(function (this: Command) {
        const options = this.opts<ViewCopyOptions>();
        const [name = "", targetUrl = options.target] = this.args;
        return action({ session, options, name, targetUrl });
      });
  const withKeys = (command: Command): Command =>
    command
      .option("-c, --config <key=value>", "sets a key of the connector; repeat it", collect)
      .option("--no-wait", "return before the tables are loaded");

  withKeys(
    add("create <name>", create, "copy views into PostgreSQL, and wait until their tables are loaded", [
      ["create reports postgresql://app@dw/reports", "all views that follow commits, in the schema moldau_views"],
      ["create reports $SHOP --view revenue --view daily --schema analytics", "into the captured database itself"],
      ["create reports $REPORTS --print > reports.yaml", "a file for moldau apply"],
    ])
      .argument("<target-url>", TARGET_HELP)
      .option("--view <name>", "copy only this view; repeat it", collect)
      .option("--schema <name>", "the schema of the tables; the default is moldau_views")
      .option("--server <url>", SERVER_HELP)
      .option("--print", "write the connector for moldau apply to standard output, and create nothing"),
  );
  add("list", list, "list the copies of views with their states and lags", [["list --output json", "for scripts"]]);
  add("show <name>", show, "show a copy's database, lag and tables", [["show reports", "and why its tables wait"]]);
  withKeys(
    add("alter <name>", alter, "change a copy's views, address, password or keys", [
      ["alter reports --view revenue --view daily", "from now on, exactly these views; other tables stay as they are"],
      ["alter reports --target postgresql://app@dw2/reports", "after the database has moved"],
    ])
      .option("--view <name>", "replaces the list of views; repeat it", collect)
      .option("--target <url>", "the new address and account of the database"),
  );
  add("resync <name>", resync, "load all tables again; readers see the former rows until that is complete", [
    ["resync reports", "after someone has changed the rows of a table"],
  ]);
  add("remove <name>", remove, "remove a copy; its tables stay", [
    ["remove reports", "moldau_view_status then shows the tables as removed"],
  ]).option("--force", "go on if the database cannot be reached");
}
