// The command-line reference, which consists of the commands' own help texts.
import { serverCommand } from "@moldau/host";
import { kafkaTools } from "@moldau/kafka-tools";
import { parseImportArguments, storageCommand, type StorageEnvironment } from "@moldau/offline";
import type { Command } from "commander";
import { createProgram } from "../../../apps/cli/src/program";
import { allRoles } from "../../../apps/standalone/src/all-roles";
import { certCommand } from "../../../apps/standalone/src/cert/cert-command";
import { initCommand } from "../../../apps/standalone/src/init/init-command";
import { bucketCommand } from "../../../apps/standalone/src/offline/bucket-command";
import { logCommand } from "../../../apps/standalone/src/offline/log-command";
import { recoverQuorumCommand } from "../../../apps/standalone/src/offline/recover-quorum-command";
import { downCommand } from "../../../apps/standalone/src/up/background/down-command";
import { statusCommand } from "../../../apps/standalone/src/up/background/status-command";
import { parseUpArguments } from "../../../apps/standalone/src/up/up-options";
import { testClusterCommand } from "../../../apps/test-cluster/src/command";
import { anchorOf, code, codeBlock, generatedFrom, table } from "./markdown";

interface ServerProgram {
  run(args: string[]): unknown;
  /** By default, those that the help lists under "Commands". */
  readonly subcommands?: readonly string[];
}

/** The commands of the other programs. The CLI declares them without their options. */
const serverPrograms: Readonly<Record<string, ServerProgram>> = {
  up: { run: parseUpArguments },
  status: { run: statusCommand },
  down: { run: downCommand },
  "test-cluster": { run: testClusterCommand },
  server: { run: (args) => serverCommand(args, { program: "moldau server", roles: allRoles, defaultRoles: [] }) },
  init: { run: initCommand },
  cert: { run: certCommand },
  import: { run: parseImportArguments },
  log: { run: logCommand, subcommands: ["dump", "export-metadata"] },
  bucket: { run: bucketCommand, subcommands: ["preview", "report"] },
  "recover-quorum": { run: recoverQuorumCommand },
  "kafka-dump-log": { run: (args) => logCommand(["dump", ...args]) },
  "kafka-storage": {
    run: (args) => storageCommand(args, { out: process.stdout } as unknown as StorageEnvironment),
    subcommands: ["format"],
  },
};

export async function cliPage(): Promise<string> {
  const terminal = { env: {}, input: {}, output: {}, notes: {} } as Parameters<typeof createProgram>[0];
  const { program } = createProgram(terminal);
  const isTool = (command: Command) => kafkaTools.some(({ name }) => name === command.name());
  const commands = program.commands.filter((command) => !isTool(command));
  const sections: string[] = [];
  for (const command of commands) {
    const server = serverPrograms[command.name()];
    sections.push(...(server ? await serverSections(command.name(), server) : clientSections(command, "moldau")));
  }
  const summaryOf = (command: Command) => command.description().replace(/: moldau .* --help$/, "");
  const linkTo = (name: string) => `[${code(name)}](#${anchorOf(`moldau ${name}`)})`;
  return `${generatedFrom("the help texts of apps/cli, apps/standalone and apps/test-cluster")}

# Command-line reference

This page contains the output of \`moldau COMMAND --help\` for every command. In a project or a checkout, run the commands with \`npx\`.

${table(
  ["Command", "Purpose"],
  commands.map((command) => [linkTo(command.name()), summaryOf(command)]),
)}

## Global options

The commands that connect to a cluster accept these options. [Kafka's tools](#kafkas-tools) use Kafka's options instead.

${table(
  ["Option", "Default", "Description"],
  program.options.map(({ flags, defaultValue, description, argChoices }) => [
    code(flags),
    defaultValue === undefined ? "" : code(String(defaultValue)),
    argChoices ? `${description}: ${argChoices.join(", ")}` : description,
  ]),
)}

A command exits with status 0 on success, 1 on failure, and 2 if the command line is invalid. \`MOLDAU_DEBUG=1\` adds stack traces to errors.

${sections.join("\n\n")}

## Kafka's tools

These commands implement Apache Kafka's scripts without Java: \`moldau kafka-topics\` replaces \`kafka-topics.sh\`. Each tool explains its options with \`--help\`.

${table(
  ["Tool", "Purpose", "Options and subcommands"],
  program.commands.filter(isTool).map((tool) => [code(tool.name()), tool.summary(), wordsOf(tool).map(code).join(" ")]),
)}
`;
}

function wordsOf({ options, commands }: Command): string[] {
  const flags = options.filter(({ hidden }) => !hidden).map(({ long, flags }) => long ?? flags);
  return [...flags, ...commands.map((command) => command.name())];
}

function section(path: string, help: string): string {
  if (help.trim() === "") throw new Error(`${path} --help prints nothing`);
  return `${"#".repeat(path.split(" ").length)} ${path}\n\n${codeBlock("text", help)}`;
}

function clientSections(command: Command, parent: string): string[] {
  const path = `${parent} ${command.name()}`;
  let help = "";
  command
    .configureHelp({ helpWidth: 120, showGlobalOptions: false })
    .configureOutput({ writeOut: (text) => (help += text), getOutHasColors: () => false })
    .outputHelp();
  return [section(path, help), ...command.commands.flatMap((child) => clientSections(child, path))];
}

async function serverSections(name: string, program: ServerProgram): Promise<string[]> {
  const help = await outputOf(() => program.run(["--help"]));
  const listed = /^Commands:\n((?: .*\n)+)/m.exec(help)?.[1] ?? "";
  const sections = [section(`moldau ${name}`, help)];
  for (const child of program.subcommands ?? listed.match(/(?<=^ {2})(?!help\b)[a-z-]+/gm) ?? []) {
    sections.push(section(`moldau ${name} ${child}`, await outputOf(() => program.run([child, "--help"]))));
  }
  return sections;
}

/** Captures standard output. It must not look like a terminal, whose width would determine the line breaks. */
async function outputOf(run: () => unknown): Promise<string> {
  const { stdout } = process;
  const original = { write: stdout.write.bind(stdout), isTTY: stdout.isTTY };
  let output = "";
  Object.assign(stdout, { write: (text: string) => Boolean((output += text)), isTTY: false });
  try {
    await run();
  } finally {
    Object.assign(stdout, original);
  }
  return output;
}
