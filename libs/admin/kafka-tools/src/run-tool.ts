import { Command, CommanderError } from "commander";
import type { Admin, ClientOptions } from "@moldau/client";
import {
  CliError,
  describeError,
  examples,
  isKafkaClientError,
  parseBootstrap,
  readClientFile,
  readSettings,
  targetOf,
  type Terminal,
} from "@moldau/admin-kit";
import { MOLDAU_VERSION } from "@moldau/base";
import { messageOf } from "./java-error";
import { declareOptions, Options, usageErrorOf } from "./options";
import { reachCluster } from "./reach-cluster";
import type { ClientSettings, KafkaTool, ToolCommand, ToolRun } from "./tool";
import { ToolError, ToolUsageError } from "./tool-error";

/** Runs one of Kafka's tools and resolves to its exit status: 0 success, 1 for any failure, as with Kafka's own. */
export async function runTool(tool: KafkaTool, args: readonly string[], terminal: Terminal): Promise<number> {
  const given: { flag: string; value: string | undefined }[] = [];
  let chosen: { command: ToolCommand; definitions: ToolCommand["options"] } | undefined;
  const program = commandOf(tool, {
    name: `moldau ${tool.name}`,
    terminal,
    given,
    choose: (command, definitions) => (chosen = { command, definitions }),
  });
  const print = printer(terminal);
  try {
    if (args.length === 0) throw new ToolUsageError(tool.summary);
    await program.parseAsync(args, { from: "user" });
    const { command, definitions } = chosen!;
    const run = toolRun(new Options(definitions, given, program.args), terminal, print);
    await command.run(run);
    return run.exitCode;
  } catch (error) {
    const failure = error instanceof CommanderError ? usageErrorOf(error) : error;
    if (failure === undefined) return 0;
    report(tool, failure, print);
    if (terminal.env.MOLDAU_DEBUG && failure instanceof Error) print.warn(failure.stack ?? "");
    return failure instanceof ToolUsageError ? 1 : (tool.failsWith ?? 1);
  } finally {
    await print.flush();
  }
}

/** Declares a tool's options as a command: given options are added to `given`, and `choose` is called with the sub-command. */
export function commandOf(
  tool: KafkaTool,
  {
    name,
    terminal,
    given,
    choose,
  }: {
    name: string;
    terminal: Terminal;
    given: { flag: string; value: string | undefined }[];
    choose(command: ToolCommand, definitions: ToolCommand["options"]): void;
  },
): Command {
  const program = new Command(name);
  const shown = examples(tool.examples.map(([words, meaning]) => [`moldau ${tool.name} ${words}`, meaning] as const));
  program
    .description(tool.summary)
    .version(MOLDAU_VERSION, "--version", "print the version")
    .helpOption("--help", "show help")
    .helpCommand(false)
    .exitOverride()
    .allowExcessArguments()
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({
      writeOut: (text) => void terminal.output.write(text),
      writeErr: () => undefined,
      outputError: () => undefined,
    })
    .addHelpText("after", shown);
  const shared = tool.options ?? [];
  declareOptions(program, [...shared, ...(tool.command?.options ?? [])], given);
  if (tool.command !== undefined) {
    const { command } = tool;
    program.action(() => choose(command, [...shared, ...command.options]));
  }
  for (const [name, command] of Object.entries(tool.subcommands ?? {})) {
    const child = program.command(name).description(command.summary).helpOption("--help", "show help");
    declareOptions(child, command.options, given);
    child
      .addHelpText("after", shown)
      .allowExcessArguments()
      .action(() => choose(command, [...shared, ...command.options]));
  }
  return program;
}

interface Printer {
  print(line: string): void;
  write(text: string): void;
  warn(line: string): void;
  flush(): Promise<void>;
}

/** Lines are collected, so that a tool with a thousand lines needs one write. */
function printer(terminal: Terminal): Printer {
  let output = "";
  let notes = "";
  return {
    print: (line) => void (output += `${line}\n`),
    write: (text) => void (output += text),
    warn: (line) => void (notes += `${line}\n`),
    async flush() {
      const out = output;
      const err = notes;
      output = notes = "";
      if (out !== "") await terminal.output.write(out);
      if (err !== "") await terminal.notes.write(err);
    },
  };
}

