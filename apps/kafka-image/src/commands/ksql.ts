// ksqlDB's command line, as `moldau sql`. Source: Options.java of ksqldb-cli.
import { readFileSync } from "node:fs";
import { Command, Option } from "commander";
import { formatProperties, parseProperties } from "@moldau/base";
import { runMoldau, temporaryFile } from "../start/run-moldau";

interface KsqlOptions {
  execute?: string;
  file?: string;
  define: string[];
  output?: string;
  user?: string;
  password?: string;
  configFile?: string;
}

export function ksql(args: readonly string[]): void {
  const command = new Command("ksql")
    .description("Runs moldau sql with the options of ksqlDB's command line.")
    .argument("[server]", "address of the SQL server", "http://localhost:8088")
    .option("-e, --execute <statements>", "run these statements and exit")
    .option("-f, --file <file>", "run the statements of this file and exit")
    .option("-d, --define <name=value>", "a variable for ${name}", (each, all: string[]) => [...all, each], [])
    .addOption(new Option("--output <format>", "the format of results").choices(["TABULAR", "JSON", "tabular", "json"]))
    .option("-u, --user <name>", "user for basic authentication")
    .option("-p, --password <password>", "password of that user")
    .option("--config-file <file>", "properties with the ssl.* keys for an https server")
    .parse(args, { from: "user" });
  const { execute, file, define, output, ...security } = command.opts<KsqlOptions>();
  const [server] = command.processedArgs as [string];
  const flags = {
    "--server": server,
    "--execute": execute,
    "--file": file,
    "--output": output?.toLowerCase() === "json" ? "json" : undefined,
    "--command-config": securityFile(server, security),
  };
  const given = Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]));
  runMoldau(["sql", ...given, ...define.flatMap((each) => ["--define", each])]);
}

function securityFile(server: string, { user, password = "", configFile }: Partial<KsqlOptions>): string | undefined {
  const entries = configFile === undefined ? [] : parseProperties(readFileSync(configFile, "utf8"));
  const settings = new Map(entries.filter(({ key }) => key.startsWith("ssl.")).map(({ key, value }) => [key, value]));
  if (user !== undefined) settings.set("basic.auth.user.info", `${user}:${password}`);
  if (settings.size === 0) return undefined;
  const prefixed = [...settings.set("url", server)].map(([key, value]): [string, string] => [
    `ksql.server.${key}`,
    value,
  ]);
  return temporaryFile(formatProperties(prefixed));
}
