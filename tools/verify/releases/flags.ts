// The commands and flags of a tree's programs, one line each: `moldau topic create --partitions`.
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { load } from "./load";
import type { Tree } from "./releases";

interface CommandLine {
  createProgram(terminal: object): { program: Command };
  run(args: string[], terminal: object): Promise<number>;
  kafkaTools: readonly { name: string }[];
}

/** Programs that only their help describes, as the app and its first arguments. */
const servers = [
  ...["controller", "broker", "coordinator", "gateway", "registry", "rest"].map((app) => [app]),
  ...["up", "server", "import", "log dump", "log export-metadata", "kafka-dump-log"].map(standalone),
  ...["cert", "kafka-storage", "kafka-storage format", "kafka-storage info"].map(standalone),
];

function standalone(command: string): string[] {
  return ["standalone", ...command.split(" ")];
}

export async function flagsOf(tree: Tree): Promise<string[]> {
  const tools = tree.packages.has("@moldau/kafka-tools") ? "@moldau/kafka-tools" : "./kafka/tools";
  const cli = load<CommandLine>(tree, `export * from "./program"; export * from "./run"; export * from "${tools}";`);
  const lines = describe(cli.createProgram(recordingTerminal([])).program, "moldau");
  for (const { name } of cli.kafkaTools) {
    const help: string[] = [];
    await cli.run([name, "--help"], recordingTerminal(help));
    lines.push(...flagsInHelp(`moldau ${name}`, help.join("")));
  }
  const pending = [...servers];
  for (const words of pending) {
    const help = helpOf(tree, words);
    if (help === undefined) continue;
    lines.push(...flagsInHelp(words.join(" "), help));
    if (words.at(-1) === "cert") pending.push(...subcommandsInHelp(help).map((name) => [...words, name]));
  }
  return lines;
}

function describe(command: Command, path: string): string[] {
  const flags = command.options.flatMap(({ short, long, required, argChoices = [] }) =>
    [short, long]
      .filter((flag) => flag !== undefined)
      .flatMap((flag) => [flag + (required ? " VALUE" : ""), ...argChoices.map((choice) => `${flag} ${choice}`)]),
  );
  const required = [
    ...command.options.filter(({ mandatory }) => mandatory).map(({ long }) => long),
    ...command.registeredArguments.filter((argument) => argument.required).map(() => "ARGUMENT"),
  ];
  return [
    `${path}, which requires: ${required.join(" ")}`,
    ...flags.map((flag) => `${path} ${flag}`),
    ...command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].flatMap((name) => describe(child, `${path} ${name}`)),
    ),
  ];
}

/** Only flags that begin a line count, since descriptions also mention the flags of other commands. */
function flagsInHelp(path: string, help: string): string[] {
  const columns = help.match(/^ {0,6}--?\w[\w.-]*(?:, --?\w[\w.-]*)*/gm) ?? [];
  return [path, ...columns.flatMap((column) => column.trim().split(", ")).map((flag) => `${path} ${flag}`)];
}

function subcommandsInHelp(help: string): string[] {
  const section = /^Commands:\n((?: .*\n)+)/m.exec(help)?.[1] ?? "";
  return [...section.matchAll(/^ {2}(?!help\b)([a-z-]+)/gm)].map((match) => match[1]!);
}

/** Undefined if the tree has no such program or command. */
function helpOf(tree: Tree, [app, ...args]: readonly string[]): string | undefined {
  const bundle = join(tree.directory, "apps", app!, "dist", `${app}.cjs`);
  if (!existsSync(bundle)) return undefined;
  try {
    return execFileSync(process.execPath, [bundle, ...args, "--help"], { encoding: "utf8", stdio: "pipe", env: {} });
  } catch {
    return undefined;
  }
}

function recordingTerminal(text: string[]): object {
  const { signal } = new AbortController();
  const write = (chunk: string) => Promise.resolve(void text.push(chunk));
  const output = { isTerminal: false, gone: signal, write };
  return { env: {}, input: { isTerminal: false }, output, notes: output, interrupted: () => signal };
}
