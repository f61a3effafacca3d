import type { Command } from "commander";
import { CliError, describeError, isCliError, type Terminal } from "@moldau/admin-kit";
import { removedVariableProblem } from "@moldau/base";
import { isKafkaTool, runKafkaTool } from "@moldau/kafka-tools";
import { runComplete } from "./complete/run-complete";
import { createProgram } from "./program";

/**
 * Runs one command line and resolves to the exit status: 0 success, 1 failure, 2 wrong usage, 130 interrupted. Every failure is
 * one line on standard error.
 */
export async function run(args: readonly string[], terminal: Terminal): Promise<number> {
  // Kafka's tools parse their own options, some of which have the same names as ours.
  if (isKafkaTool(args[0])) return runKafkaTool(args[0]!, args.slice(1), terminal);
  const { program, session } = createProgram(terminal);
  try {
    if (args[0] === "__complete") {
      await runComplete(program, args.slice(args[1] === "--" ? 2 : 1), terminal);
      return 0;
    }
    const problem = removedVariableProblem(terminal.env);
    if (problem) throw new CliError(problem, 2);
    await program.parseAsync(args.length === 0 ? ["--help"] : keepingOwnVersion(program, args), { from: "user" });
    return session.exitCode;
  } catch (error) {
    const failure = isCommanderError(error) ? usageOf(error, program, args) : error;
    if (failure === undefined) return 0;
    await terminal.notes.write(`moldau: ${describeError(failure)}\n`);
    if (terminal.env.MOLDAU_DEBUG && error instanceof Error) await terminal.notes.write(`${error.stack}\n`);
    return isCliError(failure) ? failure.exitCode : 1;
  }
}

/**
 * Rewrites `--version N` as `--version=N` for a command with such an option. Commander would otherwise print the program's
 * version, wherever the flag stands.
 */
function keepingOwnVersion(program: Command, args: readonly string[]): readonly string[] {
  const at = args.indexOf("--version");
  const isOwn = commandOf(program, args).options.some(({ long, required }) => long === "--version" && required);
  return at >= 0 && isOwn ? args.toSpliced(at, 2, `--version=${args[at + 1] ?? ""}`) : args;
}

interface CommanderErrorShape extends Error {
  code: string;
  exitCode: number;
}

function isCommanderError(error: unknown): error is CommanderErrorShape {
  return error instanceof Error && "code" in error && typeof error.code === "string" && /^commander\./.test(error.code);
}

/** Commander's error as one line; undefined if it only printed help or the version. */
function usageOf(error: CommanderErrorShape, program: Command, args: readonly string[]): CliError | undefined {
  const command = commandOf(program, args);
  const path = pathOf(command);
  if (error.exitCode === 0) return undefined;
  if (error.code === "commander.help") {
    const [first, topic] = command.args;
    if (first === "help" && topic) return new CliError(`unknown command '${topic}' (see ${path} --help)`, 2);
    const names = command.commands.map((child) => child.name()).filter((name) => name !== "help");
    return new CliError(`${path} needs one of ${names.join(", ")} (see ${path} --help)`, 2);
  }
  const message = error.message
    .replace(/^error: /, "")
    .replace(/\n\(Did you mean (one of )?(.*?)\?\)$/, (_all, _several, names: string) => `; did you mean ${names}?`)
    .replace(/\s*\n\s*/g, " ")
    .replace(/\.$/, "");
  return new CliError(`${message} (see ${path} --help)`, 2);
}

function commandOf(program: Command, args: readonly string[]): Command {
  let command = program;
  for (const word of args) {
    const child = command.commands.find((candidate) => candidate.name() === word);
    if (child) command = child;
  }
  return command;
}

function pathOf(command: Command): string {
  return command.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name();
}
