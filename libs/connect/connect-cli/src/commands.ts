import { type Command, Option } from "commander";
import { collect, examples, type Session } from "@moldau/admin-kit";
import * as actions from "./actions";
import { formatOption, SOURCE_HELP } from "./capture/commands";
import { copy, type CopyOptions } from "./copy/copy";
import { URL_HELP, WorkerApi } from "./worker-api";

type Examples = Parameters<typeof examples>[0];

const FILE_HELP = "the configuration as JSON, YAML or .properties; - for standard input";

/** Adds `moldau connect`, and returns it. */
export function connectCommands(program: Command, session: Session): Command {
  const connect = program
    .command("connect")
    .description("create, show, pause and restart connectors; run a Connect worker")
    .addHelpText("after", examples([["moldau connect create orders.json", "more: moldau connect create --help"]]));

  const add = (usage: string, action: keyof typeof actions, description: string, lines: Examples): Command =>
    connect
      .command(usage)
      .description(description)
      .option("--url <url>", URL_HELP)
      .addHelpText("after", examples(lines.map(([command, meaning]) => [`moldau connect ${command}`, meaning])))
      .action(async function (this: Command) {
        const options = this.opts<actions.Options>();
        const api = await WorkerApi.of(session, options.url);
        await actions[action]({ session, api, options, argument: this.args[0] ?? "", tables: this.args.slice(1) });
      });
  const withConfig = (command: Command): Command =>
    command
      .argument("[file]", FILE_HELP)
      .option("--name <name>", "the connector's name, instead of the one in the file")
      .option("-c, --config <key=value>", "sets a key; repeat it", collect);

  withConfig(
    add("create", "create", "create a connector, and wait until it runs", [
      ["create orders.json", "a body for POST /connectors, or the keys alone"],
      ["create connect-file-source.properties --replace", "creates or updates"],
      ["create --name copy -c connector.class=FileStreamSink -c topics=orders -c file=/data/orders.txt", "no file"],
    ]),
  )
    .option("--replace", "replace the configuration if the connector exists")
    .addOption(new Option("--state <state>", "the initial state").choices(["running", "paused", "stopped"]))
    .option("--no-wait", "return as soon as the configuration is stored");
  add("list", "list", "list connectors with their state, lag and throughput", [["list --output json", "for scripts"]]);
  add("show <name>", "show", "show a connector's tasks, last error and configuration", [
    ["show orders", "secrets are hidden"],
  ]);
  add("pause <name>", "pause", "pause a connector; its tasks keep their connections", [
    ["pause orders", "undo it with resume"],
  ]);
  add("resume <name>", "resume", "resume a paused or stopped connector", [
    ["resume orders", "continues at its offsets"],
  ]);
  add("stop <name>", "stop", "stop a connector and end its tasks", [
    ["stop orders", "needed before its offsets change"],
  ]);
  add("restart <name>", "restart", "restart a connector and its tasks", [
    ["restart orders", "all tasks"],
    ["restart orders --only-failed", "without waiting for the next automatic restart"],
  ])
    .option("--only-failed", "restart only what has failed")
    .addOption(new Option("--task <id>", "restart one task").conflicts("onlyFailed"));
  add("delete <name>", "remove", "delete a connector; its offsets, topics and replication slot stay", [
    ["delete orders", "stops its tasks"],
  ]);
  withConfig(
    add("validate", "validate", "check a configuration and test its connection", [
      ["validate orders.json", "exit status 1 if it has errors"],
    ]),
  );
  withConfig(
    add("dry-run", "dryRun", "show ten records after the transforms, without writing anything", [
      ["dry-run orders.json", "before the connector is created"],
      ["dry-run --name orders", "an existing connector"],
    ]),
  );
  add("offsets <name>", "offsets", "show, change or reset a connector's offsets", [
    ["offsets orders > offsets.json", "show them"],
    ["offsets orders --set offsets.json", "store the edited file; the connector must be stopped"],
    ["offsets orders --reset", "start from the beginning"],
  ])
    .option("--set <file>", "JSON in the form that this command prints; - for standard input")
    .addOption(new Option("--reset", "delete all offsets").conflicts("set"));
  add("plugins [class]", "plugins", "list connectors, transforms and converters, or the keys of one", [
    ["plugins", "all plug-ins"],
    ["plugins PostgresConnector", "its keys"],
  ]);
  add("replay <name>", "replay", "process a connector's dead letters again", [
    ["replay orders", "after the cause is fixed"],
  ]);
  add("snapshot <name> <tables...>", "snapshot", "read the rows of captured tables again, while streaming goes on", [
    ["snapshot shop public.orders", "fills or repairs the topic and its copies"],
    ["snapshot shop public.orders --stop", "cancels it"],
  ]).option("--stop", "cancel the snapshots of these tables");
  add("verify <name> <table>", "verify", "compare a captured table with its topic or its JDBC copy, row by row", [
    ["verify shop public.orders", "exit status 1 if the topic differs"],
    ["verify shop public.orders --sink reports", "the table that the connector reports writes"],
    ["verify shop public.orders --sink reports --repair", "makes that table equal"],
  ])
    .option("--sink <name>", "compare with the table of this JDBC sink, instead of the topic")
    .option("--repair", "write the missing and different rows to the sink's table, and delete its extra rows");
  connect
    .command("copy")
    .description("copy a database into another, verify it, and keep it up to date")
    .argument("<source-url>", SOURCE_HELP)
    .argument(
      "<target-url>",
      "the same for the copy; env MOLDAU_TARGET_PASSWORD. Or Parquet files: file:///DIRECTORY, s3://BUCKET/PREFIX",
    )
    .option("--url <url>", URL_HELP)
    .option("--name <name>", "the prefix of the connectors and topics; the default is SOURCE-to-TARGET")
    .option("--table <name>", "copy only this table; repeat it", collect)
    .addOption(formatOption("json"))
    .option("--source-config <key=value>", "sets a key of the source connector; repeat it", collect)
    .option("--sink-config <key=value>", "sets a key of the sink connector; repeat it", collect)
    .option(
      "--print [folder]",
      "write the connectors for moldau apply, to standard output or into a folder, and create nothing",
    )
    .option("--no-wait", "return as soon as the connectors are created")
    .option("--repair", "write the missing and different rows to the target, and delete the extra rows of its tables")
    .addHelpText(
      "after",
      examples([
        [
          "moldau connect copy postgresql://app@db/shop mysql://app@dw/reports",
          "exit status 1 unless all tables are equal",
        ],
        ["moldau connect copy $SHOP $REPORTS --table orders --table items", "two tables"],
        ["moldau connect copy $SHOP $REPORTS --repair", "makes a copy that differs equal again"],
        ["moldau connect copy $SHOP s3://lake/shop", "Parquet files, with a folder for each table"],
        ["moldau connect copy $SHOP $REPORTS --print resources", "files for moldau apply"],
      ]),
    )
    .action((source: string, target: string, options: CopyOptions) => copy(session, { source, target }, options));
  return connect;
}