function toolRun(options: Options, terminal: Terminal, print: Printer): ToolRun {
  const run: ToolRun = {
    options,
    terminal,
    exitCode: 0,
    ...print,
    async properties(flag = "command-config") {
      const path = options.value(flag);
      if (path === undefined) return new Map();
      return readClientFile(path, terminal);
    },
    async clientOptions(settings: ClientSettings = {}) {
      const propertiesOf = async ({ configPath, configFlag = "command-config" }: ClientSettings) =>
        configPath === undefined ? run.properties(configFlag) : readClientFile(configPath, terminal);
      const properties = new Map([...(await propertiesOf(settings)), ...(settings.properties ?? [])]);
      return clientOptionsOf(options, properties, settings, terminal);
    },
    async client(client) {
      const [loaded] = await Promise.all([terminal.client(), reachCluster(client, terminal)]);
      return loaded;
    },
    async withAdmin<T>(work: (admin: Admin) => Promise<T>, settings?: ClientSettings) {
      const client = await run.clientOptions(settings);
      const admin = (await run.client(client)).createAdmin(client);
      try {
        return await work(admin);
      } finally {
        await admin.close();
      }
    },
  };
  return run;
}

async function clientOptionsOf(
  options: Options,
  properties: ReadonlyMap<string, string>,
  { clientId, timeoutMs, controllers = false, ...settings }: ClientSettings,
  terminal: Terminal,
): Promise<ClientOptions> {
  // Only an explicit MOLDAU_PROFILE selects a profile. Like Kafka's tools, these ignore the choice of `moldau profile use`.
  const profile = properties.has("security.protocol") ? undefined : terminal.env.MOLDAU_PROFILE;
  const { tls, sasl } = profile
    ? await targetOf({ profile }, terminal)
    : await readSettings(properties, terminal).catch((error: Error) => {
        throw new ToolError(error.message);
      });
  const servers = options.has("bootstrap-server") ? options.value("bootstrap-server") : settings.servers;
  const controller = options.given.find(({ flag }) => flag === "bootstrap-controller")?.value;
  if (servers !== undefined && controller !== undefined) {
    throw new ToolUsageError("You cannot specify both --bootstrap-controller and --bootstrap-server.");
  }
  if (controller !== undefined && !controllers) {
    throw new ToolError("--bootstrap-controller: this tool needs brokers; use --bootstrap-server");
  }
  const bootstrap = servers ?? controller ?? properties.get("bootstrap.servers");
  if (bootstrap === undefined) throw new ToolUsageError(`Missing required argument "[bootstrap-server]"`);
  const limit = properties.get("default.api.timeout.ms");
  const limitMs = limit === undefined ? timeoutMs : Number(limit);
  return {
    bootstrap: addressesOf(bootstrap),
    tls,
    sasl,
    clientId: properties.get("client.id") ?? clientId ?? "moldau-cli",
    ...(limitMs !== undefined && { timeoutMs: limitMs }),
  };
}

function addressesOf(text: string): string[] {
  try {
    // Java's client ignores the name of a listener before an address. Source: Utils.getHost.
    return parseBootstrap(text.replace(/[\w.%-]*:\/\//g, ""));
  } catch (error) {
    throw new ToolUsageError(
      error instanceof Error ? error.message.replace("--bootstrap ", "--bootstrap-server ") : String(error),
    );
  }
}

/** Prints an error where Kafka's own tool would print it. */
function report(tool: KafkaTool, error: unknown, print: Printer): void {
  if (error instanceof ToolUsageError) {
    print.warn(error.message);
    print.warn(`(see moldau ${tool.name} --help)`);
    return;
  }
  if (error instanceof CliError)
    return print.warn(describeError(error).replace("with --bootstrap", "with --bootstrap-server"));
  const message =
    tool.describe?.(error) ?? (isKafkaClientError(error) || error instanceof Error ? messageOf(error) : String(error));
  const line = `${tool.errorPrefix ?? ""}${message}`;
  if (tool.errorsOn === "output") print.print(line);
  else print.warn(line);
}
