// Shared by all commands: global options, the connection to the cluster, and the output of results.
import type { Admin, ClientOptions } from "@moldau/client";
import { Option, type Command } from "commander";
import { DEFAULT_BOOTSTRAP, type Target, type TargetFlags, targetOf } from "./connection/target";
import { wholeNumber } from "./parse-options";
import { printPolicyWarnings } from "./policy-warnings";
import { outputFormats, render, type OutputFormat, type View } from "./terminal/render";
import type { Client, Terminal } from "./terminal/terminal";

export interface Settings {
  output: OutputFormat;
  timeoutMs: number;
}

export interface Session {
  readonly terminal: Terminal;
  /** Exit status if the command does not throw. */
  exitCode: number;
  settings(): Settings;
  target(): Promise<Target>;
  /** Options for clients of the selected cluster: addresses, certificates, credentials and timeout. */
  clientOptions(): Promise<ClientOptions>;
  /** Checks that the cluster can be reached, then returns the client library. */
  connect(): Promise<Client>;
  withAdmin<T>(run: (admin: Admin) => Promise<T>): Promise<T>;
  print(view: View): Promise<void>;
  /** Writes a line to standard error if that is a terminal. */
  note(line: string): Promise<void>;
}

/** Options of every command; the environment provides the default of the first three. */
export function addGlobalOptions(program: Command, terminal: Terminal): void {
  const bootstrap = terminal.env.MOLDAU_BOOTSTRAP || DEFAULT_BOOTSTRAP;
  program
    .option("--bootstrap <host:port,...>", "bootstrap servers of the cluster; env MOLDAU_BOOTSTRAP", bootstrap)
    .option("--command-config <file>", "client.properties of a secured cluster, as for Kafka's tools")
    .option("--profile <profile>", "a saved connection, see moldau profile; env MOLDAU_PROFILE")
    .addOption(new Option("--output <format>", "output format").choices(outputFormats).default("table"))
    .option("--timeout <seconds>", "request timeout", wholeNumber("--timeout", 1), 30);
}

/** Returns the flags that select the cluster. `bootstrap` is undefined unless the user has passed it. */
export function targetFlags(program: Command): TargetFlags {
  const { bootstrap, commandConfig, profile } = program.opts<TargetFlags>();
  return {
    bootstrap: program.getOptionValueSource("bootstrap") === "default" ? undefined : bootstrap,
    commandConfig,
    profile,
  };
}

export function createSession(program: Command, terminal: Terminal): Session {
  let target: Promise<Target> | undefined;
  const onEvent = printPolicyWarnings(terminal);
  const session: Session = {
    terminal,
    exitCode: 0,
    settings() {
      const { output, timeout } = program.opts<{ output: OutputFormat; timeout: number }>();
      return { output, timeoutMs: timeout * 1000 };
    },
    target: () => (target ??= targetOf(targetFlags(program), terminal)),
    async clientOptions() {
      const { bootstrap, tls, sasl } = await session.target();
      return { bootstrap, tls, sasl, clientId: "moldau-cli", timeoutMs: session.settings().timeoutMs };
    },
    async connect() {
      const { bootstrap } = await session.clientOptions();
      const [client] = await Promise.all([terminal.client(), terminal.reach(bootstrap)]);
      return client;
    },
    async withAdmin(run) {
      const client = await session.connect();
      const admin = client.createAdmin({ ...(await session.clientOptions()), onEvent });
      try {
        return await run(admin);
      } finally {
        await admin.close();
      }
    },
    async print(view) {
      await terminal.output.write(await render(session.settings().output, view));
    },
    async note(line) {
      if (terminal.notes.isTerminal) await terminal.notes.write(`${line}\n`);
    },
  };
  return session;
}

/** The examples at the end of a command's --help. */
export function examples(lines: readonly (readonly [command: string, meaning: string])[]): string {
  const width = Math.max(...lines.map(([command]) => command.length));
  return `\nExamples:\n${lines.map(([command, meaning]) => `  ${command.padEnd(width)}  # ${meaning}`).join("\n")}\n`;
}
